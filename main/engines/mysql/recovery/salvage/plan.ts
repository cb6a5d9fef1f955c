import { createMessage } from "../../../../../contract/i18n/message";
import { mergePartialRecoveryPlans, stateEffect, type PartialRecoveryPlan } from "../../../api/plan-parts";
import type { Step } from "../../../api/recovery";
import { addPrerequisites } from "../../../shared/control/prerequisites";
import { assessMissingWrites } from "../../../shared/safety/leader-replacement";
import { planLogSalvage } from "../../../shared/safety/salvage";
import { uniteGtids } from "../../model/gtid";
import { findPositionedChannel, usesFilePositions } from "../../model/positions";
import { assessLoss, hasReceivedWholeLog, measureUnsentLog } from "../safety/loss";
import { findDurabilityDoubt } from "../safety/stranded-writes";
import { isRunning, type MysqlServer, type RunningServer } from "../../snapshot";
import { willApplyRelayLog } from "../candidates";
import { countExtraTransactions, getHeldGtids, getReplicatedGtids } from "../history";
import { findMissingSegments, type FailedSource } from "./find-missing";
import { buildReplayLoginTest, planReplay } from "./replay";
import { countClientsAmong, getSegmentGtids, type LogSegment } from "./scan-log";
import { stateProofLimit, stateUnloggedWrites } from "../../../shared/safety/proof-limits";

export interface SalvagePlan {
  /** The steps, and what the failover loses in spite of them. */
  readonly plan: PartialRecoveryPlan;
  /** The followers that cannot replicate from the target once it has the salvaged transactions. */
  readonly stranded: readonly RunningServer[];
}

export function stateUnsentLoss(primary: string): PartialRecoveryPlan {
  return stateEffect("unreplicated-writes", createMessage("mysql/warning.unsent-lost", { primary }));
}

/**
 * Plans how the target gets what the failed primary never sent it. `holders` are the other servers that may have more
 * than the target, and `followers` the replicas that will follow it by GTID.
 */
export function planSalvage(
  failed: FailedSource,
  target: RunningServer,
  holders: readonly MysqlServer[],
  followers: readonly RunningServer[],
): SalvagePlan {
  const { snapshot, source } = failed;
  const names = { leader: source.member, successor: target.member };
  const assess = (servers: readonly MysqlServer[]): PartialRecoveryPlan =>
    mergePartialRecoveryPlans(...servers.map((other) => assessLoss(snapshot, target, other)));
  const unsent = stateUnsentLoss(source.member);
  const leave = (loss: PartialRecoveryPlan): SalvagePlan => ({
    plan: mergePartialRecoveryPlans(unsent, loss, assess(holders)),
    stranded: [],
  });
  // A process that still exists may write more before the fence ends it.
  const beyondLog = source.memberState.kind === "stopped" ? assessUnsyncedLog(failed, target) : unsent;
  const needNothing = (others: readonly MysqlServer[]): SalvagePlan => ({
    plan: mergePartialRecoveryPlans(beyondLog, assess(others)),
    stranded: [],
  });
  const estimate = assess([source]);
  const hasEstimate = (estimate.effects ?? []).length > 0;
  const mayLack = hasEstimate || source.storedLogs.kind !== "value" || source.storedLogs.value.files.length === 0;
  if (!mayLack && hasReceivedWholeLog(snapshot, target, source)) return needNothing(holders);
  if (!mayLack && measureUnsentLog(snapshot, target, source) === null) return leave({});
  const missing = findMissingSegments(failed, target);
  if ("obstacle" in missing) return leave(planLogSalvage({ ...names, loss: estimate, salvage: missing }));
  const { segments } = missing;
  const covered = holders.filter((other) => isCovered(failed, target, segments, other));
  const uncovered = holders.filter((other) => !covered.includes(other));
  if (segments.length === 0) return needNothing(uncovered);
  const count = countClientsAmong(segments);
  // The canary's transactions are salvaged too, so that the servers do not diverge, but they are no loss.
  const loss =
    count === 0
      ? {}
      : assessMissingWrites({
          message: createMessage("mysql/warning.lacks", { member: target.member, other: source.member, count }),
          count,
          bytes: segments.reduce((sum, { startBytes, endBytes }) => sum + endBytes - startBytes, 0),
        });
  const replay = planReplay(failed, target, segments);
  if ("obstacle" in replay)
    return count === 0 ? needNothing(uncovered) : leave(planLogSalvage({ ...names, loss, salvage: replay }));
  // Without `log_slave_updates`, MariaDB accepts a replica only at its own position, which the salvage moves.
  const alongside = (target.memberState.state.logsReplicaUpdates ? [] : followers).map((replica) => ({
    replica,
    steps: planCatchUp(failed, replica),
  }));
  const steps = [
    ...replay.steps.map((step, at) => (at === 0 ? addPrerequisites(step, [buildReplayLoginTest(target)]) : step)),
    ...alongside.flatMap((one) => one.steps ?? []),
  ];
  return {
    plan: mergePartialRecoveryPlans(
      beyondLog,
      planLogSalvage({
        ...names,
        loss: mergePartialRecoveryPlans(loss, assess(covered)),
        salvage: { steps, count: count || undefined },
      }),
      assess(uncovered),
    ),
    stranded: alongside.filter((one) => one.steps === null).map(({ replica }) => replica),
  };
}

function assessUnsyncedLog({ source, lookUp }: FailedSource, target: RunningServer): PartialRecoveryPlan {
  const hasHostSurvived = source.storedLogs.kind === "value" && source.storedLogs.value.isWrittenSinceBoot;
  const doubt = hasHostSurvived ? null : findDurabilityDoubt(source, target, lookUp);
  return doubt === null ? stateProofLimit(createMessage("mysql/limit.unlogged-sessions")) : stateUnloggedWrites(doubt);
}

/** Plans how another replica gets the failed source's transactions. Returns null if it cannot. */
export function planCatchUp(...args: Parameters<typeof findMissingSegments>): readonly Step[] | null {
  const [failed, replica] = args;
  if (!willApplyRelayLog(replica)) return null;
  const missing = findMissingSegments(...args);
  const replay = "obstacle" in missing ? missing : planReplay(failed, replica, missing.segments);
  return "obstacle" in replay ? null : replay.steps;
}

/** Returns true if the salvage gives the target everything that another replica has received. */
function isCovered(
  { snapshot, source }: FailedSource,
  target: RunningServer,
  segments: readonly LogSegment[],
  other: MysqlServer,
): boolean {
  if (!isRunning(other) || other.memberState.kind !== "replica") return false;
  if (!usesFilePositions(target) && !usesFilePositions(other))
    return (
      countExtraTransactions(
        getReplicatedGtids(snapshot, other),
        uniteGtids(getHeldGtids(target), getSegmentGtids(...segments)),
      ) === 0
    );
  const position = findPositionedChannel(snapshot, other, source)?.readPosition;
  const files = source.storedLogs.kind === "value" ? source.storedLogs.value.files : [];
  return files.some(({ file, sizeBytes }) => file === position?.file && sizeBytes >= position.offsetBytes);
}
