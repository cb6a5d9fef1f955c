import { createMessage } from "../../../../contract/i18n/message";
import type { Reading } from "../../../remote/probe/probe";
import { anomalyThresholds } from "../../shared/health/anomaly-thresholds";
import { createSource, type MetricReader, type MetricTable } from "../../shared/views/metric-table";
import { createMetricWithValue, extractMetric, notApplicable, type Selected } from "../../shared/views/metric-values";
import { findFullestDirectory } from "../health/cluster";
import { serviceNames } from "../settings";
import { type SparkMember, type SparkSnapshot, findRegistration } from "../snapshot";

export const keyMetrics = ["figure.tasks", "figure.running", "figure.waiting", "figure.freeCores"];

type Worker = NonNullable<SparkSnapshot["workers"]>[number];

const fromAnswer = createSource(({ answer }: SparkMember) => answer);
const fromSpace = createSource(({ readings, answer }: SparkMember): Reading<unknown> => readings.space ?? answer);
const fromVersion = createSource(({ readings, answer }: SparkMember): Reading<unknown> =>
  answer.kind === "value" ? (readings.version ?? answer) : answer,
);
const isMaster = ({ kind }: SparkMember): boolean => kind === "master";
const isWorker = ({ kind }: SparkMember): boolean => kind === "worker";
const listsApplications = ({ kind }: SparkMember): boolean => kind === "master" || kind === "yarn";

export const sparkMetrics = {
  service: {
    unit: "text",
    read: ({ kind, answer }) => createMetricWithValue(serviceNames[kind], "text", answer.evidence.id),
  },
  tasks: {
    unit: "per-second",
    charted: true,
    traits: ["workload", "additive"],
    when: listsApplications,
    read: fromLeader(({ tasksPerSecond }) => tasksPerSecond),
  },
  running: { unit: "count", when: listsApplications, read: fromLeader(countRunning) },
  waiting: {
    unit: "count",
    notableRise: anomalyThresholds.waiting,
    when: listsApplications,
    read: fromLeader(({ applications }) => applications.filter(({ waitMs }) => waitMs !== null).length),
  },
  workers: { unit: "count", traits: ["featured"], when: isMaster, read: sumWorkers(() => 1) },
  freeCores: { unit: "count", when: isMaster, read: sumWorkers(({ cores, usedCores }) => cores - usedCores) },
  freeMemory: {
    unit: "bytes",
    traits: ["featured"],
    when: isMaster,
    read: sumWorkers(({ memoryBytes, usedBytes }) => memoryBytes - usedBytes),
  },
  usedCores: { unit: "count", traits: ["featured"], when: isWorker, read: readRegistration("usedCores") },
  usedMemory: { unit: "bytes", traits: ["column", "featured"], when: isWorker, read: readRegistration("usedBytes") },
  disk: {
    unit: "ratio",
    when: (daemon) => findFullestDirectory(daemon) != null,
    read: fromSpace((_, daemon) => findFullestDirectory(daemon)?.ratio),
  },
  version: { unit: "text", when: ({ kind }) => kind !== "yarn", read: fromVersion((_, { version }) => version) },
} satisfies MetricTable<SparkMember, SparkSnapshot>;

function fromLeader(select: (snapshot: SparkSnapshot) => Selected): MetricReader<SparkMember, SparkSnapshot> {
  return fromAnswer((_, daemon, snapshot) =>
    daemon === snapshot.leader ? select(snapshot) : notApplicable("spark/only-active-tells"),
  );
}

function countRunning({ applications }: SparkSnapshot): number {
  return applications.filter(({ state, workerId }) => state === "RUNNING" && workerId === undefined).length;
}

function sumWorkers(getAmount: (worker: Worker) => number): MetricReader<SparkMember, SparkSnapshot> {
  return fromLeader(({ workers }) => {
    const serving = (workers ?? []).filter(({ isServing }) => isServing);
    return serving.reduce((sum, worker) => sum + getAmount(worker), 0);
  });
}

function readRegistration(field: "usedCores" | "usedBytes"): MetricReader<SparkMember, SparkSnapshot> {
  return ({ member, answer }, snapshot, unit) =>
    extractMetric(
      snapshot.leader?.answer ?? answer,
      unit,
      () => findRegistration(snapshot, member)?.[field] ?? createMessage("spark/not-registered", { member }),
    );
}
