import type { Plan, RunRecord } from "../model/recovery";

/** The progress of a rolling operation, including the earlier runs that it resumed. */
export interface RollingOperationProgress {
  /** The members for which every step succeeded or was not needed. */
  readonly done: readonly string[];
  readonly left: readonly string[];
}

/**
 * Returns the progress of a rolling run that ended after some but not all members were processed; null for any other
 * run.
 */
export function getRollingProgress({ rolling, steps, endedAt }: RunRecord): RollingOperationProgress | null {
  if (rolling === undefined || endedAt === null) return null;
  const listStepMembers = (some: typeof steps): readonly string[] => [
    ...new Set(some.flatMap(({ step }) => step.turnOf ?? [])),
  ];
  const left = listStepMembers(steps.filter(({ state }) => state !== "kept" && state !== "already"));
  const done = [...rolling.leftOut, ...listStepMembers(steps).filter((member) => !left.includes(member))];
  return done.length === 0 || left.length === 0 ? null : { done, left };
}

/** Lists the servers that a restart would stop and start again. Any other plan has none. */
export function listRestartedMembers({ action, target, steps }: Plan): readonly string[] {
  const stops = action.includes("restart") ? steps.filter(({ takesBack }) => takesBack) : [];
  return [...new Set(stops.map(({ turnOf }) => turnOf ?? target))];
}
