import { fillingFigures, type PastDays } from "../assess/filling-up";
import type { Before } from "../assess/odd-figures";
import { usualAt } from "../assess/usual";
import { listThroughput, watchedFigures, type ShownFigures } from "../assess/watched-figures";
import { seriesId, type HourRange } from "../../contract/model/history";
import type { Clock } from "../clock";

/** Daily trends and hourly baselines change slowly, so they are cached for an hour. */
const freshMs = 3_600_000;

/**
 * A cluster's stored metric history: daily means for capacity and failover readiness, and time-of-day baselines for
 * other metrics.
 */
export interface PastFigures {
  readonly days: PastDays;
  readonly usual: Before["usual"];
}

interface Kept {
  days(clusterId: string, series: readonly string[]): Promise<PastDays>;
  hours(clusterId: string, series: readonly string[]): Promise<ReadonlyMap<string, readonly HourRange[]>>;
}

/** Creates a cache that reads each cluster's stored history at most once an hour. */
export function keepPastFigures(
  clock: Clock,
  history: Kept,
): (clusterId: string, shown: () => ShownFigures) => Promise<PastFigures> {
  const kept = new Map<string, { readonly readAt: number; readonly past: Promise<PastFigures> }>();
  const readAll = async (clusterId: string, shown: ShownFigures): Promise<PastFigures> => {
    const watched = [...watchedFigures(shown), ...listThroughput(shown)].map(({ series }) => series);
    const filling = [...fillingFigures(shown).map(({ series }) => series), seriesId({ kind: "no-successor" })];
    const [days, hours] = await Promise.all([history.days(clusterId, filling), history.hours(clusterId, watched)]);
    return { days, usual: new Map(watched.map((one) => [one, usualAt(hours.get(one) ?? [], clock.nowMs())])) };
  };
  return (clusterId, shown) => {
    const known = kept.get(clusterId);
    const now = clock.monotonicMs();
    if (known !== undefined && now - known.readAt < freshMs) return known.past;
    const past = readAll(clusterId, shown());
    kept.set(clusterId, { readAt: now, past });
    return past;
  };
}
