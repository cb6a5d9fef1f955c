import { createMessage, type Message } from "../../../../contract/i18n/message";
import { defineRecoveryConditions, type MemberConditionParams } from "../../shared/plans/conditions";
import { createProcessStateConditionChecks } from "../../shared/process/member-process";
import { getDetailValue } from "../../shared/rest/details";
import { formatJobNames } from "../model/jobs";
import type { RememberedJob } from "../model/memory";
import type { CheckpointStatistics, FlinkSnapshot, Job } from "../model/types";
import { findProcessMember, listActiveJobs, listRegistrations } from "../snapshot";
import { formatCheckpointSettings, subtractSettings } from "./checkpoint-settings";
import { checkJobEnded, checkNoCopyRuns } from "./job-end";
import { findCheckpointDirectory, isSameStatePath } from "./paths";

interface JobParams {
  readonly job: string;
  readonly name: string;
}

/** Names a new job by the state that it restored, because a submit command does not tell the job's ID. */
interface RestoredJobParams {
  readonly name: string;
  readonly path: string;
}

type Check<T> = (found: T) => Message | null;

function checkListedJob(now: FlinkSnapshot, { job, name }: JobParams, check: Check<Job>): Message | null {
  if (now.report.kind !== "value") return now.report.reason;
  const found = now.report.value.jobs.find(({ id }) => id === job);
  return found === undefined ? createMessage("flink/job-not-listed", { name }) : check(found);
}

function checkRememberedJob(now: FlinkSnapshot, { job, name }: JobParams, check: Check<RememberedJob>): Message | null {
  const found = now.rememberedJobs.find(({ id }) => id === job);
  return found === undefined ? createMessage("flink/job-not-listed", { name }) : check(found);
}

function checkRestoredJob(now: FlinkSnapshot, { name, path }: RestoredJobParams, check: Check<Job>): Message | null {
  const application = now.yarn?.application;
  if (application?.hasEnded === true)
    return createMessage("flink/application-not-running", {
      application: application.id,
      state: application.finalStatus,
    });
  if (now.report.kind !== "value") return now.report.reason;
  const getRestoredPath = ({ checkpoints }: Job): string | null => getDetailValue(checkpoints)?.restored?.path ?? null;
  const active = listActiveJobs(now);
  const found = active.find((job) => isSameStatePath(getRestoredPath(job), path));
  if (found !== undefined) return check(found);
  const namesake = active.find(
    (job) => job.name === name && job.state === "RUNNING" && job.checkpoints.kind === "value",
  );
  return namesake === undefined
    ? createMessage("flink/nothing-restored", { path })
    : createMessage("flink/other-state-restored", { name, path, restored: getRestoredPath(namesake) ?? "" });
}

function checkStatistics({ name, checkpoints }: Job, check: Check<CheckpointStatistics>): Message | null {
  if (checkpoints.kind !== "value") return checkpoints.reason;
  return checkpoints.value === null ? createMessage("flink/checkpoints-off", { name }) : check(checkpoints.value);
}

/** Flink reports a job as running while its tasks still wait for slots or load their state. */
function checkAllTasksRun({ name, state, tasks }: Job): Message | null {
  if (state !== "RUNNING") return createMessage("flink/job-not-running", { name, state });
  return tasks.running + tasks.finished === tasks.total && tasks.running > 0
    ? null
    : createMessage("flink/tasks-not-running", { name, running: tasks.running, total: tasks.total });
}

/** A TaskManager that has just registered is listed without slots, although it may be running tasks. */
function awaitsSlotReport(now: FlinkSnapshot): boolean {
  return listRegistrations(now)?.some(({ slots }) => slots === 0) ?? false;
}

/** A job with a short interval may miss a few checkpoints without much work being at risk. */
const minAllowedCheckpointAgeMs = 60_000;

function checkCheckpointIsFresh(now: FlinkSnapshot, job: Job): Message | null {
  const { name, checkpointConfiguration: configuration } = job;
  if (configuration.kind !== "value") return configuration.reason;
  if (configuration.value?.intervalMs == null) return createMessage("flink/checkpoints-off", { name });
  const periodMs = Math.max(configuration.value.intervalMs, configuration.value.minPauseMs);
  return checkStatistics(job, ({ completed }) => {
    if (completed === null) return createMessage("flink/has-no-checkpoint", { name });
    const ageMs = now.nowMs - completed.triggeredAtMs;
    const allowedMs = Math.max(minAllowedCheckpointAgeMs, 2 * (periodMs + completed.durationMs));
    return ageMs <= allowedMs ? null : createMessage("flink/checkpoint-too-old", { name, ageMs });
  });
}

