import type { HealthLevel } from "../model/health";

/**
 * Health levels, most severe first. `unknown` ranks above `watch` (a warning), because data that could not be read may
 * hide a more serious problem.
 */
const levelsWorstFirst: readonly HealthLevel[] = ["critical", "degraded", "unknown", "watch", "ok"];

export function compareSeverity(one: HealthLevel, other: HealthLevel): number {
  return levelsWorstFirst.indexOf(one) - levelsWorstFirst.indexOf(other);
}

/** Returns the most severe health level in a list, or `ok` if the list is empty. */
export function getMostSevereLevel(found: readonly { readonly level: HealthLevel }[]): HealthLevel {
  return levelsWorstFirst.find((level) => found.some((one) => one.level === level)) ?? "ok";
}

/** When a cluster was last polled (null if never), and how long that result stays valid. */
export interface PollFreshness {
  readonly takenAt: number | null;
  readonly staleAfterMs: number;
}

/**
 * A poll's timestamp may be up to this far in the future. Beyond that, Evenkeel concludes that this computer's clock
 * was set back.
 */
const clockToleranceMs = 2_000;

/**
 * Returns true if a poll's timestamp is in the future. This means that this computer's clock was set back, so the age
 * of the polled data is unknown.
 */
export function isPollTimeInFuture(takenAt: number, nowMs: number): boolean {
  return takenAt - nowMs > clockToleranceMs;
}

export function isStale({ takenAt, staleAfterMs }: PollFreshness, nowMs: number): boolean {
  return takenAt === null || staleAfterMs <= 0 || nowMs - takenAt > staleAfterMs || isPollTimeInFuture(takenAt, nowMs);
}

/**
 * Returns the health level to show, given the age of the last poll. If the poll is too old, a healthy level becomes
 * unknown, while a degraded or critical level is kept.
 */
export function downgradeStaleHealthLevel(
  seen: PollFreshness & { readonly level: HealthLevel },
  nowMs: number,
): HealthLevel {
  return isStale(seen, nowMs) ? getMostSevereLevel([seen, { level: "unknown" }]) : seen.level;
}

/** A poll finishes even if no host answers, so this is false only if Evenkeel itself is stuck. */
export function arePollsFinishing(rows: readonly PollFreshness[], nowMs: number): boolean {
  return (
    rows.length === 0 ||
    rows.some(({ takenAt, staleAfterMs }) => takenAt !== null && nowMs - takenAt < staleAfterMs + 60_000)
  );
}
