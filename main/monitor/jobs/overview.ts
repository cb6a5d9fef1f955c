// Builds what the window, the command line and the report show of the jobs.
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { Job, JobRun, JobsOverview } from "../../../contract/model/jobs";
import { isSlowRun, listDelays } from "./delays";
import { matchesPattern } from "./names";
import { dayMs, hasFailed } from "./schedule";

export interface JobsReading extends Pick<JobsOverview, "readAt" | "problem"> {
  readonly jobs: readonly Job[];
}

const shownCounts = { jobs: 200, runs: 20 };
const kindOrder: readonly Job["kind"][] = ["important", "regular", "new", "ad-hoc"];

/** `search` selects the jobs whose name contains it, in which `*` stands for any text, or that have a run with that ID. */
export function buildJobsOverview({ jobs, readAt, problem }: JobsReading, search = ""): JobsOverview {
  const rank = (job: Job): number => (job.problem === null ? kindOrder.length : 0) + kindOrder.indexOf(job.kind);
  const pattern = `*${search.toLowerCase()}*`;
  const isNamed = ({ name }: Job): boolean => search === "" || matchesPattern(name.toLowerCase(), pattern);
  const selectRuns = (job: Job): readonly JobRun[] =>
    isNamed(job) ? job.runs : job.runs.filter(({ id }) => id === search);
  const found = jobs
    .filter((job) => isNamed(job) || selectRuns(job).length > 0)
    .sort((one, other) => rank(one) - rank(other));
  const all = jobs.flatMap(({ runs }) => runs);
  const show = (job: Job): Job => {
    const runs = selectRuns(job).slice(0, shownCounts.runs);
    return { ...job, runs: runs.map((run) => addDelays(run, job, all, readAt ?? run.submittedAt)) };
  };
  return {
    readAt,
    problem,
    summary: readAt === null ? null : summarizeDay(jobs, all, readAt),
    jobs: found.slice(0, shownCounts.jobs).map(show),
    omittedCount: Math.max(0, found.length - shownCounts.jobs),
  };
}

function addDelays(run: JobRun, job: Job, all: readonly JobRun[], nowMs: number): Job["runs"][number] {
  if (job.kind === "ad-hoc" || !isSlowRun(run, job.usualMs, nowMs)) return run;
  return { ...run, delays: listDelays(run, job, all, nowMs) };
}

function summarizeDay(jobs: readonly Job[], all: readonly JobRun[], nowMs: number): Message {
  const runs = all.filter(({ endedAt }) => nowMs - (endedAt ?? nowMs) <= dayMs);
  const count = (test: (run: JobRun) => boolean): number => runs.filter(test).length;
  return createMessage("jobs/summary", {
    problemCount: jobs.filter(({ problem }) => problem !== null).length,
    succeededCount: count(({ outcome }) => outcome === "succeeded"),
    failedCount: count(hasFailed),
    unknownCount: count(({ outcome }) => outcome === "unknown"),
    activeCount: count(({ endedAt }) => endedAt === null),
  });
}
