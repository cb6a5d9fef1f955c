import type { Cluster } from "../../../contract/model/inventory";
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { AutoRecoveryDeps } from "./deps";
import type { PendingAutoRecoveryTracker, AutoRecoveryAttemptState } from "./tracker";
import { defaultMaxLagBytes } from "../../../contract/model/automatic";

/**
 * The delay before retrying a refused recovery, because the cause may be transient. The delay doubles with each further
 * refusal.
 */
const baseRetryDelayMs = 60_000;
const maxBackoffDoublings = 5;

/**
 * Plans an automatic recovery with the same checks as a manual one, then starts it. In dry-run mode, the recovery is
 * planned and logged but not started.
 */
export async function planAndStartRecovery(
  deps: AutoRecoveryDeps,
  tracker: PendingAutoRecoveryTracker,
  cluster: Cluster,
  tracked: AutoRecoveryAttemptState,
  stopped: readonly string[],
): Promise<void> {
  const { clock, runner } = deps;
  const { planRequest } = tracked;
  const { clusterId } = cluster;
  const refuse = (reason: Message): void => tracker.postpone(cluster, tracked, "plan", reason);
  tracked.startsAt = clock.nowMs() + baseRetryDelayMs * 2 ** Math.min(tracked.refusals, maxBackoffDoublings);
  tracked.refusals += 1;
  const deliberateStop = planRequest.kind === "fence" ? null : await checkDeliberateStop(deps, cluster, stopped);
  if (deliberateStop !== null) return refuse(deliberateStop);
  const result = await runner.plan(cluster, planRequest.action, planRequest.target);
  if (result.state === "refused") return refuse(result.objections[0] ?? createMessage("recovery/nothing-to-do"));
  // The request is to power off an unreachable primary's host, which happens only in a forced failover (risk R3). If
  // the new plan has a lower risk, the host is probably reachable again. Postpone, so that the checks for an ordinary
  // failover apply.
  if (planRequest.powersOff !== undefined && result.plan.risk !== "R3")
    return refuse(createMessage("recovery/held.in-doubt"));
  const { kind, powersOff } = planRequest;
  const { maxLagBytes = defaultMaxLagBytes } = cluster;
  const accepted = kind === "fail-over" || kind === "power-off" ? { maxLagBytes, powersOff } : {};
  const manualOnlyReason = runner.explainManualApproval(result.plan, accepted);
  if (manualOnlyReason !== null) {
    tracker.markSkipped(clusterId, planRequest);
    return refuse(manualOnlyReason);
  }
  if (tracked.noticeAfter === "plan") return tracker.startCountdown(cluster, tracked);
  /**
   * Returns true if the recovery is still enabled and not cancelled, and no host is in maintenance. These conditions
   * can change at any time, so they are rechecked until the first command is sent.
   */
  const canStillStart = (): boolean => {
    const savedCluster = deps.getCluster(clusterId);
    const isAllowed =
      savedCluster?.automatic?.[planRequest.kind] === planRequest.mode &&
      savedCluster.maxLagBytes === cluster.maxLagBytes &&
      !deps.isOff(cluster.clusterId) &&
      !deps.isMaintained(savedCluster);
    return isAllowed && tracked.end === null && tracker.trackedByCluster.get(clusterId) === tracked;
  };
  if (!canStillStart()) return;
  if (planRequest.mode === "on") {
    try {
      const { runId } = await runner.approveAutomatically(
        result.plan,
        deps.describeReason(planRequest),
        canStillStart,
        accepted,
      );
      tracked.runId = runId;
      tracker.activeRuns.set(runId, planRequest);
    } catch (error) {
      return refuse(deps.describeError(error));
    }
  }
  tracked.end = "acted";
  tracker.emitUpcoming(clusterId);
  tracker.logDecision(cluster, planRequest, planRequest.mode === "on" ? "began" : "would", null);
}

/**
 * Returns a reason to block the automatic recovery if a stopped server may have been stopped on purpose. Only servers
 * that are known to have crashed may be restarted or replaced automatically.
 */
async function checkDeliberateStop(
  deps: AutoRecoveryDeps,
  cluster: Cluster,
  stopped: readonly string[],
): Promise<Message | null> {
  for (const member of stopped) {
    const how = await deps.howEnded(cluster, member);
    if (how !== "crashed") return createMessage(`recovery/ended.${how}`, { member });
  }
  return null;
}
