import type { RunRecord, RunStep } from "../../../../contract/model/recovery";
import { createMessage } from "../../../../contract/i18n/message";
import type { RecoveryStepCommand } from "../../../engines/api/recovery";
import { listAutomaticRollbackSteps } from "../plan/guards";
import { awaitCatchUp } from "./await-catch-up";
import { describeRecoveryError } from "./check-step";
import { buildRollbackStep, leavePartUndone, stopWrongRole } from "./clean-up";
import { executeStep } from "./execute-step";
import {
  applyChangeToRunStep,
  applyFailure,
  endRunAfterError,
  endRunAtStep,
  findExpiry,
  getRunStep,
  shouldStopAt,
  stopRunBetweenSteps,
  transitionRun,
} from "./live-run";
import type {
  ExecutionDeps,
  ActiveRecoveryRunHandle,
  RollbackProgress,
  RunExecutionContext,
  StepFailure,
} from "./live-run";
import { fillInUniqueId, replacePlaceholders } from "./placeholders";
import { skipUnsentSteps } from "../journal/run-state";
import { verifyRecoveryGoalReached } from "./verify-run";
import { createExitWatch } from "./watch-exits";
import { getRemainingGoal } from "./partial-goal";
import { findSalvageEnding } from "./salvage";

/**
 * Executes the steps of a recovery run in order. Each step is sent exactly once, and its effect is verified by polling
 * the cluster. Never throws.
 */
export async function executeRun(
  deps: ExecutionDeps,
  live: ActiveRecoveryRunHandle,
  work: RunExecutionContext,
): Promise<void> {
  const trustedAt = deps.trust.count();
  try {
    if (!work.isUndo) live.record(transitionRun(live.run(), "running"));
    fillInUniqueId(deps, live, work);
    for (const [offset, planned] of work.effects.entries()) {
      const index = work.from + offset;
      if (getRunStep(live.run(), index).isLeftUndone) continue;
      const behind = await awaitCatchUp(deps, live, work, index);
      if (shouldStopAt(live, index)) return stopRunBetweenSteps(deps, live, createMessage("recovery/stopped"));
      const obstacle = behind ?? findExpiry(live.run(), index, deps.clock.nowMs());
      if (obstacle !== null) return stopRunBetweenSteps(deps, live, obstacle);
      if (deps.trust.wasSuspendedSince(trustedAt)) {
        const suspendedReason = createMessage("recovery/stopped-away");
        const hasNothingToRollBack = listAutomaticRollbackSteps(live.run(), index).length === 0;
        return hasNothingToRollBack
          ? stopRunBetweenSteps(deps, live, suspendedReason)
          : void (await failStep(deps, live, work, index, { state: "skipped", reason: suspendedReason }));
      }
      if (!(await runStep(deps, live, work, index, replacePlaceholders(planned, work.values)))) return;
    }
    const behind = await awaitCatchUp(deps, live, work, work.from + work.effects.length);
    if (behind !== null) return stopRunBetweenSteps(deps, live, behind);
    if (!work.isUndo) live.record(transitionRun(live.run(), "verifying"));
    await verifyRecoveryGoalReached(deps, live, {
      ...work,
      goal: work.isUndo ? work.goal : getRemainingGoal(live.run()),
    });
  } catch (error) {
    endRunAfterError(deps, live, describeRecoveryError(error));
  }
}

/** Executes one step and deals with its failure. Returns true if the run continues with its next step. */
async function runStep(
  deps: ExecutionDeps,
  live: ActiveRecoveryRunHandle,
  work: RunExecutionContext,
  index: number,
  effect: RecoveryStepCommand,
): Promise<boolean> {
  const failure = await executeStep(deps, live, work, index, effect);
  if (failure === null) return true;
  if (failure.observed === "wrong-role") {
    live.record(applyFailure(deps, live.run(), index, failure));
    const verdict = await stopWrongRole(deps, live, work, index);
    if (verdict !== null) return endRunAtStep(deps, live, work, index, { ...failure, verdict });
    if (work.isUndo) return endRunAtStep(deps, live, work, index, failure);
  }
  if (failure.endsRun) return endRunAtStep(deps, live, work, index, failure);
  const salvageEnding = findSalvageEnding(live.run(), work.cluster, index, failure);
  if (salvageEnding !== null) return endRunAtStep(deps, live, work, index, salvageEnding);
  if (getRunStep(live.run(), index).step.independentPart !== undefined) {
    const verdict = await leavePartUndone(deps, live, work, index, failure);
    return verdict === null || endRunAtStep(deps, live, work, index, { ...failure, verdict });
  }
  if (failure.state === "unknown" || (failure.unsent === "refused" && wouldRollbackBeRefused(live.run(), work, index)))
    return endRunAtStep(deps, live, work, index, failure);
  return failure.unsent !== undefined && work.rollback !== null
    ? retryRollback(deps, live, work, work.rollback, index, failure)
    : failStep(deps, live, work, index, failure);
}

