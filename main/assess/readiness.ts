import type { DayMean } from "../../contract/model/history";
import { irreplaceable, type IfGone } from "../../contract/model/tolerance";
import type { HealthRule } from "../engine/engine";

/** Having no failover candidate for up to this fraction of a day is attributed to restarts. */
const momentsOfDay = 0.1;
const leastOfDay = 0.5;

export interface Readiness {
  readonly now: readonly IfGone[];
  /** The impacts at the previous poll. A condition seen in only one poll is not reported. */
  readonly before: readonly IfGone[];
  /** The fraction of each day during which some member had no failover candidate. */
  readonly days: readonly DayMean[];
}

/**
 * Detects redundancy that was lost since yesterday without any failure, such as a replica that was removed, paused or
 * excluded from failover.
 */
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
