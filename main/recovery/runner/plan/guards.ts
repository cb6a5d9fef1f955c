import type { PlanStepRollback, RunRecord, RunStep } from "../../../../contract/model/recovery";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { cooldownMs, needsReview } from "../../../../contract/logic/run-caveat";
import type { Condition } from "../../../engines/api/recovery";
import type { SnapshotConditionChecker } from "../execute/observe";
import { isCustomCommand } from "../../../../contract/logic/command-runs";
import { isHarmless } from "../../../../contract/logic/traits";
import { isRunUnresolved, wasStepSent } from "../journal/run-state";

const dayMs = 24 * 3_600_000;

/**
 * Returns the reason that no new recovery may start on a cluster, or null if one may start. The reason is an earlier
 * run that has no final outcome, or the cooldown period after a recent run. A verified run holds back only automatic
 * recoveries, which could otherwise follow each other unseen.
 */
export function findNewRunBlocker(
  runs: readonly RunRecord[],
  nowMs: number,
  startedBy: "person" | "automatic" = "person",
): Message | null {
  const risky = runs.filter((run) => !isHarmless(run));
  if (risky.some(isRunUnresolved)) return createMessage("recovery/another-run");
  const recent = risky
    .filter(({ gaveWay }) => gaveWay !== true)
    .filter((run) => (startedBy === "automatic" ? run.needsAcknowledgement : needsReview(run)))
    .find((run) => nowMs - (run.endedAt ?? run.approvedAt) < cooldownMs);
  return recent === undefined ? null : createMessage("recovery/cooldown", { action: recent.action });
}

/**
 * Returns the reason why an old leader that the given failover could not reach may not be fenced (shut out) now, or
 * null. Only an unrelated run without a final outcome blocks the fencing. The cooldown, the failover itself and earlier
 * fencing attempts do not.
 */
export function checkNoRunBlocksFencing(runs: readonly RunRecord[], failoverRunId: string): Message | null {
  const others = runs.filter(({ runId, fencesFor }) => runId !== failoverRunId && fencesFor !== failoverRunId);
  return others.some((run) => isRunUnresolved(run) && !isHarmless(run)) ? createMessage("recovery/another-run") : null;
}

/**
 * Returns the time at which a server was fenced (stopped from accepting writes) by one of the actions in `fences`.
 * Returns null if the server was never fenced, or if a later recovery has completed on it.
 */
export function findMemberFencingTime(
  runs: readonly RunRecord[],
  fences: readonly string[],
  member: string,
): number | null {
  const last = runs.findLast(
    ({ action, target, state, steps }) =>
      target === member && (fences.includes(action) ? steps.some(wasStepSent) : state === "done"),
  );
  return last !== undefined && fences.includes(last.action) ? last.approvedAt : null;
}

/** Lists the runs of an action on a target that sent at least one command in the last 24 hours. */
export function listRecentRuns(
  runs: readonly RunRecord[],
  action: string,
  target: string,
  nowMs: number,
): readonly RunRecord[] {
  return runs.filter(
    (run) =>
      run.action === action && run.target === target && nowMs - run.approvedAt < dayMs && run.steps.some(wasStepSent),
  );
}

/**
 * Returns true if a step was sent and cannot be undone, unless it is proven to have done nothing. The steps before
 * an irreversible step cannot be undone either.
 */
function isIrreversible(one: RunStep): boolean {
  const { undo } = one.step;
  // A rollback past a start in the wrong role would start that server again.
  if (one.observed !== undefined) return one.observed === "wrong-role";
  if (one.undoes !== null || undo.kind !== "none" || !wasStepSent(one)) return false;
  return undo.unlessSaid === null || one.output?.includes(undo.unlessSaid) !== true;
}

/** Returns true if a step is irreversible and polling has confirmed that it took effect. */
function isConfirmedIrreversible(one: RunStep): boolean {
  return isIrreversible(one) && (one.state === "kept" || one.observed === "wrong-role");
}

export interface UndoableStep {
  readonly index: number;
  readonly undo: PlanStepRollback & { kind: "by" };
}

