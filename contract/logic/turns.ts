import type { RunRecord } from "../model/recovery";

/** How far work from member to member has come, over all runs that went on from one another. */
export interface Turns {
  /** Every step of their turn was seen to take effect. */
  readonly done: readonly string[];
  readonly left: readonly string[];
}

/** Pure. Where a run ended after some members had their turn and before all had; null for any other run. */
export function turnsLeftBy({ rolling, steps, endedAt }: RunRecord): Turns | null {
  if (rolling === undefined || endedAt === null) return null;
  const membersOf = (some: typeof steps): readonly string[] => [
    ...new Set(some.flatMap(({ step }) => step.turnOf ?? [])),
  ];
  const left = membersOf(steps.filter(({ state }) => state !== "kept"));
  const done = [...rolling.leftOut, ...membersOf(steps).filter((member) => !left.includes(member))];
  return done.length === 0 || left.length === 0 ? null : { done, left };
}
