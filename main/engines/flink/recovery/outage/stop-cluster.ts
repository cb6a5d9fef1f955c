import { createMessage } from "../../../../../contract/i18n/message";
import { createWarning, toWarnings } from "../../../../../contract/model/warning";
import { mergePartialRecoveryPlans, stateEffect, type PartialRecoveryPlan } from "../../../api/plan-parts";
import type { Step } from "../../../api/recovery";
import { createStopClusterAction, putLast } from "../../../shared/plans/stop-cluster";
import { formatJobNames } from "../../model/jobs";
import type { RememberedJob } from "../../model/memory";
import type { FlinkSnapshot, JobManager, TaskManager } from "../../model/types";
import { checks, conditions } from "../conditions";
import { listActiveJobTargets, toJobParams, type JobTarget } from "../job-targets";
import { catchRefusal, refuse, requireEndpoint, type PlanContext } from "../lookups";
import { daemonSteps, hasHighAvailability } from "../restart-daemon";
import {
  buildSavepointCommand,
  getSavepointDeadlineMs,
  listSavepointDirectoryProblems,
  warnOfUncheckedDirectory,
  requireSavepointDirectory,
  savepointPlaceholder,
} from "../savepoint";
import { countHeldSlots } from "../slots";
import { takeSavepoint } from "../take-savepoint";
import { assessStoredJobs } from "../safety/stored-jobs";
import { listActiveJobs } from "../../snapshot";
import { getResumeCommand, planJobResumption } from "./resume-jobs";

/** The paths of this many savepoints fit into one option of the plan that resumes the jobs. */
const maxEndedJobs = 20;

export const stopCluster = createStopClusterAction<FlinkSnapshot, JobManager | TaskManager>({
  engine: "flink",
  steps: daemonSteps,
  // A leader that saw its TaskManagers go would count failures, and could give a job up for good.
  listMembers: ({ jobManagers, taskManagers }) => [
    ...putLast(jobManagers, ({ memberState }) => memberState.kind === "leader"),
    ...taskManagers,
  ],
  hasWork: (snapshot) =>
    listActiveJobs(snapshot).length > 0 ||
    (snapshot.yarn?.application?.hasEnded === false && snapshot.report.kind !== "value"),
  prepare: (snapshot, lookUp) => catchRefusal(() => planJobs({ snapshot, options: {}, lookUp })),
});

/** Flink records neither a job's jar nor its arguments, so a job is ended only if high availability cannot bring it back. */
function planJobs(context: PlanContext): PartialRecoveryPlan {
  const { snapshot } = context;
  const { report, jobManagers, yarn } = snapshot;
  const keepsJobs = hasHighAvailability(snapshot) && yarn === null;
  if (report.kind !== "value") {
    const isDown = yarn === null && jobManagers.every(({ memberState }) => memberState.kind === "stopped");
    return isDown
      ? {}
      : keepsJobs
        ? { warnings: [createWarning("platform/warning.jobs-unread", ["work-ended now"])] }
        : refuse(report.reason);
  }
  const targets = listActiveJobTargets(snapshot);
  const kept = targets.filter(
    ({ job }) =>
      keepsJobs && (job.isBatch || (job.checkpoint !== null && job.checkpointConfiguration?.intervalMs !== null)),
  );
  const others = targets.filter((one) => !kept.includes(one)).map(({ job }) => job);
  const batch = others.filter(({ isBatch }) => isBatch);
  const leader = jobManagers.find(({ member }) => member === snapshot.endpoint?.member);
  return mergePartialRecoveryPlans(
    kept.length > 0 && leader !== undefined ? assessStoredJobs(context, leader) : {},
    ...kept.map((one) => planKeptJob(context, one)),
    stateEffect(
      "possible-loss",
      batch.length === 0 ? null : createMessage("platform/warning.batch-lost", { names: formatJobNames(batch) }),
    ),
    planEndedJobs(
      context,
      others.filter(({ isBatch }) => !isBatch),
    ),
  );
}

/** The job resumes from its last checkpoint. Its savepoint is for the case that the high availability data is lost. */
function planKeptJob({ snapshot, lookUp }: PlanContext, { target, job }: JobTarget): PartialRecoveryPlan {
  const stale = job.isBatch ? null : checks.freshCheckpoint(snapshot, toJobParams(job));
  const kept = [
    createWarning("platform/warning.job-kept", ["work-ended now"], { name: job.name }),
    ...toWarnings([], stale),
  ];
  const obstacle = job.isBatch
    ? createMessage("flink/is-batch", { name: job.name })
    : checks.jobRuns(snapshot, toJobParams(job));
  const { steps, warnings, blockers = [] } = takeSavepoint.plan(snapshot, target, {}, lookUp);
  const reasons = [...toWarnings([], obstacle, ...blockers), ...warnings];
  return reasons.length === 0
    ? { steps, warnings: kept }
    : { warnings: [...kept, createWarning("platform/warning.no-savepoint", [], { name: job.name }), ...reasons] };
}

function planEndedJobs(context: PlanContext, jobs: readonly RememberedJob[]): PartialRecoveryPlan {
  if (jobs.length === 0) return {};
  const { snapshot } = context;
  const [names, command] = [formatJobNames(jobs), getResumeCommand(snapshot)];
  // A standalone application's JobManager would run the program again at its start, without the savepoint.
  const isStandaloneApplication = snapshot.yarn === null && snapshot.deployment.mode === "application";
  if (isStandaloneApplication || jobs.length > maxEndedJobs || new Set(jobs.map(({ name }) => name)).size < jobs.length)
    refuse(createMessage("platform/jobs-not-resumable", { names, maxCount: maxEndedJobs }));
  if (command === "" || (jobs.length > 1 && !command.includes("JOB_NAME")))
    refuse(createMessage("platform/needs-resume-command", { names }));
  const directory = requireSavepointDirectory(context);
  return {
    steps: jobs.map((job) => buildJobStop(context, job, directory)),
    blockers: [
      ...listSavepointDirectoryProblems(context, directory),
      ...jobs.flatMap((job) => checks.jobRuns(snapshot, toJobParams(job)) ?? []),
    ],
    warnings: [
      createWarning("platform/warning.jobs-ended", ["work-ended now"], { names }),
      ...warnOfUncheckedDirectory(context, directory),
    ],
    goal: snapshot.yarn === null ? [] : jobs.map((job) => conditions.jobStopped(toJobParams(job))),
  };
}

function buildJobStop(context: PlanContext, job: RememberedJob, directory: string): Step {
  const effect = buildSavepointCommand(context, job, directory, "stop");
  // Planning the resumption now refuses a command that could not work, while the job still runs.
  const { steps: resumption = [] } = planJobResumption(
    context,
    job,
    savepointPlaceholder,
    countHeldSlots(context, job),
  );
  return {
    title: createMessage("flink/step.stop-job", { name: job.name, directory }),
    task: { kind: "save-job", job: job.id },
    node: requireEndpoint(context.snapshot).node,
    effect: { ...effect, prerequisites: resumption.flatMap((step) => step.effect.prerequisites ?? []) },
    changes: true,
    deadlineMs: getSavepointDeadlineMs(job),
    preconditions: [conditions.jobRuns(toJobParams(job))],
    postconditions: [conditions.jobStopped(toJobParams(job))],
    undo: { kind: "none", reason: createMessage("flink/no-undo.job-stopped") },
  };
}
