import type { Assessment } from "../../../contract/model/assessment";
import type { Cluster } from "../../../contract/model/inventory";
import { createMessage } from "../../../contract/i18n/message";
import {
  isProblemCleared,
  listStoppedMembers,
  findAutoRecoveryBlocker,
  chooseAutoRecovery,
  type AutoRecoveryRequest,
} from "./policy";
import type { FailoverReadiness } from "../../monitor/poll/failover-readiness";
import type { AutoRecoveryDeps } from "./deps";
import type { PendingAutoRecoveryTracker, AutoRecoveryAttemptState } from "./tracker";
import { planAndStartRecovery } from "./plan-and-start";

/**
 * If an automatic recovery has not started this long after its countdown ended, it is postponed and needs a new
 * countdown.
 */
const countdownExpiryMs = 30_000;

/**
 * Decides, from a cluster's latest health assessment, whether to schedule, postpone, drop or start an automatic
 * recovery.
 */
export async function evaluateAutoRecovery(
  deps: AutoRecoveryDeps,
  tracker: PendingAutoRecoveryTracker,
  cluster: Cluster,
  assessment: Assessment,
  ready: FailoverReadiness | null,
): Promise<void> {
  const { clock, runner } = deps;
  const { clusterId, automatic } = cluster;
  // Recoveries that failed are on a skip list, so that they are not retried. Clear the cluster's list once all their
  // problems are gone. `stopTracking` clears it too, but a run that fails later can add an entry again.
  if (
    !tracker.trackedByCluster.has(clusterId) &&
    tracker.skippedByCluster.get(clusterId)?.every((one) => isProblemCleared(assessment, one))
  )
    tracker.skippedByCluster.delete(clusterId);
  const isSkipped = (action: string, target: string): boolean =>
    (tracker.skippedByCluster.get(clusterId) ?? []).some((one) => one.action === action && one.target === target);
  const planRequest = deps.isOff(cluster.clusterId) ? null : chooseAutoRecovery(assessment, automatic ?? {}, isSkipped);
  const before = tracker.trackedByCluster.get(clusterId);
  if (before?.isBusy === true) return;
  if (before !== undefined) updateTracked(deps, tracker, cluster, assessment, planRequest, before);
  if (planRequest === null) return;
  const tracked = tracker.trackedByCluster.get(clusterId) ?? tracker.startTracking(cluster, planRequest);
  if (tracked.end !== null) return;
  const nowMs = clock.nowMs();
  const around = { assessment, fleet: deps.fleet(), runs: runner.runs(clusterId), nowMs };
  const blocker =
    findAutoRecoveryBlocker(planRequest, { ...around, ready, maxLagBytes: cluster.maxLagBytes }) ??
    deps.findSharedHold?.(cluster, planRequest) ??
    null;
  if (blocker !== null) return tracker.postpone(cluster, tracked, "look", blocker);
  // If the recovery was waiting for its safety checks ("look"), they have now passed. Start a full countdown, so that
  // the user has time to cancel.
  if (tracked.noticeAfter === "look") return tracker.startCountdown(cluster, tracked);
  if (nowMs < tracked.startsAt) return;
  tracked.isBusy = true;
  try {
    await planAndStartRecovery(deps, tracker, cluster, tracked, listStoppedMembers(assessment));
  } catch (error) {
    tracker.postpone(cluster, tracked, "plan", deps.describeError(error));
  } finally {
    tracked.isBusy = false;
  }
}

/**
 * Updates a pending automatic recovery from the latest health assessment, and drops the recovery once its problem has
 * cleared. A failed poll does not count as the problem clearing.
 */
function updateTracked(
  deps: AutoRecoveryDeps,
  tracker: PendingAutoRecoveryTracker,
  cluster: Cluster,
  assessment: Assessment,
  planRequest: AutoRecoveryRequest | null,
  tracked: AutoRecoveryAttemptState,
): void {
  if (planRequest !== null && isSameRecovery(tracked.planRequest, planRequest)) {
    tracked.isMissed = false;
    // If the recovery has already run ("acted") and the same problem has occurred again, forget the old recovery so
    // that a new one can be scheduled.
    if (tracked.end === "acted" && planRequest.finding.firstSeenAt > tracked.planRequest.finding.firstSeenAt)
      tracker.stopTracking(cluster, tracked);
    return;
  }
  if (
    tracked.end === "refused" &&
    (deps.isOff(cluster.clusterId) || planRequest?.action === tracked.planRequest.action)
  )
    return;
  if (deps.isOff(cluster.clusterId)) return tracker.stopTracking(cluster, tracked);
  if (planRequest !== null) {
    tracker.trackedByCluster.delete(cluster.clusterId);
    return tracker.emitUpcoming(cluster.clusterId);
  }
  if (tracked.end === null && cluster.automatic?.[tracked.planRequest.kind] !== tracked.planRequest.mode)
    return tracker.stopTracking(cluster, tracked);
  if (!isProblemCleared(assessment, tracked.planRequest)) {
    const isLapsed = tracked.noticeAfter === null && deps.clock.nowMs() > tracked.startsAt + countdownExpiryMs;
    return isLapsed ? tracker.postpone(cluster, tracked, "look", createMessage("recovery/held.in-doubt")) : undefined;
  }
  if (tracked.isMissed) tracker.stopTracking(cluster, tracked);
  tracked.isMissed = true;
}

function isSameRecovery(one: AutoRecoveryRequest, other: AutoRecoveryRequest): boolean {
  return (
    one.action === other.action &&
    one.target === other.target &&
    one.mode === other.mode &&
    one.powersOff === other.powersOff
  );
}
