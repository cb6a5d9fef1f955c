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

/** A run under way. Its record is changed here and nowhere else while it lives, so that no change overwrites another. */
export interface LiveRun {
  readonly run: () => RunRecord;
  /** On disk first, then told. Throws RecoveryError `journal`, and then nothing may be sent. */
  readonly record: (change: Partial<RunRecord>) => void;
  /** Told without the disk, when that is all that is left. */
  readonly tell: (run: RunRecord) => void;
  readonly isStopAsked: () => boolean;
}

/** What is to be sent of a run: its steps from `from` on. */
export interface Work {
  readonly cluster: Cluster;
  readonly lease: Lease;
  readonly from: number;
  readonly effects: readonly Effect[];
  readonly isUndo: boolean;
  readonly goal: readonly Condition[];
  readonly verifyWithinMs: number;
  /** The goal must hold for so long. */
  readonly watchMs: number;
  /** Steps are taken back at once, because one after them came to nothing; null where it goes ahead, or a person undoes it. */
  readonly wayBack: WayBack | null;
}

export interface WayBack {
  /** The step that came to nothing. */
  readonly from: number;
  /** For so long it was paused because commands did not leave this desktop. */
  readonly pausedMs: number;
}

/** Nothing is unknown, and what took effect stays. */
export function stop(parts: ExecutionParts, live: LiveRun, verdict: Sentence): void {
  end(parts, live, live.run().steps.some(wasSent) ? "stopped" : "refused", verdict);
}

/** What a step that was sent still waits for. Only told: the journal keeps what became of it, not each look. */
export function tellProgress(live: LiveRun, index: number, waitsFor: Sentence): void {
  const run = live.run();
  live.tell({ ...run, ...withStep(run, index, { reason: cleaned(waitsFor) }) });
}

/** Ends the run where it stands; the steps after it say that they were not sent. */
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

/** The journal is gone, or a fault of this code: what is on disk last is what the next start settles, and this tells the same now. */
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

/** What a node said may stand in the facts of a sentence. */
export function cleaned(reason: Sentence | null): Sentence | null {
  if (reason === null) return null;
  const facts = Object.entries(reason.facts).map(([name, fact]) => [
    name,
    typeof fact === "string" ? redact(fact) : fact,
  ]);
  return { code: reason.code, facts: Object.fromEntries(facts) as Sentence["facts"] };
}
