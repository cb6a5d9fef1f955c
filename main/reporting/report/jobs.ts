// The report's section on batch jobs.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { describeRunEnd, describeUsualRun, findFailedRun } from "../../../contract/logic/jobs";
import type { Job, JobsOverview } from "../../../contract/model/jobs";

export interface JobItem {
  /** Null for a sentence about all jobs. */
  readonly name: string | null;
  readonly lines: readonly Message[];
}

/** The runs that another cluster lists are in that cluster's report. */
export function selectReportedJobs(overview: JobsOverview | null): JobsOverview | undefined {
  if (overview === null || overview.listedBy !== undefined) return undefined;
  const jobs = overview.jobs.filter(({ kind, problem }) => kind === "important" || problem !== null);
  return { ...overview, jobs, omittedCount: overview.omittedCount + overview.jobs.length - jobs.length };
}

export function listJobItems({ summary, problem, jobs }: JobsOverview): readonly JobItem[] {
  return [
    ...(problem === null ? [] : [{ name: null, lines: [createMessage("jobs/Unread"), problem] }]),
    ...(summary === null ? [] : [{ name: null, lines: [summary] }]),
    ...jobs.map(describeJob),
  ];
}

function describeJob(job: Job): JobItem {
  const failed = findFailedRun(job);
  if (job.problem !== null) return { name: null, lines: [job.problem, ...(failed ? describeRunEnd(failed) : [])] };
  return { name: job.name, lines: [createMessage("jobs/state", { state: job.state }), ...describeUsualRun(job)] };
}

export function formatJobItem(name: string | null, texts: readonly string[]): string {
  return name === null ? texts.join(" ") : `${name}: ${texts.join(", ")}`;
}
