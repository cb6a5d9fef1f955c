// An outage outranks planned work: a run that changes no server gives way to a recovery.
import { canGiveWay } from "../../../contract/logic/command-runs";
import { isHarmless } from "../../../contract/logic/traits";
import type { Plan, RunRecord } from "../../../contract/model/recovery";
import { hostActions } from "./host-scope";
import type { LeaseResponse } from "./lease/lease";

/** A harmless run gives way to every plan but its like, also to one that nobody attends. */
export function findRunToOvertake(runs: readonly RunRecord[], plan: Plan): RunRecord | undefined {
  return plan.undoes !== null || isHarmless(plan) ? undefined : runs.find(canGiveWay);
}

/** A command keeps its run's lease alive on its host. Like a patch's, that lease blocks only the runs that need the host. */
export function markCommandLease(response: LeaseResponse, listRuns: () => readonly RunRecord[]): LeaseResponse {
  if (response.kind !== "other") return response;
  const run = listRuns().find(({ runId }) => runId === response.holder.runId);
  if (run === undefined || !(canGiveWay(run) || run.gaveWay)) return response;
  return { ...response, holder: { ...response.holder, action: hostActions.command } };
}