/**
 * Returns true if a host that has just refused a command would refuse the rollback too. That is the case if the refused
 * command is part of a rollback, or if the rollback would start with the same command.
 */
function wouldRollbackBeRefused(run: RunRecord, { rollback }: RunExecutionContext, index: number): boolean {
  const [first] = listAutomaticRollbackSteps(
    { ...run, ...applyChangeToRunStep(run, index, { state: "skipped" }) },
    index,
  );
  return rollback !== null || first?.undo.shown === getRunStep(run, index).step.shown;
}

const rollbackVerifyTimeoutMs = 60_000;
/** How long to keep retrying rollback commands that are known not to have been sent. */
const rollbackRetryLimitMs = 60_000;

/**
 * Handles a recovery step that was skipped or has definitely failed. If the plan includes a rollback for this step, the
 * earlier steps are undone in reverse order. Otherwise the run ends here.
 */
async function failStep(
  deps: ExecutionDeps,
  live: ActiveRecoveryRunHandle,
  work: RunExecutionContext,
  index: number,
  failure: StepFailure,
): Promise<false> {
  const { steps } = applyFailure(deps, live.run(), index, failure);
  if (listAutomaticRollbackSteps({ ...live.run(), steps }, index).length === 0)
    return endRunAtStep(deps, live, work, index, failure);
  await rollBackSteps(deps, live, work, steps, { from: index, pausedMs: 0 });
  return false;
}

/**
 * Retries a rollback after one of its commands could not be sent, waiting longer before each attempt. The remaining
 * rollback commands are appended to the run as new steps.
 */
async function retryRollback(
  deps: ExecutionDeps,
  live: ActiveRecoveryRunHandle,
  work: RunExecutionContext,
  { from, pausedMs }: RollbackProgress,
  index: number,
  failure: StepFailure,
): Promise<false> {
  if (pausedMs > rollbackRetryLimitMs) return endRunAtStep(deps, live, work, index, failure);
  live.record(applyFailure(deps, live.run(), index, failure));
  const pauseMs = Math.max(deps.pollEveryMs, pausedMs);
  await deps.pause(pauseMs);
  await rollBackSteps(deps, live, work, live.run().steps, { from, pausedMs: pausedMs + pauseMs });
  return false;
}

/**
 * Rolls back a recovery run that was between two steps when Evenkeel exited. The run must still hold its lease (the
 * lock on the cluster). Never throws.
 */
export async function rollBackInterruptedRun(
  deps: ExecutionDeps,
  live: ActiveRecoveryRunHandle,
  work: Pick<RunExecutionContext, "cluster" | "lease">,
  from: number,
): Promise<void> {
  try {
    await rollBackSteps(deps, live, work, live.run().steps, { from, pausedMs: 0 });
  } catch (error) {
    endRunAfterError(deps, live, describeRecoveryError(error));
  }
}

/**
 * Undoes a run's completed steps in reverse order and verifies each undo. If one cannot be undone, the run ends there.
 */
async function rollBackSteps(
  deps: ExecutionDeps,
  live: ActiveRecoveryRunHandle,
  { cluster, lease }: Pick<RunExecutionContext, "cluster" | "lease">,
  steps: readonly RunStep[],
  rollback: RollbackProgress,
): Promise<void> {
  const run = { ...live.run(), steps: [...steps] };
  const taken = listAutomaticRollbackSteps(run, rollback.from);
  const open = { endedAt: null, verdict: null, needsAcknowledgement: false };
  const { state } = run.state === "undoing" ? run : transitionRun(run, "undoing");
  live.record({
    state,
    ...open,
    steps: [...skipUnsentSteps(steps), ...taken.map((one) => buildRollbackStep(run, one))],
  });
  const rollbackWork: RunExecutionContext = {
    cluster,
    lease,
    from: steps.length,
    effects: taken.map((one) => one.undo.effect as RecoveryStepCommand),
    isUndo: true,
    goal: taken.flatMap(({ undo: operation }) => operation.postconditions),
    verifyWithinMs: rollbackVerifyTimeoutMs,
    watchMs: 0,
    values: new Map(),
    exits: createExitWatch(deps.clock),
    rollback,
  };
  for (const [offset, effect] of rollbackWork.effects.entries())
    if (!(await runStep(deps, live, rollbackWork, rollbackWork.from + offset, effect))) return;
  await verifyRecoveryGoalReached(deps, live, rollbackWork);
}