/**
 * Lists the steps that undoing a run would reverse, newest first. Only steps that were sent after the last irreversible
 * step, and that have not been undone yet, are included.
 */
export function listStepsToUndo(
  run: RunRecord,
  isPast: (one: RunStep) => boolean = isIrreversible,
): readonly UndoableStep[] {
  const lastIrreversibleIndex = run.steps.findLastIndex(isPast);
  const undone = new Set(
    run.steps
      .filter(({ undoes, state }) => undoes !== null && (state === "kept" || state === "already"))
      .map(({ undoes }) => undoes),
  );
  return run.steps
    .flatMap((one, index) => {
      const { undo } = one.step;
      if (
        index <= lastIrreversibleIndex ||
        one.undoes !== null ||
        !wasStepSent(one) ||
        undo.kind !== "by" ||
        undone.has(index)
      )
        return [];
      // Skip the undo if the step changed nothing, because its result was already in place (`wasSo`). If the undo has
      // no postconditions, polling cannot have shown that, so run the undo anyway.
      return one.wasSo && undo.postconditions.length > 0 ? [] : [{ index, undo }];
    })
    .reverse();
}

/** Lists the temporary steps that were sent and whose rollback command no later step has completed, newest first. */
export function listUnrestoredSteps({ steps }: RunRecord): readonly UndoableStep[] {
  return steps
    .flatMap((one, index) => {
      const { undo, isTemporary } = one.step;
      if (!isTemporary || undo.kind !== "by" || !wasStepSent(one)) return [];
      const isRestored = steps
        .slice(index + 1)
        .some(({ step, state }) => step.shown === undo.shown && (state === "kept" || state === "already"));
      return isRestored ? [] : [{ index, undo }];
    })
    .reverse();
}

/** Returns true if the run is over a day old, or a later one has changed its cluster. Its settings may then be wanted. */
export function wasOvertaken(run: RunRecord, runs: readonly RunRecord[], nowMs: number): boolean {
  const isLater = (other: RunRecord): boolean =>
    other.clusterId === run.clusterId && other.approvedAt > run.approvedAt && other.steps.some(wasStepSent);
  return nowMs - run.approvedAt > dayMs || runs.some(isLater);
}

/**
 * Returns the preconditions for an automatic rollback, or for an undo that the operator has confirmed as safe. If the
 * step defines `atOnce`, that smaller set replaces the normal preconditions, because some servers may be unreadable
 * right after a failure.
 */
export function getRollbackPreconditions({ atOnce, preconditions }: UndoableStep["undo"]): Condition[] {
  return atOnce ?? preconditions;
}

/**
 * Lists the steps to roll back immediately if this step fails. The list is empty if the plan approved no rollback here,
 * or if the stopped server must stay down.
 */
export function listAutomaticRollbackSteps(run: RunRecord, index: number): readonly UndoableStep[] {
  return run.steps[index]?.step.takesBack === true && !isRestartUnsafeAfterTakeover(run) ? listStepsToUndo(run) : [];
}

/**
 * Returns the observed condition that makes it unsafe to restart the server that the run stopped, such as another
 * server having taken over. Returns null if there is none.
 */
export function findRollbackBlocker(run: RunRecord, observation: SnapshotConditionChecker): Condition | null {
  const conditions = listStepsToUndo(run, isConfirmedIrreversible).flatMap(({ undo }) => undo.endedBy);
  return conditions.find((condition) => observation.missing([condition]) === null) ?? null;
}

/**
 * Returns true if the server that the run stopped must stay down, because another server took over independently of
 * this run.
 */
export function isRestartUnsafeAfterTakeover(run: RunRecord): boolean {
  return (
    run.wayBackEndedBy !== null &&
    listStepsToUndo(run, isConfirmedIrreversible).some(({ undo }) => undo.endedBy.length > 0)
  );
}

/**
 * Returns the final state of a run after rollback. It is `failed` if an irreversible change remains, such as the
 * restart of an earlier server or a custom command.
 */
