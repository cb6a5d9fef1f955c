import type { YarnApplication } from "../../shared/yarn-applications/applications";
import { getDetailValue } from "../../shared/rest/details";
import type { RememberedJob, RestorePoint } from "./memory";
import type { Checkpoint, ClusterReport, Job } from "./types";
import { shortenJobId } from "../reading/rest/jobs";

/** Restarts are counted over this period. */
export const restartWindowMs = 10 * 60_000;
/** An ended job that needs no attention and that Flink no longer lists is kept for its checkpoint path. */
const settledJobLimits = { maxAgeMs: 7 * 86_400_000, maxCount: 100 };
/** The clock of a JobManager is compared with this computer's only as exactly as a request's duration allows. */
const clockErrorMs = 2_000;
const maxFailedStartMs = 60_000;
/** Flink's cache can show a running job the statistics of its initialization, which include no restored state. */
const restoreVisibleAfterMs = 10_000;

/** Returns true if a job that is meant to keep running has failed or vanished, and nothing has taken its place. */
export function isJobLost({ outcome, replacedBy, isDismissed, isBatch, isRejected }: RememberedJob): boolean {
  return (
    (outcome === "failed" || outcome === "vanished") && replacedBy === null && !isDismissed && !isBatch && !isRejected
  );
}

/** Returns the newer of a job's last checkpoint and last savepoint. Both draw their IDs from one counter. */
export function findLatestRestorePoint({ checkpoint, savepoint }: RememberedJob): RestorePoint | null {
  return savepoint !== null && savepoint.id >= (checkpoint?.id ?? -1) ? savepoint : checkpoint;
}

/** Updates the remembered jobs with a complete list of the cluster's jobs. */
export function updateRememberedJobs(
  before: readonly RememberedJob[],
  { jobs, takenAtMs, taskManagers }: ClusterReport,
  applicationId: string | null,
): readonly RememberedJob[] {
  const [known, listed] = [new Map(before.map((job) => [job.id, job])), new Map(jobs.map((job) => [job.id, job]))];
  const isFull = getDetailValue(taskManagers)?.every(({ freeSlots }) => freeSlots === 0) === true;
  const present = jobs.map((job) => ({
    ...inferSettings(updateListedJob(known.get(job.id), job, takenAtMs), job, isFull),
    applicationId,
  }));
  const absent = before
    .filter(({ id }) => !listed.has(id))
    .map((job): RememberedJob =>
      job.outcome === "active" ? { ...job, outcome: "vanished", endedAtMs: takenAtMs } : job,
    );
  const all = linkReplacements(markRejectedJobs([...present, ...absent], known), listed).map((job) =>
    checkRestoredState(job, listed.get(job.id)),
  );
  const settled = all
    .filter((job) => !listed.has(job.id) && !isJobLost(job))
    .filter((job) => mayHaveState(job) && takenAtMs - (job.endedAtMs ?? 0) < settledJobLimits.maxAgeMs)
    .sort((one, other) => (other.endedAtMs ?? 0) - (one.endedAtMs ?? 0))
    .slice(0, settledJobLimits.maxCount);
  return [...all.filter((job) => listed.has(job.id) || isJobLost(job)), ...settled];
}

/** A cluster can stop before a poll has seen the savepoint with which a streaming job finished. */
function mayHaveState(job: RememberedJob): boolean {
  return (
    findLatestRestorePoint(job) !== null || (job.outcome === "finished" && !job.isBatch && job.vertices.length > 0)
  );
}

/** Gives the jobs that ran in an ended YARN application the outcome of that application. */
export function endJobsWithApplications(
  jobs: readonly RememberedJob[],
  applications: readonly YarnApplication[],
  nowMs: number,
  isSession: boolean,
): readonly RememberedJob[] {
  return jobs.map((job) => {
    const application = applications.find(({ id }) => id === job.applicationId);
    if (job.outcome !== "active" || application?.hasEnded !== true) return job;
    const outcome = getApplicationOutcome(application);
    // A session that is shut down on request reports success, even while its jobs run.
    return { ...job, outcome: isSession && outcome === "finished" ? "vanished" : outcome, endedAtMs: nowMs };
  });
}

