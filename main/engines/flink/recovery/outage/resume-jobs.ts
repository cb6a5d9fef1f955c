import { createMessage } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import { getTextOptionValue } from "../../../../../contract/logic/recovery-options";
import { mergePartialRecoveryPlans, type PartialRecoveryPlan } from "../../../api/plan-parts";
import type { RecoveryAction, Step } from "../../../api/recovery";
import type { RememberedJob } from "../../model/memory";
import type { FlinkSnapshot } from "../../model/types";
import { conditions } from "../conditions";
import { listAbsentJobTargets, toJobParams } from "../job-targets";
import { definePlan, refuse, type PlanContext } from "../lookups";
import { isUsableStatePath } from "../paths";
import { planJobStart } from "../submit";

export function getResumeCommand({ members }: FlinkSnapshot): string {
  return members.map(({ memberConfig }) => memberConfig.settings.resumeCommand).find(Boolean) ?? "";
}

/**
 * Submits the jobs that a planned stop ended with a savepoint. The option `savepoints` has words of the form JOB_ID=PATH,
 * which the core takes from the journal, because an application exits before a poll can see its last savepoint.
 */
export const resumeJobs: RecoveryAction<FlinkSnapshot> = {
  action: "flink/resume-jobs",
  traits: ["resumes-jobs"],
  baseEffect: "interruption",
  answers: [],
  verifyWithinMs: 60_000,
  textOptions: ["savepoints"],
  blockers: () => [],
  targets: (snapshot) =>
    getResumeCommand(snapshot) !== "" && listAbsentJobTargets(snapshot).length > 0
      ? [{ target: "all", blockers: [] }]
      : [],
  plan: definePlan((context) => {
    const words = getTextOptionValue("savepoints", context.options).split(/ (?=[0-9a-f]{32}=)/);
    const plans = listAbsentJobTargets(context.snapshot).flatMap(({ job }) => {
      const path = words.find((word) => word.startsWith(`${job.id}=`))?.slice(job.id.length + 1);
      if (path === undefined) return [];
      // Flink names a savepoint after its job. Any other state needs the checks and the risk level of a resubmission.
      const isFinalState =
        isUsableStatePath(path) && path.includes(`/savepoint-${job.id.slice(0, 6)}-`) && job.outcome !== "canceled";
      return isFinalState
        ? [planJobResumption(context, job, path, 0)]
        : refuse(createMessage("flink/bad-path", { path }));
    });
    return mergePartialRecoveryPlans(...plans, { warnings: [createWarning("flink/warning.copy-elsewhere", [])] });
  }),
};

export function planJobResumption(
  context: PlanContext,
  job: RememberedJob,
  path: string,
  heldSlots: number,
): PartialRecoveryPlan {
  const options = { submitCommand: getResumeCommand(context.snapshot) };
  const preconditions = [conditions.jobStopped(toJobParams(job)), conditions.noCopy(toJobParams(job))];
  const { steps, warnings, effects, goal } = planJobStart({ ...context, options }, job, path, {
    heldSlots,
    preconditions,
  });
  return { steps: steps.map((step) => addJobName(step, job.name)), warnings, effects, goal };
}

function addJobName(step: Step, name: string): Step {
  const { effect } = step;
  if (!step.changes || effect.kind !== "run") return step;
  return {
    ...step,
    effect: { ...effect, command: { ...effect.command, argv: ["env", `JOB_NAME=${name}`, ...effect.command.argv] } },
  };
}
