// What a run sends after a failed step, short of rolling everything back.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { RunRecord, RunStep } from "../../../../contract/model/recovery";
import type { RecoveryStepCommand } from "../../../engines/api/recovery";
import { initialStepState } from "../journal/run-state";
import { getRollbackPreconditions, listAutomaticRollbackSteps, type UndoableStep } from "../plan/guards";
import { executeStep } from "./execute-step";
import { applyFailure, getRunStep } from "./live-run";
import type { ActiveRecoveryRunHandle, ExecutionDeps, RunExecutionContext, StepFailure } from "./live-run";

/** How often a command that is known not to have been sent is tried. */
const maxSendAttempts = 3;

export function buildRollbackStep({ steps }: RunRecord, { index, undo: operation }: UndoableStep): RunStep {
  // The rollback of a restart's stop is the start that the plan shows next, so that start's guard applies to it too.
  const next = steps[index + 1]?.step;
  const wrongRole = next?.node === operation.node && next.shown === operation.shown ? next.wrongRole : undefined;
  return {
    ...initialStepState,
    step: {
      ...operation,
      ...(wrongRole && { wrongRole }),
      preconditions: getRollbackPreconditions(operation),
      changes: operation.postconditions.length > 0,
      undo: { kind: "none", reason: createMessage("recovery/undo-of-undo"), unlessSaid: null },
      takesBack: false,
      withinMs: null,
    },
    undoes: index,
    isCustom: steps[index]?.isCustom,
  };
}

/** Stops the server that a step started in the wrong role. Returns the run's verdict if the server may still be running. */
export async function stopWrongRole(
  deps: ExecutionDeps,
  live: ActiveRecoveryRunHandle,
  work: RunExecutionContext,
  index: number,
): Promise<Message | null> {
  const { step: start, isCustom } = getRunStep(live.run(), index);
  const { wrongRole } = start;
  if (wrongRole === undefined) throw new Error(`step ${index} has no stop for a wrong role`);
  const { effect, ...stop } = wrongRole.stop;
  const undo = { kind: "needless", reason: createMessage("recovery/wrong-role-stays-down") } as const;
  const step = { ...stop, changes: true, undo, takesBack: false, withinMs: null };
  const isStopped = await executeCleanUp(
    deps,
    live,
    work,
    index,
    { ...initialStepState, step, undoes: null, isCustom },
    effect,
  );
  return isStopped ? null : createMessage("recovery/wrong-role-not-stopped", { node: stop.node });
}

/**
 * Skips the rest of the failed step's independent part, and rolls back what the part must not leave behind. Returns the run's
 * verdict if that leaves a server running in the wrong role.
 */
export async function leavePartUndone(
  deps: ExecutionDeps,
  live: ActiveRecoveryRunHandle,
  work: RunExecutionContext,
  index: number,
  failure: StepFailure,
): Promise<Message | null> {
  const getPart = (at: number): string | undefined => getRunStep(live.run(), at).step.independentPart;
  const steps = applyFailure(deps, live.run(), index, failure).steps.map((one, at): RunStep =>
    at < index || getPart(at) !== getPart(index)
      ? one
      : { ...one, state: at === index ? one.state : "skipped", isLeftUndone: true },
  );
  live.record({ steps });
  if (failure.state === "unknown") return null;
  for (const one of listAutomaticRollbackSteps(live.run(), index).filter(
    (taken) => getPart(taken.index) === getPart(index),
  )) {
    if (await executeCleanUp(deps, live, work, index, buildRollbackStep(live.run(), one), one.undo.effect)) continue;
    const last = live.run().steps.length - 1;
    return getRunStep(live.run(), last).observed === "wrong-role" ? stopWrongRole(deps, live, work, last) : null;
  }
  return null;
}

/** Appends a step to the run and executes it as patiently as a rollback. Returns true if it took effect. */
export async function executeCleanUp(
  deps: ExecutionDeps,
  live: ActiveRecoveryRunHandle,
  work: RunExecutionContext,
  failedIndex: number,
  step: RunStep,
  storedEffect: unknown,
): Promise<boolean> {
  const asRollback = { ...work, isUndo: true, rollback: { from: failedIndex, pausedMs: 0 } };
  for (let attempt = 1; ; attempt += 1) {
    const { steps } = live.run();
    live.record({ steps: [...steps, { ...step, cleansUp: failedIndex }] });
    const failure = await executeStep(deps, live, asRollback, steps.length, storedEffect as RecoveryStepCommand);
    if (failure === null) return true;
    live.record(applyFailure(deps, live.run(), steps.length, failure));
    if (failure.unsent !== "failed" || attempt === maxSendAttempts) return false;
    await deps.pause(deps.pollEveryMs * 2 ** attempt);
  }
}