/** Flink reports a canceled job to YARN as finished with the status `KILLED`. The state `KILLED` comes from YARN itself. */
export function getApplicationOutcome({
  state,
  finalStatus,
}: Pick<YarnApplication, "state" | "finalStatus">): Exclude<RememberedJob["outcome"], "active"> {
  if (state === "FINISHED" && finalStatus === "SUCCEEDED") return "finished";
  if (state === "FINISHED" && finalStatus === "KILLED") return "canceled";
  return finalStatus === "FAILED" ? "failed" : "vanished";
}

/** A time is part of the code, because an application cluster gives every run of its job the same ID. */
export function buildDismissalCode(id: string, timeMs: number): string {
  return `${shortenJobId(id)}@${Math.floor(timeMs / 1_000)}`;
}

function createRememberedJob({ id, name, state, startTime, startedAtMs }: Job): RememberedJob {
  return {
    id,
    name,
    dismissalCode: buildDismissalCode(id, startTime),
    applicationId: null,
    state,
    outcome: "active",
    endedAtMs: null,
    replacedBy: null,
    replaces: null,
    isDismissed: false,
    isBatch: false,
    isRejected: false,
    parallelism: null,
    wantedParallelism: null,
    isIncremental: null,
    abandonedSavepoint: null,
    startTime,
    firstStartedAtMs: startedAtMs,
    lastActiveAtMs: startedAtMs,
    checkpoint: null,
    savepoint: null,
    checkpointConfiguration: null,
    vertices: [],
    hasProcessedRecords: false,
    expectedState: null,
    lostState: null,
    restartsAtMs: [],
    lastFailure: null,
  };
}

/** Handles a job that was started again under its old ID, by a new leader or by a new application. */
function continueJob(before: RememberedJob, job: Job, nowMs: number): RememberedJob {
  // A dismissed job that is listed again gets a new code, so that a later failure is reported.
  if (before.startTime === job.startTime)
    return before.isDismissed && !job.hasEnded
      ? { ...before, dismissalCode: buildDismissalCode(job.id, nowMs) }
      : before;
  if (before.outcome !== "active") {
    const { checkpoint, savepoint } = before;
    return { ...createRememberedJob(job), checkpoint, savepoint, expectedState: findStateToContinue(before) };
  }
  return {
    ...before,
    startTime: job.startTime,
    expectedState: findStateToContinue(before),
    restartsAtMs: [...before.restartsAtMs, job.startedAtMs],
    // The new leader's clock may differ, so every failure that it lists counts as new.
    lastFailure: before.lastFailure && { ...before.lastFailure, time: 0 },
  };
}

/** Returns the state that a successor of the job should restore. A job that reached the end of its input has none. */
function findStateToContinue(job: RememberedJob): RestorePoint | null {
  const latest = findLatestRestorePoint(job);
  return job.outcome === "finished" && latest?.isSavepoint !== true ? null : latest;
}

const outcomesByState: Readonly<Record<string, RememberedJob["outcome"]>> = {
  FINISHED: "finished",
  CANCELED: "canceled",
  FAILED: "failed",
};

function updateListedJob(known: RememberedJob | undefined, job: Job, nowMs: number): RememberedJob {
  const before = known === undefined ? createRememberedJob(job) : continueJob(known, job, nowMs);
  const [graph, failures] = [getDetailValue(job.graph), getDetailValue(job.failures) ?? []];
  const [newest] = failures;
  const restarts = failures.filter(({ time }) => time > (before.lastFailure?.time ?? 0)).map(({ atMs }) => atMs);
  // Once the end is known, its time is kept, because the JobManager's clock cannot be read without an active job.
  const endedAtMs = job.hasEnded ? ((before.state === job.state ? before.endedAtMs : null) ?? job.changedAtMs) : null;
  return {
    ...before,
    ...updateRestorePoints(before, job),
    name: job.name,
    state: job.state,
    outcome: (job.hasEnded ? outcomesByState[job.state] : undefined) ?? "active",
    endedAtMs,
    replacedBy: job.hasEnded ? before.replacedBy : null,
    lastActiveAtMs: endedAtMs === null ? nowMs : (known?.lastActiveAtMs ?? endedAtMs),
    checkpointConfiguration: getDetailValue(job.checkpointConfiguration) ?? before.checkpointConfiguration,
    ...(graph !== null &&
      graph.vertices.length > 0 && {
        isBatch: graph.isBatch,
        parallelism: graph.parallelism,
        vertices: graph.vertices.map(({ id, parallelism, maxParallelism, group }) => ({
          id,
          parallelism,
          maxParallelism,
          group,
        })),
      }),
    hasProcessedRecords: before.hasProcessedRecords || (sumRecordsPerSecond(job) ?? 0) > 0,
    restartsAtMs: [...before.restartsAtMs, ...restarts]
      .filter((atMs) => nowMs - atMs < restartWindowMs)
      .sort((one, other) => one - other),
    lastFailure: newest === undefined ? before.lastFailure : { time: newest.time, cause: newest.cause },
  };
}

