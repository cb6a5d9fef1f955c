import { resolveLookups } from "../../../engines/api/lookups";
import type { PlanLookup } from "../../../engines/api/recovery";
import type { RecoveryStepExecutor } from "../ports";

/** Builds a plan with the reads that it asks for. Without a way to read, every lookup returns null. */
export async function planWithLookups<R>(
  performer: Pick<RecoveryStepExecutor, "read">,
  plan: (lookUp: PlanLookup) => R,
): Promise<R> {
  return performer.read === undefined ? plan(() => null) : resolveLookups(performer.read.bind(performer), plan);
}
