import type { Level } from "../model/health";

/** `unknown` ranks below confirmed problems but above `watch`, because it may hide something worse than a warning. */
const worstFirst: readonly Level[] = ["critical", "degraded", "unknown", "watch", "ok"];

export function bySeverity(one: Level, other: Level): number {
  return worstFirst.indexOf(one) - worstFirst.indexOf(other);
}

/**
 * Returns the worst level among the findings of a cluster, member or node. The number of unconfirmed findings is shown
 * separately.
 */
export function levelOf(found: readonly { readonly level: Level }[]): Level {
  return worstFirst.find((level) => found.some((one) => one.level === level)) ?? "ok";
}

/** When a cluster was last polled (null if never), and how long that result stays valid. */
export interface Seen {
  readonly takenAt: number | null;
  readonly staleAfterMs: number;
}

/** This computer's clock may be this far behind the last reading before it is considered to have been set back. */
const clockPlayMs = 2_000;

/**
 * Returns true if a reading's time is ahead of this computer's clock. The clock was then set back, and the reading's
 * age is unknown.
 */
export function isOfTheFuture(takenAt: number, nowMs: number): boolean {
  return takenAt - nowMs > clockPlayMs;
}

export function isStale({ takenAt, staleAfterMs }: Seen, nowMs: number): boolean {
  return takenAt === null || staleAfterMs <= 0 || nowMs - takenAt > staleAfterMs || isOfTheFuture(takenAt, nowMs);
}

/**
 * Returns the level adjusted for staleness: a stale healthy level becomes unknown, while a degraded or critical level
 * is kept.
 */
export function levelNow(seen: Seen & { readonly level: Level }, nowMs: number): Level {
  return isStale(seen, nowMs) ? levelOf([seen, { level: "unknown" }]) : seen.level;
}
