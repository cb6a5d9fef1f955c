import type { RunRecord } from "../../../../contract/model/recovery";
import type { Clock } from "../../../base/clock";
import type { SnapshotConditionChecker } from "./observe";

/** A step that is about to succeed still can. */
const graceMs = 3_000;

/**
 * Returns a test of whether one of a failover's waits must time out now, because a replaced leader takes writes beside its
 * successor. Its deferred fence cannot start until the run has ended.
 */
export function createReturnedLeaderCheck(
  clock: Clock,
  { deferredFences = [] }: Pick<RunRecord, "deferredFences">,
): (observation: SnapshotConditionChecker) => boolean {
  const isReplaced = (leader: string): boolean => deferredFences.some(({ member }) => member === leader);
  let splitSinceMs = Infinity;
  return (observation) => {
    const leaders = deferredFences.length === 0 ? [] : observation.listLeaders();
    const isSplit = leaders.some(isReplaced) && !leaders.every(isReplaced);
    splitSinceMs = isSplit ? Math.min(splitSinceMs, clock.monotonicMs()) : Infinity;
    return clock.monotonicMs() - splitSinceMs >= graceMs;
  };
}
