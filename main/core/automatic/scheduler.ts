import type { Assessment, ClusterSummary } from "../../../contract/model/assessment";
import type { AutoRecoveryStatus, AutoRecoveryRecord, ScheduledRecovery } from "../../../contract/model/automatic";
import type { Cluster } from "../../../contract/model/inventory";
import type { RunRecord } from "../../../contract/model/recovery";
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { Clock } from "../../clock";
import type { ExitReason } from "../../engine/shared/exit-reason";
import {
  isProblemCleared,
  listStoppedMembers,
  findAutoRecoveryBlocker,
  chooseAutoRecovery,
  type AutoRecoveryRequest,
} from "../../recovery/automatic/policy";
import { updateFailoverReadiness, type FailoverReadiness } from "../../recovery/automatic/failover-readiness";
import type { Runner } from "../../recovery/runner";
import type { AuditLog } from "../../store/audit-log";

export interface AutoRecoveryDeps {
  readonly clock: Clock;
  readonly runner: Pick<Runner, "plan" | "approveByItself" | "whyNotByItself" | "runs" | "stop">;
  readonly log: AuditLog<AutoRecoveryRecord>;
  /** Returns null if the cluster has been removed from the inventory. */
  readonly clusterOf: (clusterId: string) => Cluster | null;
  readonly fleet: () => readonly ClusterSummary[];
  /** While this returns true, no automatic recovery starts, regardless of the cluster's settings. */
  readonly isOff: () => boolean;
  /** Returns true if any host of the cluster is in maintenance. */
  readonly isMaintained: (cluster: Cluster) => boolean;
  /** Determines how a stopped member's process exited. */
  readonly howEnded: (cluster: Cluster, member: string) => Promise<ExitReason>;
  /** Converts any error into a user-facing message. */
  readonly spoken: (error: unknown) => Message;
  /** Returns the reason for starting the recovery, which is recorded in the journal. */
  readonly reasonOf: (planRequest: AutoRecoveryRequest) => string;
  readonly upcoming: (clusterId: string, upcoming: ScheduledRecovery | null) => void;
  /**
   * Notifies the user that a recovery is about to start, has been postponed or has finished. An urgent notification is
   * also sent during quiet hours.
   */
  readonly call: (cluster: Cluster, what: readonly Message[], isUrgent: boolean) => void;
}

/** Starts the recoveries that the user has enabled as automatic. They use the same runner as manual recoveries. */
export interface AutoRecoveryScheduler {
  /**
   * Processes a new assessment of a cluster. Never rejects; anything that blocks a recovery is written to the audit
   * log.
   */
  seen(assessment: Assessment): Promise<void>;
  /** Processes a progress update of a run. Runs that were started manually are ignored. */
  told(run: RunRecord): void;
  /** Called after a suspend or a clock jump. Every pending recovery is announced again before it starts. */
  distrust(): void;
  stop(clusterId: string): void;
  read(cluster: Cluster): AutoRecoveryStatus;
  /** Returns the pending automatic recoveries, keyed by cluster ID. */
  upcoming(): Readonly<Record<string, ScheduledRecovery>>;
}

/**
 * The delay before an automatic recovery starts. It gives a service manager time to restart the process, and the user
 * time to cancel.
 */
const countdownMs = 30_000;
/** Fencing has a shorter delay, because the data can diverge further every second that two primaries exist. */
const fenceCountdownMs = 5_000;
/** An announcement expires if the recovery has not been able to start this long after its scheduled time. */
const countdownExpiryMs = 30_000;
/**
 * The delay before retrying a refused recovery, because the cause may be transient. The delay doubles with each further
 * refusal.
 */
const baseRetryDelayMs = 60_000;
const maxBackoffDoublings = 5;
/** A recovery that the user cancelled stays suppressed for this long, or until the problem clears. */
const suppressAfterCancelMs = 24 * 3_600_000;
const maxRecordsShown = 50;

interface TrackedRecovery {
  readonly planRequest: AutoRecoveryRequest;
  startsAt: number;
  heldBy: Message | null;
  /**
   * The stage that must succeed before the recovery is announced: the checks after a poll, or planning. It is set again
   * after each refusal, and is null while an announcement is active.
   */
  noticeAfter: "look" | "plan" | null;
  refusals: number;
  isBusy: boolean;
  /** Set when no further action is needed, because the recovery was carried out or the user cancelled it. */
  end: "acted" | "refused" | null;
  /** The ID of the run that was started for this recovery. */
  runId: string | null;
  /**
   * True if the last poll no longer showed the problem. One poll is not enough to clear it, because a poll can miss the
   * problem.
   */
  isMissed: boolean;
}

