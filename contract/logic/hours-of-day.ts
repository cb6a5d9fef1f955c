// A usual range needs only the same hours of earlier days, which is a small part of a week's history.
import type { MetricHistory } from "../model/history/metric-history";

const hourMs = 3_600_000;
const hoursPerDay = 24;

/** Lists the hours, in UTC, that a period touches. */
export function listHoursOfDay(fromMs: number, untilMs: number): number[] {
  const first = Math.floor(fromMs / hourMs);
  const count = Math.min(hoursPerDay, Math.floor(untilMs / hourMs) - first + 1);
  return Array.from({ length: count }, (_, at) => (first + at) % hoursPerDay);
}

export function keepHoursOfDay(history: MetricHistory, hours: readonly number[] | undefined): MetricHistory {
  if (hours === undefined) return history;
  const isKept = ({ atMs }: { readonly atMs: number }): boolean =>
    hours.includes(Math.floor(atMs / hourMs) % hoursPerDay);
  return { ...history, series: history.series.map((one) => ({ ...one, points: one.points.filter(isKept) })) };
}
