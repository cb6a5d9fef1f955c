import type { DayMean } from "../../contract/model/history";
import { irreplaceable, type IfGone } from "../../contract/model/tolerance";
import type { HealthRule } from "../engine/engine";

/** So little of a day is restarts, and no state it was in. */
const momentsOfDay = 0.1;
const leastOfDay = 0.5;

export interface Readiness {
  readonly now: readonly IfGone[];
  /** The look before: what is so for a moment only is nothing to tell. */
  readonly before: readonly IfGone[];
  /** The share of each day in which somebody was there whom nobody could have replaced. */
  readonly days: readonly DayMean[];
}

/** What was lost since yesterday without anything having failed: a copy that was removed, paused, or forbidden to take over. */
export const readinessRules: readonly HealthRule<Readiness>[] = [
  {
    code: "assess/NoSuccessor",
    level: "watch",
    find: ({ now, before, days }) => {
      const yesterday = days.find(({ daysAgo }) => daysAgo === 1);
      if (yesterday === undefined || yesterday.coverage < leastOfDay || yesterday.mean > momentsOfDay) return [];
      const names = irreplaceable(now).filter((member) => irreplaceable(before).includes(member));
      return names.length === 0
        ? []
        : [{ subject: { kind: "cluster" }, facts: { members: names.join(", ") }, evidence: [] }];
    },
  },
];
