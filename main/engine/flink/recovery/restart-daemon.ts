import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Condition, PlannedSteps, RecoveryAction } from "../../api/recovery";
import {
  createStopStartStepBuilders,
  isMemberStateUnknown,
  listMemberStopStartBlockers,
} from "../../shared/process/member-process";
import { findOtherClusterReason } from "../identity";
import { formatJobNames } from "../jobs";
import type { FlinkSnapshot, Job, JobManager, TaskManager } from "../model";
import { getDetailValue } from "../rest/response";
import { findProcessMember, listActiveJobs } from "../snapshot";
import { listFailoverCandidates } from "../tolerance";
import { isVersionAtLeast } from "./checkpoint-settings";
import { checks, conditions } from "./conditions";
import { listActiveJobTargets, toJobParams } from "./job-targets";
import { createRestProbe, definePlan, refuse, requireEndpoint, requireValue, type PlanContext } from "./lookups";
import { listRestartLimitWarnings } from "./restart-limits";

/** Flink's start scripts run several JVMs before the process itself. */
const daemonSteps = createStopStartStepBuilders("flink", conditions, { stopMs: 100_000, startMs: 180_000 });

/** What restarting one process requires and must achieve. */
type Impact = Pick<PlannedSteps, "warnings" | "goal" | "risk" | "watchMs"> & {
  readonly preconditions: readonly Condition[];
};

/** Restarts a running JobManager or TaskManager, starts a stopped one, or kills and restarts a hung one. */
export const restartDaemon: RecoveryAction<FlinkSnapshot> = {
  action: "flink/restart-daemon",
  baseEffect: "interruption",
  answers: [
    "flink/JobManagerStopped",
    "flink/TaskManagerStopped",
    "flink/TaskManagerNotRegistered",
    "flink/MemberHung",
    "flink/NoLeader",
  ],
  verifyWithinMs: 300_000,
  automatic: { kind: "start", answers: ["flink/JobManagerStopped", "flink/TaskManagerStopped"] },

  blockers: ({ yarn }) => (yarn === null ? [] : [createMessage("flink/yarn-manages-processes")]),
  targets: (snapshot) =>
    [...snapshot.jobManagers, ...snapshot.taskManagers].map((daemon) => {
      const blocker = findRestartBlocker(snapshot, daemon);
      return {
        target: daemon.member,
        blockers: [...listMemberStopStartBlockers("flink", daemon), ...(blocker === null ? [] : [blocker])],
      };
    }),

  plan: definePlan((context, target) => {
    const daemon =
      findProcessMember(context.snapshot, target) ?? refuse(createMessage("recovery/target-unknown", { target }));
    const { preconditions, goal, ...impact } =
      daemon.kind === "jobmanager"
        ? assessJobManagerRestart(context.snapshot, daemon)
        : assessTaskManagerRestart(context, daemon);
    return {
      ...impact,
      steps: daemonSteps.restart(daemon, preconditions, [conditions.runs(target)]),
      assumptions: [conditions.standing({ member: target, standing: `flink/role.${daemon.memberState.kind}` })],
      goal: [...goal, conditions.runs(target)],
    };
  }),
};

function isDown({ memberState }: JobManager | TaskManager): boolean {
  return memberState.kind === "stopped" || memberState.kind === "hung";
}

function hasHighAvailability({ highAvailability }: FlinkSnapshot): boolean {
  return highAvailability !== null && highAvailability !== "none";
}

/** Before 1.15, each component has its own election, so a standby may be running the jobs. */
function mayRunJobs(snapshot: FlinkSnapshot, { memberState }: JobManager): boolean {
  return (
    memberState.kind !== "electing" && (memberState.kind !== "standby" || !isVersionAtLeast(snapshot.version, "1.15"))
  );
}

