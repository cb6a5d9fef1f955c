import { createMessage, type Message, type MessageCode } from "../../../../contract/i18n/message";
import type {
  ClusterConsistencyReport,
  ConsistencyDetailsTable,
  CrossServerAgreementCheck,
} from "../../../../contract/model/consistency";
import type { ObservedMetric } from "../../../../contract/model/metric";
import { buildDetailTable } from "../../shared/views/detail-table";
import { formatAddress } from "../../shared/hadoop/configuration";
import { checkMembersAgreeOnValue } from "../../shared/views/member-agreement";
import {
  createMetricWithValue,
  createMissingMetric,
  extractMetric,
  type NotApplicable,
  notApplicable,
} from "../../shared/views/metric-values";
import { isSameAddress } from "../reading/election";
import { hasCheckpointsInHeap } from "../health/checkpoints";
import {
  computeCheckpointAgeMs,
  createJobNamer,
  isStreaming,
  listActiveJobsWithMemory,
  type ActiveJob,
} from "../model/jobs";
import { selectHeapRatio } from "./metrics";
import type { RememberedJob } from "../model/memory";
import type { FlinkSnapshot, JobManager, RestoredState } from "../model/types";
import { findHighestVertex, sumPendingRecords } from "../model/ongoing";
import { findLatestRestorePoint, isJobLost, sumRecordsPerSecond } from "../model/remember-jobs";
import { computeSubtaskSkew } from "../reading/rest/jobs";
import { listRegistrations, nameRegistration } from "../snapshot";
import { classifyStorage } from "../model/storage";

export function assessFlinkConsistency(snapshot: FlinkSnapshot): ClusterConsistencyReport {
  return {
    witnesses: [compareLeaders(snapshot)],
    tables: [
      buildCheckpointTable(snapshot),
      buildJobTable(snapshot),
      buildEndedJobTable(snapshot),
      buildTaskManagerTable(snapshot),
    ],
    maps: [],
  };
}

/** Compares the leader that each JobManager's host reads from ZooKeeper. On YARN, only the active ResourceManager has a say. */
function compareLeaders(snapshot: FlinkSnapshot): CrossServerAgreementCheck {
  const { yarn, observers, jobManagers } = snapshot;
  if (yarn === null)
    return checkMembersAgreeOnValue("flink/claim.leader", jobManagers, (one) => readLeaderClaim(snapshot, one));
  const active = observers.filter(({ memberState }) => memberState.kind === "observing");
  return checkMembersAgreeOnValue(
    "flink/claim.application",
    active.length > 0 ? active : observers,
    ({ applications }) =>
      extractMetric(applications, "text", () => yarn.application?.id ?? createMessage("flink/application-not-listed")),
  );
}

function readLeaderClaim({ jobManagers, leadership }: FlinkSnapshot, { answer, election }: JobManager): ObservedMetric {
  if (answer.kind !== "value") return createMissingMetric(answer.reason, answer.evidence.id);
  if (election === null)
    return leadership.kind === "known"
      ? createMetricWithValue(leadership.member, "text", answer.evidence.id)
      : createMissingMetric(
          leadership.kind === "unknown" ? leadership.reason : createMessage("flink/no-leader"),
          answer.evidence.id,
        );
  return extractMetric(election, "text", (result) => {
    if (result.kind === "outage") return createMessage("flink/zookeeper-unreadable");
    const { leader } = result;
    if (leader === null || leadership.kind === "none") return createMessage("flink/no-leader");
    const named = jobManagers.find(
      ({ configuration }) => configuration.kind === "value" && isSameAddress(leader, configuration.value.rpcAddress),
    );
    return named?.member ?? formatAddress(leader);
  });
}

function createRows<T extends Pick<RememberedJob, "id" | "name">>(
  { reportEvidence }: FlinkSnapshot,
  jobs: readonly T[],
) {
  const nameJob = createJobNamer(jobs);
  return jobs.map((job) => ({ subject: nameJob(job), from: reportEvidence, of: job }));
}

