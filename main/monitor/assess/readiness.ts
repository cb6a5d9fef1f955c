import type { DailyMetricMean } from "../../../contract/model/history/metric-history";
import { listSinglePointsOfFailure, type FailureImpact } from "../../../contract/model/tolerance";
import type { CommonFindingGroup } from "../../engines/api/findings";

/**
 * A cluster may lack a failover candidate for up to this fraction of a day and still count as redundant on that day, so
 * that a brief restart is not treated as lost redundancy.
 */
const maxRestartFraction = 0.1;
const minDayCoverage = 0.5;

export interface CurrentAndPreviousFailureImpacts {
  readonly now: readonly FailureImpact[];
  /**
   * The impact of losing each server, as predicted at the previous poll. It is needed because a missing failover
   * candidate is reported only after two consecutive polls show it.
   */
  readonly before: readonly FailureImpact[];
  /** The fraction of each day during which some member had no failover candidate. */
  readonly days: readonly DailyMetricMean[];
}

/**
 * Detects redundancy that was lost since yesterday without any failure, such as a replica that was removed, paused or
 * excluded from failover.
 */
export const lostRedundancyFindings = {
  "assess/NoSuccessor": {
    level: "watch",
    consequences: ["clients-refused on-failure"],
    find: ({ now, before, days }) => {
      const yesterday = days.find(({ daysAgo }) => daysAgo === 1);
      if (yesterday === undefined || yesterday.coverage < minDayCoverage || yesterday.mean > maxRestartFraction)
        return [];
      const names = listSinglePointsOfFailure(now).filter((member) =>
        listSinglePointsOfFailure(before).includes(member),
      );
      return names.length === 0
        ? []
        : [{ subject: { kind: "cluster" }, facts: { members: names.join(", ") }, evidence: [] }];
    },
  },
} satisfies CommonFindingGroup<CurrentAndPreviousFailureImpacts>;
