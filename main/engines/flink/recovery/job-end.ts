import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../contract/model/warning";
import { formatNameList } from "../../../../contract/logic/verdicts";
import { getDetailValue } from "../../shared/rest/details";
import type { RememberedJob } from "../model/memory";
import type { FlinkSnapshot, Job, YarnStatus } from "../model/types";
import { parseDurationMs } from "../reading/options";
import { hasStartedAfter } from "../model/remember-jobs";
import { getLastKnownOptions, listActiveJobs } from "../snapshot";

/**
 * Returns null if the job has ended and nothing will start it again. A job that is merely not seen may still run, or
 * come back with a new leader or a new YARN attempt.
 */
export function checkJobEnded(now: FlinkSnapshot, job: RememberedJob): Message | null {
  const { id, name } = job;
  const listed = getDetailValue(now.report)?.jobs.find((one) => one.id === id);
  if (listed?.hasEnded === false) return createMessage("flink/job-still-active", { name, state: listed.state });
  if (now.yarn !== null) return checkEndedOnYarn(now, now.yarn, job);
  if (now.report.kind !== "value") return checkEndedWithoutLeader(now, job);
  return now.deployment.mode === "application"
    ? createMessage("flink/end-unproven.jobmanager-runs", { name })
    : checkEndedUnderLeader(now, job);
}

function checkEndedOnYarn(now: FlinkSnapshot, { applications }: YarnStatus, job: RememberedJob): Message | null {
  if (applications.kind !== "value") return createMessage("flink/end-unproven.yarn-unread", { name: job.name });
  const own = applications.value.find(({ id }) => id === job.applicationId);
  if (own?.hasEnded === true) return null;
  // The list has every active application, so YARN will start no attempt of an application that the list lacks.
  if (own === undefined) return checkTasksHaveExited(now, job, job.endedAtMs ?? job.lastActiveAtMs);
  if (now.deployment.mode === "session" && now.report.kind === "value") return checkEndedUnderLeader(now, job);
  return createMessage("flink/end-unproven.application", { name: job.name, application: own.id, state: own.state });
}

/** A leader lists jobs only after it has recovered those that the high availability data names. */
function checkEndedUnderLeader(now: FlinkSnapshot, job: RememberedJob): Message | null {
  return job.outcome === "vanished" ? checkTasksHaveExited(now, job, job.endedAtMs ?? now.nowMs) : null;
}

/** In application mode, the JobManager exits with its job, so no leader is left to ask. */
function checkEndedWithoutLeader(now: FlinkSnapshot, job: RememberedJob): Message | null {
  const { name, outcome } = job;
  const isDown = now.jobManagers.every(
    ({ memberState, serviceManager }) =>
      memberState.kind === "stopped" && !(serviceManager.kind === "value" && serviceManager.value.isStarting),
  );
  if (now.deployment.mode !== "application" || !isDown || now.leadership.kind === "unmonitored")
    return createMessage("flink/end-unproven.no-leader", { name });
  if (outcome !== "active" && outcome !== "vanished") return null;
  // With ZooKeeper, the plan also requires that the job's znode is gone.
  return now.highAvailability === "none" || now.highAvailability === "zookeeper"
    ? checkTasksHaveExited(now, job, job.lastActiveAtMs)
    : createMessage("flink/end-unproven.high-availability", { name });
}

const defaultHeartbeatTimeoutMs = 50_000;
const taskCancellationMs = 10_000;

/** A TaskManager keeps running its tasks until it notices that their JobManager is gone. */
function checkTasksHaveExited(now: FlinkSnapshot, { name }: RememberedJob, goneAtMs: number): Message | null {
  // The leader lists no slots for a TaskManager between its registration and its first slot report.
  const hasNoTasks = now.taskManagers.every(
    ({ memberState, registrations }) =>
      memberState.kind === "stopped" ||
      (memberState.kind === "registered" &&
        registrations.every(({ slots, freeSlots }) => slots > 0 && slots === freeSlots)),
  );
  if (now.taskManagers.length > 0 && hasNoTasks) return null;
  const hung = now.taskManagers.find(({ memberState }) => memberState.kind === "hung");
  if (hung !== undefined) return createMessage("flink/end-unproven.hung", { name, member: hung.member });
  const timeoutMs = parseDurationMs(getLastKnownOptions(now).get("heartbeat.timeout") ?? "");
  const waitMs = (timeoutMs ?? defaultHeartbeatTimeoutMs) + taskCancellationMs;
  return now.nowMs - goneAtMs >= waitMs ? null : createMessage("flink/end-unproven.tasks", { name, waitMs });
}

/** Returns null if nothing runs in the job's place. Two copies of a job write every result twice. */
export function checkNoCopyRuns(now: FlinkSnapshot, job: RememberedJob): Message | null {
  const copy = listActiveJobs(now).find((other) => {
    const restored = getDetailValue(other.checkpoints)?.restored?.path ?? "";
    const hasItsState = restored.includes(`/${job.id}/`) || restored === job.savepoint?.path;
    return other.id !== job.id && (hasItsState || (looksAlike(now, other, job) && !isSibling(now, other, job)));
  });
  if (copy !== undefined) return createMessage("flink/copy-runs", { name: job.name, other: copy.name, id: copy.id });
  const applications = now.yarn?.applications.kind === "value" ? now.yarn.applications.value : [];
  const isRead = (id: string): boolean =>
    now.deployment.mode === "session" && now.report.kind === "value" && id === now.yarn?.application?.id;
  const other = applications.find(({ id, hasEnded }) => !hasEnded && id !== job.applicationId && !isRead(id));
  return other === undefined
    ? null
    : createMessage("flink/copy-application", { name: job.name, application: other.id, state: other.state });
}

/** Warns of the jobs that look like `job` but are not taken for its copies. */
export function listSiblingWarnings(now: FlinkSnapshot, job: RememberedJob): readonly Warning[] {
  const ids = listActiveJobs(now)
    .filter((other) => other.id !== job.id && looksAlike(now, other, job))
    .map(({ id }) => id);
  return ids.length === 0
    ? []
    : [createWarning("flink/warning.siblings", [], { name: job.name, ids: formatNameList(ids) })];
}

/** Many jobs keep Flink's default name, so a namesake that is known to share no vertex with `job` does not count. */
function looksAlike(now: FlinkSnapshot, { id, name }: Job, job: RememberedJob): boolean {
  if (name !== job.name) return false;
  const vertices = now.rememberedJobs.find((one) => one.id === id)?.vertices ?? [];
  const isShared = vertices.some((vertex) => job.vertices.some((own) => own.id === vertex.id));
  return vertices.length === 0 || job.vertices.length === 0 || isShared;
}

/**
 * One program often runs several times with different arguments, for example once for each topic. Such a job ran beside
 * `job`, or continues the state of another one.
 */
function isSibling(now: FlinkSnapshot, { id, checkpoints }: Job, job: RememberedJob): boolean {
  const other = now.rememberedJobs.find((one) => one.id === id);
  if (other === undefined || checkpoints.kind !== "value") return false;
  const continuesAnother =
    other.replaces !== null &&
    other.replaces !== job.id &&
    checkpoints.value?.restored != null &&
    other.lostState === null;
  return continuesAnother || !hasStartedAfter(other, job);
}
