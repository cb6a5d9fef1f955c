// Divides a period into cells of a minute to a week, each with the worst state that the cluster had in it.
import { getUtcOffsetMs, toInstantMs } from "../../../../contract/i18n/time-zone";
import type { TimeInterval } from "../../../../contract/model/history/event-history";
import type { PeriodSummary } from "../../../../contract/model/history/period";
import { sumOverlapMs } from "../../../../contract/logic/history/intervals";
import { type StripColour, type HealthSpan, listHealthSpans } from "../../../../contract/logic/history/health-spans";
import { isDowntime } from "../../../../contract/logic/service";

export const cellStates = [
  "ok",
  "watch",
  "planned",
  "slow",
  "degraded",
  "outage",
  "partly-known",
  "unmonitored",
] as const;
export type CellState = (typeof cellStates)[number];

const [minuteMs, hourMs, dayMs] = [60_000, 3_600_000, 86_400_000];
const stepsMs = [10_000, minuteMs, 5 * minuteMs, 15 * minuteMs, hourMs, 3 * hourMs, 6 * hourMs, dayMs, 7 * dayMs];
const maxCells = 60;
/** Counted from the epoch, weeks would begin on Thursday. */
const firstMondayMs = 4 * dayMs;

export interface CellGrid {
  readonly stepMs: number;
  /** They begin at round local times, apart from the first. */
  readonly cells: readonly TimeInterval[];
}

export function divideInterval({ fromMs, untilMs }: TimeInterval, timeZone: string): CellGrid {
  const stepMs = stepsMs.find((one) => (untilMs - fromMs) / one <= maxCells) ?? 14 * dayMs;
  const wallFromMs = fromMs + getUtcOffsetMs(fromMs, timeZone) - firstMondayMs;
  const cells: TimeInterval[] = [];
  let startMs = fromMs;
  for (let step = Math.floor(wallFromMs / stepMs) + 1; startMs < untilMs; step += 1) {
    const endMs = Math.min(untilMs, toInstantMs(step * stepMs + firstMondayMs, timeZone));
    // An hour is skipped when the clocks go forward.
    if (endMs <= startMs) continue;
    cells.push({ fromMs: startMs, untilMs: endMs });
    startMs = endMs;
  }
  return { stepMs, cells };
}

export function rateCells(period: PeriodSummary, { cells }: Pick<CellGrid, "cells">): CellState[] {
  const spans = listHealthSpans(period.levels);
  return cells.map((cell) => rateCell(period, spans, cell));
}

function rateCell(period: PeriodSummary, spans: readonly HealthSpan[], cell: TimeInterval): CellState {
  const { levels, planned, stops, others } = period;
  const lengthMs = cell.untilMs - cell.fromMs;
  const touches = ({ fromMs, untilMs }: TimeInterval): boolean =>
    fromMs < cell.untilMs && (untilMs > cell.fromMs || fromMs >= cell.fromMs);
  const own = spans.filter(touches);
  const measureMs = (level: StripColour): number =>
    sumOverlapMs(
      own.filter((one) => one.level === level),
      cell,
    );
  // A few slow polls do not colour a day.
  const notableMs = Math.min(5 * minuteMs, lengthMs / 10);
  const watchedMs = sumOverlapMs([...own, ...stops], cell);

  if (own.some(({ level }) => level === "critical")) return "outage";
  if (watchedMs === 0) return "unmonitored";
  if (others.some((one) => one.finding.level === "unknown" && touches(one))) return "partly-known";
  if (
    measureMs("degraded") >= notableMs ||
    levels.some((one) => isDowntime(one) && one.plannedWork == null && touches(one))
  )
    return "degraded";
  if (measureMs("slow") >= notableMs) return "slow";
  if (lengthMs - watchedMs + measureMs("unknown") >= notableMs) return "partly-known";
  if ([...planned, ...stops].some(touches)) return "planned";
  return measureMs("watch") + measureMs("degraded") + measureMs("slow") >= notableMs ? "watch" : "ok";
}
