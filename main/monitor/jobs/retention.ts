// Decides which ended runs are kept.
import type { JobRun } from "../../../contract/model/jobs";
import { groupRuns } from "./names";
import { dayMs } from "./schedule";

export const retentionMs = 90 * dayMs;
const maxRunsPerJob = 400;
const minRepeatCount = 3;
/** Jobs that repeat have a limit of their own, so that no flood of queries pushes out a nightly job's history. */
const maxRunCounts = { repeated: 20_000, other: 10_000 };

export function selectKeptRuns(runs: readonly JobRun[], nowMs: number): readonly JobRun[] {
  const recent = runs.filter(({ endedAt }) => nowMs - (endedAt ?? nowMs) <= retentionMs);
  const jobs = groupRuns(recent, {}).map((job) => job.runs.slice(0, maxRunsPerJob));
  const repeated = jobs
    .filter((job) => job.length >= minRepeatCount)
    .flatMap((job) => job.map((run, rank) => ({ run, rank })))
    .sort((one, other) => one.rank - other.rank)
    .map(({ run }) => run);
  const others = jobs.filter((job) => job.length < minRepeatCount).flat();
  return [...repeated.slice(0, maxRunCounts.repeated), ...others.slice(0, maxRunCounts.other)];
}