/** The jobs on a TaskManager are looked up and checked when the plan is made. */
function findRestartBlocker(snapshot: FlinkSnapshot, daemon: JobManager | TaskManager): Message | null {
  const { member } = daemon;
  if (isMemberStateUnknown(daemon.memberState)) return createMessage("flink/not-read", { member });
  if (daemon.kind === "jobmanager" && findOtherClusterReason(daemon.configuration) !== null)
    return createMessage("flink/port-taken", { member, port: String(daemon.memberConfig.settings.port) });
  if (isDown(daemon)) return null;
  if (daemon.kind === "taskmanager") return checks.hasLeader(snapshot) ?? checks.slotsSpare(snapshot, { member });
  if (!hasHighAvailability(snapshot)) return checks.noJobs(snapshot);
  if (!mayRunJobs(snapshot, daemon)) return null;
  const stale = listActiveJobs(snapshot).flatMap((job) => checks.freshCheckpoint(snapshot, toJobParams(job)) ?? []);
  return checks.hasLeader(snapshot) ?? stale[0] ?? null;
}

function requireRecovery(job: Job): Condition {
  return conditions.jobRecovered({
    ...toJobParams(job),
    restoredId: getDetailValue(job.checkpoints)?.restored?.id ?? 0,
  });
}

function listRepeatedWorkWarnings({ nowMs }: FlinkSnapshot, jobs: readonly Job[]): readonly Message[] {
  if (jobs.length === 0) return [];
  const oldestMs = Math.min(
    ...jobs.map(({ checkpoints }) => getDetailValue(checkpoints)?.completed?.triggeredAtMs ?? nowMs),
  );
  const names = formatJobNames(jobs);
  return [createMessage("flink/warning.jobs-restart", { names, ageMs: Math.max(0, nowMs - oldestMs) })];
}

function assessJobManagerRestart(snapshot: FlinkSnapshot, daemon: JobManager): Impact {
  const { member, memberState, memberConfig } = daemon;
  const isApplication = memberConfig.settings.mode === "application";
  const isOtherLeading = snapshot.endpoint !== null && snapshot.endpoint.member !== member;
  const jobs = listActiveJobs(snapshot);
  const hasOwnUploads = !isApplication && memberState.kind !== "stopped";
  const uploadWarnings = hasOwnUploads ? [createMessage("flink/warning.jars-lost", { member })] : [];
  if (isDown(daemon) && !isOtherLeading) {
    const unseen = snapshot.rememberedJobs.filter(({ outcome, isBatch }) => outcome === "active" && !isBatch);
    const names = formatJobNames(unseen);
    const isRecovered = hasHighAvailability(snapshot) && unseen.length > 0;
    const isLosing = !isRecovered && unseen.length > 0 && !isApplication;
    const resubmitsJob = !isRecovered && isApplication;
    // No JobManager can lead while ZooKeeper is down, but starting this one is still a step towards that.
    const leads = snapshot.zooKeeperOutage === null ? [conditions.hasLeader()] : [];
    const recovered =
      isRecovered && leads.length > 0 && snapshot.taskManagers.every((one) => !isDown(one)) ? unseen : [];
    return {
      preconditions: [],
      warnings: [
        ...(resubmitsJob ? [createMessage("flink/warning.application-resubmits-job", { member })] : []),
        ...(isLosing ? [createMessage("flink/warning.jobs-not-recovered", { names })] : []),
      ],
      ...((resubmitsJob || (isLosing && memberState.kind === "hung")) && { risk: "R3" }),
      goal: [
        ...recovered.map((job) =>
          job.checkpoint === null
            ? conditions.jobRuns(toJobParams(job))
            : conditions.jobRecovered({ ...toJobParams(job), restoredId: 0 }),
        ),
        ...leads,
      ],
    };
  }
  if (!hasHighAvailability(snapshot))
    return {
      preconditions: [conditions.noJobs()],
      warnings: isApplication ? [createMessage("flink/warning.application-resubmits-job", { member })] : uploadWarnings,
      ...(isApplication && { risk: "R3" }),
      goal: [conditions.hasLeader()],
    };
  if (isDown(daemon) || !mayRunJobs(snapshot, daemon)) {
    const standing = conditions.standing({ member, standing: `flink/role.${memberState.kind}` });
    return {
      preconditions: [standing],
      warnings: uploadWarnings,
      goal: isOtherLeading ? [conditions.hasLeader()] : [],
    };
  }
  const isLeader =
    memberState.kind === "leader" && (isVersionAtLeast(snapshot.version, "1.15") || snapshot.jobManagers.length === 1);
  const hasStandby = listFailoverCandidates(snapshot).some((one) => one !== daemon);
  return {
    preconditions: jobs.map((job) => conditions.freshCheckpoint(toJobParams(job))),
    warnings: [
      ...listRepeatedWorkWarnings(snapshot, jobs),
      ...(hasStandby ? [] : [createMessage("flink/warning.no-standby", { member })]),
      ...uploadWarnings,
    ],
    goal: [
      ...jobs.map((job) => (isLeader ? requireRecovery(job) : conditions.jobRuns(toJobParams(job)))),
      conditions.hasLeader(),
    ],
  };
}

