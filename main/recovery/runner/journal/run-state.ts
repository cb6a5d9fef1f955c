import { isHarmless } from "../../../../contract/logic/traits";
import type { RunRecord, RunState, RunStep } from "../../../../contract/model/recovery";

/**
 * The state transitions allowed for a recovery run. A run leaves `in-doubt` (outcome unknown) only when its outcome has
 * been determined. A finished run can be undone but never executed again.
 */
const allowedTransitions: Readonly<Record<RunState, readonly RunState[]>> = {
  planned: ["approved", "refused"],
  approved: ["running", "refused"],
  running: ["verifying", "refused", "failed", "stopped", "in-doubt", "undoing"],
  verifying: ["done", "failed", "in-doubt"],
  done: ["undoing"],
  failed: ["undoing"],
  stopped: ["undoing"],
  undoing: ["undone", "failed", "stopped", "in-doubt"],
  "in-doubt": ["done", "stopped", "undone", "failed"],
  undone: [],
  refused: [],
};

export function canTransition(from: RunState, to: RunState): boolean {
  return allowedTransitions[from].includes(to);
}

/** Returns true if a run in this state has no final outcome yet. No other run may change its cluster meanwhile. */
export function isUnfinishedRunState(state: RunState): boolean {
  return (
    state === "approved" || state === "running" || state === "verifying" || state === "undoing" || state === "in-doubt"
  );
}

/**
 * Returns true if a run blocks new runs because it has no final outcome. A run with an unknown outcome (`in-doubt`)
 * stops blocking once an operator acknowledges it, or has made it give way.
 */
export function isRunUnresolved(run: RunRecord): boolean {
  if (run.state !== "in-doubt") return isUnfinishedRunState(run.state);
  return run.acknowledgement === null && run.gaveWay !== true && !isHarmless(run);
}

/** The initial state of a step that has not started. */
export const initialStepState: Omit<RunStep, "step" | "undoes"> = {
  state: "waiting",
  wasSo: false,
  startedAt: null,
  endedAt: null,
  output: null,
  reason: null,
};

/** Returns true if the node may have received the step's command. */
export function wasStepSent({ state }: RunStep): boolean {
  return state === "sent" || state === "kept" || state === "broken" || state === "unknown";
}

export function isUndoing(run: RunRecord): boolean {
  return run.steps.some(({ undoes, cleansUp }) => undoes !== null && cleansUp === undefined);
}

/**
 * Returns the state to give a run whose execution was cut short. The state is `in-doubt` (outcome unknown) if a step
 * was sent but not verified.
 */
export function getRunStateAfterInterruption(run: RunRecord): RunState {
  if (run.steps.some(({ state }) => state === "sent" || state === "unknown")) return "in-doubt";
  if (run.state === "verifying") return "in-doubt";
  if (run.state === "undoing" && run.steps.every(({ state }) => state !== "waiting" && state !== "checking"))
    return "in-doubt";
  return run.steps.some(wasStepSent) ? "stopped" : "refused";
}

/** Marks all steps that were not sent as skipped. */
export function skipUnsentSteps(steps: readonly RunStep[]): RunStep[] {
  return steps.map((step) =>
    step.state === "waiting" || step.state === "checking" ? { ...step, state: "skipped" as const } : step,
  );
}

export function isStepInFlight({ state }: RunStep): boolean {
  return state === "sent" || state === "unknown";
}

/** Lists the hosts on which a command of the run may still be running. */
export function listNodesWithRunningSteps(steps: readonly RunStep[]): readonly string[] {
  return steps.filter(isStepInFlight).map(({ step }) => step.node);
}