/** The preconditions and postconditions that Flink recoveries use. */
export const {
  conditions,
  checks,
  evaluators: flinkEvaluators,
} = defineRecoveryConditions<FlinkSnapshot>("flink")({
  ...createProcessStateConditionChecks("flink", findProcessMember),
  runs: (now, { member }: MemberConditionParams): Message | null => {
    const kind = findProcessMember(now, member)?.memberState.kind ?? "unseen";
    return ["leader", "standby", "electing", "running", "registered", "unregistered"].includes(kind)
      ? null
      : createMessage("flink/does-not-run", { member });
  },
  registered: (now, { member }: MemberConditionParams): Message | null =>
    findProcessMember(now, member)?.memberState.kind === "registered"
      ? null
      : createMessage("flink/not-yet-registered", { member }),
  hasLeader: (now): Message | null => (now.report.kind === "value" ? null : now.report.reason),
  /** Passes if the other TaskManagers have a free slot for each slot in use on this one. */
  slotsSpare: (now, { member }: MemberConditionParams): Message | null => {
    const found = findProcessMember(now, member);
    if (found?.kind !== "taskmanager" || now.slots === null || awaitsSlotReport(now))
      return createMessage("flink/slots-unread");
    const total = now.slots.free;
    // If several entries of the leader's list may be this TaskManager, each of them must be dispensable.
    const short = found.registrations
      .map(({ slots, freeSlots }) => ({ used: slots - freeSlots, free: total - freeSlots }))
      .find(({ used, free }) => used > free);
    return short === undefined ? null : createMessage("flink/no-spare-slots", { member, ...short });
  },
  noJobs: (now): Message | null => {
    if (now.report.kind !== "value") return now.report.reason;
    const jobs = listActiveJobs(now);
    if (jobs.length > 0) return createMessage("flink/jobs-not-kept", { names: formatJobNames(jobs) });
    // The list omits a job that does not answer in time, but that job still holds its slots.
    if (now.slots === null || awaitsSlotReport(now)) return createMessage("flink/slots-unread");
    return now.slots.free === now.slots.total ? null : createMessage("flink/slots-in-use");
  },
  jobRuns: (now, params: JobParams): Message | null => checkListedJob(now, params, checkAllTasksRun),
  freshCheckpoint: (now, params: JobParams): Message | null =>
    checkListedJob(now, params, (job) => checkCheckpointIsFresh(now, job)),
  /** Passes if the job runs from a later checkpoint than `restoredId`, which it had restored before, if any. */
  jobRecovered: (now, params: JobParams & { readonly restoredId: number }): Message | null =>
    checkListedJob(
      now,
      params,
      (job) =>
        checkAllTasksRun(job) ??
        checkStatistics(job, ({ restored }) =>
          (restored?.id ?? 0) > params.restoredId ? null : createMessage("flink/not-recovered", { name: job.name }),
        ),
    ),
  newSavepoint: (now, params: JobParams & { readonly previousId: number }): Message | null =>
    checkListedJob(now, params, (job) =>
      checkStatistics(job, ({ savepoint }) =>
        (savepoint?.id ?? 0) > params.previousId ? null : createMessage("flink/no-new-savepoint", { name: job.name }),
      ),
    ),
  savedAt: (now, params: JobParams & { readonly path: string }): Message | null =>
    checkListedJob(now, params, (job) =>
      checkStatistics(job, ({ savepoint }) =>
        isSameStatePath(savepoint?.path, params.path)
          ? null
          : createMessage("flink/no-new-savepoint", { name: job.name }),
      ),
    ),
  jobEnded: (now, params: JobParams): Message | null =>
    checkRememberedJob(now, params, (job) => checkJobEnded(now, job)),
  /** Like `jobEnded`, for a job whose stop Flink has confirmed. An application cluster exits before a poll can see that. */
  jobStopped: (now, params: JobParams): Message | null =>
    checkRememberedJob(now, params, (job) =>
      checkJobEnded(now, now.report.kind === "value" || now.yarn !== null ? job : { ...job, outcome: "finished" }),
    ),
  noCopy: (now, params: JobParams): Message | null =>
    checkRememberedJob(now, params, (job) => checkNoCopyRuns(now, job)),
  /** `former` is the ID of the last application before the submission, if any. */
  newApplication: (now, { former }: { readonly former: string }): Message | null =>
    (now.yarn?.application?.id ?? former) === former ? createMessage("flink/no-new-application") : null,
  restored: (now, params: RestoredJobParams): Message | null => checkRestoredJob(now, params, checkAllTasksRun),
  checkpointed: (now, params: RestoredJobParams): Message | null =>
    checkRestoredJob(now, params, (job) =>
      checkStatistics(job, ({ completed }) =>
        completed === null ? createMessage("flink/has-no-checkpoint", { name: job.name }) : null,
      ),
    ),
  atParallelism: (now, params: RestoredJobParams & { readonly parallelism: number }): Message | null =>
    checkRestoredJob(now, params, ({ name, graph }) => {
      if (graph.kind !== "value") return graph.reason;
      return graph.value.vertices.some(({ parallelism }) => parallelism === params.parallelism)
        ? null
        : createMessage("flink/other-parallelism", {
            name,
            expected: params.parallelism,
            actual: graph.value.parallelism,
          });
    }),
  settingsRead: (now, params: RestoredJobParams): Message | null =>
    checkRestoredJob(
      now,
      params,
      ({ graph, checkpointConfiguration }) =>
        [graph, checkpointConfiguration].flatMap((one) => (one.kind === "value" ? [] : [one.reason]))[0] ?? null,
    ),
  sameSettings: (now, params: RestoredJobParams & { readonly settings: string }): Message | null =>
    checkRestoredJob(now, params, ({ name, checkpointConfiguration: configuration }) => {
      if (configuration.kind !== "value") return configuration.reason;
      const actual = formatCheckpointSettings(configuration.value);
      const [before, after] = [subtractSettings(params.settings, actual), subtractSettings(actual, params.settings)];
      return actual === params.settings ? null : createMessage("flink/settings-changed", { name, before, after });
    }),
  sameDirectory: (now, params: RestoredJobParams & { readonly directory: string }): Message | null =>
    checkRestoredJob(now, params, (job) =>
      checkStatistics(job, ({ completed }) =>
        isSameStatePath(findCheckpointDirectory(completed?.path), params.directory)
          ? null
          : createMessage("flink/directory-changed", {
              name: job.name,
              directory: params.directory,
              path: completed?.path ?? "",
            }),
      ),
    ),
});
