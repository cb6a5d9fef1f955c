import type { FindingGroup } from "../../api/findings";
import { getDetailValue } from "../../shared/rest/details";
import { checkCheckpointDisk } from "./diagnostics";
import { checkCheckpoints } from "./diagnostics/jobs";
import {
  computeCheckpointAgeMs,
  createStateOwnerFinder,
  isStreaming,
  listActiveJobsWithMemory,
  nameJobInFinding,
  type ActiveJob,
} from "../model/jobs";
import type { FlinkSnapshot } from "../model/types";
import { buildDismissalCode } from "../model/remember-jobs";
import { classifyStorage } from "../model/storage";
import { findStorageFault, getJobManagerGroup } from "../recovery/safety/candidates";
import { findCheckpointDirectory, findOwnCheckpointDirectory } from "../recovery/paths";
import { findFileSystem } from "../recovery/safety/storage-space";
import type { StorageFacts } from "./facts";
import { areAllTasksRunning } from "./jobs";
import { createJobRule, describeJobProblem, createClusterRule } from "./job-rule";

const minOverdueMs = 60_000;
const minConsecutiveFailures = 3;
const slowShareOfTimeout = 0.5;
/** A start without state cannot be undone, so its finding fades instead of waiting for a fix. */
const lostStateReportedMs = { degraded: 3_600_000, watch: 24 * 3_600_000 };

const storageUsedRatios = { watch: 0.85, degraded: 0.95 };

/** Returns true if the job's checkpoints exist only in the JobManager's heap. */
export function hasCheckpointsInHeap({ periodic }: ActiveJob): boolean {
  return (
    periodic?.statistics.completed?.path === null && periodic.configuration.storage === "JobManagerCheckpointStorage"
  );
}

