import { createMessage } from "../../../../contract/i18n/message";
import type { FindingGroup } from "../../api/findings";
import type { DetectedProblem, FindingRule, SuspectedProblem } from "../../api/rules";
import { checkLogs } from "../../shared/investigate/check-logs";
import { type Detail, getDetailValue } from "../../shared/rest/details";
import { selectTaskManagers } from "./diagnostics";
import { checkFailedJob, checkLastException, checkSlots, withoutRecords, selectEndpoint } from "./diagnostics/jobs";
import { isStreaming, listActiveJobsWithMemory, type ActiveJob } from "../model/jobs";
import type { RememberedJob } from "../model/memory";
import type { FlinkSnapshot } from "../model/types";
import { findHarmfulSkew, findHighestVertex, findLastingState, sumPendingRecords } from "../model/ongoing";
import { findLatestRestorePoint, isJobLost, restartWindowMs } from "../model/remember-jobs";
import { shrinksJobsToFit } from "../reading/options";
import type { WaitingJobFacts } from "./facts";
import { createJobRule, describeJobProblem, type Detection } from "./job-rule";

const minute = 60_000;
/** By default, Flink lists an ended job for this long. */
const endedJobListedMs = 60 * minute;
/** The time that a job may take to start or restart before that counts as an outage. */
const startGraceMs = minute;
/** How long each state must last to be reported. */
const lastingMs = { backpressure: 5 * minute, skew: 5 * minute, progress: 10 * minute, metrics: 2 * minute };
const restartLimits = { loop: 3, often: 5, loopEndsAfterMs: 2 * minute };

function createEndedJobRule(
  detect: (job: RememberedJob, nowMs: number) => Detection | null,
): FindingRule<FlinkSnapshot> {
  return (snapshot: FlinkSnapshot): readonly DetectedProblem[] =>
    snapshot.rememberedJobs.flatMap((job) => {
      const seen = job.outcome === "active" ? null : detect(job, snapshot.nowMs);
      if (seen === null) return [];
      const facts = {
        path: findLatestRestorePoint(job)?.path ?? "",
        savedState: classifySavedState(job),
        dismissalCode: job.dismissalCode,
        ...seen.facts,
      };
      return [describeJobProblem(snapshot, job, { ...seen, facts })];
    });
}

function classifySavedState(job: RememberedJob): "kept" | "deleted" | "none" {
  const point = findLatestRestorePoint(job);
  if (point === null) return "none";
  const isDeleted = job.outcome === "failed" && job.checkpointConfiguration?.isRetainedOnFailure === false;
  return isDeleted && !point.isSavepoint ? "deleted" : "kept";
}

function isRecentAndOpen({ endedAtMs, replacedBy, isDismissed }: RememberedJob, nowMs: number): boolean {
  return nowMs - (endedAtMs ?? 0) < endedJobListedMs && replacedBy === null && !isDismissed;
}

/** A job that keeps restarting but completes checkpoints in between still makes progress. */
function isInRestartLoop(
  { remembered: { restartsAtMs, checkpoint }, periodic, state }: ActiveJob,
  nowMs: number,
): boolean {
  const progressAtMs = periodic?.statistics.completed?.triggeredAtMs ?? checkpoint?.triggeredAtMs ?? 0;
  const fruitless = restartsAtMs.filter((atMs) => atMs > progressAtMs);
  const isOngoing = state !== "RUNNING" || nowMs - (fruitless.at(-1) ?? 0) < restartLimits.loopEndsAfterMs;
  return fruitless.length >= restartLimits.loop && isOngoing;
}

const describeRestarts = ({ remembered }: ActiveJob): Detection => ({
  facts: {
    count: remembered.restartsAtMs.length,
    windowMs: restartWindowMs,
    error: remembered.lastFailure?.cause ?? "",
  },
});

export function areAllTasksRunning({ state, tasks }: ActiveJob): boolean {
  return state === "RUNNING" && tasks.running + tasks.finished === tasks.total;
}

/** A source that keeps up still has some records pending, so the lag must have grown by at least this many. */
const minLagGrowth = 10_000;

