import { createMessage } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import { listResumableSteps } from "../../../../contract/logic/resumable-steps";
import type { Cluster } from "../../../../contract/model/inventory";
import type { PlanStep, RunRecord, RunStep } from "../../../../contract/model/recovery";
import { removeDuplicates } from "../../../engines/api/plan-parts";
import type { CommandWithConditions, RecoveryStepCommand, Step } from "../../../engines/api/recovery";
import { observeCluster } from "../execute/observe";
import { getRemainingGoal } from "../execute/partial-goal";
import { wasStepSent } from "../journal/run-state";
import { type PlanDraftResult, type PlanningDeps, buildConfirmation, buildPlanDraft } from "./planning";

const maxResumeAgeMs = 24 * 3_600_000;
const verifyWithinMs = 120_000;

/** Plans the steps that an interrupted run did not send after its promotion, from the journal and a fresh poll. */
export async function draftResumePlan(
  deps: PlanningDeps,
  cluster: Cluster,
  run: RunRecord,
  runs: readonly RunRecord[],
): Promise<PlanDraftResult> {
  const unsent = listResumableSteps(run).map(restoreStep);
  const [first] = unsent;
  const promotion = run.steps.findLast(({ promotes, state }) => promotes !== undefined && state === "kept");
  if (run.state === "in-doubt") return { objections: [createMessage("team/resume.in-doubt")] };
  if (first === undefined || promotion === undefined) return { objections: [createMessage("recovery/no-rest")] };
  const isOvertaken = runs.some(
    (other) => other.approvedAt > run.approvedAt && other.fencesFor === undefined && other.steps.some(wasStepSent),
  );
  if (isOvertaken || deps.clock.nowMs() - run.approvedAt > maxResumeAgeMs)
    return { objections: [createMessage("team/resume.outdated")] };
  const assumptions = [
    ...removeDuplicates([
      ...promotion.step.postconditions,
      ...(first.independentPart === undefined ? first.preconditions : []),
    ]),
  ];
  const missing = (await observeCluster(deps, cluster)).missing(assumptions);
  if (missing !== null) return { objections: [missing] };
  const { action, traits, target, risk } = run;
  const steps = unsent.map((step) => inheritFinality(step, promotion.step));
  return buildPlanDraft(deps, cluster, steps, verifyWithinMs, {
    ...{ action, traits, target, risk, assumptions, undoes: null, watchMs: 0 },
    warnings: [createWarning("team/resume.warning", [], { at: run.approvedAt })],
    goal: [...getRemainingGoal(run)],
    confirmation: buildConfirmation(risk, 0, cluster, "continue", target),
  });
}

/**
 * If the promotion cannot be undone, neither can the steps after it, since that would point the replicas at the old
 * leader. A step keeps the rollback that the runner itself sends.
 */
function inheritFinality(step: Step, { undo }: PlanStep): Step {
  if (undo.kind !== "none" || step.undo.kind !== "by") return step;
  if (step.isTemporary === true || step.rollsBackOnFailure === true) return step;
  return { ...step, undo: { kind: "none", reason: undo.reason } };
}

function restoreStep({ step, effect }: RunStep): Step {
  const { changes, independentPart, wrongRole, takesBack, undo, isTemporary } = step;
  return {
    ...restoreCommand({ ...step, effect }),
    changes,
    undo:
      undo.kind === "by"
        ? {
            kind: "by",
            ...restoreCommand(undo),
            endedBy: undo.endedBy,
            ...(undo.atOnce !== null && { atOnce: undo.atOnce }),
          }
        : { kind: undo.kind, reason: undo.reason },
    ...(isTemporary && { isTemporary }),
    ...(takesBack && { rollsBackOnFailure: true }),
    ...(independentPart !== undefined && { independentPart }),
    ...(wrongRole !== undefined && { wrongRole: { when: wrongRole.when, stop: restoreCommand(wrongRole.stop) } }),
  };
}

function restoreCommand(stored: NonNullable<PlanStep["wrongRole"]>["stop"]): CommandWithConditions {
  const { title, node, deadlineMs, preconditions, awaited, postconditions } = stored;
  return {
    title,
    node,
    deadlineMs,
    preconditions,
    awaited,
    postconditions,
    effect: stored.effect as RecoveryStepCommand,
  };
}
