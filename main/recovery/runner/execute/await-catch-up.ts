import type { Message } from "../../../../contract/i18n/message";
import type { RunRecord } from "../../../../contract/model/recovery";
import { createCatchUpCheck, maxCatchUpMs } from "../../../engines/shared/safety/catch-up";
import { isSettingCondition } from "../../../engines/shared/settings/conditions";
import { pollClusterBeforeSteps } from "./check-step";
import {
  reportStepProgress,
  type ActiveRecoveryRunHandle,
  type ExecutionDeps,
  type RunExecutionContext,
} from "./live-run";

/** Returns true if a rolling operation begins a member's turn at this index, or has just ended its last. */
function isBetweenTurns({ steps }: RunRecord, index: number): boolean {
  return steps[index]?.step.turnOf !== steps[index - 1]?.step.turnOf;
}

/**
 * A rolling operation stops no server, and does not end, while a replica is behind. Returns who is still behind when the
 * time is over or a stop is requested, and otherwise null. The step's own conditions judge a server that is down.
 */
export async function awaitCatchUp(
  deps: ExecutionDeps,
  live: ActiveRecoveryRunHandle,
  { cluster, isUndo }: RunExecutionContext,
  index: number,
): Promise<Message | null> {
  const hasPositions = deps
    .getEngineForCluster(cluster)
    .open((engine) => engine.model.listReplicaPositions !== undefined);
  if (isUndo || !hasPositions || !isBetweenTurns(live.run(), index)) return null;
  // A new setting is part of the goal, but holds only after the last turn.
  const healthy = live.run().goal.filter((one) => !isSettingCondition(one));
  const findBehind = createCatchUpCheck();
  const untilMs = deps.clock.monotonicMs() + maxCatchUpMs;
  for (let pollCount = 1; ; pollCount += 1) {
    const seen = await pollClusterBeforeSteps(deps, cluster, []);
    if (seen.kind !== "read" || seen.observation.missing(healthy) !== null) return null;
    const behind = findBehind(seen.observation.listReplicaPositions());
    if (behind === null || live.isStopRequested() || deps.clock.monotonicMs() >= untilMs) return behind;
    // Under writes, every replica is behind in the first poll.
    if (pollCount === 2) reportStepProgress(live, Math.min(index, live.run().steps.length - 1), behind);
    await deps.pause(deps.pollEveryMs);
  }
}
