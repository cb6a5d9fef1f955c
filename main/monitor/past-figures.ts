import { fillingFigures, type PastDays } from "../assess/filling-up";
import type { Before } from "../assess/odd-figures";
import { usualAt } from "../assess/usual";
import { listThroughput, watchedFigures, type ShownFigures } from "../assess/watched-figures";
import { seriesId, type HourRange } from "../../contract/model/history";
import type { Clock } from "../clock";

/** A trend of days does not change sooner, and what is usual an hour before and after is usual now. */
const freshMs = 3_600_000;

/** What is kept of the figures of a cluster: of those that fill up, and of who could take over, the last days, of the others what they are at this time of day. */
export interface PastFigures {
  readonly days: PastDays;
  readonly usual: Before["usual"];
}

interface Kept {
  days(clusterId: string, series: readonly string[]): Promise<PastDays>;
  hours(clusterId: string, series: readonly string[]): Promise<ReadonlyMap<string, readonly HourRange[]>>;
}

/** Reads the kept history of a cluster once an hour. */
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
