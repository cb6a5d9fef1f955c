import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../contract/model/warning";
import type { Condition } from "../../api/recovery";
import { createStopStartStepBuilders } from "../../shared/process/member-process";
import { getDetailValue } from "../../shared/rest/details";
import { mergePartialRecoveryPlans, stateEffect, type PartialRecoveryPlan } from "../../api/plan-parts";
import { createRestartAction, type RestartDetails } from "../../shared/plans/restart-action";
import { assessElection } from "../../shared/safety/takeover";
import { findOtherClusterReason } from "../model/identity";
import { formatJobNames } from "../model/jobs";
import type { FlinkSnapshot, Job, JobManager, TaskManager } from "../model/types";
import { listActiveJobs } from "../snapshot";
import type { RememberedJob } from "../model/memory";
import { findLeader, findStorageFault, getJobManagerGroup, listReadyStandbys } from "./safety/candidates";
import { assessEditedHighAvailability } from "./safety/configuration";
import { assessStoredJobs, lookUpJobZnode } from "./safety/stored-jobs";
import { isVersionAtLeast } from "./checkpoint-settings";
import { checks, conditions } from "./conditions";
import { listActiveJobTargets, toJobParams } from "./job-targets";
import { refuse, type PlanContext, catchRefusal } from "./lookups";
import { listRestartLimitWarnings } from "./restart-limits";
import { listSlotOwners } from "./slots";

/** Flink's start scripts run several JVMs before the process itself. */
export const daemonSteps = createStopStartStepBuilders("flink", conditions, { stopMs: 100_000, startMs: 180_000 });

/** What restarting one process requires and must achieve. */
type Impact = Omit<RestartDetails, "recovered">;

/** Restarts a running JobManager or TaskManager, starts a stopped one, or kills and restarts a hung one. */
export const restartDaemon = createRestartAction<FlinkSnapshot, JobManager | TaskManager>({
  action: "flink/restart-daemon",
  engine: "flink",
  steps: daemonSteps,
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
  listMembers: ({ jobManagers, taskManagers }) => [...jobManagers, ...taskManagers],
  listMemberBlockers: (snapshot, daemon) => [findRestartBlocker(snapshot, daemon)],

  describeRestart: (snapshot, daemon, lookUp = () => null) => {
    const [context, { member, memberState }] = [{ snapshot, options: {}, lookUp }, daemon];
    return {
      safeToStop: [],
      ...catchRefusal(() =>
        daemon.kind === "jobmanager"
          ? assessJobManagerRestart(context, daemon)
          : assessTaskManagerRestart(context, daemon),
      ),
      recovered: [conditions.runs(member)],
      assumptions: [conditions.standing({ member, standing: `flink/role.${memberState.kind}` })],
    };
  },
});

function isDown({ memberState }: JobManager | TaskManager): boolean {
  return memberState.kind === "stopped" || memberState.kind === "hung";
}

export function hasHighAvailability({ highAvailability }: FlinkSnapshot): boolean {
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
  if (daemon.kind === "jobmanager" && findOtherClusterReason(daemon.configuration) !== null)
    return createMessage("flink/port-taken", { member, port: String(daemon.memberConfig.settings.port) });
  if (isDown(daemon)) return null;
  if (daemon.kind === "taskmanager") return checks.hasLeader(snapshot) ?? checks.slotsSpare(snapshot, { member });
  if (!hasHighAvailability(snapshot)) return checks.noJobs(snapshot);
  if (!mayRunJobs(snapshot, daemon)) return null;
  const stale = listActiveJobs(snapshot).flatMap((job) => checks.freshCheckpoint(snapshot, toJobParams(job)) ?? []);
  return (
    checks.hasLeader(snapshot) ??
    (daemon === findLeader(snapshot) ? findStorageFault(snapshot) : null) ??
    stale[0] ??
    null
  );
}

function requireRecovery(job: Job): Condition {
  return conditions.jobRecovered({
    ...toJobParams(job),
    restoredId: getDetailValue(job.checkpoints)?.restored?.id ?? 0,
  });
}

function listRepeatedWorkWarnings({ nowMs }: FlinkSnapshot, jobs: readonly Job[]): readonly Warning[] {
  if (jobs.length === 0) return [];
  const oldestMs = Math.min(
    ...jobs.map(({ checkpoints }) => getDetailValue(checkpoints)?.completed?.triggeredAtMs ?? nowMs),
  );
  const names = formatJobNames(jobs);
  return [
    createWarning("flink/warning.jobs-restart", ["work-ended now"], { names, ageMs: Math.max(0, nowMs - oldestMs) }),
  ];
}

