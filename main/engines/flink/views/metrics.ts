import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { ObservedMetric } from "../../../../contract/model/metric";
import { formatAddress } from "../../shared/hadoop/configuration";
import type { Detail } from "../../shared/rest/details";
import { createSource, type Metric, type MetricReader, type MetricTable } from "../../shared/views/metric-table";
import {
  createMetricWithValue,
  createMissingMetric,
  createNotApplicableMetric,
  extractMetric,
  notApplicable,
  toMetric,
  type Selected,
} from "../../shared/views/metric-values";
import { computeCheckpointAgeMs, listActiveJobsWithMemory, type ActiveJob } from "../model/jobs";
import type {
  ApplicationObserver,
  FlinkMember,
  FlinkSnapshot,
  Job,
  JobManager,
  JvmLoad,
  TaskManager,
} from "../model/types";
import { findHighestVertex } from "../model/ongoing";
import { sumRecordsPerSecond } from "../model/remember-jobs";

export const keyMetrics = ["figure.records", "figure.checkpointAge", "figure.backpressure", "figure.runningJobs"];

type Report = Extract<FlinkSnapshot["report"], { kind: "value" }>["value"];
type Registration = TaskManager["registrations"][number];
type Application = NonNullable<NonNullable<FlinkSnapshot["yarn"]>["application"]>;

const fromAnswer = createSource(({ answer }: JobManager) => answer, "flink/knows-no-leader");
const fromJobs = (select: (jobs: readonly ActiveJob[]) => Selected) =>
  fromReport((_, snapshot) => select(listActiveJobsWithMemory(snapshot)));

const clusterMetrics = {
  records: { unit: "per-second", charted: true, traits: ["workload", "additive"], read: fromJobs(sumSourceRates) },
  runningJobs: { unit: "count", read: fromJobs((jobs) => jobs.filter(isRunning).length) },
  checkpointAge: { unit: "duration", read: fromJobs(findHighestCheckpointAge) },
  backpressure: { unit: "ratio", read: fromJobs(findHighestBackpressure) },
  taskManagers: {
    unit: "count",
    traits: ["featured"],
    read: fromReport(({ taskManagers }) => selectDetail(taskManagers, (all) => all.length)),
  },
  freeSlots: {
    unit: "count",
    traits: ["featured"],
    read: fromReport(({ taskManagers }) => selectDetail(taskManagers, countFreeSlots)),
  },
  heap: { unit: "ratio", traits: ["featured"], read: fromReport(selectHeapRatio) },
} satisfies MetricTable<FlinkMember, FlinkSnapshot>;

export const jobManagerMetrics = {
  service: describeService("JobManager"),
  ...clusterMetrics,
  version: { unit: "text", read: fromAnswer((version) => version) },
} satisfies MetricTable<JobManager, FlinkSnapshot>;

export const taskManagerMetrics = {
  service: describeService("TaskManager"),
  slots: { unit: "count", read: fromRegistration(({ slots }) => slots) },
  usedSlots: { unit: "count", read: fromRegistration(({ slots, freeSlots }) => slots - freeSlots) },
  heap: { unit: "ratio", traits: ["featured"], read: fromRegistration(selectHeapRatio) },
} satisfies MetricTable<TaskManager, FlinkSnapshot>;

export const applicationMetrics = {
  application: { unit: "text", read: fromApplication(({ id }) => id) },
  applicationState: { unit: "text", read: fromApplication(({ state }) => state) },
  jobManager: {
    unit: "text",
    read: fromApplication(({ address }) =>
      address === null ? notApplicable("flink/no-jobmanager-address") : formatAddress(address),
    ),
  },
  version: { unit: "text", read: (_, snapshot) => getVersionMetric(snapshot) },
  ...clusterMetrics,
} satisfies MetricTable<ApplicationObserver, FlinkSnapshot>;

function describeService(name: string): Metric<JobManager | TaskManager> {
  return {
    unit: "text",
    traits: ["service"],
    read: ({ liveness }) => createMetricWithValue(name, "text", liveness.evidence.id),
  };
}

