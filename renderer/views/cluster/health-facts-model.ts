import { buildEventTimeline } from "../../../contract/logic/timeline";
import type { EventHistory } from "../../../contract/model/history/event-history";

/**
 * Returns when one of the leaders last took over. If the history has no such change, it returns the start of the history,
 * because the leaders may be older than that.
 */
export function findLeadStart(
  history: EventHistory,
  leaders: readonly string[],
): { readonly atMs: number; readonly isChange: boolean } | null {
  const change = buildEventTimeline(history, []).findLast(
    (one) => one.kind === "leads" && leaders.includes(one.member),
  );
  if (change !== undefined) return { atMs: change.fromMs, isChange: true };
  const [watched] = history.watched;
  return watched === undefined ? null : { atMs: Math.max(watched.fromMs, history.fromMs), isChange: false };
}
