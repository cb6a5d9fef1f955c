import { createMessage } from "../../../../../contract/i18n/message";
import {
  ParseError,
  ValueUnavailableError,
  type HttpLogin,
  type SeriesRequest,
  type SeriesResponses,
} from "../../../../remote/probe/probe";
import { parseAddress } from "../../../shared/hadoop/configuration";
import { createDetailReader, getDetailValue, mapDetail, buildGetCall } from "../../../shared/rest/details";
import type { ClusterReport, Job, Vertex } from "../../model/types";
import type { NetworkAddress } from "../../settings";
import { parseCheckpointConfiguration, parseCheckpointStatistics, shiftCheckpointTimes } from "./checkpoints";
import {
  condenseConfiguration,
  jvmMetricsQuery,
  parseConfiguration,
  parseJvmLoad,
  parseTaskManagers,
  parseVersion,
} from "./cluster";
import {
  computeSubtaskSkew,
  condenseExecution,
  condenseFailures,
  condenseSourceMetricNames,
  listLoadMetrics,
  parseExecution,
  parseFailures,
  parseJobGraph,
  parseJobList,
  parseMetricNames,
  parseSourceLoad,
  parseSubtaskRates,
  parseVertexLoad,
  selectSourceMetrics,
  type ListedGraph,
  type ListedJob,
} from "./jobs";

const read = {
  jobs: createDetailReader("flink", parseJobList),
  taskManagers: createDetailReader("flink", parseTaskManagers),
  jvm: createDetailReader("flink", parseJvmLoad),
  version: createDetailReader("flink", (text) => {
    const version = parseVersion(text);
    if (version === null) throw new ValueUnavailableError(createMessage("flink/knows-no-leader"));
    return version;
  }),
  configuration: createDetailReader("flink", parseConfiguration),
  graph: createDetailReader("flink", parseJobGraph),
  checkpoints: createDetailReader("flink", parseCheckpointStatistics),
  checkpointConfiguration: createDetailReader("flink", parseCheckpointConfiguration),
  execution: createDetailReader("flink", parseExecution),
  failures: createDetailReader("flink", parseFailures),
  load: createDetailReader("flink", parseVertexLoad),
  lagNames: createDetailReader("flink", parseMetricNames),
  lag: createDetailReader("flink", parseSourceLoad),
  subtasks: createDetailReader("flink", parseSubtaskRates),
};

/** How long responses are reused. By default, Flink caches a job's data for 3 seconds and its metrics for 10. */
const reuseMs = { changing: 2_000, metrics: 10_000, names: 60_000, settled: 600_000 };
/** For this long after a job changes its state, Flink's cache may still hold the data of the earlier state. */
const settlingMs = 15_000;
/** Enough to count the restarts of a restart loop. Each entry holds a stack trace. */
export const maxListedFailures = 6;

/**
 * Lists the requests that read the jobs and TaskManagers. On YARN, they also read the version and the configuration.
 * This runs several times in a poll, so the requests of jobs that have been read are not built again.
 */
export function listReportRequests(
  login: HttpLogin,
  responses: SeriesResponses,
  isOnYarn: boolean,
): readonly SeriesRequest[] {
  const get = (name: string, path: string, options: Partial<SeriesRequest> = {}): SeriesRequest => ({
    name,
    call: buildGetCall(login, path),
    ...options,
  });
  const list = getDetailValue(read.jobs(responses.get("jobs")));
  if (list === null) return [get("jobs", "/jobs/overview", { isEssential: true })];
  const taskManagers = getDetailValue(read.taskManagers(responses.get("taskmanagers"))) ?? [];
  const jobs = list.jobs.toSorted((one, other) => Number(one.hasEnded) - Number(other.hasEnded));
  const metrics = { everyMs: reuseMs.metrics };
  return [
    get("taskmanagers", "/taskmanagers"),
    ...(isOnYarn
      ? [
          get("version", "/config", { everyMs: reuseMs.settled }),
          get("configuration", "/jobmanager/config", { everyMs: reuseMs.names, condense: condenseConfiguration }),
        ]
      : []),
    ...jobs
      .filter(({ id }) => !responses.has(`checkpoints/${id}`))
      .flatMap((job) => listJobRequests(get, job, list.currentTime)),
    get("jvm", `/jobmanager/${jvmMetricsQuery}`, metrics),
    ...taskManagers.map(({ id }) =>
      get(nameJvmRequest(id), `/taskmanagers/${encodeURIComponent(id)}/${jvmMetricsQuery}`, metrics),
    ),
    ...jobs.filter(({ state }) => state === "RUNNING").flatMap((job) => listVertexRequests(get, job, responses)),
    ...listSubtaskRequests(get, findMostSkewedVertex(list.jobs, responses)),
  ];
}