export function createAutoRecoveryScheduler(deps: AutoRecoveryDeps): AutoRecoveryScheduler {
  const { clock, runner } = deps;
  const trackedByCluster = new Map<string, TrackedRecovery>();
  const ready = new Map<string, FailoverReadiness | null>();
  /** The automatic recoveries that are still running, keyed by run ID. */
  const activeRuns = new Map<string, AutoRecoveryRequest>();
  /**
   * Recoveries that failed or need an operator, keyed by cluster ID. They are skipped until the problem clears, so that
   * the next applicable recovery can start.
   */
  const skippedByCluster = new Map<string, readonly AutoRecoveryRequest[]>();
  /** The message code of the last audit log write failure, so that the user is notified of it only once. */
  let lastLogErrorCode: string | null = null;

  /** Writes a decision to the audit log before it takes effect. Throws if the write fails. */
  function logDecision(
    cluster: Cluster,
    { action, target }: AutoRecoveryRequest,
    what: AutoRecoveryRecord["what"],
    reason: Message | null,
  ) {
    const { clusterId, name } = cluster;
    deps.log.append({ at: clock.nowMs(), clusterId, cluster: name, action, target, what, reason });
    lastLogErrorCode = null;
  }

  const getUpcoming = (clusterId: string): ScheduledRecovery | null => {
    const tracked = trackedByCluster.get(clusterId);
    if (tracked === undefined || tracked.end !== null) return null;
    const { planRequest, startsAt, heldBy } = tracked;
    return { action: planRequest.action, target: planRequest.target, mode: planRequest.mode, startsAt, heldBy };
  };
  const emitUpcoming = (clusterId: string): void => deps.upcoming(clusterId, getUpcoming(clusterId));

  function stopTracking(cluster: Cluster, tracked: TrackedRecovery): void {
    trackedByCluster.delete(cluster.clusterId);
    skippedByCluster.delete(cluster.clusterId);
    emitUpcoming(cluster.clusterId);
    logDecision(cluster, tracked.planRequest, "over", null);
  }

  /**
   * Returns true if the user recently cancelled this action on any target, so that cancelling the start of one server
   * does not lead to a prompt for the next.
   */
  function wasCancelled({ clusterId }: Cluster, { action }: AutoRecoveryRequest): boolean {
    const last = deps.log.records().findLast((one) => one.clusterId === clusterId && one.action === action);
    return last?.what === "stopped" && clock.nowMs() - last.at < suppressAfterCancelMs;
  }

  function startTracking(cluster: Cluster, planRequest: AutoRecoveryRequest): TrackedRecovery {
    const isRefused = wasCancelled(cluster, planRequest);
    if (!isRefused) logDecision(cluster, planRequest, "announced", null);
    const tracked: TrackedRecovery = {
      ...{ planRequest, startsAt: 0, heldBy: null, refusals: 0, isBusy: false, runId: null, isMissed: false },
      noticeAfter: "look",
      end: isRefused ? "refused" : null,
    };
    trackedByCluster.set(cluster.clusterId, tracked);
    return tracked;
  }

  function startCountdown(cluster: Cluster, tracked: TrackedRecovery): void {
    const afterMs = tracked.planRequest.kind === "fence" ? fenceCountdownMs : countdownMs;
    Object.assign(tracked, { startsAt: clock.nowMs() + afterMs, heldBy: null, noticeAfter: null });
    if (tracked.planRequest.mode === "on")
      deps.call(
        cluster,
        [createMessage("request/by-itself-soon", { ...getActionParams(tracked.planRequest), afterMs })],
        false,
      );
    emitUpcoming(cluster.clusterId);
  }

  function postpone(
    cluster: Cluster,
    tracked: TrackedRecovery,
    at: NonNullable<TrackedRecovery["noticeAfter"]>,
    reason: Message,
  ): void {
    // A cancellation by the user takes precedence over any later reason to postpone.
    if (tracked.end !== null) return;
    // Notify the user of the delay, because they were told that the recovery was about to start and may have stopped
    // watching.
    if (tracked.noticeAfter === null && tracked.planRequest.mode === "on")
      deps.call(
        cluster,
        [createMessage("request/by-itself-waits", getActionParams(tracked.planRequest)), reason],
        false,
      );
    tracked.noticeAfter = at;
    if (JSON.stringify(reason) === JSON.stringify(tracked.heldBy)) return;
    tracked.heldBy = reason;
    emitUpcoming(cluster.clusterId);
    logDecision(cluster, tracked.planRequest, at === "look" ? "held" : "refused", reason);
  }

  function markSkipped(clusterId: string, planRequest: AutoRecoveryRequest): void {
    skippedByCluster.set(clusterId, [...(skippedByCluster.get(clusterId) ?? []), planRequest]);
  }

  /**
   * Returns a blocker unless every stopped member crashed. A member may have been stopped for maintenance, so it is
   * neither restarted nor replaced automatically.
   */
  async function checkDeliberateStop(cluster: Cluster, stopped: readonly string[]): Promise<Message | null> {
    for (const member of stopped) {
      const how = await deps.howEnded(cluster, member);
      if (how !== "crashed") return createMessage(`recovery/ended.${how}`, { member });
    }
    return null;
  }

  /** Plans the recovery in the same way as a manual one, then starts it. A dry run stops after planning. */
  async function planAndStart(cluster: Cluster, tracked: TrackedRecovery, stopped: readonly string[]): Promise<void> {
    const { planRequest } = tracked;
    const { clusterId } = cluster;
    const refuse = (reason: Message): void => postpone(cluster, tracked, "plan", reason);
    tracked.startsAt = clock.nowMs() + baseRetryDelayMs * 2 ** Math.min(tracked.refusals, maxBackoffDoublings);
    tracked.refusals += 1;
    const deliberateStop = planRequest.kind === "fence" ? null : await checkDeliberateStop(cluster, stopped);
    if (deliberateStop !== null) return refuse(deliberateStop);
    const answer = await runner.plan(cluster, planRequest.action, planRequest.target);
    if (answer.state === "refused") return refuse(answer.objections[0] ?? createMessage("recovery/nothing-to-do"));
    const manualOnlyReason = runner.whyNotByItself(answer.plan);
    if (manualOnlyReason !== null) {
      markSkipped(clusterId, planRequest);
      return refuse(manualOnlyReason);
    }
    if (tracked.noticeAfter === "plan") return startCountdown(cluster, tracked);
    /**
     * The cluster's setting, the global switch and a cancellation by the user all apply until the first command is
     * sent.
     */
    const canStillStart = (): boolean => {
      const savedCluster = deps.clusterOf(clusterId);
      const isAllowed =
        savedCluster?.automatic?.[planRequest.kind] === planRequest.mode &&
        !deps.isOff() &&
        !deps.isMaintained(savedCluster);
      return isAllowed && tracked.end === null && trackedByCluster.get(clusterId) === tracked;
    };
    if (!canStillStart()) return;
    if (planRequest.mode === "on") {
      try {
        const { runId } = await runner.approveByItself(answer.plan, deps.reasonOf(planRequest), canStillStart);
        tracked.runId = runId;
        activeRuns.set(runId, planRequest);
      } catch (error) {
        return refuse(deps.spoken(error));
      }
    }
    tracked.end = "acted";
    emitUpcoming(clusterId);
    logDecision(cluster, planRequest, planRequest.mode === "on" ? "began" : "would", null);
  }

  /**
   * Updates a tracked recovery from a new assessment, and drops it once the problem has cleared. A failed poll clears
   * neither the recovery nor the user's cancellation.
   */
  function updateTracked(
    cluster: Cluster,
    assessment: Assessment,
    planRequest: AutoRecoveryRequest | null,
    tracked: TrackedRecovery,
  ): void {
    if (planRequest !== null && isSameRecovery(tracked.planRequest, planRequest)) {
      tracked.isMissed = false;
      // The recovery succeeded, but the problem has occurred again.
      if (tracked.end === "acted" && planRequest.finding.firstSeenAt > tracked.planRequest.finding.firstSeenAt)
        stopTracking(cluster, tracked);
      return;
    }
    if (tracked.end === "refused" && (deps.isOff() || planRequest?.action === tracked.planRequest.action)) return;
    if (deps.isOff()) return stopTracking(cluster, tracked);
    if (planRequest !== null) {
      trackedByCluster.delete(cluster.clusterId);
      return emitUpcoming(cluster.clusterId);
    }
    if (tracked.end === null && cluster.automatic?.[tracked.planRequest.kind] !== tracked.planRequest.mode)
      return stopTracking(cluster, tracked);
    if (!isProblemCleared(assessment, tracked.planRequest)) {
      const isLapsed = tracked.noticeAfter === null && clock.nowMs() > tracked.startsAt + countdownExpiryMs;
      return isLapsed ? postpone(cluster, tracked, "look", createMessage("recovery/held.in-doubt")) : undefined;
    }
    if (tracked.isMissed) stopTracking(cluster, tracked);
    tracked.isMissed = true;
  }

  async function evaluateCluster(cluster: Cluster, assessment: Assessment): Promise<void> {
    const { clusterId, automatic } = cluster;
    // A run can fail after its recovery is no longer tracked, so the list of skipped recoveries is also cleared here.
    if (
      !trackedByCluster.has(clusterId) &&
      skippedByCluster.get(clusterId)?.every((one) => isProblemCleared(assessment, one))
    )
      skippedByCluster.delete(clusterId);
    const isSkipped = (action: string, target: string): boolean =>
      (skippedByCluster.get(clusterId) ?? []).some((one) => one.action === action && one.target === target);
    const planRequest = deps.isOff() ? null : chooseAutoRecovery(assessment, automatic ?? {}, isSkipped);
    const before = trackedByCluster.get(clusterId);
    if (before?.isBusy === true) return;
    if (before !== undefined) updateTracked(cluster, assessment, planRequest, before);
    if (planRequest === null) return;
    const tracked = trackedByCluster.get(clusterId) ?? startTracking(cluster, planRequest);
    if (tracked.end !== null) return;
    const nowMs = clock.nowMs();
    const around = { assessment, fleet: deps.fleet(), runs: runner.runs(clusterId), nowMs };
    const held = findAutoRecoveryBlocker(planRequest, { ...around, ready: ready.get(clusterId) ?? null });
    if (held !== null) return postpone(cluster, tracked, "look", held);
    // The recovery is no longer blocked, so restart the countdown to give the user time to cancel.
    if (tracked.noticeAfter === "look") return startCountdown(cluster, tracked);
    if (nowMs < tracked.startsAt) return;
    tracked.isBusy = true;
    try {
      await planAndStart(cluster, tracked, listStoppedMembers(assessment));
    } catch (error) {
      postpone(cluster, tracked, "plan", deps.spoken(error));
    } finally {
      tracked.isBusy = false;
    }
  }

  return {
    seen: async (assessment) => {
      const cluster = deps.clusterOf(assessment.clusterId);
      if (cluster === null) return void trackedByCluster.delete(assessment.clusterId);
      ready.set(cluster.clusterId, updateFailoverReadiness(ready.get(cluster.clusterId) ?? null, assessment));
      try {
        await evaluateCluster(cluster, assessment);
      } catch (error) {
        // Only an audit log write can throw here. No recovery starts unless it can be logged.
        const reason = deps.spoken(error);
        if (reason.code !== lastLogErrorCode) deps.call(cluster, [reason], true);
        lastLogErrorCode = reason.code;
      }
    },
    told: (run) => {
      const cluster = deps.clusterOf(run.clusterId);
      const planRequest = activeRuns.get(run.runId);
      if (run.endedAt === null || planRequest === undefined || cluster === null) return;
      activeRuns.delete(run.runId);
      const isDone = run.state === "done";
      if (!isDone) markSkipped(run.clusterId, planRequest);
      const code = isDone ? "request/by-itself-done" : "request/by-itself-not-done";
      deps.call(cluster, [createMessage(code, getActionParams(run))], !isDone);
    },
    distrust: () => {
      for (const [clusterId, tracked] of trackedByCluster)
        if (tracked.end === null && !tracked.isBusy) {
          trackedByCluster.delete(clusterId);
          emitUpcoming(clusterId);
        }
    },
    stop: (clusterId) => {
      const cluster = deps.clusterOf(clusterId);
      const tracked = trackedByCluster.get(clusterId);
      if (cluster === null || tracked === undefined || tracked.end === "refused") return;
      // The run started just before the user cancelled it.
      if (tracked.runId !== null && activeRuns.has(tracked.runId)) runner.stop(tracked.runId);
      tracked.end = "refused";
      emitUpcoming(clusterId);
      logDecision(cluster, tracked.planRequest, "stopped", null);
    },
    upcoming: () =>
      Object.fromEntries(
        [...trackedByCluster.keys()].flatMap((clusterId) => {
          const upcoming = getUpcoming(clusterId);
          return upcoming === null ? [] : [[clusterId, upcoming] as const];
        }),
      ),
    read: ({ clusterId, automatic }) => ({
      allowed: automatic ?? {},
      upcoming: getUpcoming(clusterId),
      records: deps.log
        .records()
        .filter((one) => one.clusterId === clusterId)
        .slice(-maxRecordsShown)
        .toReversed(),
    }),
  };
}

/** Returns the message parameters that describe a recovery action and its target. */
function getActionParams({
  action,
  target,
}: Pick<AutoRecoveryRequest, "action" | "target">): Readonly<Record<string, string>> {
  return { act: `${action}.on`, target };
}

function isSameRecovery(one: AutoRecoveryRequest, other: AutoRecoveryRequest): boolean {
  return one.action === other.action && one.target === other.target && one.mode === other.mode;
}