/** Assesses the start of a JobManager while no other one leads. */
function assessFirstStart(context: PlanContext, { member, memberState, memberConfig }: JobManager): Impact {
  const { snapshot } = context;
  const unseen = snapshot.rememberedJobs.filter(({ outcome, isBatch }) => outcome === "active" && !isBatch);
  const isApplication = memberConfig.settings.mode === "application";
  // An application deletes its high availability data and exits when its job ends, which can happen between two polls.
  const isStored = ({ id }: RememberedJob): boolean => !isApplication || lookUpJobZnode(context, id).state !== "absent";
  const isRecovered = hasHighAvailability(snapshot) && unseen.length > 0 && unseen.every(isStored);
  const lost =
    isRecovered || unseen.length === 0
      ? []
      : [createWarning("flink/warning.jobs-not-recovered", ["work-ended now"], { names: formatJobNames(unseen) })];
  // No JobManager can lead while ZooKeeper is down, but starting this one is still a step towards that.
  const leads = snapshot.zooKeeperOutage === null ? [conditions.hasLeader()] : [];
  const recovered = isRecovered && leads.length > 0 && snapshot.taskManagers.every((one) => !isDown(one)) ? unseen : [];
  const sessionLoss = memberState.kind === "hung" ? stateEffect("possible-loss", ...lost) : { warnings: lost };
  return {
    safeToStop: [],
    ...(isApplication && !isRecovered ? stateResubmission(member) : sessionLoss),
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

function stateResubmission(member: string): PartialRecoveryPlan {
  return stateEffect("possible-loss", createMessage("flink/warning.application-resubmits-job", { member }));
}

function assessJobManagerRestart(context: PlanContext, daemon: JobManager): Impact {
  const [{ snapshot }, { member, memberState, memberConfig }] = [context, daemon];
  const isApplication = memberConfig.settings.mode === "application";
  const isOtherLeading = snapshot.endpoint !== null && snapshot.endpoint.member !== member;
  if (isDown(daemon) && !isOtherLeading) return assessFirstStart(context, daemon);
  const hasOwnUploads = !isApplication && memberState.kind !== "stopped";
  const uploads = { warnings: hasOwnUploads ? [createWarning("flink/warning.jars-lost", [], { member })] : [] };
  if (!hasHighAvailability(snapshot))
    return {
      ...(isApplication ? stateResubmission(member) : uploads),
      safeToStop: [conditions.noJobs()],
      goal: [conditions.hasLeader()],
    };
  const common = mergePartialRecoveryPlans(uploads, assessEditedHighAvailability(context, daemon));
  if (isDown(daemon) || !mayRunJobs(snapshot, daemon))
    return {
      ...common,
      safeToStop: [conditions.standing({ member, standing: `flink/role.${memberState.kind}` })],
      goal: isOtherLeading ? [conditions.hasLeader()] : [],
    };
  const jobs = listActiveJobs(snapshot);
  const isLeader =
    memberState.kind === "leader" && (isVersionAtLeast(snapshot.version, "1.15") || snapshot.jobManagers.length === 1);
  const hasStandby = listReadyStandbys(snapshot).some((one) => one !== member);
  return {
    ...mergePartialRecoveryPlans(
      {
        warnings: [
          ...listRepeatedWorkWarnings(snapshot, jobs),
          ...(hasStandby
            ? []
            : [createWarning("flink/warning.no-standby", ["clients-refused during-run"], { member })]),
        ],
      },
      common,
      ...(memberState.kind === "standby" ? [] : [assessSuccession(snapshot), assessStoredJobs(context, daemon)]),
    ),
    safeToStop: jobs.map((job) => conditions.freshCheckpoint(toJobParams(job))),
    goal: [
      ...jobs.map((job) => (isLeader ? requireRecovery(job) : conditions.jobRuns(toJobParams(job)))),
      conditions.hasLeader(),
    ],
  };
}

/** Only the standbys in the election count, because without one the restarted leader recovers the jobs itself. */
function assessSuccession(snapshot: FlinkSnapshot): PartialRecoveryPlan {
  const group = getJobManagerGroup(snapshot);
  const candidates = group.candidates.filter(({ shortfalls }) =>
    shortfalls.every(({ kind }) => kind !== "down" && kind !== "unread"),
  );
  return assessElection({ ...group, candidates });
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
      safeToStop: [],
      goal: [...registered, ...waiting.map(({ job }) => conditions.jobRuns(toJobParams(job)))],
      watchMs: registrations.length > 0 ? staleRegistrationMs : 0,
    };
  }
  const owners = listSlotOwners(context, registrations);
  const jobs = listActiveJobs(snapshot).filter(({ id }) => owners.includes(id));
  const stale = jobs.flatMap((job) => checks.freshCheckpoint(snapshot, toJobParams(job)) ?? []);
  if (stale.length > 0) refuse(...stale);
  const limits = jobs.flatMap((job) => listRestartLimitWarnings(context, job));
  const losses = limits.filter(({ code }) => code === "flink/warning.few-restarts-not-retained");
  return {
    safeToStop: [conditions.slotsSpare(member), ...jobs.map((job) => conditions.freshCheckpoint(toJobParams(job)))],
    warnings: [...listRepeatedWorkWarnings(snapshot, jobs), ...limits],
    effects: stateEffect("possible-loss", ...losses).effects,
    goal: [
      ...jobs.map((job) => (registrations.length === 1 ? requireRecovery(job) : conditions.jobRuns(toJobParams(job)))),
      ...registered,
    ],
  };
}
