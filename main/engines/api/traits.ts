import type { MessageCode } from "../../../contract/i18n/message";
import type { FindingTrait, RecoveryTrait, Trait, TraitTable } from "../../../contract/model/traits";
import type { EngineMember } from "./member";

/** The codes that have each trait. A finding or a recovery declares its own, in `traits`. */
export type TraitDeclarations<Code extends string = MessageCode> = {
  readonly [T in Exclude<Trait, FindingTrait | RecoveryTrait>]?: readonly (T extends "link-up" ? string : Code)[];
};

/** For the codes that several engines share. They are written without the engine's prefix, as in the shared message files. */
export type SharedTraits = TraitDeclarations<string>;

/** The traits of the codes in `shared/messages.en.json`. */
const commonTraits: SharedTraits = {
  leads: ["role.leader", "role.primary"],
  replica: ["role.replica"],
  stopped: ["role.stopped"],
  hung: ["role.hung"],
  lag: ["figure.lagBytes"],
  "lag-bytes": ["figure.lagBytes"],
  "lag-title": ["figure.lagBytes"],
  "lag-chart": ["figure.lagBytes"],
  column: ["figure.lagBytes", "figure.connections"],
  throughput: ["figure.requests"],
  workload: ["figure.requests"],
  sessions: ["figure.connections"],
  "sessions-limit": ["figure.connectionLimit"],
  "describes-server": ["figure.version", "figure.startedAt", "figure.uptime"],
  copies: ["table.replicas"],
  integrity: ["table.replicas"],
  leadership: ["tolerance.service"],
};

/** Merges an engine's declarations with the shared ones. */
export function declareTraits(engine: string, own: TraitDeclarations, ...shared: readonly SharedTraits[]): TraitTable {
  const table: TraitTable = {};
  const add = (declarations: SharedTraits, prefix: string): void => {
    for (const [trait, codes] of Object.entries(declarations))
      for (const code of codes) (table[prefix + code] ??= []).push(trait);
  };
  for (const declarations of [commonTraits, ...shared]) add(declarations, `${engine}/`);
  add(own, "");
  return table;
}

export function addRoleTraits(
  table: TraitTable,
  member: EngineMember,
): EngineMember & { readonly roleTraits?: string[] } {
  return member.role.state === "known" ? { ...member, roleTraits: table[String(member.role.value)] ?? [] } : member;
}
