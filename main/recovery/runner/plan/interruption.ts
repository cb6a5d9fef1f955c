import type { Consequence } from "../../../../contract/model/consequence";
import type { FailureImpact } from "../../../../contract/model/tolerance";
import type { RecoveryAction, Step } from "../../../engines/api/recovery";

/**
 * Returns true if the cluster does not serve during some part of the plan: it is stopped, its writes are suspended, or a
 * server that it cannot do without is restarted and no other takes over first.
 */
export function interruptsService(
  { traits = [] }: Pick<RecoveryAction<unknown>, "traits">,
  steps: readonly Step[],
  listImpacts: () => readonly FailureImpact[],
): boolean {
  if (traits.includes("cluster-stop") || steps.some(({ makesReadOnly }) => makesReadOnly)) return true;
  if (steps.some(({ promotes, replacesByElection }) => (promotes ?? replacesByElection) !== undefined)) return false;
  const started = new Set(steps.flatMap(({ starts }) => starts ?? []));
  // A server that is down has no impact, so one that is listed and started is restarted.
  return started.size > 0 && listImpacts().some(({ member, level }) => level === "critical" && started.has(member));
}

/** Stopping a running server disconnects its clients, even if the cluster keeps serving. */
export function listStepConsequences(steps: readonly Step[], isOutage: boolean): Consequence[] {
  if (isOutage) return ["clients-refused during-run"];
  const stopsServer = steps.some(({ stops, disconnects }) => (stops ?? disconnects) !== undefined);
  return stopsServer ? ["some-clients-refused during-run"] : [];
}