/** Flink has no graph and no statistics for a job that is still initializing, which `JobNotRunning` reports. */
function findMissingDetail(job: ActiveJob): Extract<Detail<unknown>, { kind: "missing" }> | undefined {
  if (job.state === "INITIALIZING") return undefined;
  const { graph, checkpoints, checkpointConfiguration, failures } = job;
  const loads =
    job.state === "RUNNING" && isStreaming(job) ? (getDetailValue(graph)?.vertices ?? []).map(({ load }) => load) : [];
  return [checkpoints, checkpointConfiguration, graph, failures, ...loads].find((detail) => detail.kind === "missing");
}

/** Without the checkpoints of an ended job, it cannot be seen whether its successor has its state. */
function listEndedJobsWithUnreadState(snapshot: FlinkSnapshot): readonly SuspectedProblem[] {
  const withState = new Set(
    snapshot.rememberedJobs.filter((job) => findLatestRestorePoint(job) !== null).map(({ id }) => id),
  );
  return (getDetailValue(snapshot.report)?.jobs ?? []).flatMap((job) =>
    job.hasEnded && job.checkpoints.kind === "missing" && job.checkpoints.isPending !== true && !withState.has(job.id)
      ? [{ ...describeJobProblem(snapshot, job), unconfirmedReason: job.checkpoints.reason }]
      : [],
  );
}

