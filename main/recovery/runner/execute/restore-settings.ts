// Restores the settings that a run changed for its own duration, however the run ends.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { RunRecord } from "../../../../contract/model/recovery";
import { listUnrestoredSteps } from "../plan/guards";
import { isStepInFlight, skipUnsentSteps } from "../journal/run-state";
import { describeRecoveryError } from "./check-step";
import { buildRollbackStep, executeCleanUp } from "./clean-up";
import { endRunAfterError } from "./live-run";
import type { ActiveRecoveryRunHandle, ExecutionDeps, RunExecutionContext } from "./live-run";
import { createExitWatch } from "./watch-exits";

type HeldLease = Pick<RunExecutionContext, "cluster" | "lease">;
type RunEnding = Pick<RunRecord, "state" | "endedAt" | "verdict" | "needsAcknowledgement">;

/**
 * Calls `work`, which ends the run, and then sends the rollback of each temporary step that is still in force. The end is
 * recorded only afterwards, because a command line exits when it sees it. Never throws, if `work` does not.
 */
export async function executeAndRestoreSettings(
  deps: ExecutionDeps,
  live: ActiveRecoveryRunHandle,
  held: HeldLease,
  work: (live: ActiveRecoveryRunHandle) => Promise<void>,
): Promise<void> {
  const deferred: { ending?: RunEnding } = {};
  await work({
    ...live,
    record: (change) => {
      const run = { ...live.run(), ...change };
      if (change.endedAt == null || listUnrestoredSteps(run).length === 0) return live.record(change);
      live.record({ steps: run.steps });
      deferred.ending = run;
    },
  });
  if (deferred.ending !== undefined) await restoreSettings(deps, live, held, deferred.ending);
}

/** Sends the outstanding rollbacks of temporary steps, and then records the run's ending. Never throws. */
export async function restoreSettings(
  deps: ExecutionDeps,
  live: ActiveRecoveryRunHandle,
  held: HeldLease,
  { state, verdict, needsAcknowledgement }: RunEnding,
): Promise<void> {
  const work: RunExecutionContext = {
    ...held,
    from: 0,
    effects: [],
    isUndo: true,
    goal: [],
    verifyWithinMs: 0,
    watchMs: 0,
    values: new Map(),
    exits: createExitWatch(deps.clock),
    rollback: null,
  };
  try {
    for (const one of listUnrestoredSteps(live.run()))
      await executeCleanUp(deps, live, work, one.index, buildRollbackStep(live.run(), one), one.undo.effect);
    const run = live.run();
    live.record({
      state: run.steps.some(isStepInFlight) ? "in-doubt" : state,
      steps: skipUnsentSteps(run.steps),
      endedAt: deps.clock.nowMs(),
      verdict: addUnrestoredSetting(run, verdict),
      needsAcknowledgement,
    });
  } catch (error) {
    endRunAfterError(deps, live, describeRecoveryError(error));
  }
}

function addUnrestoredSetting(run: RunRecord, verdict: Message | null): Message | null {
  const [left] = listUnrestoredSteps(run);
  if (left === undefined || verdict === null) return verdict;
  return createMessage("recovery/not-restored", { ...verdict.facts, verdict: verdict.code, changedAt: left.index + 1 });
}
