import { findReplacingRun } from "../../../../contract/logic/data-loss";
import { hasRecoveryTrait } from "../../../../contract/logic/traits";
import type { Cluster } from "../../../../contract/model/inventory";
import type { LossComparison } from "../../../../contract/model/plan-effects";
import type { RunRecord } from "../../../../contract/model/recovery";
import type { EngineSafetyFacts } from "../../../engines/api/safety";
import { summarizeComparison } from "../../../engines/api/comparison";
import type { RecoveryStepExecutor } from "../ports";
import { planWithLookups } from "./lookups";
import type { PlanningDeps, RecoveryPlanRequest } from "./planning";

export interface ReplacedLeaderReading {
  readonly comparison: LossComparison;
  /** A shell command that lists the lost writes on the member's host, if the engine has one. */
  readonly command?: string | undefined;
  /** How many more keys only the member has, which its successor may have deleted. */
  readonly doubtedCount?: number | undefined;
}

/** Counts the writes that only a replaced leader holds. Returns null if the engine cannot, or if the member is not fenced. */
export async function compareReplacedLeader<S>(
  performer: Pick<RecoveryStepExecutor, "read">,
  safety: EngineSafetyFacts<S> | undefined,
  { snapshot, takenAt }: { readonly snapshot: S; readonly takenAt: number },
  member: string,
): Promise<ReplacedLeaderReading | null> {
  const found = await planWithLookups(
    performer,
    (lookUp) => safety?.describeStrandedWrites?.(snapshot, member, lookUp) ?? null,
  );
  if (found === null) return null;
  const comparison = { ...summarizeComparison(member, found), measuredMs: takenAt };
  return "problem" in found ? { comparison } : { comparison, command: found.command, doubtedCount: found.doubtedCount };
}

/** A plan that brings a replaced leader back is the last chance to count its writes. Returns null for any other plan. */
export async function compareBeforeReturn(
  deps: PlanningDeps,
  cluster: Cluster,
  { action, target }: RecoveryPlanRequest,
  runs: readonly RunRecord[],
): Promise<LossComparison | null> {
  if (findReplacingRun(runs, target) === null) return null;
  return deps.getEngineForCluster(cluster).open(async (engine) => {
    const recovery = engine.recovery.actions.find((one) => one.action === action);
    if (recovery === undefined || engine.recovery.safety?.describeStrandedWrites === undefined) return null;
    if (!hasRecoveryTrait({ action, traits: recovery.traits ?? [] }, "rejoin", "rewind", "rebuild")) return null;
    const observed = await deps.observer.observe(engine, cluster);
    return (await compareReplacedLeader(deps.performer, engine.recovery.safety, observed, target))?.comparison ?? null;
  });
}
