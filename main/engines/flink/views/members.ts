import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { NamedMetric } from "../../../../contract/model/health";
import type { EvidenceId, MetricUnit, ObservedMetric } from "../../../../contract/model/metric";
import type { TopologyLayout } from "../../../../contract/model/topology";
import type { EngineMember } from "../../api/member";
import { formatAddress } from "../../shared/hadoop/configuration";
import {
  createMetricWithValue,
  createMissingMetric,
  createNotApplicableMetric,
  createNotApplicableValue,
  extractMetric,
  type MetricScalarValue,
  type NotApplicable,
} from "../../shared/views/metric-values";
import type { Detail } from "../../shared/rest/details";
import { computeCheckpointAgeMs, listActiveJobsWithMemory } from "../jobs";
import type { ApplicationObserver, FlinkMember, FlinkSnapshot, Job, JvmLoad, TaskManager } from "../model";
import { findHighestVertex } from "../ongoing";
import { sumRecordsPerSecond } from "../remember-jobs";

type Picked = MetricScalarValue | Message | NotApplicable;

/** Like `extractMetric`, for a part of the leader's report. */
function extractDetailMetric<T>(
  detail: Detail<T>,
  unit: MetricUnit,
  evidence: EvidenceId,
  pick: (value: T) => Picked,
): ObservedMetric {
  const picked = detail.kind === "value" ? pick(detail.value) : detail.reason;
  if (typeof picked !== "object") return createMetricWithValue(picked, unit, evidence);
  return "none" in picked ? createNotApplicableMetric(picked.none, evidence) : createMissingMetric(picked, evidence);
}

export function listFlinkMembers(snapshot: FlinkSnapshot): readonly EngineMember[] {
  return snapshot.members.map((one) => ({
    member: one.member,
    node: one.node,
    role: buildRoleMetric(snapshot, one),
    figures: buildMemberMetrics(snapshot, one),
  }));
}

function buildRoleMetric({ yarn, leadership }: FlinkSnapshot, one: FlinkMember): ObservedMetric {
  const { memberState } = one;
  const { id } = (
    one.kind === "application"
      ? one.applications
      : one.kind === "jobmanager" && memberState.kind !== "stopped"
        ? one.answer
        : one.liveness
  ).evidence;
  // A ResourceManager that is down says nothing about the application as long as another one answers.
  if (one.kind === "application" && memberState.kind === "unseen" && yarn?.applications.kind === "value")
    return createMetricWithValue("flink/role.unseen", "text", id);
  if (memberState.kind !== "hung" && "reason" in memberState) return createMissingMetric(memberState.reason, id);
  if (one.kind === "jobmanager" && memberState.kind === "running" && leadership.kind === "unknown")
    return createMissingMetric(leadership.reason, one.election?.evidence.id ?? id);
  return createMetricWithValue(`flink/role.${memberState.kind}`, "text", id);
}

const nameMetric = (name: string, figure: ObservedMetric): NamedMetric => ({ name: `flink/figure.${name}`, figure });

function buildMemberMetrics(snapshot: FlinkSnapshot, one: FlinkMember): readonly NamedMetric[] {
  if (one.kind === "application")
    return [...buildApplicationMetrics(snapshot, one), ...buildClusterMetrics(snapshot, one)];
  const service = one.kind === "jobmanager" ? "JobManager" : "TaskManager";
  const serviceMetric = nameMetric("service", createMetricWithValue(service, "text", one.liveness.evidence.id));
  if (one.kind === "taskmanager") return [serviceMetric, ...buildTaskManagerMetrics(snapshot, one)];
  const version = extractMetric(one.answer, "text", (text) => text ?? createMessage("flink/knows-no-leader"));
  return [serviceMetric, ...buildClusterMetrics(snapshot, one), nameMetric("version", version)];
}