function buildCheckpointTable(snapshot: FlinkSnapshot): ConsistencyDetailsTable {
  const jobs = listActiveJobsWithMemory(snapshot)
    .filter(isStreaming)
    .toSorted((one, other) => (computeCheckpointAgeMs(other) ?? 0) - (computeCheckpointAgeMs(one) ?? 0));
  const findReason = ({ checkpoints, checkpointConfiguration }: ActiveJob): Message | undefined =>
    [checkpoints, checkpointConfiguration].find((detail) => detail.kind === "missing")?.reason;
  const ifPeriodic =
    <T>(pick: (periodic: NonNullable<ActiveJob["periodic"]>, job: ActiveJob) => T) =>
    (job: ActiveJob): T | Message | NotApplicable =>
      job.periodic === null ? (findReason(job) ?? notApplicable("flink/checkpointing-off")) : pick(job.periodic, job);
  const noneYet = notApplicable("flink/no-checkpoint-yet");
  return buildDetailTable<ActiveJob>({
    name: "flink/table.checkpoints",
    rows: createRows(snapshot, jobs),
    columns: [
      [
        "flink/column.checkpointAge",
        "duration",
        ifPeriodic((_, job) => computeCheckpointAgeMs(job) ?? createMessage("flink/checkpoint-age-unknown")),
      ],
      ["flink/column.interval", "duration", ifPeriodic(({ configuration }) => configuration.intervalMs)],
      ["flink/column.size", "bytes", ifPeriodic(({ statistics }) => statistics.completed?.sizeBytes ?? noneYet)],
      ["flink/column.retained", "flag", ifPeriodic(({ configuration }) => configuration.isRetainedOnCancellation)],
      ["flink/column.shared", "flag", ifPeriodic((_, job) => describeSharing(snapshot, job))],
      ["flink/column.start", "text", ifPeriodic(({ statistics }, job) => describeStart(job, statistics.restored))],
      ["flink/column.path", "text", ifPeriodic((_, { remembered }) => remembered.checkpoint?.path ?? noneYet)],
    ],
    complete: snapshot.report.kind === "value" && jobs.every((job) => findReason(job) === undefined),
    evidence: [snapshot.reportEvidence],
  });
}

function describeSharing(snapshot: FlinkSnapshot, job: ActiveJob): boolean | Message | NotApplicable {
  if (hasCheckpointsInHeap(job)) return false;
  const path = job.remembered.checkpoint?.path;
  if (path === undefined) return notApplicable("flink/no-checkpoint-yet");
  const kind = classifyStorage(snapshot, path);
  return kind === "unknown" ? createMessage("flink/storage-unknown") : kind === "shared";
}

function describeStart({ remembered }: ActiveJob, restored: RestoredState | null): MessageCode {
  if (remembered.lostState !== null) return "flink/start.lost";
  if (restored === null) return "flink/start.empty";
  // Flink calls every state that was given by its path a savepoint.
  const isCheckpoint = !restored.isSavepoint || /\/chk-\d+(?:\/|\/_metadata)?$/.test(restored.path ?? "");
  return isCheckpoint ? "flink/start.checkpoint" : "flink/start.savepoint";
}