type RequestBuilder = (name: string, path: string, options: Partial<SeriesRequest>) => SeriesRequest;

function nameJvmRequest(taskManagerId: string): string {
  return `jvm/${encodeURIComponent(taskManagerId)}`;
}

function listJobRequests(get: RequestBuilder, job: ListedJob, currentTime: number | null): readonly SeriesRequest[] {
  const { id, state, hasEnded, changeTime } = job;
  // The revision changes once more when the job has settled, which replaces any data from Flink's cache.
  const isSettling = currentTime === null ? false : currentTime - changeTime < settlingMs;
  const revision = `${state} ${changeTime} ${isSettling}`;
  const settledMs = currentTime === null ? reuseMs.metrics : reuseMs.settled;
  const fixed = { revision, everyMs: isSettling ? reuseMs.changing : settledMs };
  const checkpoints = get(
    `checkpoints/${id}`,
    `/jobs/${id}/checkpoints`,
    hasEnded ? fixed : { revision, everyMs: reuseMs.changing },
  );
  if (state === "FINISHED") return [checkpoints];
  return [
    checkpoints,
    get(`checkpointing/${id}`, `/jobs/${id}/checkpoints/config`, fixed),
    get(`graph/${id}`, `/jobs/${id}`, fixed),
    get(`failures/${id}`, `/jobs/${id}/exceptions?maxExceptions=${maxListedFailures}`, {
      ...fixed,
      condense: condenseFailures,
    }),
    get(`execution/${id}`, `/jobs/${id}/config`, { ...fixed, condense: condenseExecution }),
  ];
}

function listVertexRequests(
  get: RequestBuilder,
  { id }: ListedJob,
  responses: SeriesResponses,
): readonly SeriesRequest[] {
  const graph = getDetailValue(read.graph(responses.get(`graph/${id}`)));
  return (graph === null || graph.isBatch ? [] : graph.vertices).flatMap((vertex) => {
    const key = `${id}/${encodeURIComponent(vertex.id)}`;
    const path = `/jobs/${id}/vertices/${encodeURIComponent(vertex.id)}/subtasks/metrics`;
    const options = { everyMs: reuseMs.metrics };
    if (!responses.has(`load/${key}`))
      return [get(`load/${key}`, buildAggregatesPath(path, listLoadMetrics(vertex)), options)];
    if (!vertex.isSource) return [];
    if (!responses.has(`lag-names/${key}`)) {
      // The list of names is empty until Flink has collected the metrics, so it is read again when they arrive.
      const revision = String(getDetailValue(read.load(responses.get(`load/${key}`)))?.backpressureRatio != null);
      return [get(`lag-names/${key}`, path, { revision, everyMs: reuseMs.names, condense: condenseSourceMetricNames })];
    }
    const names = selectSourceMetrics(getDetailValue(read.lagNames(responses.get(`lag-names/${key}`))) ?? [], vertex);
    return names.length === 0 ? [] : [get(`lag/${key}`, buildAggregatesPath(path, names), options)];
  });
}

function buildAggregatesPath(path: string, metrics: readonly string[]): string {
  return `${path}?get=${metrics.map(encodeURIComponent).join(",")}&agg=min,max,avg,sum`;
}

/** Each subtask is named in the request, and Flink accepts a request line of at most 4,096 bytes. */
const maxListedSubtasks = 128;

interface JobVertex {
  readonly jobId: string;
  readonly vertexId: string;
  readonly parallelism: number;
}

function findMostSkewedVertex(jobs: readonly ListedJob[], responses: SeriesResponses): JobVertex | null {
  let highest: { readonly vertex: JobVertex; readonly skew: number } | null = null;
  for (const { id: jobId } of jobs)
    for (const vertex of getDetailValue(read.graph(responses.get(`graph/${jobId}`)))?.vertices ?? []) {
      const { id: vertexId, parallelism } = vertex;
      const load = getDetailValue(read.load(responses.get(`load/${jobId}/${encodeURIComponent(vertexId)}`)));
      const skew = (load !== null && parallelism <= maxListedSubtasks ? computeSubtaskSkew(load, vertex) : null) ?? 0;
      if (skew > (highest?.skew ?? 0)) highest = { vertex: { jobId, vertexId, parallelism }, skew };
    }
  return highest?.vertex ?? null;
}

