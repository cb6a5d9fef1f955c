import type { Finding, HealthLevel } from "../model/health";
import type { EventActivePeriod, EventHistory } from "../model/history/event-history";

/** What Evenkeel knew about a cluster at a point in time. */
export interface ClusterStateAtTime {
  /** The cluster's health level; null if the cluster was not being monitored at the requested time. */
  readonly level: HealthLevel | null;
  /** The active findings, each with the parameters that it had when it was first raised. */
  readonly findings: readonly Finding[];
  /** Roles by member. A member is absent if its role could not be read. */
  readonly roles: ReadonlyMap<string, string>;
}

/** Returns the state of a cluster at `atMs`, without any information that was learned later. */
export function getClusterStateAtTime(
  { episodes, watched }: Pick<EventHistory, "episodes" | "watched">,
  atMs: number,
): ClusterStateAtTime {
  // If a recorded event, such as a health level, is still in progress, then the cluster is still being monitored. The
  // requested time (`atMs`) then counts as monitored even if it is after the last poll.
  const isOngoing = episodes.some((one) => one.end === "lasts" && wasActiveAt(one, atMs));
  const wasWatched = isOngoing || watched.some(({ fromMs, untilMs }) => fromMs <= atMs && atMs <= untilMs);
  const events = wasWatched ? episodes.filter((one) => wasActiveAt(one, atMs)).map((one) => one.told) : [];
  return {
    level: events.flatMap((one) => (one.kind === "level" ? [one.level] : [])).at(-1) ?? null,
    findings: events.flatMap((one) => (one.kind === "finding" ? [one.finding] : [])),
    roles: new Map(events.flatMap((one) => (one.kind === "role" ? [[one.member, one.role] as const] : []))),
  };
}

/**
 * Returns true if a recorded event was active at `atMs`. The end time (`untilMs`) is exclusive if the event cleared,
 * inclusive if monitoring stopped first, and ignored if the event is still in progress.
 */
function wasActiveAt({ fromMs, untilMs, end }: EventActivePeriod, atMs: number): boolean {
  return fromMs <= atMs && (end === "lasts" || (end === "over" ? atMs < untilMs : atMs <= untilMs));
}