/** The leader lists a killed TaskManager until two heartbeats, ten seconds apart by default, have failed. */
const staleRegistrationMs = 25_000;

function assessTaskManagerRestart(context: PlanContext, daemon: TaskManager): Impact {
  const { snapshot } = context;
  const { member, registrations } = daemon;
  const isLast = snapshot.taskManagers.every((one) => one === daemon || !isDown(one));
  const isAlone = snapshot.taskManagers.every((one) => one === daemon || one.node !== daemon.node);
  // The leader's entries cannot be distinguished while another TaskManager of the same host is down.
  const registered = snapshot.endpoint !== null && (isAlone || isLast) ? [conditions.registered(member)] : [];
  if (isDown(daemon)) {
    const waiting = isLast ? listActiveJobTargets(snapshot).filter(({ job }) => !job.isBatch) : [];
    return {
      preconditions: [],
      warnings: [],
      goal: [...registered, ...waiting.map(({ job }) => conditions.jobRuns(toJobParams(job)))],
      watchMs: registrations.length > 0 ? staleRegistrationMs : 0,
    };
  }
  const jobs = listJobsOnTaskManager(context, daemon);
  const stale = jobs.flatMap((job) => checks.freshCheckpoint(snapshot, toJobParams(job)) ?? []);
  if (stale.length > 0) refuse(...stale);
  const limits = jobs.flatMap((job) => listRestartLimitWarnings(context, job));
  const mayLoseState = limits.some(({ code }) => code === "flink/warning.few-restarts-not-retained");
  return {
    preconditions: [conditions.slotsSpare(member), ...jobs.map((job) => conditions.freshCheckpoint(toJobParams(job)))],
    warnings: [...listRepeatedWorkWarnings(snapshot, jobs), ...limits],
    ...(mayLoseState && { risk: "R3" }),
    goal: [
      ...jobs.map((job) => (registrations.length === 1 ? requireRecovery(job) : conditions.jobRuns(toJobParams(job)))),
      ...registered,
    ],
  };
}

/** Reads `{"id":"10.0.0.3:40211-9c1f2a",…,"allocatedSlots":[{"jobId":"5f1c…","resource":{…}}]}`. */
function listJobsOnTaskManager(context: PlanContext, { member, registrations }: TaskManager): readonly Job[] {
  const endpoint = requireEndpoint(context.snapshot);
  const busy = registrations.filter(({ slots, freeSlots }) => freeSlots < slots);
  const jobs = listActiveJobs(context.snapshot);
  if (busy.length > 0 && jobs.length === 1) return jobs;
  const ids = busy.flatMap(({ id }) => {
    const probe = createRestProbe(endpoint, `/taskmanagers/${encodeURIComponent(id)}`, (body) =>
      body.objects("allocatedSlots").map((slot) => slot.text("jobId")),
    );
    return requireValue(context, endpoint.node, probe, createMessage("flink/not-read", { member }));
  });
  return jobs.filter(({ id }) => ids.includes(id));
}
