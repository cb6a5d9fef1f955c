import type { PostgresServerSnapshot } from "../../snapshot";

/**
 * Returns the newest timeline for which a server has WAL, from SQL, its WAL files or its last known state. Returns null
 * if it is unknown.
 */
export function findTimeline({ state, walTimeline, lastState, ledLast }: PostgresServerSnapshot): number | null {
  if (state.kind === "value" && (!state.value.isInRecovery || state.value.receiver?.status === "streaming"))
    return state.value.timeline;
  if (walTimeline.kind === "value") return walTimeline.value;
  if (lastState === null) return ledLast?.timeline ?? null;
  return lastState.isInRecovery ? null : lastState.timeline;
}

/** Returns the newest timeline for which the server has WAL or a history file, or 0 if that is unknown. */
export function findNewestKnownTimeline(server: PostgresServerSnapshot): number {
  return Math.max(findTimeline(server) ?? 0, server.latestTimeline.kind === "value" ? server.latestTimeline.value : 0);
}

/**
 * Compares the timelines of two servers. The result is positive if the first is on a later timeline, negative if it is
 * on an earlier one, and 0 if the timelines are equal or either is unknown.
 */
export function compareTimelines(one: PostgresServerSnapshot, other: PostgresServerSnapshot): number {
  const [first, second] = [findTimeline(one), findTimeline(other)];
  return first === null || second === null ? 0 : first - second;
}
