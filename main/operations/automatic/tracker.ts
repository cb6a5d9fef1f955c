import {
  defaultAutoRecoveryDelaySeconds,
  type AutoRecoveryRecord,
  type ScheduledRecovery,
} from "../../../contract/model/automatic";
import type { Cluster } from "../../../contract/model/inventory";
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { AutoRecoveryRequest } from "./policy";
import { findCaller } from "../../base/ipc/caller";
import type { AutoRecoveryDeps } from "./deps";
import { getActionAndTargetLabels } from "../../recovery/runner/describe-run";

/** The state of one automatic recovery, tracked from the poll that detects the problem until the problem clears. */
export interface AutoRecoveryAttemptState {
  readonly planRequest: AutoRecoveryRequest;
  startsAt: number;
  heldBy: Message | null;
  /**
   * The event that starts the countdown to an automatic recovery: a poll in which the recovery is allowed ("look"), or
   * a valid plan ("plan"). Null while the countdown is running.
   */
  noticeAfter: "look" | "plan" | null;
  refusals: number;
  isBusy: boolean;
  /**
   * How the recovery ended: "acted" if it was started (or logged as a dry run), "refused" if the user cancelled it, or
   * null while it is pending.
   */
  end: "acted" | "refused" | null;
  /** The ID of the run that was started for this recovery. */
  runId: string | null;
  /**
   * True if the problem was absent from the last poll. The recovery is dropped only after a second such poll, because a
   * single poll can miss the problem.
   */
  isMissed: boolean;
}

/** Holds each cluster's pending automatic recovery, and logs and announces every change of its state. */
export interface PendingAutoRecoveryTracker {
  readonly trackedByCluster: Map<string, AutoRecoveryAttemptState>;
  /** The automatic recoveries that are still running, keyed by run ID. */
  readonly activeRuns: Map<string, AutoRecoveryRequest>;
  /**
   * The automatic recoveries that failed or need an operator, keyed by cluster ID. They are skipped until their problem
   * clears, so that a different recovery can be tried instead.
   */
  readonly skippedByCluster: Map<string, readonly AutoRecoveryRequest[]>;
  /** Writes a decision to the audit log before it takes effect. Throws if the write fails. */
  logDecision(
    cluster: Cluster,
    planRequest: AutoRecoveryRequest,
    what: AutoRecoveryRecord["what"],
    reason: Message | null,
  ): void;
  /** Notifies the user that the audit log cannot be written, once for each cause. */
  reportLogFailure(cluster: Cluster, error: unknown): void;
  getUpcoming(clusterId: string): ScheduledRecovery | null;
  emitUpcoming(clusterId: string): void;
  startTracking(cluster: Cluster, planRequest: AutoRecoveryRequest): AutoRecoveryAttemptState;
  stopTracking(cluster: Cluster, tracked: AutoRecoveryAttemptState): void;
  startCountdown(cluster: Cluster, tracked: AutoRecoveryAttemptState): void;
  postpone(cluster: Cluster, tracked: AutoRecoveryAttemptState, at: "look" | "plan", reason: Message): void;
  markSkipped(clusterId: string, planRequest: AutoRecoveryRequest): void;
}

/**
 * The longest countdown before an outdated primary is automatically fenced (stopped from accepting writes). It is short
 * because the data keeps diverging while two primaries exist.
 */
const fenceCountdownMs = 5_000;
/** A recovery that the user cancelled stays suppressed for this long, or until the problem clears. */
const suppressAfterCancelMs = 24 * 3_600_000;

