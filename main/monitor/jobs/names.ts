// Cleans the names of runs, and groups the runs of one job.
import { redact } from "../../../contract/logic/redact";
import type { Cluster } from "../../../contract/model/inventory";
import type { ImportantJob, JobGroup, JobRun } from "../../../contract/model/jobs";
import { reduceStatement } from "../../remote/probe/shapes/statement-shape";
import { groupBy } from "../../../contract/logic/lists";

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

/** A name, in which text and numbers alternate. The names of a family differ only in their numbers. */
interface SplitName {
  readonly family: string;
  readonly parts: readonly string[];
}

const splitNames = new WeakMap<JobRun, SplitName>();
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
  const variablePlaces = findVariablePlaces(runs);
  for (const run of runs.toSorted((one, other) => other.submittedAt - one.submittedAt)) {
    const name = nameJob(run, variablePlaces);
    const key = findNamedKey(run, rules) ?? `${run.owner}@${run.queue}/${name}`;
    const group = groups.get(key) ?? { key, name, mark: null, runs: [] };
    if (group.runs.length === 0) groups.set(key, group);
    group.runs.push(run);
  }
  return [...groups.values()];
}

/** Is equal for all runs that can belong to one job, so it is known before they are grouped. */
export function getFamilyKey(run: JobRun, rules: JobRules): string {
  return findNamedKey(run, rules) ?? splitName(run).family;
}

function findNamedKey(run: JobRun, { importantJobs, jobGroups }: JobRules): string | undefined {
  const matches = (job: JobGroup): boolean => matchesMark(run, job);
  const named = importantJobs?.find(matches) ?? jobGroups?.find(matches);
  return named && getMarkKey(named);
}

/** All stored runs are grouped again at each reading. */
function splitName(run: JobRun): SplitName {
  const known = splitNames.get(run);
  if (known !== undefined) return known;
  const name = getJobName(run.name);
  // The stages of a statement are different jobs.
  const parts = statementStart.test(name) ? [name] : name.split(/(\d+)/);
  const family = `${run.owner}@${run.queue}/${parts.map((part, at) => (isNumberPlace(at) ? "#" : part)).join("")}`;
  splitNames.set(run, { family, parts });
  return { family, parts };
}

function isNumberPlace(at: number): boolean {
  return at % 2 === 1;
}

/** Finds the places in each family's names whose numbers do not recur. A build number is variable, and that of a shard is not. */
function findVariablePlaces(runs: readonly JobRun[]): ReadonlyMap<string, readonly boolean[]> {
  const numbered = runs.map(splitName).filter(({ parts }) => parts.length > 1);
  const families = groupBy(numbered, ({ family }) => family).filter((names) => names.length > 1);
  return new Map(
    families.map((names) => {
      const isVariable = (at: number): boolean => {
        const values = groupBy(names, ({ parts }) => parts[at] ?? "");
        return values.filter((same) => same.length === 1).length > values.length / 2;
      };
      return [names[0].family, names[0].parts.map((_part, at) => isNumberPlace(at) && isVariable(at))];
    }),
  );
}

function nameJob(run: JobRun, variablePlaces: ReadonlyMap<string, readonly boolean[]>): string {
  const { family, parts } = splitName(run);
  const isVariable = variablePlaces.get(family) ?? [];
  return parts.map((part, at) => (isVariable[at] === true ? "*" : part)).join("");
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
