import type { PeriodSummary } from "../../../../contract/model/history/period";
import { getDownMs, getStoppedMs, isMostlyUnmonitored } from "../../../../contract/logic/history/period";

export interface Availability {
  /** The share of the monitored time in which every client was served. Null if that was never known. */
  readonly percent: number | null;
  readonly monitoredPercent: number;
  /** The time in which clients were refused, or probably were. */
  readonly downMs: number;
  readonly slowMs: number;
  /** The time of approved stops, which counts neither as available nor against the target. */
  readonly stoppedMs: number;
  /** The target is `met` only if it would hold even with every unmonitored moment counted as downtime. */
  readonly verdict: "missed" | "unconfirmed" | "met-while-monitored" | "met";
}

/** Rounds down, so that a missed target is never shown as reached. */
function toPercent(part: number, whole: number): number {
  return Math.floor((Math.max(0, part) * 100_000) / Math.max(1, whole)) / 1_000;
}

export function measureAvailablePercent(period: PeriodSummary): number | null {
  return measureAvailability(period, 100).percent;
}

/** Time in which the service was not known counts like time without monitoring. */
export function measureAvailability(recorded: PeriodSummary, targetPercent: number): Availability {
  const period = { ...recorded, watchedMs: Math.max(0, recorded.watchedMs - recorded.blindMs) };
  const { fromMs, untilMs, slowMs } = period;
  const downMs = getDownMs(period) + period.suspectedMs;
  const stoppedMs = getStoppedMs(period);
  const watchedMs = Math.max(0, period.watchedMs - stoppedMs);
  const availableMs = watchedMs - downMs;
  const periodMs = untilMs - fromMs - stoppedMs;
  const percent = watchedMs === 0 ? null : toPercent(availableMs, watchedMs);
  const monitoredPercent = toPercent(period.watchedMs, untilMs - fromMs);
  const measured = { percent, downMs, slowMs, stoppedMs, monitoredPercent };
  if (downMs > 0 && toPercent(periodMs - downMs, periodMs) < targetPercent) return { ...measured, verdict: "missed" };
  if (percent === null || percent < targetPercent || isMostlyUnmonitored(period))
    return { ...measured, verdict: "unconfirmed" };
  return { ...measured, verdict: toPercent(availableMs, periodMs) >= targetPercent ? "met" : "met-while-monitored" };
}