/** Only the member that read the jobs shows the metrics of the whole cluster, so that charts count them once. */
function fromReport(
  select: (report: Report, snapshot: FlinkSnapshot) => Selected,
): MetricReader<FlinkMember, FlinkSnapshot> {
  return ({ member, memberState }, snapshot, unit) => {
    const { report, reportEvidence, endpoint } = snapshot;
    if (endpoint === null || endpoint.member === member)
      return toMetric(report.kind === "value" ? select(report.value, snapshot) : report.reason, unit, reportEvidence);
    if ("reason" in memberState) return createMissingMetric(memberState.reason, null);
    return createNotApplicableMetric(createMessage("flink/only-leader-tells"), reportEvidence);
  };
}

function fromRegistration(select: (registration: Registration) => Selected): MetricReader<TaskManager, FlinkSnapshot> {
  return ({ registrations, memberState }, { report, reportEvidence }, unit) => {
    const selected = selectDetail(report.kind === "value" ? report.value.taskManagers : report, () => {
      const [entry, other] = memberState.kind === "stopped" ? [] : registrations;
      if (entry === undefined) return createMessage("flink/not-registered");
      const isAmbiguous = other !== undefined || memberState.kind === "running";
      return isAmbiguous ? notApplicable("flink/registration-ambiguous") : select(entry);
    });
    return toMetric(selected, unit, reportEvidence);
  };
}

function fromApplication(select: (one: Application) => Selected): MetricReader<ApplicationObserver, FlinkSnapshot> {
  return ({ applications }, { yarn }, unit) =>
    extractMetric(yarn?.applications ?? applications, unit, () =>
      yarn?.application == null ? createMessage("flink/application-not-listed") : select(yarn.application),
    );
}

function getVersionMetric({ version, reportEvidence }: FlinkSnapshot): ObservedMetric {
  if (version === null) return createMissingMetric(createMessage("flink/no-leader"), null);
  return createMetricWithValue(version, "text", reportEvidence);
}

function selectDetail<T, R>(detail: Detail<T>, select: (value: T) => R): R | Message {
  return detail.kind === "value" ? select(detail.value) : detail.reason;
}

export function selectHeapRatio({ jvm }: { readonly jvm: Detail<JvmLoad> }): number | Message {
  return selectDetail(jvm, ({ heapRatio }) => heapRatio ?? createMessage("flink/metrics-pending"));
}

const isRunning = ({ state }: Job): boolean => state === "RUNNING";

function countFreeSlots(all: readonly Registration[]): number {
  return all.reduce((sum, { freeSlots }) => sum + freeSlots, 0);
}

/** Sums the rates of the running jobs whose sources have reported one. */
function sumSourceRates(jobs: readonly Job[]): Selected {
  const rates = jobs.filter(isRunning).map(sumRecordsPerSecond);
  const known = rates.filter((rate) => rate !== null);
  if (rates.length > 0 && known.length === 0) return createMessage("flink/metrics-pending");
  return known.reduce((sum, rate) => sum + rate, 0);
}

function findHighestCheckpointAge(jobs: readonly ActiveJob[]): Selected {
  const ages = jobs.flatMap((job) => computeCheckpointAgeMs(job) ?? []);
  if (ages.length > 0) return Math.max(...ages);
  const isUnread = jobs.some(({ checkpoints, periodic }) => checkpoints.kind === "missing" || periodic !== null);
  return isUnread ? createMessage("flink/checkpoint-age-unknown") : notApplicable("flink/no-job-reports");
}

function findHighestBackpressure(jobs: readonly Job[]): Selected {
  const ratios = jobs.flatMap((job) => findHighestVertex(job, (one) => one.backpressureRatio)?.value ?? []);
  if (ratios.length > 0) return Math.max(...ratios);
  return jobs.length === 0 ? notApplicable("flink/no-job-reports") : createMessage("flink/metrics-pending");
}
