import { createMessage } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { PlannedSteps } from "../../api/recovery";
import { stateEffect, stateLostProtection } from "../../api/plan-parts";
import { isOptionOn } from "../reading/option-files";
import { isSemiSyncStrict, type SemiSyncSourceSettings, type ServerVariables } from "../reading/server-state";
import type { MysqlServer, RunningServer } from "../snapshot";
import { conditions } from "./conditions";
import type { GlobalValues } from "./sql";

export const toSwitch = (isOn: boolean): "ON" | "OFF" => (isOn ? "ON" : "OFF");

/** Returns the variables that make a server a source with these settings. */
export function getSourceValues(
  { flavor }: ServerVariables,
  prefix: string,
  wanted: SemiSyncSourceSettings,
): GlobalValues {
  if (!wanted.isEnabled) return { [`${prefix}_enabled`]: "OFF" };
  const replica = prefix.endsWith("_source") ? "replica" : "slave";
  return {
    [`${prefix}_timeout`]: String(wanted.timeoutMs),
    [`${prefix}_wait_point`]: wanted.waitPoint,
    ...(flavor === "mysql" && { [`${prefix}_wait_for_${replica}_count`]: String(wanted.requiredReplicaCount) }),
    [`${prefix}_wait_no_${replica}`]: toSwitch(wanted.waitsWithoutReplicas),
    [`${prefix}_enabled`]: "ON",
  };
}

/** Returns the variables that restore a server's semi-synchronous settings. */
export function getCurrentValues(state: ServerVariables): GlobalValues {
  const { semiSyncSource: source, semiSyncReplica: replica } = state;
  return {
    ...(replica !== null && { [`${replica.prefix}_enabled`]: toSwitch(replica.isEnabled) }),
    ...(source !== null && getSourceValues(state, source.prefix, source)),
  };
}

/**
 * Returns how a primary waited for its replicas: as last seen, or else by its option files, where `defaults` fills the
 * gaps. Returns null if it did not wait.
 */
export function findSourceSettings(
  { lastState, remembered, bootOptions }: MysqlServer,
  defaults: SemiSyncSourceSettings | null,
): SemiSyncSourceSettings | null | "unknown" {
  const seen = lastState ?? remembered;
  if (seen !== null) return seen.semiSyncSource?.isEnabled === true ? seen.semiSyncSource : null;
  if (bootOptions.kind !== "value" || bootOptions.value.unreadableFiles.length > 0) return "unknown";
  const { options } = bootOptions.value;
  const find = (suffix: string) =>
    options[`rpl_semi_sync_source_${suffix}`] ?? options[`rpl_semi_sync_master_${suffix.replace("replica", "slave")}`];
  if (isOptionOn(find("enabled")) !== true) return null;
  if (defaults === null) return "unknown";
  const waitPoint = find("wait_point")?.value.toUpperCase() ?? "";
  return {
    ...defaults,
    isEnabled: true,
    timeoutMs: Number(find("timeout")?.value) || defaults.timeoutMs,
    requiredReplicaCount: Number(find("wait_for_replica_count")?.value) || defaults.requiredReplicaCount,
    waitPoint: /^AFTER_(?:SYNC|COMMIT)$/.test(waitPoint) ? waitPoint : defaults.waitPoint,
    waitsWithoutReplicas: isOptionOn(find("wait_no_replica")) ?? defaults.waitsWithoutReplicas,
  };
}

export function acknowledges({ memberState }: RunningServer): boolean {
  return memberState.state.semiSyncReplica?.isEnabled === true;
}

export interface SemiSyncPlan extends Pick<PlannedSteps, "warnings" | "goal" | "effects"> {
  readonly values: GlobalValues;
}

/** Plans how a new primary takes over the old one's guarantee. `replicaCount` replicas will acknowledge its commits. */
export function planSourceSemiSync(target: RunningServer, old: MysqlServer | null, replicaCount: number): SemiSyncPlan {
  const { member, memberState } = target;
  const { state } = memberState;
  const own = state.semiSyncSource;
  const inherited = old === null ? "unknown" : findSourceSettings(old, own);
  const wanted = inherited === null || inherited === "unknown" ? own : inherited;
  if (own === null || wanted?.isEnabled !== true) {
    const isLost = inherited === "unknown" ? acknowledges(target) : inherited !== null;
    const warnings = isLost
      ? [createWarning("mysql/warning.becomes-asynchronous", ["data-lost on-failure"], { member })]
      : [];
    return { values: getCurrentValues(state), warnings, goal: [] };
  }
  const count = wanted.requiredReplicaCount;
  // With the replica's side enabled, some MariaDB versions cut off the end of the binary log after a crash.
  const isReplicaEnabled = old?.lastState?.semiSyncReplica?.isEnabled ?? acknowledges(target);
  const semiSyncReplica =
    state.semiSyncReplica === null ? null : { ...state.semiSyncReplica, isEnabled: isReplicaEnabled };
  const getValues = (settings: SemiSyncSourceSettings): GlobalValues =>
    getCurrentValues({ ...state, semiSyncReplica, semiSyncSource: { ...settings, prefix: own.prefix } });
  if (replicaCount >= count)
    return { values: getValues(wanted), warnings: [], goal: [conditions.acknowledged({ member, count })] };
  const warning = createMessage("mysql/warning.too-few-acknowledge", { member, count });
  // Semi-synchronous replication stays enabled, so it resumes as soon as enough replicas are back.
  return {
    values: getValues({ ...wanted, waitsWithoutReplicas: false }),
    goal: [],
    ...(isSemiSyncStrict(wanted) ? stateLostProtection(warning) : stateEffect("change", warning)),
  };
}

/**
 * Returns the variables for a server that becomes a replica like `model`. Unless the site leaves the source's side on
 * everywhere, it is turned off, because the applier would otherwise wait for replicas that this server does not have.
 */
export function getReplicaValues(
  own: ServerVariables,
  model: ServerVariables | null,
  isPrimaryWaiting: boolean,
): GlobalValues {
  const { semiSyncSource: source, semiSyncReplica: replica } = own;
  const isEnabled = replica?.isEnabled === true || (model?.semiSyncReplica?.isEnabled ?? isPrimaryWaiting);
  return getCurrentValues({
    ...own,
    semiSyncReplica: replica === null ? null : { ...replica, isEnabled },
    semiSyncSource:
      source === null ? null : { ...source, isEnabled: source.isEnabled && model?.semiSyncSource?.isEnabled === true },
  });
}
