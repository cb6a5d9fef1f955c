import { type Detail, getDetailValue } from "../../shared/rest/details";
import type { FlinkMemory, OngoingState, RememberedJob } from "./memory";
import type { ClusterReport, Job, JvmLoad, Vertex, VertexLoad } from "./types";
import { sumRecordsPerSecond } from "./remember-jobs";
import { computeSubtaskSkew } from "../reading/rest/jobs";

/** The states whose duration is tracked. The first three belong to a JVM, the others to a job. */
export type OngoingKind =
  | "heap"
  | "metaspace"
  | "collecting"
  | "backpressure"
  | "idle"
  | "lag"
  | "watermark"
  | "no-metrics"
  | "skew";

/** The name under which the leading JobManager's JVM is tracked. */
export const jobManagerJvmName = "JobManager";

const thresholds = {
  backpressureRatio: 0.5,
  heapRatio: 0.9,
  metaspaceRatio: 0.9,
  garbageCollectionRatio: 0.2,
  busyRatio: 0.8,
};
/** The busiest subtask's input divided by the mean. With two subtasks, this ratio cannot exceed 2. */
export const maxSubtaskSkew = 1.5;
/** A state that was not observed for this long may have ended in between, so its duration starts again. */
const maxGapMs = 15 * 60_000;

interface Observation {
  readonly value: number;
  /** Decides from the value at the state's beginning whether the state has continued. The default is true. */
  readonly continues?: (first: number) => boolean;
}

/** Returns the vertex with the highest value, among those that report one. */
export function findHighestVertex(
  { graph }: Job,
  pick: (load: VertexLoad, vertex: Vertex) => number | null,
): { readonly vertex: Vertex; readonly value: number } | null {
  const values = (getDetailValue(graph)?.vertices ?? []).flatMap((vertex) => {
    const value = vertex.load.kind === "value" ? pick(vertex.load.value, vertex) : null;
    return value === null ? [] : [{ vertex, value }];
  });
  return values.sort((one, other) => other.value - one.value)[0] ?? null;
}

export function findHarmfulSkew(job: Job): ReturnType<typeof findHighestVertex> {
  const highest = findHighestVertex(job, (load, vertex) =>
    (load.busyRatio ?? 0) >= thresholds.busyRatio ? computeSubtaskSkew(load, vertex) : null,
  );
  return highest !== null && highest.value > maxSubtaskSkew ? highest : null;
}

export function sumPendingRecords({ graph }: Job): number | null {
  const counts = (getDetailValue(graph)?.vertices ?? []).flatMap(
    ({ load }) => getDetailValue(load)?.pendingRecords ?? [],
  );
  return counts.length === 0 ? null : counts.reduce((sum, count) => sum + count);
}

function observeJob(
  job: Job,
  remembered: RememberedJob | undefined,
): Partial<Record<OngoingKind, Observation | false>> {
  const backpressure = findHighestVertex(job, ({ backpressureRatio }) => backpressureRatio)?.value ?? null;
  const [rate, pending] = [sumRecordsPerSecond(job), sumPendingRecords(job)];
  const lowest =
    findHighestVertex(job, ({ watermarkMs }) => (watermarkMs === null ? null : -watermarkMs))?.value ?? null;
  const isRunning = job.tasks.running > 0 && job.tasks.waiting === 0;
  return {
    backpressure: backpressure !== null && backpressure > thresholds.backpressureRatio && { value: backpressure },
    idle: rate === 0 && pending !== 0 && remembered?.hasProcessedRecords === true && { value: 0 },
    lag: pending !== null && pending > 0 && { value: pending, continues: (first) => pending >= first },
    watermark: lowest !== null && (rate ?? 0) > 0 && { value: -lowest, continues: (first) => first === -lowest },
    skew: findHarmfulSkew(job) !== null && { value: 0 },
    "no-metrics": isRunning && backpressure === null && { value: 0 },
  };
}

function observeJvm(jvm: Detail<JvmLoad>): Partial<Record<OngoingKind, Observation | false>> {
  const {
    heapRatio: heap = null,
    metaspaceRatio: metaspace = null,
    garbageCollectionRatio: collecting = null,
  } = getDetailValue(jvm) ?? {};
  return {
    heap: heap !== null && heap > thresholds.heapRatio && { value: heap },
    metaspace: metaspace !== null && metaspace > thresholds.metaspaceRatio && { value: metaspace },
    collecting: collecting !== null && collecting > thresholds.garbageCollectionRatio && { value: collecting },
  };
}

/** Records since when each state in the report has lasted, and forgets the states that have ended. */
export function updateOngoingStates(
  before: FlinkMemory["ongoing"],
  report: ClusterReport,
  remembered: readonly RememberedJob[],
): FlinkMemory["ongoing"] {
  const byId = new Map(remembered.map((job) => [job.id, job]));
  const subjects = [
    ...report.jobs
      .filter(({ state, graph }) => state === "RUNNING" && getDetailValue(graph)?.isBatch === false)
      .map((job) => [job.id, observeJob(job, byId.get(job.id))] as const),
    ...(getDetailValue(report.taskManagers) ?? []).map(({ id, jvm }) => [id, observeJvm(jvm)] as const),
    [jobManagerJvmName, observeJvm(report.jvm)] as const,
  ];
  const nowMs = report.takenAtMs;
  const entries = subjects.flatMap(([subject, observations]) =>
    Object.entries(observations).flatMap(([kind, seen]): readonly (readonly [string, OngoingState])[] => {
      if (seen === false) return [];
      const key = `${kind} ${subject}`;
      const known = before[key];
      const hasContinued =
        known !== undefined && Math.abs(nowMs - known.seenAtMs) < maxGapMs && (seen.continues?.(known.value) ?? true);
      return [
        [key, hasContinued ? { ...known, seenAtMs: nowMs } : { sinceMs: nowMs, seenAtMs: nowMs, value: seen.value }],
      ];
    }),
  );
  return Object.fromEntries(entries);
}

/** Returns the state with its duration if it has lasted for at least `minMs`, and otherwise null. */
export function findLastingState(
  { ongoing }: FlinkMemory,
  kind: OngoingKind,
  subject: string,
  minMs: number,
): { readonly durationMs: number; readonly value: number } | null {
  const state = ongoing[`${kind} ${subject}`];
  const durationMs = state === undefined ? 0 : state.seenAtMs - state.sinceMs;
  return state !== undefined && durationMs >= minMs ? { durationMs, value: state.value } : null;
}
