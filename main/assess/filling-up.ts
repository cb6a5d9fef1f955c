import type { DayMean } from "../../contract/model/history";
import type { Detection, HealthRule } from "../engine/engine";
import { markedFigures, type Marked, type ShownFigures } from "./watched-figures";

const dayMs = 86_400_000;
/** What grows by day and shrinks by night, or all week until it is cleaned up, is no trend in fewer days. */
const leastDays = 4;
const horizonMs = 30 * dayMs;
const soonMs = 2 * dayMs;
/** So much of a day must have been read, or its mean is that of some hours alone. */
const leastOfDay = 0.5;

/** By series, its means over the last days. */
export type PastDays = ReadonlyMap<string, readonly DayMean[]>;

export interface Filling {
  readonly perDay: number;
  /** From now: by the middle of all slopes, and by their quartiles. */
  readonly inMs: number;
  readonly earliestMs: number;
  readonly latestMs: number;
}

/**
 * Pure. When something will be full if it goes on filling up as it did: the median of the slopes between the means of all days (Theil and Sen), which
 * one odd day does not move. Null where there is no steady growth, or it leads nowhere within a month.
 */
export function fillingOf(days: readonly DayMean[], usedRatio: number): Filling | null {
  const means = days
    .filter(({ coverage }) => coverage >= leastOfDay)
    .toSorted((one, other) => other.daysAgo - one.daysAgo);
  if (means.length < leastDays || isCleanedUp(means)) return null;
  const slopes = means
    .flatMap((one, at) => means.slice(at + 1).map((later) => (later.mean - one.mean) / (one.daysAgo - later.daysAgo)))
    .toSorted((one, other) => one - other);
  const at = (share: number): number => slopes[Math.round(share * (slopes.length - 1))] ?? 0;
  const [least, perDay, most] = [at(1 / 4), at(1 / 2), at(3 / 4)];
  if (least <= 0) return null;
  const left = Math.max(0, 1 - usedRatio);
  const inMs = (left / perDay) * dayMs;
  return inMs > horizonMs
    ? null
    : { perDay, inMs, earliestMs: (left / most) * dayMs, latestMs: (left / least) * dayMs };
}

/** Whatever frees at least half of what was filled will do so again. */
function isCleanedUp(means: readonly DayMean[]): boolean {
  const steps = means.slice(1).map(({ mean }, at) => mean - (means[at]?.mean ?? mean));
  const total = (sign: 1 | -1): number => steps.reduce((sum, one) => sum + Math.max(0, sign * one), 0);
  return total(-1) >= total(1) / 2;
}

/** Used shares of what has an end, as their engine says. */
export function fillingFigures(shown: ShownFigures): readonly Marked[] {
  return markedFigures(shown, ({ fillsUp }) => fillsUp === true);
}

interface Foretold {
  readonly of: Marked;
  readonly inMs: number;
  readonly detection: Detection;
}

function foretold(shown: ShownFigures, days: PastDays): readonly Foretold[] {
  return fillingFigures(shown).flatMap((of) => {
    const { series, subject, who, name, figure } = of;
    if (figure.state !== "known" || typeof figure.value !== "number") return [];
    const filling = fillingOf(days.get(series) ?? [], figure.value);
    if (filling === null) return [];
    const facts = { who, figure: name, ratio: figure.value, ...inWholeHours(filling) };
    const level = filling.inMs < soonMs ? "degraded" : "watch";
    return [{ of, inMs: filling.inMs, detection: { subject, facts, evidence: [figure.evidence], level } }];
  });
}

export interface Filled {
  readonly shown: ShownFigures;
  readonly days: PastDays;
}

export const fillingRules: readonly HealthRule<Filled>[] = [
  {
    code: "assess/DiskFilling",
    level: "watch",
    find: ({ shown, days }) =>
      foretold({ ...shown, members: [] }, days).map(({ detection }) => ({
        ...detection,
        facts: { ...detection.facts, node: detection.facts["who"] ?? "" },
      })),
  },
  {
    code: "assess/FillingUp",
    level: "watch",
    // Copies of the same data fill up alike: the one that is full first speaks for them.
    find: ({ shown, days }) => {
      const first = new Map<string, Foretold>();
      for (const one of foretold({ ...shown, nodes: [] }, days))
        if (one.inMs < (first.get(one.of.name)?.inMs ?? Infinity)) first.set(one.of.name, one);
      return [...first.values()].map(({ detection }) => detection);
    },
  },
];

/** More would claim to know it better. */
function inWholeHours({ perDay, ...times }: Filling): Omit<Filling, "perDay"> & { readonly perDay: number } {
  const unitMs = times.inMs < 2 * soonMs ? 3_600_000 : dayMs;
  const rounded = (ms: number): number => Math.max(1, Math.round(ms / unitMs)) * unitMs;
  return {
    perDay,
    inMs: rounded(times.inMs),
    earliestMs: rounded(times.earliestMs),
    latestMs: rounded(times.latestMs),
  };
}