function listSubtaskRequests(get: RequestBuilder, vertex: JobVertex | null): readonly SeriesRequest[] {
  if (vertex === null) return [];
  const metrics = Array.from({ length: vertex.parallelism }, (_, at) => `${at}.numRecordsInPerSecond`);
  const path = `/jobs/${vertex.jobId}/vertices/${encodeURIComponent(vertex.vertexId)}/metrics?get=${metrics.join(",")}`;
  return [get("subtasks", path, { everyMs: reuseMs.metrics })];
}

function combineSubtaskRates(jobs: readonly ListedJob[], responses: SeriesResponses): ClusterReport["subtaskRates"] {
  const [vertex, rates] = [
    findMostSkewedVertex(jobs, responses),
    getDetailValue(read.subtasks(responses.get("subtasks"))),
  ];
  if (vertex === null || rates === null) return null;
  const { jobId, vertexId, parallelism } = vertex;
  return { jobId, vertexId, perSecond: Array.from({ length: parallelism }, (_, at) => rates.get(at) ?? null) };
}

/** Returns the REST address at which the jobs were listed, or null if they were not. */
export function findReportAddress(responses: SeriesResponses): NetworkAddress | null {
  const url = responses.get("jobs")?.address;
  return url === undefined ? null : parseAddress(url.replace(/^https?:\/\//, ""), 0);
}

export function combineReport(responses: SeriesResponses): ClusterReport {
  const [listing, address] = [responses.get("jobs"), findReportAddress(responses)];
  if (responses.size === 0) throw new ValueUnavailableError(createMessage("flink/no-jobmanager-address"));
  if (typeof listing?.outcome !== "string" || address === null) throw new ParseError("the list of jobs", "");
  const { takenAtMs } = listing;
  // Without a list of jobs there is no report, so parsing it again throws the reason.
  const { jobs, currentTime } = getDetailValue(read.jobs(listing)) ?? parseJobList(listing.outcome);
  const offsetMs = currentTime === null ? 0 : currentTime - takenAtMs;
  return {
    address,
    takenAtMs,
    jobs: jobs.map((job) => combineJob(responses, job, offsetMs, takenAtMs)),
    taskManagers: mapDetail(read.taskManagers(responses.get("taskmanagers")), (all) =>
      all.map((one) => ({ ...one, jvm: read.jvm(responses.get(nameJvmRequest(one.id))) })),
    ),
    jvm: read.jvm(responses.get("jvm")),
    subtaskRates: combineSubtaskRates(jobs, responses),
    version: read.version(responses.get("version")),
    configuration: read.configuration(responses.get("configuration")),
  };
}

function combineJob(
  responses: SeriesResponses,
  { changeTime, ...job }: ListedJob,
  offsetMs: number,
  nowMs: number,
): Job {
  const { id } = job;
  const combineVertex = (vertex: ListedGraph["vertices"][number]): Vertex => {
    const key = `${id}/${encodeURIComponent(vertex.id)}`;
    const { pendingRecords = null, recordsOutPerSecond = null } =
      getDetailValue(read.lag(responses.get(`lag/${key}`))) ?? {};
    return {
      ...vertex,
      load: mapDetail(read.load(responses.get(`load/${key}`)), (load) => ({
        ...load,
        pendingRecords,
        ...(vertex.isSource && !vertex.hasOutputs && { recordsOutPerSecond }),
      })),
    };
  };
  return {
    ...job,
    startedAtMs: Math.min(job.startTime - offsetMs, nowMs),
    changedAtMs: Math.min(changeTime - offsetMs, nowMs),
    graph: mapDetail(read.graph(responses.get(`graph/${id}`)), ({ isBatch, vertices }) => ({
      isBatch,
      parallelism: Math.max(0, ...vertices.map(({ parallelism }) => parallelism)),
      vertices: vertices.map(combineVertex),
    })),
    checkpoints: mapDetail(
      read.checkpoints(responses.get(`checkpoints/${id}`)),
      (all) => all && shiftCheckpointTimes(all, offsetMs),
    ),
    checkpointConfiguration: read.checkpointConfiguration(responses.get(`checkpointing/${id}`)),
    execution: read.execution(responses.get(`execution/${id}`)),
    failures: mapDetail(read.failures(responses.get(`failures/${id}`)), (all) =>
      all.map((failure) => ({ ...failure, atMs: failure.time - offsetMs })),
    ),
  };
}