/** Adds what Flink does not report, but what a job's behaviour shows. */
function inferSettings(remembered: RememberedJob, job: Job, areSlotsUsedUp: boolean): RememberedJob {
  const { savepoint, parallelism, wantedParallelism, isIncremental, abandonedSavepoint } = remembered;
  const [statistics, wanted] = [getDetailValue(job.checkpoints), getDetailValue(job.execution)?.parallelism];
  const restored = statistics?.restored;
  const hasGoneBack =
    restored != null &&
    savepoint?.triggeredAtMs != null &&
    restored.id < savepoint.id &&
    restored.restoredAtMs > savepoint.triggeredAtMs;
  const isShort = (parallelism ?? Infinity) < (wanted ?? 0) && (areSlotsUsedUp || wantedParallelism !== null);
  return {
    ...remembered,
    ...(job.state === "RUNNING" && wanted !== undefined && { wantedParallelism: isShort ? wanted : null }),
    isIncremental: isIncremental === true || (statistics?.isIncremental ?? isIncremental),
    abandonedSavepoint: hasGoneBack ? savepoint.path : abandonedSavepoint,
  };
}

/** Returns the records per second that a job's sources emit; null if any source's rate is unknown. */
export function sumRecordsPerSecond({ graph }: Job): number | null {
  const rates = (getDetailValue(graph)?.vertices ?? [])
    .filter(({ isSource }) => isSource)
    .map(({ load }) => getDetailValue(load)?.recordsOutPerSecond ?? null);
  return rates.length === 0 || rates.includes(null) ? null : rates.reduce((sum: number, rate) => sum + (rate ?? 0), 0);
}

function updateRestorePoints(before: RememberedJob, job: Job): Pick<RememberedJob, "checkpoint" | "savepoint"> {
  const statistics = getDetailValue(job.checkpoints);
  const toRestorePoint = (one: Checkpoint | null | undefined, known: RestorePoint | null): RestorePoint | null => {
    if (one?.path == null) return null;
    const { id, path, isSavepoint, triggeredAtMs } = one;
    return known?.path === path && known.triggeredAtMs !== null ? known : { id, path, isSavepoint, triggeredAtMs };
  };
  const points = {
    checkpoint: toRestorePoint(statistics?.completed, before.checkpoint) ?? before.checkpoint,
    savepoint: toRestorePoint(statistics?.savepoint, before.savepoint) ?? before.savepoint,
  };
  // A new leader lists no completed checkpoint, but the one that it restored is the job's latest.
  const restored = statistics?.completed === null ? statistics.restored : null;
  if (restored?.path == null) return points;
  const kind = restored.isSavepoint ? "savepoint" : "checkpoint";
  if (points[kind]?.path === restored.path || (restored.isSavepoint && statistics?.savepoint != null)) return points;
  return {
    ...points,
    [kind]: { id: restored.id, path: restored.path, isSavepoint: restored.isSavepoint, triggeredAtMs: null },
  };
}

/** A submission that Flink rejects, for example because the state does not fit, leaves a failed job that never ran. */
function hasFailedAtStart(job: RememberedJob): boolean {
  const lifetimeMs = (job.endedAtMs ?? Infinity) - job.firstStartedAtMs;
  return job.outcome === "failed" && findLatestRestorePoint(job) === null && lifetimeMs < maxFailedStartMs;
}

/** A failed start is a lasting problem only if it was meant to continue an earlier job, which is then still not running. */
function markRejectedJobs(
  jobs: readonly RememberedJob[],
  known: ReadonlyMap<string, RememberedJob>,
): readonly RememberedJob[] {
  const namesToContinue = new Set(
    jobs
      .filter((job) => job.outcome !== "active" && job.replacedBy === null && findStateToContinue(job) !== null)
      .map(({ name }) => name),
  );
  return jobs.map((job) =>
    known.get(job.id)?.outcome === "failed" && !job.isRejected
      ? job
      : { ...job, isRejected: hasFailedAtStart(job) && !namesToContinue.has(job.name) },
  );
}

