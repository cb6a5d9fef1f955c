import type { ClusterSummary } from "../../../contract/model/assessment";
import type { LevelSpan } from "../../charts/history-model";
import type { Day } from "../../state/days";

export interface Trouble {
  readonly cluster: ClusterSummary;
  readonly span: LevelSpan;
  /**
   * How the problem ended. `unseen` means that monitoring stopped or had a gap; `changed` means that another problem
   * level followed.
   */
  readonly end: "over" | "changed" | "lasts" | "unseen";
}

const worth = ["critical", "degraded", "unknown"];

/** Lists the critical, degraded and unknown spans that ended after `sinceMs`, newest first. */
export function troublesSince(
  fleet: readonly ClusterSummary[],
  days: Readonly<Record<string, Day>>,
  sinceMs: number,
): readonly Trouble[] {
  return fleet
    .flatMap((cluster) =>
      (days[cluster.clusterId]?.spans ?? []).map((span, at, all): Trouble => ({
        cluster,
        span,
        end: endOf(span, all[at + 1], cluster),
      })),
    )
    .filter(({ span }) => span.untilMs > sinceMs && worth.includes(span.level))
    .sort((one, other) => other.span.fromMs - one.span.fromMs);
}

function endOf(span: LevelSpan, next: LevelSpan | undefined, now: ClusterSummary): Trouble["end"] {
  if (next === undefined) return now.level === span.level && now.staleAfterMs > 0 ? "lasts" : "unseen";
  if (next.fromMs > span.untilMs) return "unseen";
  return worth.includes(next.level) ? "changed" : "over";
}