export const jobFindings = {
  // A batch job is judged by its runs, like those of the other engines.
  "flink/JobFailed": {
    level: "critical",
    kind: "data",
    consequences: ["some-clients-refused now", "work-ended now"],
    checks: [checkFailedJob],
    find: createEndedJobRule((job, nowMs) => {
      if (job.outcome !== "failed" || job.isBatch || !(isJobLost(job) || isRecentAndOpen(job, nowMs))) return null;
      return { facts: { error: job.lastFailure?.cause ?? "" }, ...(!isJobLost(job) && { level: "degraded" }) };
    }),
  },
  // After a long gap between polls, the job may have ended in good order and then expired from Flink's list.
  "flink/JobVanished": {
    level: "critical",
    kind: "data",
    consequences: ["some-clients-refused now", "work-ended now"],
    checks: "states-its-cause",
    find: createEndedJobRule((job) => {
      if (job.outcome !== "vanished" || !isJobLost(job)) return null;
      const mayHaveExpired = (job.endedAtMs ?? 0) - job.lastActiveAtMs > endedJobListedMs;
      return { facts: { seenAt: job.lastActiveAtMs }, ...(mayHaveExpired && { level: "degraded" }) };
    }),
  },
  "flink/RestartLoop": {
    level: "critical",
    consequences: ["some-clients-refused now"],
    checks: [checkLastException],
    find: createJobRule((job, { nowMs }) => (isInRestartLoop(job, nowMs) ? describeRestarts(job) : null)),
  },
  "flink/JobNotRunning": {
    level: "critical",
    kind: "start-failure",
    traits: ["interruption", "run-effect"],
    consequences: ["some-clients-refused now"],
    checks: [checkSlots, checkLastException, withoutRecords(checkLogs({ of: selectEndpoint }))],
    find: createJobRule((job, { nowMs }) => {
      if (areAllTasksRunning(job) || isInRestartLoop(job, nowMs) || (!isStreaming(job) && job.state === "RUNNING"))
        return null;
      const { state, tasks, changedAtMs } = job;
      const durationMs = nowMs - changedAtMs;
      const waitsFor = (state === "RUNNING" && tasks.waiting > 0) || state === "CREATED" ? "slots" : "other";
      // Tasks that have their slots and are not running yet are restoring their state, which can take long.
      const isRestoring = state === "RUNNING" && tasks.waiting === 0;
      const level = durationMs < startGraceMs ? "watch" : isRestoring || !isStreaming(job) ? "degraded" : "critical";
      return {
        level,
        facts: { state, running: tasks.running, total: tasks.total, durationMs, waitsFor } satisfies WaitingJobFacts,
      };
    }),
  },
  // The adaptive scheduler fits a job into the slots that exist, and then reports all its tasks as running.
  "flink/JobScaledDown": {
    level: "watch",
    traits: ["run-effect"],
    consequences: [],
    find: createJobRule((job, { configuration, slots }) => {
      if (!shrinksJobsToFit(configuration?.options) || slots?.free !== 0 || !areAllTasksRunning(job)) return null;
      const [parallelism, wanted] = [
        getDetailValue(job.graph)?.parallelism,
        getDetailValue(job.execution)?.parallelism,
      ];
      return parallelism !== undefined && wanted !== undefined && parallelism < wanted
        ? { facts: { parallelism, wanted } }
        : null;
    }),
  },
  "flink/Backpressure": {
    level: "degraded",
    consequences: [],
    checks: "states-its-cause",
    find: createJobRule((job, { memory }) => {
      const state = findLastingState(memory, "backpressure", job.id, lastingMs.backpressure);
      const blocked = state && findHighestVertex(job, ({ backpressureRatio }) => backpressureRatio);
      if (state === null || blocked === null) return null;
      const busiest = findHighestVertex(job, ({ busyRatio }) => busyRatio) ?? blocked;
      return {
        facts: {
          vertex: blocked.vertex.name,
          ratio: blocked.value,
          durationMs: state.durationMs,
          busiest: busiest.vertex.name,
        },
      };
    }),
  },
  "flink/NoRecords": {
    level: "watch",
    consequences: [],
    checks: [withoutRecords(checkLogs({ of: selectTaskManagers }))],
    find: createJobRule((job, { memory }) => {
      const state = findLastingState(memory, "idle", job.id, lastingMs.progress);
      return (
        state && {
          facts: { durationMs: state.durationMs },
          ...((sumPendingRecords(job) ?? 0) > 0 && { level: "degraded" }),
        }
      );
    }),
  },
  "flink/RestartsOften": {
    level: "watch",
    consequences: [],
    checks: [checkLastException],
    find: createJobRule((job, { nowMs }) =>
      job.remembered.restartsAtMs.length >= restartLimits.often && !isInRestartLoop(job, nowMs)
        ? describeRestarts(job)
        : null,
    ),
  },
  "flink/JobCanceled": {
    level: "watch",
    consequences: ["work-ended now"],
    find: createEndedJobRule((job, nowMs) => {
      const hasState = job.checkpoint !== null && !job.isBatch;
      return job.outcome === "canceled" && hasState && isRecentAndOpen(job, nowMs) ? {} : null;
    }),
  },
  "flink/SourceLagGrowing": {
    level: "watch",
    consequences: ["data-lost eventually"],
    find: createJobRule((job, { memory }) => {
      const state = findLastingState(memory, "lag", job.id, lastingMs.progress);
      const pending = state && sumPendingRecords(job);
      if (state === null || pending === null || pending < 2 * state.value + minLagGrowth) return null;
      return { facts: { pending, before: state.value, durationMs: state.durationMs } };
    }),
  },
  "flink/WatermarkStalled": {
    level: "watch",
    consequences: [],
    find: createJobRule((job, { memory }) => {
      const state = findLastingState(memory, "watermark", job.id, lastingMs.progress);
      return state && { facts: { durationMs: state.durationMs } };
    }),
  },
  "flink/SubtasksSkewed": {
    level: "watch",
    kind: "placement",
    consequences: [],
    find: createJobRule((job, { memory }) => {
      const skew = findLastingState(memory, "skew", job.id, lastingMs.skew) && findHarmfulSkew(job);
      return skew && { facts: { vertex: skew.vertex.name, skew: Math.round(skew.value * 10) / 10 } };
    }),
  },
  "flink/JobPartlyRead": {
    level: "unknown",
    consequences: [],
    find: (snapshot) => [
      ...listActiveJobsWithMemory(snapshot).flatMap((job) => {
        const lacksMetrics = findLastingState(snapshot.memory, "no-metrics", job.id, lastingMs.metrics) !== null;
        const reason =
          findMissingDetail(job)?.reason ?? (lacksMetrics ? createMessage("flink/metrics-never-arrive") : null);
        return reason === null ? [] : [{ ...describeJobProblem(snapshot, job), unconfirmedReason: reason }];
      }),
      ...listEndedJobsWithUnreadState(snapshot),
    ],
  },
} satisfies FindingGroup<"flink", FlinkSnapshot>;
