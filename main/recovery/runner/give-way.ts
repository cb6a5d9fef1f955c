// An outage outranks planned work: a run that waits for a custom command on one host gives way to a plan for the others.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { canGiveWay, findCommandHost } from "../../../contract/logic/command-runs";
import { isHarmless } from "../../../contract/logic/traits";
import type { Plan, RunRecord } from "../../../contract/model/recovery";
import { hostActions } from "./host-scope";
import type { LeaseResponse } from "./lease/lease";

/** A harmless run gives way to every plan but its like, also to one that nobody attends. */
export function findRunToOvertake(runs: readonly RunRecord[], plan: Plan, isByPerson = true): RunRecord | undefined {
  if (plan.undoes !== null) return undefined;
  return runs.filter(canGiveWay).find((run) => {
    if (isHarmless(run)) return !isHarmless(plan);
    return isByPerson && plan.steps.every(({ node }) => node !== findCommandHost(run));
  });
}

export function warnOfOvertaking(runs: readonly RunRecord[], plan: Plan): readonly Message[] {
  const run = findRunToOvertake(runs, plan);
  if (run === undefined || isHarmless(run)) return [];
  return [createMessage("recovery/warning.overtakes", { node: findCommandHost(run) ?? "" })];
}

/** A command keeps its run's lease alive on its host. Like a patch's, that lease blocks only the runs that need the host. */
export function markCommandLease(response: LeaseResponse, listRuns: () => readonly RunRecord[]): LeaseResponse {
  if (response.kind !== "other") return response;
  const run = listRuns().find(({ runId }) => runId === response.holder.runId);
  if (run === undefined || !(canGiveWay(run) || run.gaveWay)) return response;
  return { ...response, holder: { ...response.holder, action: hostActions.command } };
}
