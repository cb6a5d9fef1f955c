import type { PlanUndo, RunRecord, RunStep } from "../../../contract/model/recovery";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { Condition } from "../../engine/engine";
import type { Look } from "../execute/look";
import { isOwnCommand } from "./own-command";
import { isUnsettled, wasSent } from "../journal/run-state";

/** After a run that changed something the cluster is left alone this long, or until a person has looked at it. */
const cooldownMs = 3_600_000;
const dayMs = 24 * 3_600_000;

/** Why no run may begin on the cluster of these runs; null when one may. */
export function restingOf(runs: readonly RunRecord[], nowMs: number): Sentence | null {
  if (runs.some(isUnsettled)) return sentence("recovery/another-run");
  const recent = runs.find((run) => run.needsAcknowledgement && nowMs - (run.endedAt ?? run.approvedAt) < cooldownMs);
  return recent === undefined ? null : sentence("recovery/cooldown", { action: recent.action });
}

/** When a member was fenced by one of these actions; null where it never was, or something was done to it since. */
export function fencedAt(runs: readonly RunRecord[], fences: readonly string[], member: string): number | null {
  const last = runs.findLast(
    ({ action, target, state, steps }) =>
      target === member && (fences.includes(action) ? steps.some(wasSent) : state === "done"),
  );
  return last !== undefined && fences.includes(last.action) ? last.approvedAt : null;
}

/** Runs of an action on a target within the last day that sent something. */
export function recentOn(
  runs: readonly RunRecord[],
  action: string,
  target: string,
  nowMs: number,
): readonly RunRecord[] {
  return runs.filter(
    (run) =>
      run.action === action && run.target === target && nowMs - run.approvedAt < dayMs && run.steps.some(wasSent),
  );
}

/** It was sent and cannot be taken back, and so neither can anything before it; but where its answer proves that it did nothing. */
function isFinal(one: RunStep): boolean {
  const { undo } = one.step;
  if (one.undoes !== null || undo.kind !== "none" || !wasSent(one)) return false;
  return undo.unlessSaid === null || one.output?.includes(undo.unlessSaid) !== true;
}

/** Its effect was seen as well: nobody will ever prove that it was not sent after all. */
function isSeenFinal(one: RunStep): boolean {
  return isFinal(one) && one.state === "kept";
}

interface Taken {
  readonly index: number;
  readonly undo: PlanUndo & { kind: "by" };
}

/**
 * What an undo would take back, the last step first: what took effect since the last step that is final, or may have taken effect in part, and
 * was not yet undone.
 */
export function stepsToUndo(run: RunRecord, isPast: (one: RunStep) => boolean = isFinal): readonly Taken[] {
  const past = run.steps.findLastIndex(isPast);
  const undone = new Set(
    run.steps
      .filter(({ undoes, state }) => undoes !== null && (state === "kept" || state === "already"))
      .map(({ undoes }) => undoes),
  );
  return run.steps
    .flatMap((one, index) => {
      const { undo } = one.step;
      if (index <= past || one.undoes !== null || !wasSent(one) || undo.kind !== "by" || undone.has(index)) return [];
      // What an undo without an effect to see takes back could not be seen before it either.
      return one.wasSo && undo.postconditions.length > 0 ? [] : [{ index, undo }];
    })
    .reverse();
}

/** What must be seen where it is taken back at once, or on a person's word. */
export function atOnceOf({ atOnce, preconditions }: Taken["undo"]): Condition[] {
  return atOnce ?? preconditions;
}

/** What is taken back at once where this step came to nothing: none where that was not approved, or where what is down must stay so. */
export function stepsTakenBack(run: RunRecord, index: number): readonly Taken[] {
  return run.steps[index]?.step.takesBack === true && !mustStayDown(run) ? stepsToUndo(run) : [];
}

