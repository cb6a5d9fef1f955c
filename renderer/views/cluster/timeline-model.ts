import type { Assessment } from "../../../contract/model/assessment";
import type { Unit } from "../../../contract/model/figure";
import type { Level } from "../../../contract/model/health";
import type { History } from "../../../contract/model/history";
import { bySeverity } from "../../../contract/logic/level";
import { listMetrics } from "../../../contract/logic/metrics";
import { dateFormat } from "../../../contract/i18n/format";
import type { Language } from "../../../contract/i18n/message";
import type { Span } from "../../charts/history-model";
import { clockTime } from "../../charts/time-model";

/** The metric that represents a cluster's workload, with the series that are summed to compute it. */
export interface Load {
  readonly figure: string;
  readonly unit: Unit;
  readonly series: readonly string[];
}

/** Workload metrics in order of preference: a request rate, then a count of connections or containers, then CPU. */
const workMetrics = [/\.(?:commandRate|requests|commits|messages)$/, /\.(?:connections|containers)$/, /\.cpu$/];
/** One history request carries at most 200 series. */
const maxLoadSeries = 199;

/**
 * Selects the cluster's workload metric, or returns null if there is none. Metrics with too many series are skipped,
 * because a partial sum would be misleading.
 */
export function loadOf(assessment: Assessment): Load | null {
  const metrics = listMetrics(assessment).filter(
    ({ group, lines }) => (group === "servers" || group === "hosts") && lines.length <= maxLoadSeries,
  );
  const [first] = workMetrics.flatMap((pattern) => metrics.filter(({ id }) => pattern.test(id)));
  if (first === undefined) return null;
  return { figure: first.labels[0] ?? "", unit: first.unit, series: first.lines.map(({ series }) => series) };
}

export interface LoadPoint {
  readonly atMs: number;
  readonly value: number;
}

/**
 * Returns the sum over all members for each time step, or the mean if the metric is a ratio. Steps without data are
 * omitted.
 */
export function loadPoints(history: History, { series, unit }: Load): readonly LoadPoint[] {
  const steps = new Map<number, { sum: number; count: number }>();
  for (const one of history.series) {
    if (!series.includes(one.series)) continue;
    for (const { atMs, mean } of one.points) {
      const at = Math.floor(atMs / history.stepMs) * history.stepMs;
      const step = steps.get(at) ?? { sum: 0, count: 0 };
      steps.set(at, { sum: step.sum + mean, count: step.count + 1 });
    }
  }
  return [...steps]
    .sort(([one], [other]) => one - other)
    .map(([atMs, { sum, count }]) => ({ atMs, value: unit === "ratio" ? sum / count : sum }));
}

const dayMs = 86_400_000;
const tickStepsMs = [60_000, 300_000, 600_000, 1_800_000, 3_600_000, 14_400_000];
const tickStepMs = ({ fromMs, untilMs }: Span): number =>
  tickStepsMs.find((one) => (untilMs - fromMs) / one <= 8) ?? dayMs;

/** Returns up to eight axis ticks at round local times. */
export function ticksOf(whole: Span): readonly number[] {
  const { fromMs, untilMs } = whole;
  const stepMs = tickStepMs(whole);
  const shiftMs = new Date(untilMs).getTimezoneOffset() * 60_000;
  const first = Math.ceil((fromMs - shiftMs) / stepMs) * stepMs + shiftMs;
  return Array.from({ length: Math.max(0, Math.ceil((untilMs - first) / stepMs)) }, (_, at) => first + at * stepMs);
}

/** Formats an axis tick in local time. Midnight is shown as the date. */
export function tickText(atMs: number, whole: Span, language: Language): string {
  const date = new Date(atMs);
  const isDay = tickStepMs(whole) === dayMs || (date.getHours() === 0 && date.getMinutes() === 0);
  return isDay
    ? dateFormat(language, { day: "numeric", month: "short" }).format(date)
    : clockTime(atMs, atMs, language, false);
}

/** An event marker on the time axis. */
export interface Mark {
  readonly atMs: number;
  readonly text: string;
  readonly level: Level;
}

export interface PlacedMark extends Mark {
  readonly x: number;
  /** The marker's label and the side of the line on which it is drawn. Null if there is no room for a label. */
  readonly name: { readonly text: string; readonly side: "left" | "right" } | null;
}

const letter = 6.2;
const wideLetter = 12;
const besideMark = 8;
const mostLetters = 44;
const mostMarks = 24;

/**
 * Positions the markers from left to right. The most severe get labels first, and no label overlaps another label or a
 * labelled marker.
 */
export function placedMarks(marks: readonly Mark[], whole: Span, width: number): readonly PlacedMark[] {
  const x = ({ atMs }: Mark): number => ((atMs - whole.fromMs) / (whole.untilMs - whole.fromMs)) * width;
  const taken: { from: number; until: number }[] = [];
  return marks
    .filter(({ atMs }) => atMs > whole.fromMs && atMs < whole.untilMs)
    .toSorted((one, other) => bySeverity(one.level, other.level) || other.atMs - one.atMs)
    .slice(0, mostMarks)
    .map((mark): PlacedMark => {
      const at = x(mark);
      const text = mark.text.length > mostLetters ? `${mark.text.slice(0, mostLetters - 1)}…` : mark.text;
      const length = besideMark + widthOf(text);
      const places = [
        { side: "right", from: at - besideMark, until: at + length },
        { side: "left", from: at - length, until: at + besideMark },
      ] as const;
      const place = places.find(
        ({ from, until }) =>
          from >= -besideMark && until <= width && taken.every((one) => one.until <= from || one.from >= until),
      );
      if (place === undefined) return { ...mark, x: at, name: null };
      taken.push(place);
      return { ...mark, x: at, name: { text, side: place.side } };
    })
    .sort((one, other) => one.x - other.x);
}

function widthOf(text: string): number {
  const wide = text.match(/[\u2e80-\uffff]/g)?.length ?? 0;
  return wide * wideLetter + (text.length - wide) * letter;
}