export const checkpointFindings = {
  // Reports a job that restored the state of another running job, or the same state as an older one.
  "flink/DuplicateJobs": {
    level: "degraded",
    kind: "data",
    consequences: [],
    checks: "states-its-cause",
    find: (snapshot: FlinkSnapshot) => {
      const running = listActiveJobsWithMemory(snapshot)
        .filter(({ state }) => state === "RUNNING")
        .toSorted((one, other) => one.remembered.firstStartedAtMs - other.remembered.firstStartedAtMs);
      const findOwner = createStateOwnerFinder(running);
      const firstToRestore = new Map<string, ActiveJob>();
      return running.flatMap((job) => {
        const path = getDetailValue(job.checkpoints)?.restored?.path;
        // Flink gives all checkpoints in the JobManager's heap the path <checkpoint-not-externally-addressable>.
        if (path == null || !path.includes("/")) return [];
        const other = findOwner(path) ?? firstToRestore.get(path);
        if (other === undefined) firstToRestore.set(path, job);
        const dismissalCode = `copy-${job.remembered.dismissalCode}`;
        if (other === undefined || other.id === job.id) return [];
        const facts = { other: nameJobInFinding(snapshot, other), path, dismissalCode };
        return [describeJobProblem(snapshot, job, { facts })];
      });
    },
  },
  "flink/RecoveryFilesDamaged": {
    level: "degraded",
    kind: "data",
    consequences: ["clients-refused on-leader-change", "start-fails on-restart"],
    checks: "states-its-cause",
    find: createClusterRule((snapshot) => {
      const fault = findStorageFault(snapshot);
      return fault && { facts: { ...fault.facts, fault: fault.code }, evidence: getJobManagerGroup(snapshot).evidence };
    }),
  },
  "flink/StartedWithoutState": {
    level: "degraded",
    kind: "data",
    consequences: ["data-lost now"],
    checks: "states-its-cause",
    find: createJobRule(({ id, remembered: { lostState } }, snapshot) => {
      if (lostState === null) return null;
      const [ageMs, dismissalCode] = [
        snapshot.nowMs - lostState.lostAtMs,
        `state-${buildDismissalCode(id, lostState.startTime)}`,
      ];
      if (ageMs > lostStateReportedMs.watch) return null;
      return {
        facts: { path: lostState.path, dismissalCode },
        ...(ageMs > lostStateReportedMs.degraded && { level: "watch" }),
      };
    }),
  },
  // Checkpoints that are triggered before all tasks run fail harmlessly, so failures count only once the job has settled.
  "flink/CheckpointsFailing": {
    level: "degraded",
    kind: "data",
    consequences: ["work-ended on-failure"],
    checks: [checkCheckpoints],
    find: createJobRule((job) => {
      if (job.periodic === null || !areAllTasksRunning(job)) return null;
      const { statistics, takenAtMs } = job.periodic;
      const hasSettled =
        (statistics.completed?.triggeredAtMs ?? 0) > job.changedAtMs || takenAtMs - job.changedAtMs > minOverdueMs;
      if (!hasSettled || statistics.consecutiveFailures < minConsecutiveFailures) return null;
      return { facts: { count: statistics.consecutiveFailures, error: statistics.lastFailure ?? "" } };
    }),
  },
  // By default one failed checkpoint restarts the job, which then never runs long enough for the rules above.
  "flink/CheckpointsRestartJob": {
    level: "degraded",
    kind: "data",
    consequences: ["some-clients-refused now"],
    checks: [checkCheckpoints],
    find: createJobRule(({ failures, periodic, remembered }, { configuration }) => {
      const completedAtMs = periodic?.statistics.completed?.triggeredAtMs ?? remembered.checkpoint?.triggeredAtMs ?? 0;
      const since = (getDetailValue(failures) ?? []).filter(
        ({ atMs, cause }) =>
          atMs > completedAtMs && /checkpoint tolerable failure|No space left|quota.*exceeded/i.test(cause),
      );
      if (periodic === null || since.length < 2) return null;
      const directory =
        findCheckpointDirectory(remembered.checkpoint?.path) ?? configuration?.checkpointDirectory ?? "";
      return { facts: { directory, error: since[0]?.cause ?? "" } satisfies StorageFacts };
    }),
  },
  // The time is counted from the job's last state change, so that a job that has just restarted gets time to checkpoint.
  "flink/CheckpointOverdue": {
    level: "degraded",
    kind: "data",
    consequences: ["work-ended on-failure"],
    checks: [checkCheckpoints],
    find: createJobRule((job) => {
      if (job.periodic === null || !areAllTasksRunning(job)) return null;
      const { configuration, statistics, takenAtMs } = job.periodic;
      const { intervalMs, minPauseMs, timeoutMs } = configuration;
      const periodMs = Math.max(intervalMs, minPauseMs + (statistics.completed?.durationMs ?? 0));
      const waitedMs = takenAtMs - Math.max(statistics.completed?.triggeredAtMs ?? 0, job.changedAtMs);
      const limitMs = Math.max(3 * periodMs, minOverdueMs);
      if (waitedMs <= limitMs) return null;
      const facts = {
        ageMs: computeCheckpointAgeMs(job) ?? waitedMs,
        intervalMs,
        error: job.tasks.finished > 0 && statistics.inProgressCount === 0 ? "flink/tasks-finished" : "",
      };
      return { facts, ...(waitedMs > Math.max(2 * limitMs, 2 * timeoutMs) && { level: "critical" }) };
    }),
  },
  // A full checkpoint is written before the previous one is deleted, so it needs its size in free space.
  "flink/CheckpointStorageLow": {
    level: "watch",
    kind: "data",
    consequences: ["work-ended eventually"],
    checks: [checkCheckpointDisk],
    find: createClusterRule((snapshot) => {
      const leader = snapshot.jobManagers.find(({ member }) => member === snapshot.endpoint?.member);
      if (leader?.storageSpace?.kind !== "value") return null;
      const { value: fileSystems, evidence } = leader.storageSpace;
      const found = listActiveJobsWithMemory(snapshot).flatMap(({ remembered, periodic }) => {
        const directory = findOwnCheckpointDirectory(remembered) ?? snapshot.configuration?.checkpointDirectory ?? "";
        const space = findFileSystem(fileSystems, leader.memberConfig, directory);
        if (space === null || periodic === null) return [];
        const { usedBytes, freeBytes } = space;
        const ratio = usedBytes / (usedBytes + freeBytes);
        const nextBytes = remembered.isIncremental === false ? (periodic.statistics.completed?.sizeBytes ?? 0) : 0;
        const isUrgent = ratio >= storageUsedRatios.degraded || nextBytes > freeBytes;
        return isUrgent || ratio >= storageUsedRatios.watch
          ? [{ isUrgent, facts: { directory, ratio, freeBytes } satisfies StorageFacts }]
          : [];
      });
      const worst = found.find(({ isUrgent }) => isUrgent) ?? found[0];
      if (worst === undefined) return null;
      return { facts: worst.facts, level: worst.isUrgent ? "degraded" : "watch", evidence: [evidence.id] };
    }),
  },
  "flink/CheckpointsSlow": {
    level: "watch",
    kind: "data",
    consequences: ["work-ended eventually"],
    checks: [],
    find: createJobRule(({ periodic }) => {
      const [durationMs = 0, timeoutMs = 0] = [
        periodic?.statistics.completed?.durationMs,
        periodic?.configuration.timeoutMs,
      ];
      return durationMs > slowShareOfTimeout * timeoutMs ? { facts: { durationMs, timeoutMs } } : null;
    }),
  },
  "flink/CheckpointingOff": {
    level: "watch",
    kind: "data",
    consequences: ["data-lost on-failure"],
    find: createJobRule((job) => {
      const { checkpointConfiguration: configuration, graph, state } = job;
      const isOff = configuration.kind === "value" && (configuration.value?.intervalMs ?? null) === null;
      return isOff &&
        state === "RUNNING" &&
        getDetailValue(graph)?.vertices.length !== 0 &&
        graph.kind === "value" &&
        isStreaming(job)
        ? {}
        : null;
    }),
  },
  "flink/CheckpointsNotRetained": {
    level: "watch",
    kind: "data",
    consequences: ["data-lost on-failure"],
    find: createJobRule(({ periodic }) =>
      periodic !== null && !periodic.configuration.isRetainedOnCancellation
        ? { facts: { deletedOn: periodic.configuration.isRetainedOnFailure ? "cancel" : "any" } }
        : null,
    ),
  },
  "flink/CheckpointsNotShared": {
    level: "watch",
    kind: "data",
    consequences: ["data-lost on-failure"],
    find: createJobRule((job, snapshot) => {
      if (hasCheckpointsInHeap(job)) return { facts: { place: "flink/place.heap" } };
      const path = job.periodic?.statistics.completed?.path ?? null;
      return path !== null && classifyStorage(snapshot, path) === "local"
        ? { facts: { place: "flink/place.local", path: path.replace(/\/chk-\d+$/, "") } }
        : null;
    }),
  },
} satisfies FindingGroup<"flink", FlinkSnapshot>;
