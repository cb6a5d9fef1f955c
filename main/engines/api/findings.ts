// How a finding is declared. See docs/development/adding-an-engine.md.
import type { MessageCode } from "../../../contract/i18n/message";
import type { Consequence } from "../../../contract/model/consequence";
import type { FindingCode, FindingKind, HealthLevel } from "../../../contract/model/health";
import type { ThresholdName } from "../../../contract/model/thresholds";
import type { FindingTrait, TraitTable } from "../../../contract/model/traits";
import type { Check, Investigation, InvestigationTable } from "./investigation";
import type { FindingRule, HealthRule } from "./rules";

/** All that is known of a finding, apart from its rule and its text. */
export interface FindingDeclaration<S> {
  /** An occurrence may have another. `unknown` is for a finding that only says that some data could not be read. */
  readonly level: Exclude<HealthLevel, "ok">;
  /** Decides which views count the finding. The default is `other`. */
  readonly kind?: FindingKind;
  readonly traits?: readonly FindingTrait[];
  /** What it leads to. An empty list declares that it does no harm of its own. */
  readonly consequences: DeclaredConsequences;
  /** The thresholds that its rule passes as `measured`. The reference of findings shows them. */
  readonly thresholds?: readonly ThresholdName[];
  /** The findings that follow from this one. The UI nests them under their cause. */
  readonly explains?: readonly FindingCode[];
  /** Needed if the finding can be degraded or critical, unless its kind has a default. */
  readonly checks?: Investigation<S>;
}

/** The second form is for a rule that raises its level when the harm sets in, or when the server is the leader. */
export type DeclaredConsequences =
  | readonly Consequence[]
  | { readonly usually: readonly Consequence[]; readonly ifCritical: readonly Consequence[] };

/**
 * A symptom, such as a replica's lag, has no remedy, because a repair belongs to a cause. So it must be investigated, if only
 * by the examination, which follows an empty list of checks too.
 */
type SymptomDeclaration<S> = Partial<FindingDeclaration<S>> & { readonly checks: readonly Check<S>[] };

/** Selects `etcd/NoLeader` from `etcd/NoLeader.remedy`, and a symptom by its meaning. A finding has a capitalised name without a dot. */
export type FindingOf<Code> = FindingWith<Code, "remedy"> | FindingWith<Code, "meaning">;
type FindingWith<Code, Part extends string> = Code extends `${string}.${string}.${Part}`
  ? never
  : Code extends `${infer Finding}.${Part}`
    ? NameOf<Finding> extends Capitalize<NameOf<Finding>>
      ? Finding
      : never
    : never;
type NameOf<Code extends string> = Code extends `${string}/${infer Name}` ? Name : Code;
type PrefixOf<Code> = Code extends `${infer Prefix}/${string}` ? Prefix : never;
type FindingUnder<Prefix extends string> = FindingOf<Extract<MessageCode, `${Prefix}/${string}`>>;

/** The findings that belong to no engine. */
export type CommonFinding = FindingUnder<
  | "access"
  | "assess"
  | "backup"
  | "discover"
  | "investigate"
  | "limit"
  | "logs"
  | "platform"
  | "problem"
  | "safety"
  | "team"
  | "verify"
>;

/** One entry for each finding among the codes of a message file. A shared file may have the remedy, and then has the entry too. */
export type Findings<Code, S = unknown> = Readonly<Record<FindingWith<Code, "remedy">, FindingDeclaration<S>>> & {
  readonly [Symptom in Exclude<FindingWith<Code, "meaning">, FindingWith<Code, "remedy">>]?: SymptomDeclaration<S>;
};

/** An engine's own findings. For a shared or common finding, it may add the fields that differ in this engine. */
export type EngineFindings<Code, S = unknown> = Findings<Code, S> & {
  readonly [Shared in Exclude<FindingUnder<PrefixOf<Code>> | CommonFinding, FindingOf<Code>>]?: Partial<
    FindingDeclaration<S>
  >;
};

export type FindingTable<S> = Readonly<Record<FindingCode, Partial<FindingDeclaration<S>>>>;

/** A later table replaces only the fields that it has. */
export function mergeFindings<S>(...tables: readonly FindingTable<S>[]): FindingTable<S> {
  const merged: Record<string, Partial<FindingDeclaration<S>>> = {};
  for (const [code, entry] of tables.flatMap((table) => Object.entries(table)))
    merged[code] = { ...merged[code], ...entry };
  return merged;
}

export function joinRule<S>(findings: FindingTable<S>, rule: FindingRule<S>): HealthRule<S> {
  const { level, kind, explains } = findings[rule.code] ?? {};
  if (level === undefined) throw new Error(`the finding ${rule.code} has a rule, but no declared level`);
  // The types cannot tell that the level `unknown` is declared for exactly the rules that confirm nothing.
  return { ...rule, level, ...(kind && { kind }), ...(explains && { explains }) } as HealthRule<S>;
}

export function collectConsequences<S>(findings: FindingTable<S>): Readonly<Record<FindingCode, DeclaredConsequences>> {
  return collect(findings, ({ consequences }) => consequences);
}

export function collectTraits<S>(findings: FindingTable<S>): TraitTable {
  return collect(findings, ({ traits }) => traits && [...traits]);
}

export function collectInvestigations<S>(findings: FindingTable<S>): InvestigationTable<S> {
  return collect(findings, ({ checks }) => checks);
}

function collect<S, T>(
  findings: FindingTable<S>,
  pick: (entry: Partial<FindingDeclaration<S>>) => T | undefined,
): Record<FindingCode, T> {
  return Object.fromEntries(
    Object.entries(findings).flatMap(([code, entry]) => {
      const value = pick(entry);
      return value === undefined ? [] : [[code, value] as const];
    }),
  );
}
