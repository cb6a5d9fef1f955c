import type { Cluster } from "../../../contract/model/inventory";
import { redact } from "../../../contract/logic/redact";
import type { RunRecord, RunState, RunStep } from "../../../contract/model/recovery";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { Condition, Effect } from "../../engine/engine";
import { mustStayDown } from "../plan/guards";
import type { JudgingParts } from "./judged-look";
import type { Lease, Performer } from "../ports";
import { RecoveryError } from "../recovery-error";
import { abandonedState, canMove, unsentSkipped, wasSent } from "../journal/run-state";

export interface ExecutionParts extends JudgingParts {
  readonly performer: Performer;
}

/** A run in progress. All changes to its record go through this object, so that they cannot overwrite each other. */
export interface LiveRun {
  readonly run: () => RunRecord;
  /**
   * Writes a change to the journal, then emits it. Throws a RecoveryError of kind `journal` on failure, after which no
   * command may be sent.
   */
  readonly record: (change: Partial<RunRecord>) => void;
  /** Emits the run's state without writing it to the journal. */
  readonly tell: (run: RunRecord) => void;
  readonly isStopAsked: () => boolean;
}

/** The part of a run to execute: its steps from index `from` onward. */
export interface Work {
  readonly cluster: Cluster;
  readonly lease: Lease;
  readonly from: number;
  readonly effects: readonly Effect[];
  readonly isUndo: boolean;
  readonly goal: readonly Condition[];
  readonly verifyWithinMs: number;
  /** How long the goal conditions must stay true. */
  readonly watchMs: number;
  /**
   * Set during an immediate rollback after a failed step. Null for forward execution and for an undo that an operator
   * requested.
   */
  readonly wayBack: WayBack | null;
}

export interface WayBack {
  /** The index of the step that failed. */
  readonly from: number;
  /** The total time spent waiting to retry rollback commands that could not be sent. */
  readonly pausedMs: number;
}

/** Ends a run between steps. The outcome of every step is known, and completed steps are not rolled back. */
export function stop(parts: ExecutionParts, live: LiveRun, verdict: Sentence): void {
  end(parts, live, live.run().steps.some(wasSent) ? "stopped" : "refused", verdict);
}

/**
 * Emits the condition that a sent step is still waiting for. This is not journaled, because the journal records
 * outcomes and not every poll.
 */
export function tellProgress(live: LiveRun, index: number, waitsFor: Sentence): void {
  const run = live.run();
  live.tell({ ...run, ...withStep(run, index, { reason: cleaned(waitsFor) }) });
}

/** Ends the run at the given step and marks the remaining steps as skipped. */
export function halt(
  parts: ExecutionParts,
  live: LiveRun,
  work: Work,
  index: number,
  state: "skipped" | "broken" | "unknown",
  problem: Sentence,
  ending: RunState | null = null,
  output: string | null = null,
): false {
  const reason = cleaned(problem);
  const { steps } = withStep(live.run(), index, { state, endedAt: parts.clock.nowMs(), reason, output });
  const isOver = state !== "unknown" && mustStayDown({ ...live.run(), steps });
  const verdict = isOver ? sentence("recovery/way-back-ended") : (reason ?? problem);
  end(parts, live, ending ?? endingOf(work, state, steps), verdict, steps);
  return false;
}

function endingOf(work: Work, state: "skipped" | "broken" | "unknown", steps: readonly RunStep[]): RunState {
  if (state === "unknown") return "in-doubt";
  if (state === "broken") return "failed";
  if (!steps.some(wasSent)) return "refused";
  return work.isUndo ? "stopped" : "failed";
}

export function end(
  parts: ExecutionParts,
  live: LiveRun,
  state: RunState,
  verdict: Sentence,
  steps: readonly RunStep[] = live.run().steps,
): void {
  live.record({
    ...moved(live.run(), state),
    steps: unsentSkipped(steps),
    endedAt: parts.clock.nowMs(),
    verdict,
    needsAcknowledgement: steps.some(wasSent),
  });
}

/**
 * Ends a run after a journal failure or an internal error. It reports the same state that the next startup would derive
 * from the last record on disk.
 */
export function abandon(parts: ExecutionParts, live: LiveRun, problem: Sentence): void {
  const run = live.run();
  const state = abandonedState(run);
  const abandoned = { ...run, state, steps: unsentSkipped(run.steps), endedAt: parts.clock.nowMs(), verdict: problem };
  try {
    live.record({ ...abandoned, needsAcknowledgement: run.steps.some(wasSent) });
  } catch (error) {
    live.tell({ ...abandoned, verdict: error instanceof RecoveryError ? error.sentence : problem });
  }
}

export function moved(run: RunRecord, state: RunState): Pick<RunRecord, "state"> {
  if (!canMove(run.state, state))
    throw new RecoveryError("refused", sentence("recovery/move-refused", { from: run.state, to: state }));
  return { state };
}

export function change(live: LiveRun, index: number, step: Partial<RunStep>): void {
  live.record(withStep(live.run(), index, step));
}

export function withStep(run: RunRecord, index: number, change: Partial<RunStep>): Pick<RunRecord, "steps"> {
  return { steps: run.steps.map((step, at) => (at === index ? { ...step, ...change } : step)) };
}

export function stepAt(run: RunRecord, index: number): RunStep {
  const step = run.steps[index];
  if (step === undefined) throw new Error(`the run has no step ${index}`);
  return step;
}

/** Redacts secrets from a message's parameters, which may contain output from a node. */
export function cleaned(reason: Sentence | null): Sentence | null {
  if (reason === null) return null;
  const facts = Object.entries(reason.facts).map(([name, fact]) => [
    name,
    typeof fact === "string" ? redact(fact) : fact,
  ]);
  return { code: reason.code, facts: Object.fromEntries(facts) as Sentence["facts"] };
}