/** What a look shows that keeps down what the run stopped, as another that took its place; null where it shows nothing of the kind. */
export function endOfWayBack(run: RunRecord, look: Look): Condition | null {
  const claims = stepsToUndo(run, isSeenFinal).flatMap(({ undo }) => undo.endedBy);
  return claims.find((claim) => look.missing([claim]) === null) ?? null;
}

/** Another was seen in the place of what the run stopped, and not by this run's own doing. */
export function mustStayDown(run: RunRecord): boolean {
  return run.wayBackEndedBy !== null && stepsToUndo(run, isSeenFinal).some(({ undo }) => undo.endedBy.length > 0);
}

/** What a run is once it was taken back: what cannot be, such as the restart of a server before or a person's own command, stays done. */
export function stateTakenBack(run: RunRecord): "undone" | "failed" {
  const stays = run.steps.some((one) => isSeenFinal(one) || (isOwnCommand(one.step) && wasSent(one)));
  return stays ? "failed" : "undone";
}

/**
 * What brings back by hand what a run left between two steps; null where nothing is left so, and where the step that it was for took effect.
 * `isUnsent`: nobody can have taken the place of what is down by this run.
 */
export function byHandOf(run: RunRecord): RunRecord["byHand"] {
  const hasEnded = run.state === "failed" || run.state === "stopped" || run.state === "in-doubt";
  const final = run.steps.find(({ step, state }) => step.takesBack && step.undo.kind === "none" && state !== "kept");
  if (!hasEnded || run.acknowledgement !== null || final === undefined || mustStayDown(run)) return null;
  const commands = stepsToUndo(run, isSeenFinal)
    // What nobody can see ends by itself, and a restart goes on with that same command.
    .filter(({ undo }) => undo.postconditions.length > 0 && undo.shown !== final.step.shown)
    .map(({ undo: { node, runsAs, shown } }) => ({ node, runsAs, shown }));
  return commands.length === 0 ? null : { isUnsent: !wasSent(final), commands };
}

/**
 * The step at which a run ended that no person has stopped or looked at since, where those before it are to be taken back; null where there is
 * none.
 */
export function leftMidway(run: RunRecord): number | null {
  const at = run.steps.findIndex(({ step, state }) => step.takesBack && (state === "skipped" || state === "broken"));
  const approvedAt = run.acts.findLastIndex(({ kind }) => kind === "approved" || kind === "undo-approved");
  const isStopAsked = run.acts.slice(approvedAt + 1).some(({ kind }) => kind === "stop-asked");
  // A server that is slow to stop fails the step that stops it; one that failed to start is left to a person.
  const isMidway = run.state === "stopped" || (run.state === "failed" && run.steps.findLast(wasSent)?.step.takesBack);
  const isLeft = isMidway === true && run.acknowledgement === null && !isStopAsked;
  return isLeft && stepsTakenBack(run, at).length > 0 ? at : null;
}

/** Why a run cannot be undone now, as far as the journal tells; null when fresh readings may be asked. */
export function undoObstacle(run: RunRecord, runs: readonly RunRecord[], nowMs: number): Sentence | null {
  if (run.state === "undone") return sentence("recovery/undone-already");
  if (run.state === "refused") return sentence("recovery/undo-nothing");
  if (run.state !== "done" && run.state !== "failed" && run.state !== "stopped")
    return sentence("recovery/undo-unsettled");
  const final = run.steps.find(isFinal)?.step.undo;
  if (final?.kind === "none") return final.reason;
  if (mustStayDown(run)) return sentence("recovery/way-back-ended");
  if (stepsToUndo(run).length === 0) return sentence("recovery/undo-nothing");
  // A server that was down for long may lack what the others have forgotten, and a start of its own is planned with that in mind.
  if (nowMs - (run.endedAt ?? run.approvedAt) > dayMs) return sentence("recovery/undo-too-late");
  const later = runs.find((other) => other.approvedAt > run.approvedAt && other.steps.some(wasSent));
  return later === undefined ? null : sentence("recovery/undo-later-run", { action: later.action });
}
