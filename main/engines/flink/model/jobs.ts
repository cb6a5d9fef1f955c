import { getDetailValue } from "../../shared/rest/details";
import type { CheckpointConfiguration, RememberedJob } from "./memory";
import type { CheckpointStatistics, FlinkSnapshot, Job } from "./types";
import { isJobLost } from "./remember-jobs";
import { shortenJobId } from "../reading/rest/jobs";
import { listActiveJobs } from "../snapshot";
import { memoizeByObject } from "../../shared/memoize";

/** A job that has not ended, with what is remembered about it. */
export interface ActiveJob extends Job {
  readonly remembered: RememberedJob;
  /** Null if the job has no periodic checkpoints, or if they could not be read. */
  readonly periodic: {
    readonly statistics: CheckpointStatistics;
    readonly configuration: CheckpointConfiguration & { readonly intervalMs: number };
    readonly takenAtMs: number;
  } | null;
}

/** The result is cached, because every rule goes through the jobs, and there may be hundreds. */
export const listActiveJobsWithMemory = memoizeByObject((snapshot: FlinkSnapshot): readonly ActiveJob[] => {
  const byId = new Map(snapshot.rememberedJobs.map((job) => [job.id, job]));
  return listActiveJobs(snapshot).flatMap((job) => {
    const remembered = byId.get(job.id);
    return remembered === undefined ? [] : [{ ...job, remembered, periodic: findPeriodicCheckpoints(job) }];
  });
});

function findPeriodicCheckpoints({ checkpoints, checkpointConfiguration }: Job): ActiveJob["periodic"] {
  const configuration = getDetailValue(checkpointConfiguration);
  if (checkpoints.kind !== "value" || checkpoints.value === null || configuration?.intervalMs == null) return null;
  const { intervalMs } = configuration;
  return {
    statistics: checkpoints.value,
    configuration: { ...configuration, intervalMs },
    takenAtMs: checkpoints.takenAtMs,
  };
}

/**
 * Returns the age of the checkpoint from which the job would restart, at the time when its checkpoints were read. A job
 * that has neither completed nor restored one would repeat everything since its start. Returns null if the age is
 * unknown.
 */
export function computeCheckpointAgeMs({ periodic, remembered, startedAtMs }: ActiveJob): number | null {
  if (periodic === null) return null;
  const { completed, restored } = periodic.statistics;
  const restoredPoint = [remembered.checkpoint, remembered.savepoint].find(
    (one) => one !== null && one.path === restored?.path,
  );
  const sinceMs =
    completed?.triggeredAtMs ?? (restored === null ? startedAtMs : (restoredPoint?.triggeredAtMs ?? null));
  return sinceMs === null ? null : Math.max(0, periodic.takenAtMs - sinceMs);
}

export function isStreaming({ graph, remembered }: ActiveJob): boolean {
  return !(getDetailValue(graph)?.isBatch ?? remembered.isBatch);
}

/** Names the jobs for tables and charts. A name that several jobs have is followed by the start of the job's ID. */
export function createJobNamer(jobs: readonly Pick<Job, "id" | "name">[]): (job: Pick<Job, "id" | "name">) => string {
  const idsByName = new Map<string, Set<string>>();
  for (const { id, name } of jobs) idsByName.set(name, (idsByName.get(name) ?? new Set<string>()).add(id));
  return ({ id, name }) => {
    const ids = idsByName.get(name) ?? new Set();
    const isShared = ids.size > (ids.has(id) ? 1 : 0);
    return name === "" || isShared ? `${name} (${shortenJobId(id)})` : name;
  };
}

/** Names jobs in a sentence. */
export function formatJobNames(jobs: readonly Pick<Job, "id" | "name">[]): string {
  return jobs.map(createJobNamer(jobs)).join(", ");
}

const getFindingNamer = memoizeByObject(({ rememberedJobs }: FlinkSnapshot) =>
  createJobNamer(rememberedJobs.filter((one) => one.outcome === "active" || isJobLost(one))),
);

/** Names a job in a finding, with the start of its ID if another job that runs or is lost has the same name. */
export function nameJobInFinding(snapshot: FlinkSnapshot, job: Pick<Job, "id" | "name">): string {
  return getFindingNamer(snapshot)(job);
}

/**
 * Creates a function that finds the job that wrote a checkpoint or savepoint. A checkpoint's path has the job's ID, and a
 * savepoint's name has its first six digits, which application mode can make the same for all jobs.
 */
export function createStateOwnerFinder<T extends Pick<Job, "id">>(jobs: readonly T[]): (path: string) => T | undefined {
  const byMark = new Map(jobs.flatMap((job) => [job.id, job.id.slice(0, 6)].map((mark) => [mark, job] as const)));
  return (path) => {
    const [, id, start] = /\/([0-9a-f]{32})\/chk-\d+|\/savepoint-(?!0{6}|f{6})([0-9a-f]{6})-/.exec(path) ?? [];
    return byMark.get(id ?? start ?? "");
  };
}
