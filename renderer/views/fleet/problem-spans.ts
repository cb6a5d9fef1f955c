import type { ClusterSummary } from "../../../contract/model/assessment";
import type { DailyHealth } from "../../state/daily-health";
import type { HealthSpan } from "../../../contract/logic/history/health-spans";

export interface UnhealthyPeriod {
  readonly cluster: ClusterSummary;
  readonly span: HealthSpan;
  /**
   * How the problem ended. `over`: it was resolved. `changed`: the cluster moved to a different unhealthy level.
   * `lasts`: it is still ongoing. `unseen`: monitoring stopped before it ended.
   */
  readonly end: "over" | "changed" | "lasts" | "unseen";
}

const problemLevels = ["critical", "degraded", "slow", "unknown"];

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
  span: HealthSpan,
  next: HealthSpan | undefined,
  now: ClusterSummary,
): UnhealthyPeriod["end"] {
  if (next === undefined) {
    const isSame = now.level === span.level || (span.level === "slow" && now.level !== "ok");
    return isSame && now.staleAfterMs > 0 ? "lasts" : "unseen";
  }
  if (next.fromMs > span.untilMs) return "unseen";
  return problemLevels.includes(next.level) ? "changed" : "over";
}