/** Returns false if `job` was already running while `old` was. */
export function hasStartedAfter(job: RememberedJob, old: RememberedJob): boolean {
  return job.firstStartedAtMs > old.firstStartedAtMs && job.firstStartedAtMs >= old.lastActiveAtMs - clockErrorMs;
}

/**
 * Pairs each ended job with the job that took its place: one that restored its state, or else one with the same name
 * that started after it was last active. Many jobs have Flink's default name, so a job replaces only one other, apart
 * from the failed attempts to start it.
 */
function linkReplacements(jobs: readonly RememberedJob[], listed: ReadonlyMap<string, Job>): readonly RememberedJob[] {
  const ended = jobs
    .filter(({ outcome, replacedBy }) => outcome !== "active" && replacedBy === null)
    .sort((one, other) => other.lastActiveAtMs - one.lastActiveAtMs);
  if (ended.length === 0) return jobs;
  const hasRun = (job: RememberedJob): boolean =>
    job.state === "RUNNING" || job.state === "FINISHED" || findLatestRestorePoint(job) !== null;
  const candidates = jobs
    .filter((job) => listed.has(job.id) && hasRun(job))
    .sort((one, other) => one.firstStartedAtMs - other.firstStartedAtMs);
  const open = ended.filter((job) => !hasFailedAtStart(job));
  const successors = new Map<string, string>();
  const predecessors = new Map<string, RememberedJob>();
  const pair = (isSuccessor: (old: RememberedJob, job: RememberedJob) => boolean): void => {
    for (const job of candidates.filter(({ id, replaces }) => replaces === null && !predecessors.has(id))) {
      const old = open.find((one) => !successors.has(one.id) && hasStartedAfter(job, one) && isSuccessor(one, job));
      if (old === undefined) continue;
      successors.set(old.id, job.id);
      predecessors.set(job.id, old);
    }
  };
  pair((old, job) => {
    const checkpoints = listed.get(job.id)?.checkpoints;
    const path = (checkpoints && getDetailValue(checkpoints))?.restored?.path;
    return path != null && (path.includes(`/${old.id}/`) || path === old.savepoint?.path);
  });
  pair((old, job) => old.name === job.name);
  for (const attempt of ended.filter(hasFailedAtStart)) {
    const success = candidates.find((job) => job.name === attempt.name && hasStartedAfter(job, attempt));
    if (success !== undefined) successors.set(attempt.id, success.id);
  }
  return jobs.map((job) => {
    const predecessor = predecessors.get(job.id);
    return {
      ...job,
      replacedBy: successors.get(job.id) ?? job.replacedBy,
      ...(predecessor && { replaces: predecessor.id, expectedState: findStateToContinue(predecessor) }),
    };
  });
}

/** Decides, once per run, whether a job that had state before has started without it. */
function checkRestoredState(remembered: RememberedJob, job: Job | undefined): RememberedJob {
  const { expectedState, id } = remembered;
  if (expectedState === null || job?.checkpoints.kind !== "value" || job.checkpoints.value === null) return remembered;
  const { restored, completedCount } = job.checkpoints.value;
  const hasRun = job.state === "RUNNING" && job.checkpoints.takenAtMs - job.changedAtMs > restoreVisibleAfterMs;
  if (restored === null && completedCount === 0 && !hasRun) return remembered;
  // A job that began without state may since have restarted from a checkpoint of its own. Its numbers then started again.
  const isOwn = restored?.path?.includes(`/${id}/`) === true && !expectedState.path.includes(`/${id}/`);
  const isLost = restored === null || (isOwn && !restored.isSavepoint && restored.id <= expectedState.id);
  if (!isLost) return { ...remembered, expectedState: null };
  // The earlier run's numbers say nothing about this run, so its restore points must not outrank the new ones.
  const fresh = updateRestorePoints({ ...remembered, checkpoint: null, savepoint: null }, job);
  return {
    ...remembered,
    ...fresh,
    expectedState: null,
    lostState: { ...expectedState, lostAtMs: job.startedAtMs, startTime: job.startTime },
  };
}
