import type { JsonFieldReader } from "../../../../remote/probe/parse/json";
import { ParseError } from "../../../../remote/probe/probe";
import { summarizeStackTrace } from "../../../shared/logs/stack-trace";
import type { Job, JobExecution, JobFailure, Vertex, VertexLoad } from "../../model/types";
import { createCondenser, parseRestResponse } from "./response";

/** A job as `/jobs/overview` lists it, with times by the JobManager's clock. */
export interface ListedJob extends Pick<Job, "id" | "name" | "state" | "hasEnded" | "startTime" | "tasks"> {
  readonly changeTime: number;
}

export interface JobList {
  readonly jobs: readonly ListedJob[];
  /** The JobManager's current time; null if every job has ended. */
  readonly currentTime: number | null;
}

const endStates: readonly string[] = ["FINISHED", "CANCELED", "FAILED"];

/**
 * Parses the list of jobs.
 * ```
 * {"jobs":[{"jid":"5f1c…","name":"count","start-time":1797526639198,"end-time":-1,"duration":81211,"state":"RUNNING",
 *   "last-modification":1797526639903,"tasks":{"total":4,"created":0,"scheduled":0,"running":4,"finished":0,…}}]}
 * ```
 */
export function parseJobList(text: string): JobList {
  const body = parseRestResponse("the list of jobs", text);
  if (!Array.isArray(body.untyped("jobs"))) throw new ParseError("the list of jobs", text);
  const entries = body.objects("jobs");
  const active = entries.find((entry) => entry.number("end-time") < 0 && entry.number("start-time") > 0);
  // After a failover, some versions list a job twice: as suspended, and in its current state.
  const byAge = entries.map(readListedJob).sort((one, other) => one.changeTime - other.changeTime);
  return {
    jobs: [...new Map(byAge.map((job) => [job.id, job])).values()].reverse(),
    currentTime: active === undefined ? null : active.number("start-time") + active.number("duration"),
  };
}

function readListedJob(entry: JsonFieldReader): ListedJob {
  const [id, state, tasks] = [entry.text("jid"), entry.text("state"), entry.object("tasks")];
  if (!/^[0-9a-f]{32}$/.test(id)) throw new ParseError("a job ID", id);
  return {
    id,
    name: entry.text("name"),
    state,
    hasEnded: endStates.includes(state),
    startTime: entry.number("start-time"),
    changeTime: entry.number("last-modification"),
    tasks: {
      total: tasks.count("total"),
      running: tasks.count("running"),
      finished: tasks.count("finished"),
      waiting: tasks.count("created") + tasks.count("scheduled"),
    },
  };
}

/** An application cluster derives its job's ID from a 32-bit hash, so the first eight digits only hold that hash's sign. */
export function shortenJobId(id: string): string {
  return id.replace(/^(?:0{8}|f{8})/, "").slice(0, 8);
}

export interface ListedGraph {
  readonly isBatch: boolean;
  readonly vertices: readonly Omit<Vertex, "load">[];
}

const maxVertexNameLength = 80;

/** Parses `{"vertices":[{"id":"bc76…","name":"Source: numbers","parallelism":2,…}],"plan":{"type":"STREAMING","nodes":[…]}}`. */
export function parseJobGraph(text: string): ListedGraph {
  const body = parseRestResponse("the job's graph", text);
  if (!body.has("vertices")) throw new ParseError("the job's graph", text);
  const plan = body.objectOrNull("plan");
  const nodes = plan?.objects("nodes") ?? [];
  const withInputs = new Set(nodes.filter((node) => node.objects("inputs").length > 0).map((node) => node.text("id")));
  const withOutputs = new Set(nodes.flatMap((node) => node.objects("inputs").map((input) => input.text("id"))));
  return {
    isBatch: (body.textOrNull("job-type") ?? plan?.textOrNull("type")) === "BATCH",
    vertices: body.objects("vertices").map((vertex) => ({
      id: vertex.text("id"),
      name: vertex.text("name").slice(0, maxVertexNameLength),
      parallelism: vertex.number("parallelism"),
      maxParallelism: vertex.has("maxParallelism") ? vertex.number("maxParallelism") : null,
      group: vertex.textOrNull("slotSharingGroupId"),
      isSource: !withInputs.has(vertex.text("id")),
      hasOutputs: withOutputs.has(vertex.text("id")),
    })),
  };
}

/** Leaves out `user-config`, which holds the job's own parameters. */
export const condenseExecution = createCondenser((body) => {
  const config = body.objectOrNull("execution-config");
  const names = ["restart-strategy", "job-parallelism"];
  return { "execution-config": config && Object.fromEntries(names.map((name) => [name, config.untyped(name)])) };
});

/** Returns null for a job that is still initializing. */
export function parseExecution(text: string): JobExecution | null {
  const config = parseRestResponse("the job's configuration", text).objectOrNull("execution-config");
  return config && { restartStrategy: config.text("restart-strategy"), parallelism: config.number("job-parallelism") };
}

/** Reduces each stack trace to its root cause. */
export const condenseFailures = createCondenser((body) => ({
  exceptionHistory: {
    entries: body
      .object("exceptionHistory")
      .objects("entries")
      .map((entry) => ({
        timestamp: entry.number("timestamp"),
        stacktrace: summarizeStackTrace(entry.text("stacktrace")),
      })),
  },
}));

