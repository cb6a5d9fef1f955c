// Decides whether a standby's stale replication login matters, and warns the plans that end its connection.
import { createWarning, type Warning } from "../../../../contract/model/warning";
import type { Reading } from "../../../probe/probe";
import { mergePartialRecoveryPlans } from "../../api/plan-parts";
import type { RecoveryAction } from "../../api/recovery";
import type { HbaRule } from "./hba-rules";
import type { PostgresqlEngineId } from "./messages";
import { requiresPassword, type StaleLogin } from "./replication-login";

interface ServerLogin {
  readonly member: string;
  readonly role: "primary" | "standby" | null;
  readonly staleLogin: Reading<StaleLogin | null>;
  readonly hbaRules: Reading<readonly HbaRule[]>;
}

type StaleLoginFacts = Readonly<Record<"user" | "fault" | "repair", string>>;

/** Returns the facts of a login that the primary would refuse, or null. Its rules may ask for no password at all. */
export function describeStaleLogin(
  engine: PostgresqlEngineId,
  { staleLogin, role, hbaRules: ownRules }: ServerLogin,
  all: readonly ServerLogin[],
): StaleLoginFacts | null {
  if (role !== "standby" || staleLogin.kind !== "value" || staleLogin.value === null) return null;
  const { user, fault } = staleLogin.value;
  const rules = all.find((one) => one.role === "primary")?.hbaRules ?? ownRules;
  const matters = fault === "rights" || (rules.kind === "value" && requiresPassword(rules.value, user));
  if (!matters) return null;
  return {
    user,
    fault: `${engine}/stale-login.${fault}`,
    repair: `${engine}/${fault === "password" ? "update-password" : `stale-login.${fault}.remedy`}`,
  };
}

/** Wraps a switchover or a restart. The restart of one standby ends only its own connection, and anything else ends all. */
export function warnOfStaleLogins<S>(
  engine: PostgresqlEngineId,
  listServers: (snapshot: S) => readonly ServerLogin[],
  recovery: RecoveryAction<S>,
): RecoveryAction<S> {
  const isSwitchover = recovery.traits?.includes("switchover") === true;
  return {
    ...recovery,
    plan: (snapshot, target, options, lookUp) => {
      const plan = recovery.plan(snapshot, target, options, lookUp);
      const all = listServers(snapshot);
      const own = all.filter(({ member, role }) => member === target && role !== "primary");
      const warnings = listStaleLoginWarnings(engine, isSwitchover || own.length === 0 ? all : own, all);
      return warnings.length === 0 ? plan : mergePartialRecoveryPlans(plan, { warnings });
    },
  };
}

/** Standbys usually share their login, so those with the same fault share a warning. */
export function listStaleLoginWarnings(
  engine: PostgresqlEngineId,
  reconnecting: readonly ServerLogin[],
  all: readonly ServerLogin[],
): readonly Warning[] {
  const groups = new Map<string, { readonly facts: StaleLoginFacts; readonly members: readonly string[] }>();
  for (const server of reconnecting) {
    const facts = describeStaleLogin(engine, server, all);
    if (facts === null) continue;
    const key = `${facts.fault} ${facts.user}`;
    groups.set(key, { facts, members: [...(groups.get(key)?.members ?? []), server.member] });
  }
  return [...groups.values()].map(({ facts, members }) =>
    createWarning(`${engine}/warning.stale-login`, ["replication-stops now"], { ...facts, member: members.join(", ") }),
  );
}
