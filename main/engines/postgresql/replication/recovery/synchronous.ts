import { readFacts } from "../../../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import type { PlannedSteps, Step } from "../../../api/recovery";
import { isListedAsSynchronous, getSyncStandbyCommitRequirement, parseRequiredStandbyCount } from "../model/commits";
import type { PostgresServerSnapshot, PostgresClusterSnapshot } from "../snapshot";
import { checks, conditions } from "./conditions";
import type { StandbyShortageFacts } from "./facts";
import { quoteSqlLiteral, buildSqlCall } from "./steps";
import { type PartialRecoveryPlan, stateLostProtection } from "../../../api/plan-parts";

/**
 * Returns an error message if commits would hang on this server after its promotion, because too few of the given
 * standby names match its `synchronous_standby_names`.
 */
export function findSyncStandbyShortage(
  { state, member }: PostgresServerSnapshot,
  names: readonly string[],
): Message | null {
  const awaited = state.kind === "value" ? getSyncStandbyCommitRequirement(state.value) : null;
  if (awaited === null) return null;
  const has = names.filter((name) => isListedAsSynchronous(awaited.wanted, name)).length;
  return has >= awaited.needs
    ? null
    : createMessage("postgresql/commits-would-hang", { member, ...awaited, has, names: names.join(", ") });
}

/**
 * Returns the server's `synchronous_standby_names`, or an empty string if its commits do not wait for a standby. If the
 * server has never been queried, the value comes from its configuration files.
 */
export function findSyncStandbyNames({ storedSettings, lastState }: PostgresServerSnapshot): string {
  if (lastState !== null) return getSyncStandbyCommitRequirement(lastState)?.wanted ?? "";
  return storedSettings.kind === "value" ? storedSettings.value.synchronousStandbyNames : "";
}

/**
 * Plans how to check synchronous replication after a primary has started. If enough of the standbys in `names` match
 * `synchronous_standby_names`, the plan verifies that commits complete. Otherwise the plan only warns, because the
 * missing standbys may need a running primary to recover.
 */
export function planSyncReplicationCheck(
  primary: PostgresServerSnapshot,
  names: readonly string[],
): Pick<PlannedSteps, "warnings" | "goal"> {
  const configured = findSyncStandbyNames(primary);
  if (configured === "") return { warnings: [], goal: [] };
  const { member } = primary;
  const has = names.filter((name) => isListedAsSynchronous(configured, name)).length;
  return has >= parseRequiredStandbyCount(configured)
    ? { warnings: [], goal: [conditions.commitsComplete(member)] }
    : {
        warnings: [
          createWarning("postgresql/warning.commits-will-wait", ["clients-refused now"], {
            member,
            wanted: configured,
          } satisfies StandbyShortageFacts),
        ],
        goal: [],
      };
}

/**
 * Plans the synchronous replication check for a recovery that does not change the primary. If commits complete now,
 * they must still complete afterwards. If they are already blocked, the plan only warns.
 */
export function planSyncCommitPostcondition(
  snapshot: PostgresClusterSnapshot,
  primary: PostgresServerSnapshot,
): Pick<PlannedSteps, "warnings" | "goal"> {
  const { member, memberState } = primary;
  const awaited = memberState.kind === "primary" ? getSyncStandbyCommitRequirement(memberState.state) : null;
  if (awaited === null) return { warnings: [], goal: [] };
  return checks.commitsComplete(snapshot, { member }) === null
    ? { warnings: [], goal: [conditions.commitsComplete(member)] }
    : {
        warnings: [
          createWarning("postgresql/warning.commits-still-wait", ["clients-refused now"], {
            member,
            wanted: awaited.wanted,
          }),
        ],
        goal: [],
      };
}

/**
 * Warns if the target would commit asynchronously. `synchronous_standby_names` is not replicated, so a value set only
 * on the old primary stops applying after the promotion.
 */
export function listAsyncReplicationWarnings(
  old: PostgresServerSnapshot,
  target: PostgresServerSnapshot,
): readonly Message[] {
  const configured = findSyncStandbyNames(old);
  return configured === "" || target.lastState === null || getSyncStandbyCommitRequirement(target.lastState) !== null
    ? []
    : [
        createMessage("postgresql/warning.becomes-asynchronous", {
          primary: old.member,
          member: target.member,
          wanted: configured,
          setting: "synchronous_standby_names",
        } satisfies StandbyShortageFacts),
      ];
}

/**
 * Plans disabling synchronous replication if a failover leaves too few synchronous standbys, because writes would
 * otherwise stay blocked. The plan is then marked as one that may lose data.
 */
export function planDisableSyncReplication(
  target: PostgresServerSnapshot,
  names: readonly string[],
): PartialRecoveryPlan {
  const shortage = findSyncStandbyShortage(target, names);
  if (shortage === null) return {};
  const { member, node } = target;
  const configured = readFacts<StandbyShortageFacts>(shortage.facts).wanted ?? "";
  const buildSetting = (value: string): string =>
    `ALTER SYSTEM SET synchronous_standby_names = ${quoteSqlLiteral(value)}`;
  const restore = `${buildSetting(configured)}; SELECT pg_reload_conf();`;
  const step: Step = {
    title: createMessage("postgresql/step.disableSynchronous", { member }),
    node,
    effect: {
      kind: "calls",
      calls: [buildSqlCall(target, buildSetting("")), buildSqlCall(target, "SELECT pg_reload_conf()")],
    },
    changes: true,
    deadlineMs: 30_000,
    preconditions: [conditions.solePrimary(member)],
    postconditions: [conditions.commitsComplete(member)],
    undo: {
      kind: "none",
      reason: createMessage("postgresql/no-undo.synchronous-disabled", { member, restore }),
      isReversible: true,
    },
  };
  const warning = createMessage("postgresql/warning.disables-synchronous", { ...shortage.facts, restore });
  return { steps: [step], ...stateLostProtection(warning) };
}
