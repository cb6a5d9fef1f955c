import type { Assessment } from "../../../contract/model/assessment";
import {
  defaultAutoRecoveryDelaySeconds,
  defaultMaxLagBytes,
  type AutoRecoveryStatus,
  type ScheduledRecovery,
} from "../../../contract/model/automatic";
import type { Cluster } from "../../../contract/model/inventory";
import type { RunRecord } from "../../../contract/model/recovery";
import type { AutoRecoveryDeps } from "./deps";
import { describeAutomaticRun } from "../../recovery/runner/describe-run";
import { createPendingAutoRecoveryTracker } from "./tracker";
import { evaluateAutoRecovery } from "./evaluate";

/** Starts the recoveries that the user has enabled as automatic. They use the same runner as manual recoveries. */
export interface AutoRecoveryScheduler {
  /**
   * Processes a new assessment of a cluster. Never rejects; anything that blocks a recovery is written to the audit
   * log.
   */
  seen(assessment: Assessment): Promise<void>;
  /**
   * Notifies the user when an automatic recovery finishes. Updates from unfinished or manually started runs are
   * ignored.
   */
  onRunChanged(run: RunRecord): void;
  /**
   * Discards all pending countdowns after a system suspend or clock jump, so that the user gets a new warning before
   * any recovery starts.
   */
  distrust(): void;
  stop(clusterId: string): void;
  read(cluster: Cluster): AutoRecoveryStatus;
  /** Returns the pending automatic recoveries, keyed by cluster ID. */
  upcoming(): Readonly<Record<string, ScheduledRecovery>>;
}

const maxRecordsShown = 50;

export function createAutoRecoveryScheduler(deps: AutoRecoveryDeps): AutoRecoveryScheduler {
  const { runner } = deps;
  const tracker = createPendingAutoRecoveryTracker(deps);
  return {
    seen: async (assessment) => {
      const cluster = deps.getCluster(assessment.clusterId);
      if (cluster === null) return void tracker.trackedByCluster.delete(assessment.clusterId);
      try {
        await evaluateAutoRecovery(deps, tracker, cluster, assessment, deps.findReadiness(cluster.clusterId));
      } catch (error) {
        // An error here means that the audit log could not be written. Notify the user, because no automatic recovery
        // starts unless it can be logged.
        tracker.reportLogFailure(cluster, error);
      }
    },
    onRunChanged: (run) => {
      const cluster = deps.getCluster(run.clusterId);
      const planRequest = tracker.activeRuns.get(run.runId);
      if (run.endedAt === null || planRequest === undefined || cluster === null) return;
      tracker.activeRuns.delete(run.runId);
      const isDone = run.state === "done";
      if (!isDone) tracker.markSkipped(run.clusterId, planRequest);
      deps.call(cluster, describeAutomaticRun(run), !isDone);
    },
    distrust: () => {
      for (const [clusterId, tracked] of tracker.trackedByCluster)
        if (tracked.end === null && !tracked.isBusy) {
          tracker.trackedByCluster.delete(clusterId);
          tracker.emitUpcoming(clusterId);
        }
    },
    stop: (clusterId) => {
      const cluster = deps.getCluster(clusterId);
      const tracked = tracker.trackedByCluster.get(clusterId);
      if (cluster === null || tracked === undefined || tracked.end === "refused") return;
      // If the recovery started just before the user cancelled it, stop the run.
      if (tracked.runId !== null && tracker.activeRuns.has(tracked.runId)) runner.stop(tracked.runId);
      tracked.end = "refused";
      tracker.emitUpcoming(clusterId);
      tracker.logDecision(cluster, tracked.planRequest, "stopped", null);
    },
    upcoming: () =>
      Object.fromEntries(
        [...tracker.trackedByCluster.keys()].flatMap((clusterId) => {
          const upcoming = tracker.getUpcoming(clusterId);
          return upcoming === null ? [] : [[clusterId, upcoming] as const];
        }),
      ),
    read: ({
      clusterId,
      automatic,
      noticeSeconds = defaultAutoRecoveryDelaySeconds,
      maxLagBytes = defaultMaxLagBytes,
    }) => ({
      allowed: automatic ?? {},
      noticeSeconds,
      maxLagBytes,
      upcoming: tracker.getUpcoming(clusterId),
      records: deps.log
        .records()
        .filter((one) => one.clusterId === clusterId)
        .slice(-maxRecordsShown)
        .toReversed(),
    }),
  };
}
