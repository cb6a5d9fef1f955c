import { type PeriodSummary, getStoppedMs, isMostlyUnmonitored } from "../../../../contract/model/history/period";
import { measureDowntime } from "../downtime";

interface AvailabilityFigures {
  /** The share of the monitored time in which every client was served. Null if that was never known. */
  readonly percent: number | null;
  readonly monitoredPercent: number;
  readonly downMs: number;
  /** The time of approved stops, which counts neither as available nor against the target. */
  readonly stoppedMs: number;
  /** The target is `met` only if it would hold even with every unmonitored moment counted as downtime. */
  readonly verdict: "missed" | "unconfirmed" | "met-while-monitored" | "met";
}

export interface Availability extends AvailabilityFigures {
  /** The figures that released JSON keys hold. They count the time at the levels critical and unknown as unavailable. */
  readonly byLevel: AvailabilityFigures;
}

/** Rounds down, so that a missed target is never shown as reached. */
function toPercent(part: number, whole: number): number {
  return Math.floor((Math.max(0, part) * 100_000) / Math.max(1, whole)) / 1_000;
}

export function measureAvailablePercent(period: PeriodSummary): number | null {
  return measureAvailability(period, 100).percent;
}

export function measureAvailability(period: PeriodSummary, targetPercent: number): Availability {
  const { levelMs, fearedMs, suspectedMs, blindMs } = period;
  const { downMs, criticalMs } = measureDowntime(period);
  const known = { ...period, watchedMs: Math.max(0, period.watchedMs - blindMs) };
  return {
    ...judgeAgainstTarget(known, { downMs: downMs + suspectedMs, unknownMs: 0 }, targetPercent),
    byLevel: judgeAgainstTarget(period, { downMs: criticalMs + fearedMs, unknownMs: levelMs.unknown }, targetPercent),
  };
}

function judgeAgainstTarget(
  period: PeriodSummary,
  { downMs, unknownMs }: { readonly downMs: number; readonly unknownMs: number },
  targetPercent: number,
): AvailabilityFigures {
  const { fromMs, untilMs } = period;
  const stoppedMs = getStoppedMs(period);
  const watchedMs = Math.max(0, period.watchedMs - stoppedMs);
  const availableMs = watchedMs - downMs - unknownMs;
  const periodMs = untilMs - fromMs - stoppedMs;
  const percent = watchedMs === 0 ? null : toPercent(availableMs, watchedMs);
  const measured = { percent, downMs, stoppedMs, monitoredPercent: toPercent(period.watchedMs, untilMs - fromMs) };
  if (downMs > 0 && toPercent(periodMs - downMs, periodMs) < targetPercent) return { ...measured, verdict: "missed" };
  if (percent === null || percent < targetPercent || isMostlyUnmonitored(period))
    return { ...measured, verdict: "unconfirmed" };
  return { ...measured, verdict: toPercent(availableMs, periodMs) >= targetPercent ? "met" : "met-while-monitored" };
}