/** Only the member that read the jobs shows the metrics of the whole cluster, so that charts count them once. */
function buildClusterMetrics(snapshot: FlinkSnapshot, { member, memberState }: FlinkMember): readonly NamedMetric[] {
  const { report, reportEvidence, endpoint } = snapshot;
  const isReader = endpoint === null || endpoint.member === member;
  const build = <T>(name: string, unit: MetricUnit, detail: Detail<T>, pick: (value: T) => Picked): NamedMetric => {
    if (isReader) return nameMetric(name, extractDetailMetric(detail, unit, reportEvidence, pick));
    if ("reason" in memberState) return nameMetric(name, createMissingMetric(memberState.reason, null));
    return nameMetric(name, createNotApplicableMetric(createMessage("flink/only-leader-tells"), reportEvidence));
  };
  const jobs = isReader ? listActiveJobsWithMemory(snapshot) : [];
  const findHighest = (values: readonly (number | null | undefined)[], otherwise: Picked): Picked => {
    const known = values.filter((value) => value != null);
    return known.length === 0 ? otherwise : Math.max(...known);
  };
  const noJobs = createNotApplicableValue(createMessage("flink/no-job-reports"));
  const isUnread = jobs.some(({ checkpoints, periodic }) => checkpoints.kind === "missing" || periodic !== null);
  const taskManagers = report.kind === "value" ? report.value.taskManagers : report;
  const jvm = report.kind === "value" ? report.value.jvm : report;
  return [
    { ...build("records", "per-second", report, () => sumSourceRates(jobs)), charted: "per-second" },
    build("runningJobs", "count", report, () => jobs.filter(({ state }) => state === "RUNNING").length),
    build("checkpointAge", "duration", report, () =>
      findHighest(jobs.map(computeCheckpointAgeMs), isUnread ? createMessage("flink/checkpoint-age-unknown") : noJobs),
    ),
    build("backpressure", "ratio", report, () =>
      findHighest(
        jobs.map((job) => findHighestVertex(job, ({ backpressureRatio }) => backpressureRatio)?.value),
        jobs.length === 0 ? noJobs : createMessage("flink/metrics-pending"),
      ),
    ),
    build("taskManagers", "count", taskManagers, (all) => all.length),
    build("freeSlots", "count", taskManagers, (all) => all.reduce((sum, { freeSlots }) => sum + freeSlots, 0)),
    build("heap", "ratio", jvm, pickHeapRatio),
  ];
}

/** Sums the rates of the running jobs whose sources have reported one. */
function sumSourceRates(jobs: readonly Job[]): Picked {
  const rates = jobs.filter(({ state }) => state === "RUNNING").map(sumRecordsPerSecond);
  const known = rates.filter((rate) => rate !== null);
  if (rates.length > 0 && known.length === 0) return createMessage("flink/metrics-pending");
  return known.reduce((sum, rate) => sum + rate, 0);
}

export function pickHeapRatio({ heapRatio }: JvmLoad): Picked {
  return heapRatio ?? createMessage("flink/metrics-pending");
}

function buildTaskManagerMetrics(
  { report, reportEvidence }: FlinkSnapshot,
  { registrations, memberState }: TaskManager,
): readonly NamedMetric[] {
  const list = report.kind === "value" ? report.value.taskManagers : report;
  const [entry, other] = memberState.kind === "stopped" ? [] : registrations;
  const isAmbiguous = other !== undefined || memberState.kind === "running";
  const build = (
    name: string,
    unit: MetricUnit,
    pick: (registration: NonNullable<typeof entry>) => Picked,
  ): NamedMetric =>
    nameMetric(
      name,
      extractDetailMetric(list, unit, reportEvidence, () => {
        if (entry === undefined) return createMessage("flink/not-registered");
        return isAmbiguous ? createNotApplicableValue(createMessage("flink/registration-ambiguous")) : pick(entry);
      }),
    );
  return [
    build("slots", "count", ({ slots }) => slots),
    build("usedSlots", "count", ({ slots, freeSlots }) => slots - freeSlots),
    build("heap", "ratio", ({ jvm }) => (jvm.kind === "value" ? pickHeapRatio(jvm.value) : jvm.reason)),
  ];
}

function buildApplicationMetrics(
  { yarn, version, reportEvidence }: FlinkSnapshot,
  { applications }: ApplicationObserver,
): readonly NamedMetric[] {
  const application = yarn?.application ?? null;
  const build = (name: string, pick: (one: NonNullable<typeof application>) => Picked): NamedMetric =>
    nameMetric(
      name,
      extractMetric(yarn?.applications ?? applications, "text", () =>
        application === null ? createMessage("flink/application-not-listed") : pick(application),
      ),
    );
  return [
    build("application", ({ id }) => id),
    build("applicationState", ({ state }) => state),
    build("jobManager", ({ address }) =>
      address === null
        ? createNotApplicableValue(createMessage("flink/no-jobmanager-address"))
        : formatAddress(address),
    ),
    nameMetric(
      "version",
      version === null
        ? createMissingMetric(createMessage("flink/no-leader"), null)
        : createMetricWithValue(version, "text", reportEvidence),
    ),
  ];
}

export function buildFlinkDiagram({ jobManagers, taskManagers, observers }: FlinkSnapshot): TopologyLayout {
  const groups = { JobManager: jobManagers, TaskManager: taskManagers, YARN: observers };
  return {
    figures: ["flink/figure.applicationState", "flink/figure.runningJobs", "flink/figure.usedSlots"],
    parts: Object.entries(groups)
      .filter(([, members]) => members.length > 0)
      .map(([title, members]) => ({ title, members: members.map(({ member }) => member), links: [] })),
  };
}
