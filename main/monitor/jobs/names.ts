// Cleans the names of runs, and groups the runs of one job.
import { redact } from "../../../contract/logic/redact";
import type { Cluster } from "../../../contract/model/inventory";
import type { ImportantJob, JobGroup, JobRun } from "../../../contract/model/jobs";
import { reduceStatement } from "../../remote/probe/shapes/statement-shape";

export interface RunGroup {
  readonly key: string;
  readonly name: string;
  readonly mark: ImportantJob | null;
  readonly group?: JobGroup;
  /** Newest first. Empty only for a job that a user has named. */
  readonly runs: readonly JobRun[];
}

/** What users have said about a cluster's jobs. */
export type JobRules = Pick<Cluster, "importantJobs" | "jobGroups">;

const defaultJobs = new WeakMap<JobRun, Pick<RunGroup, "key" | "name">>();
const maxNameLength = 200;
const statementStart =
  /^\s*(?:--|\/\*|\(*(?:select|insert|with|from|create|update|delete|merge|alter|load|analyze)\s)/i;
const variableParts = [
  /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/gi,
  /(?:19|20)\d\d[-_/.]\d\d[-_/.]\d\d(?:[T _-]\d\d(?:[:_-]?\d\d){0,2}(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)?)?/g,
  /(?<![a-z\d])(?=[a-f]*\d)[\da-f]{12,}(?![a-z\d])/gi,
  /\d{5,}(?:[-_T]\d+)*/g,
];

/** Hive names a job after its statement. It cuts out the middle, so what follows the dots may be part of a value. */
export function cleanRunName(name: string): string {
  if (!statementStart.test(name)) return redact(name).slice(0, maxNameLength);
  const stage = / ?\(Stage-\d+\)$/.exec(name)?.[0] ?? "";
  const [start = ""] = name.slice(0, name.length - stage.length).split("...");
  return reduceStatement(start, "mysql").slice(0, maxNameLength) + stage;
}

export function getJobName(runName: string): string {
  return variableParts.reduce((name, part) => name.replace(part, "*"), runName);
}

/** Groups are tried in order, the important ones first. */
export function groupRuns(runs: readonly JobRun[], rules: JobRules): readonly RunGroup[] {
  const groups = new Map<string, RunGroup & { readonly runs: JobRun[] }>();
  const addNamed = (job: JobGroup, fields: Pick<RunGroup, "mark" | "group">): void =>
    void groups.set(
      getMarkKey(job),
      groups.get(getMarkKey(job)) ?? { key: getMarkKey(job), name: job.name, runs: [], ...fields },
    );
  for (const mark of rules.importantJobs ?? []) addNamed(mark, { mark });
  for (const group of rules.jobGroups ?? []) addNamed(group, { mark: null, group });
  for (const run of runs.toSorted((one, other) => other.submittedAt - one.submittedAt)) {
    const key = getJobKey(run, rules);
    const group = groups.get(key) ?? { key, name: getDefaultJob(run).name, mark: null, runs: [] };
    if (group.runs.length === 0) groups.set(key, group);
    group.runs.push(run);
  }
  return [...groups.values()];
}

export function getJobKey(run: JobRun, { importantJobs, jobGroups }: JobRules): string {
  const matches = (job: JobGroup): boolean => matchesMark(run, job);
  const named = importantJobs?.find(matches) ?? jobGroups?.find(matches);
  return named ? getMarkKey(named) : getDefaultJob(run).key;
}

/** All stored runs are grouped again at each reading. */
function getDefaultJob(run: JobRun): Pick<RunGroup, "key" | "name"> {
  const known = defaultJobs.get(run);
  if (known !== undefined) return known;
  const name = getJobName(run.name);
  const job = { key: `${run.owner}@${run.queue}/${name}`, name };
  defaultJobs.set(run, job);
  return job;
}

export function getMarkKey({ name, owner = "*" }: JobGroup): string {
  return `${owner}/${name}`;
}

function matchesMark(run: JobRun, { name, owner = run.owner }: JobGroup): boolean {
  return owner === run.owner && matchesPattern(run.name, name);
}

/** `*` stands for any text. */
export function matchesPattern(text: string, pattern: string): boolean {
  const [first = "", ...parts] = pattern.split("*");
  const last = parts.pop();
  if (last === undefined) return text === pattern;
  if (!text.startsWith(first)) return false;
  let position = first.length;
  for (const part of parts) {
    const found = text.indexOf(part, position);
    if (found < 0) return false;
    position = found + part.length;
  }
  return text.slice(position).endsWith(last);
}