export function getStateAfterRollback(run: RunRecord): "undone" | "failed" {
  const stays = run.steps.some(
    (one) => isConfirmedIrreversible(one) || (isCustomCommand(one.step) && wasStepSent(one)),
  );
  return stays ? "failed" : "undone";
}

/**
 * Returns the commands that an operator can run by hand to roll back a run that ended halfway. Returns null if none are
 * needed, or if the run's irreversible step (such as a promotion) succeeded. The result's `isUnsent` is true if the
 * irreversible step was never sent, so the run cannot have promoted another server.
 */
export function getManualRollbackCommands(run: RunRecord): RunRecord["byHand"] {
  const hasEnded = run.state === "failed" || run.state === "stopped" || run.state === "in-doubt";
  const final = run.steps.find(
    ({ step, state, isLeftUndone }) => step.takesBack && !isLeftUndone && step.undo.kind === "none" && state !== "kept",
  );
  if (!hasEnded || run.acknowledgement !== null || final === undefined || isRestartUnsafeAfterTakeover(run))
    return null;
  const commands = listStepsToUndo(run, isConfirmedIrreversible)
    // Leave out undo commands without postconditions, because the changes that they reverse expire on their own. Also
    // leave out an undo command that would only repeat the step that failed.
    .filter(({ undo }) => undo.postconditions.length > 0 && undo.shown !== final.step.shown)
    .map(({ undo: { node, runsAs, shown } }) => ({ node, runsAs, shown }));
  return commands.length === 0 ? null : { isUnsent: !wasStepSent(final), commands };
}

/**
 * Returns the index of the step at which a run was interrupted, if the steps before it need to be rolled back. Returns
 * null if no rollback is needed or an operator has stopped or acknowledged the run.
 */
export function findInterruptedStep(run: RunRecord): number | null {
  const at = run.steps.findIndex(
    ({ step, state, isLeftUndone }) => step.takesBack && !isLeftUndone && (state === "skipped" || state === "broken"),
  );
  const approvedAt = run.acts.findLastIndex(({ kind }) => kind === "approved" || kind === "undo-approved");
  const isStopRequested = run.acts.slice(approvedAt + 1).some(({ kind }) => kind === "stop-asked");
  // A run needs a rollback if it stopped between steps, or if it failed because a server was slow to stop. A run that
  // failed because a server did not start is left to an operator.
  const isMidway =
    run.state === "stopped" || (run.state === "failed" && run.steps.findLast(wasStepSent)?.step.takesBack);
  const isLeft = isMidway === true && run.acknowledgement === null && !isStopRequested;
  return isLeft && listAutomaticRollbackSteps(run, at).length > 0 ? at : null;
}

/**
 * Returns the reason that a run cannot be undone, judging by the journal alone. Null means that the journal shows no
 * obstacle; the live cluster must still be checked.
 */
export function findUndoBlocker(run: RunRecord, runs: readonly RunRecord[], nowMs: number): Message | null {
  if (run.state === "undone") return createMessage("recovery/undone-already");
  if (run.state === "refused") return createMessage("recovery/undo-nothing");
  if (run.state !== "done" && run.state !== "failed" && run.state !== "stopped")
    return createMessage("recovery/undo-unsettled");
  const final = run.steps.find(isIrreversible)?.step.undo;
  if (final?.kind === "none") return final.reason;
  if (isRestartUnsafeAfterTakeover(run)) return createMessage("recovery/way-back-ended");
  if (listStepsToUndo(run).length === 0) return createMessage("recovery/undo-nothing");
  // Refuse to undo a run that ended over a day ago. The undo may restart a server that has been down since then and
  // needs data that the other servers have discarded. The regular start action checks for this, but an undo does not.
  if (nowMs - (run.endedAt ?? run.approvedAt) > dayMs) return createMessage("recovery/undo-too-late");
  const later = runs.find((other) => other.approvedAt > run.approvedAt && other.steps.some(wasStepSent));
  return later === undefined ? null : createMessage("recovery/undo-later-run", { action: later.action });
}
