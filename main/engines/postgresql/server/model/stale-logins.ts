// Decides whether a standby's stale replication login matters.
import type { Reading } from "../../../../remote/probe/probe";
import type { HbaRule } from "../reading/hba-rules";
import type { PostgresqlEngineId } from "../messages";
import { requiresPassword, type StaleLogin } from "../reading/replication-login";

interface ServerLogin {
  readonly member: string;
  readonly role: "primary" | "standby" | null;
  readonly staleLogin: Reading<StaleLogin | null>;
  readonly hbaRules: Reading<readonly HbaRule[]>;
}

export type StaleLoginFacts = Readonly<Record<"user" | "fault" | "repair", string>>;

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
