// Which steps of a run can have caused what a poll shows.
import { getNamedMember } from "../i18n/facts";
import type { PlanStep, RunRecord } from "../model/recovery";
import { isSharedMessage } from "./traits";

/** A poll shows the effect of a step, and its end, up to this much later. */
export const settleMs = 30_000;

/** Lists the steps that can have caused what a poll first showed at `atMs`. */
export function listStepsInEffect(run: RunRecord, atMs: number): readonly PlanStep[] {
  return listChangingSteps(run, atMs - settleMs, atMs);
}

/** Lists the steps that were changing the cluster at some time in a period. An interrupted step ended with its run. */
export function listChangingSteps(run: RunRecord, fromMs: number, untilMs: number): readonly PlanStep[] {
  return run.steps
    .filter(({ startedAt }) => startedAt !== null && startedAt <= untilMs)
    .filter(({ endedAt }) => (endedAt ?? run.endedAt ?? Infinity) >= fromMs)
    .map(({ step }) => step)
    .filter(({ changes }) => changes);
}

export function actsOnMember({ turnOf, title, node }: PlanStep, member: string): boolean {
  return [turnOf, getNamedMember(title.facts) ?? node].includes(member);
}

/** Returns true if the step stops, kills or fences the server, or reboots its host. */
export function endsServer(step: PlanStep, member: string): boolean {
  const endings = ["holds.stopped", "holds.ended", "holds.kept-down"] as const;
  const isEnded = step.postconditions.some(
    (condition) =>
      getNamedMember(condition.facts) === member && endings.some((name) => isSharedMessage(condition, name)),
  );
  return isEnded || (step.reboots === true && actsOnMember(step, member));
}