export function createPendingAutoRecoveryTracker(deps: AutoRecoveryDeps): PendingAutoRecoveryTracker {
  const { clock } = deps;
  const trackedByCluster = new Map<string, AutoRecoveryAttemptState>();
  const skippedByCluster = new Map<string, readonly AutoRecoveryRequest[]>();
  /** The message code of the last audit log write failure, so that the user is notified of it only once. */
  let lastLogErrorCode: string | null = null;

  function logDecision(
    cluster: Cluster,
    { action, target }: AutoRecoveryRequest,
    what: AutoRecoveryRecord["what"],
    reason: Message | null,
  ) {
    const { clusterId, name } = cluster;
    deps.log.append({
      at: clock.nowMs(),
      clusterId,
      cluster: name,
      action,
      target,
      what,
      reason,
      ...(findCaller() !== null && { operator: findCaller()?.person }),
    });
    lastLogErrorCode = null;
  }

  const getUpcoming = (clusterId: string): ScheduledRecovery | null => {
    const tracked = trackedByCluster.get(clusterId);
    if (tracked === undefined || tracked.end !== null) return null;
    const { planRequest, startsAt, heldBy } = tracked;
    return { action: planRequest.action, target: planRequest.target, mode: planRequest.mode, startsAt, heldBy };
  };
  const emitUpcoming = (clusterId: string): void => deps.upcoming(clusterId, getUpcoming(clusterId));

  function stopTracking(cluster: Cluster, tracked: AutoRecoveryAttemptState): void {
    trackedByCluster.delete(cluster.clusterId);
    skippedByCluster.delete(cluster.clusterId);
    emitUpcoming(cluster.clusterId);
    logDecision(cluster, tracked.planRequest, "over", null);
  }

  /**
   * Returns true if the user recently cancelled this automatic action on any server of the cluster. Checking all
   * servers prevents a new countdown for the next server right after the user cancels the first.
   */
  function wasCancelled({ clusterId }: Cluster, { action }: AutoRecoveryRequest): boolean {
    const last = deps.log.records().findLast((one) => one.clusterId === clusterId && one.action === action);
    return last?.what === "stopped" && clock.nowMs() - last.at < suppressAfterCancelMs;
  }

  function startTracking(cluster: Cluster, planRequest: AutoRecoveryRequest): AutoRecoveryAttemptState {
    const isRefused = wasCancelled(cluster, planRequest);
    if (!isRefused) logDecision(cluster, planRequest, "announced", null);
    const tracked: AutoRecoveryAttemptState = {
      ...{ planRequest, startsAt: 0, heldBy: null, refusals: 0, isBusy: false, runId: null, isMissed: false },
      noticeAfter: "look",
      end: isRefused ? "refused" : null,
    };
    trackedByCluster.set(cluster.clusterId, tracked);
    return tracked;
  }

  function startCountdown(cluster: Cluster, tracked: AutoRecoveryAttemptState): void {
    const { powersOff } = tracked.planRequest;
    const noticeMs = (cluster.noticeSeconds ?? defaultAutoRecoveryDelaySeconds) * 1000;
    const afterMs = tracked.planRequest.kind === "fence" ? Math.min(fenceCountdownMs, noticeMs) : noticeMs;
    Object.assign(tracked, { startsAt: clock.nowMs() + afterMs, heldBy: null, noticeAfter: null });
    if (tracked.planRequest.mode === "on")
      deps.call(
        cluster,
        [
          createMessage("request/by-itself-soon", { ...getActionAndTargetLabels(tracked.planRequest), afterMs }),
          ...(powersOff === undefined ? [] : [createMessage("request/by-itself-powers-off", { node: powersOff })]),
        ],
        false,
      );
    emitUpcoming(cluster.clusterId);
  }

  function postpone(
    cluster: Cluster,
    tracked: AutoRecoveryAttemptState,
    at: NonNullable<AutoRecoveryAttemptState["noticeAfter"]>,
    reason: Message,
  ): void {
    // Do not postpone a recovery that has already ended, for example because the user cancelled it.
    if (tracked.end !== null) return;
    // If the user was warned that the recovery was about to start, notify them that it has been postponed.
    if (tracked.noticeAfter === null && tracked.planRequest.mode === "on")
      deps.call(
        cluster,
        [createMessage("request/by-itself-waits", getActionAndTargetLabels(tracked.planRequest)), reason],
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

  function reportLogFailure(cluster: Cluster, error: unknown): void {
    const reason = deps.describeError(error);
    if (reason.code !== lastLogErrorCode) deps.call(cluster, [reason], true);
    lastLogErrorCode = reason.code;
  }

  return {
    trackedByCluster,
    skippedByCluster,
    activeRuns: new Map(),
    logDecision,
    reportLogFailure,
    getUpcoming,
    emitUpcoming,
    startTracking,
    stopTracking,
    startCountdown,
    postpone,
    markSkipped,
  };
}
