import type { ClusterSummary } from "../../../contract/model/assessment";
import type { HealthLevelSpan } from "../../charts/history-model";
import type { DailyHealth } from "../../state/daily-health";

export interface UnhealthyPeriod {
  readonly cluster: ClusterSummary;
  readonly span: HealthLevelSpan;
  /**
   * How the problem ended. `over`: it was resolved. `changed`: the cluster moved to a different unhealthy level.
   * `lasts`: it is still ongoing. `unseen`: monitoring stopped before it ended.
   */
  readonly end: "over" | "changed" | "lasts" | "unseen";
}

const problemLevels = ["critical", "degraded", "unknown"];

/** Lists the periods since `sinceMs` in which a cluster's health was critical, degraded or unknown, newest first. */
export function listProblemsSince(
  fleet: readonly ClusterSummary[],
  days: Readonly<Record<string, DailyHealth>>,
  sinceMs: number,
): readonly UnhealthyPeriod[] {
  return fleet
    .flatMap((cluster) =>
      (days[cluster.clusterId]?.spans ?? []).map((span, at, all): UnhealthyPeriod => ({
        cluster,
        span,
        end: classifyProblemEnd(span, all[at + 1], cluster),
      })),
    )
    .filter(({ span }) => span.untilMs > sinceMs && problemLevels.includes(span.level))
    .sort((one, other) => other.span.fromMs - one.span.fromMs);
}

function classifyProblemEnd(
  span: HealthLevelSpan,
  next: HealthLevelSpan | undefined,
  now: ClusterSummary,
): UnhealthyPeriod["end"] {
  if (next === undefined) return now.level === span.level && now.staleAfterMs > 0 ? "lasts" : "unseen";
  if (next.fromMs > span.untilMs) return "unseen";
  return problemLevels.includes(next.level) ? "changed" : "over";
}