function buildJobTable(snapshot: FlinkSnapshot): ConsistencyDetailsTable {
  const findBackpressure = (job: ActiveJob): number | undefined =>
    findHighestVertex(job, (load) => load.backpressureRatio)?.value;
  const jobs = listActiveJobsWithMemory(snapshot).toSorted(
    (one, other) =>
      Number(one.state === "RUNNING") - Number(other.state === "RUNNING") ||
      (findBackpressure(other) ?? 0) - (findBackpressure(one) ?? 0),
  );
  /** Once a job's metrics have arrived, a metric that is still absent does not apply to the job. */
  const orReason = (
    job: ActiveJob,
    value: number | null | undefined,
    absent: MessageCode,
  ): number | Message | NotApplicable => {
    if (value != null) return value;
    if (job.state !== "RUNNING" || !isStreaming(job)) return notApplicable("flink/no-streaming-metrics");
    if (job.graph.kind === "missing") return job.graph.reason;
    const failed = job.graph.value.vertices.map(({ load }) => load).find((load) => load.kind === "missing");
    return (
      failed?.reason ??
      (findBackpressure(job) === undefined ? createMessage("flink/metrics-pending") : notApplicable(absent))
    );
  };
  return buildDetailTable<ActiveJob>({
    name: "flink/table.jobs",
    rows: createRows(snapshot, jobs),
    columns: [
      ["flink/column.state", "text", ({ state }) => state],
      ["flink/column.tasks", "text", ({ tasks }) => `${tasks.running} / ${tasks.total}`],
      [
        "flink/column.restarts",
        "count",
        ({ failures, remembered }) => (failures.kind === "value" ? remembered.restartsAtMs.length : failures.reason),
      ],
      ["flink/column.records", "per-second", (job) => orReason(job, sumRecordsPerSecond(job), "probe/not-told")],
      ["flink/column.backpressure", "ratio", (job) => orReason(job, findBackpressure(job), "probe/not-told")],
      [
        "flink/column.skew",
        "count",
        (job) => orReason(job, findHighestVertex(job, computeSubtaskSkew)?.value, "flink/no-skew"),
      ],
      ["flink/column.pendingRecords", "count", (job) => orReason(job, sumPendingRecords(job), "flink/no-source-lag")],
      ["flink/column.jobId", "text", ({ id }) => id],
    ],
    complete: snapshot.report.kind === "value",
    evidence: [snapshot.reportEvidence],
  });
}

const maxEndedJobRows = 100;

/** Lists the ended jobs, and while no JobManager can be read also the others, because their checkpoints are then needed most. */
function buildEndedJobTable(snapshot: FlinkSnapshot): ConsistencyDetailsTable {
  const isRead = snapshot.report.kind === "value";
  const needsAttention = (job: RememberedJob): boolean => job.outcome === "active" || isJobLost(job);
  const jobs = snapshot.rememberedJobs
    .filter(({ outcome }) => outcome !== "active" || !isRead)
    .toSorted(
      (one, other) =>
        Number(needsAttention(other)) - Number(needsAttention(one)) || other.lastActiveAtMs - one.lastActiveAtMs,
    )
    .filter((job, at) => at < maxEndedJobRows || needsAttention(job));
  const none = notApplicable("flink/no-checkpoint-seen");
  return buildDetailTable<RememberedJob>({
    name: "flink/table.rememberedJobs",
    rows: createRows(snapshot, jobs),
    columns: [
      [
        "flink/column.outcome",
        "text",
        ({ outcome, replacedBy }) => `flink/outcome.${replacedBy === null ? outcome : "replaced"}`,
      ],
      ["flink/column.lastActive", "instant", ({ lastActiveAtMs }) => lastActiveAtMs],
      ["flink/column.restorePath", "text", (job) => findLatestRestorePoint(job)?.path ?? none],
      [
        "flink/column.savedAt",
        "instant",
        (job) => {
          const point = findLatestRestorePoint(job);
          return point === null ? none : (point.triggeredAtMs ?? createMessage("flink/checkpoint-age-unknown"));
        },
      ],
      ["flink/column.jobId", "text", ({ id }) => id],
    ],
    complete: true,
    evidence: [snapshot.reportEvidence],
  });
}

function buildTaskManagerTable(snapshot: FlinkSnapshot): ConsistencyDetailsTable {
  const registered = listRegistrations(snapshot);
  return buildDetailTable({
    name: "flink/table.taskManagers",
    rows: (registered ?? []).map((one) => ({
      subject: nameRegistration(snapshot, one),
      from: snapshot.reportEvidence,
      of: one,
    })),
    columns: [
      ["flink/column.address", "text", ({ address }) => formatAddress(address)],
      ["flink/figure.slots", "count", ({ slots }) => slots],
      ["flink/figure.freeSlots", "count", ({ freeSlots }) => freeSlots],
      ["flink/figure.heap", "ratio", selectHeapRatio],
    ],
    complete: registered !== null,
    evidence: [snapshot.reportEvidence],
  });
}
