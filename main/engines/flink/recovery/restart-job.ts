import { createMessage } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { RecoveryAction, Step } from "../../api/recovery";
import { stateEffect, mergePartialRecoveryPlans, type PartialRecoveryPlan } from "../../api/plan-parts";
import { getDetailValue } from "../../shared/rest/details";
import { storageSpaceProbe } from "../../shared/storage/space";
import type { FlinkSnapshot, Job } from "../model/types";
import { listActiveJobs } from "../snapshot";
import { findFileSystem } from "./safety/storage-space";
import { conditions } from "./conditions";
import { listSiblingWarnings } from "./job-end";
import { listActiveJobTargets, listUnreadJobsBlockers, requireTargetJob, toJobParams } from "./job-targets";
import { definePlan, refuse, requireEndpoint, chooseWorkingMember, type PlanContext } from "./lookups";
import {
  buildSavepointCommand,
  getSavepointDeadlineMs,
  listSavepointDirectoryProblems,
  warnOfUncheckedDirectory,
  requireSavepointDirectory,
  savepointPlaceholder,
} from "./savepoint";
import { warnOfFailedCheck } from "../../shared/safety/failed-check";
import { planJobStart } from "./submit";
import { parallelismOption, submitOptionNames } from "./submit-options";
import { listSavepointTargets } from "./take-savepoint";
import { countHeldSlots } from "./slots";
import { assessFailedStop } from "./restart-limits";
import { toLocalPath } from "./paths";

/** Stops a job with a savepoint and starts it again from that savepoint, with another parallelism if one is chosen. */
export const restartJob: RecoveryAction<FlinkSnapshot> = {
  action: "flink/restart-job",
  traits: ["acts-on-row"],
  baseEffect: "interruption",
  answers: ["flink/Backpressure"],
  verifyWithinMs: 60_000,
  options: [parallelismOption],
  textOptions: [...submitOptionNames, "savepointDirectory"],
  blockers: listUnreadJobsBlockers,
  targets: listSavepointTargets,

  plan: definePlan((context, target) => {
    const { snapshot } = context;
    const job = requireTargetJob(listActiveJobTargets(snapshot), target);
    const params = toJobParams(job);
    const listed = listActiveJobs(snapshot).find(({ id }) => id === job.id);
    if (job.vertices.length === 0 || listed?.checkpointConfiguration.kind !== "value")
      refuse(createMessage("flink/job-not-read", { name: job.name }));
    // A standby that takes over from the exiting leader would run the program again, without the savepoint.
    const running = snapshot.jobManagers.filter(({ memberState }) => memberState.kind !== "stopped");
    if (snapshot.deployment.mode === "application" && running.length > 1)
      refuse(createMessage("flink/standby-would-rerun"));
    const directory = requireSavepointDirectory(context);
    const start = planJobStart(context, job, savepointPlaceholder, {
      heldSlots: countHeldSlots(context, job),
      preconditions: [conditions.jobStopped(params), conditions.noCopy(params)],
    });
    const stop: Step = {
      title: createMessage("flink/step.stop-job", { name: job.name, directory }),
      node: requireEndpoint(snapshot).node,
      effect: buildSavepointCommand(context, job, directory, "stop"),
      changes: true,
      deadlineMs: getSavepointDeadlineMs(job),
      preconditions: [conditions.jobRuns(params), conditions.noCopy(params)],
      postconditions: [conditions.jobStopped(params)],
      undo: { kind: "none", reason: createMessage("flink/no-undo.job-stopped") },
    };
    const isRestartedByManager =
      snapshot.deployment.mode === "application" &&
      snapshot.jobManagers.some(
        ({ serviceManager }) => serviceManager.kind === "value" && serviceManager.value.restartsAfterMs !== null,
      );
    return mergePartialRecoveryPlans(assessFailedStop(context, listed), assessFreeSpace(context, listed, directory), {
      steps: [...start.preparations, stop, ...start.steps],
      blockers: listSavepointDirectoryProblems(context, directory),
      warnings: [
        createWarning("flink/warning.job-pauses", ["some-clients-refused during-run"], { name: job.name }),
        ...warnOfUncheckedDirectory(context, directory),
        ...listSiblingWarnings(snapshot, job),
        ...start.warnings,
      ],
      effects: [
        ...stateEffect(
          "possible-loss",
          isRestartedByManager ? createMessage("flink/warning.manager-restarts-job") : null,
        ).effects,
        ...start.effects,
      ],
      assumptions: [conditions.jobRuns(params), conditions.noCopy(params)],
      goal: start.goal,
    });
  }),
};

/** A savepoint that runs out of space fails the job's tasks. */
function assessFreeSpace({ snapshot, lookUp }: PlanContext, job: Job, directory: string): PartialRecoveryPlan {
  if (snapshot.yarn !== null || toLocalPath(directory) === null) return {};
  const { node, memberConfig } = chooseWorkingMember(snapshot);
  const reading = lookUp(node, { ask: storageSpaceProbe.ask, parse: (text) => storageSpaceProbe.parse(text) });
  if (reading?.kind !== "value") return { warnings: warnOfFailedCheck("safety/check.free-space", node, reading) };
  const space = findFileSystem(reading.value, memberConfig, directory);
  const bytes = getDetailValue(job.checkpoints)?.completed?.sizeBytes ?? 0;
  if (space === null || space.freeBytes > bytes) return {};
  return { blockers: [createMessage("flink/savepoint-no-space", { directory, freeBytes: space.freeBytes })] };
}