export function parseFailures(text: string): readonly Omit<JobFailure, "atMs">[] {
  return parseRestResponse("the job's exceptions", text)
    .object("exceptionHistory")
    .objects("entries")
    .map((entry) => ({ time: entry.number("timestamp"), cause: entry.text("stacktrace") }))
    .sort((one, other) => other.time - one.time);
}

const loadMetrics = [
  "backPressuredTimeMsPerSecond",
  "busyTimeMsPerSecond",
  "numRecordsInPerSecond",
  "numRecordsOutPerSecond",
];

/** Flink returns an empty list if any requested metric does not exist, and a source has no input watermark. */
export function listLoadMetrics({ isSource }: Pick<Vertex, "isSource">): readonly string[] {
  return isSource ? loadMetrics : [...loadMetrics, "currentInputWatermark"];
}

/** Parses `[{"id":"busyTimeMsPerSecond","min":3.0,"max":8.0,"avg":5.5,"sum":11.0},…]`. A value may be the text `NaN`. */
export function parseVertexLoad(text: string): Omit<VertexLoad, "pendingRecords"> {
  const items = parseRestResponse("the metrics of a vertex", text).objects("items");
  const read = (id: string, aggregate: string): number | null => {
    const value = items.find((item) => item.text("id") === id)?.untyped(aggregate);
    return typeof value === "number" && value >= 0 ? value : null;
  };
  const readRatio = (id: string): number | null => {
    const msPerSecond = read(id, "max");
    return msPerSecond === null ? null : Math.min(msPerSecond / 1_000, 1);
  };
  const [max = null, mean = null, sum = null] = ["max", "avg", "sum"].map((name) =>
    read("numRecordsInPerSecond", name),
  );
  const watermarkMs = read("currentInputWatermark", "min");
  return {
    backpressureRatio: readRatio("backPressuredTimeMsPerSecond"),
    busyRatio: readRatio("busyTimeMsPerSecond"),
    recordsInPerSecond: max === null || mean === null || sum === null ? null : { max, mean, sum },
    recordsOutPerSecond: read("numRecordsOutPerSecond", "sum"),
    // An input that has ended has the largest possible watermark.
    watermarkMs: watermarkMs !== null && watermarkMs < Number.MAX_SAFE_INTEGER ? watermarkMs : null,
  };
}

/** Parses `[{"id":"0.numRecordsInPerSecond","value":"51.3"},…]` into one value per subtask. */
export function parseSubtaskRates(text: string): ReadonlyMap<number, number> {
  const items = parseRestResponse("the metrics of subtasks", text).objects("items");
  const rates = items.map((item) => [Number.parseInt(item.text("id"), 10), Number(item.text("value"))] as const);
  return new Map(rates.filter(([, rate]) => rate >= 0));
}

/** Returns the busiest subtask's input divided by the mean; null if the input is too small for that to mean anything. */
export function computeSubtaskSkew(
  { recordsInPerSecond: rate }: Pick<VertexLoad, "recordsInPerSecond">,
  { parallelism }: Pick<Vertex, "parallelism">,
): number | null {
  return rate === null || parallelism < 2 || rate.mean < 1 ? null : rate.max / rate.mean;
}

const sourceMetricPatterns = { lag: /^[^,]*\.pendingRecords$/, rate: /^Source_[^,]*\.numRecordsOutPerSecond$/ };

/** Keeps the names of the metrics that hold a source operator's lag and rate, such as `Source__orders.pendingRecords`. */
export const condenseSourceMetricNames = createCondenser((body) =>
  body
    .objects("items")
    .map((item) => ({ id: item.text("id") }))
    .filter(({ id }) => sourceMetricPatterns.lag.test(id) || sourceMetricPatterns.rate.test(id)),
);

/**
 * A vertex counts only the records that it sends to other vertices. If a source is chained to its sink, that count is
 * always 0, so the source operator's own rate is needed.
 */
export function selectSourceMetrics(
  names: readonly string[],
  { hasOutputs }: Pick<Vertex, "hasOutputs">,
): readonly string[] {
  return hasOutputs ? names.filter((name) => sourceMetricPatterns.lag.test(name)) : names;
}

export function parseMetricNames(text: string): readonly string[] {
  return parseRestResponse("the names of metrics", text)
    .objects("items")
    .map((item) => item.text("id"));
}

export function parseSourceLoad(text: string): Pick<VertexLoad, "pendingRecords" | "recordsOutPerSecond"> {
  const items = parseRestResponse("the metrics of a source", text).objects("items");
  const sumMatching = (pattern: RegExp): number | null => {
    const sums = items
      .filter((item) => pattern.test(item.text("id")))
      .map((item) => item.untyped("sum"))
      .filter((sum): sum is number => typeof sum === "number" && sum >= 0);
    return sums.length === 0 ? null : sums.reduce((total, sum) => total + sum);
  };
  return {
    pendingRecords: sumMatching(sourceMetricPatterns.lag),
    recordsOutPerSecond: sumMatching(sourceMetricPatterns.rate),
  };
}
