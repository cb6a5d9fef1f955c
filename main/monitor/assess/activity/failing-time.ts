// Dates failing requests by the counters of each poll. Their finding opens a minute later, and ends half a minute later.
import type { FeltTime } from "../../../../contract/model/health";

/** The failures that a server counted between two polls. */
export interface CountedFailures {
  readonly fromMs: number;
  readonly untilMs: number;
  readonly perSecond: number;
}

/** The readings are kept for this long, which covers the minute before a finding opens. */
export const failureMemoryMs = 120_000;

const riseFactor = 2;
/** The first failures can be too few to count for their step. */
const stepMs = 10_000;
/** Rare failures have stopped only when this many of them have stayed away. */
const minMissingCount = 5;

export function dateFailures(
  readings: readonly CountedFailures[],
  { sinceMs, usualPerSecond }: { readonly sinceMs: number; readonly usualPerSecond: number },
  earlier: FeltTime | undefined,
): FeltTime {
  const failing = readings.filter(
    (one) => one.untilMs > sinceMs - stepMs && one.perSecond > usualPerSecond * riseFactor,
  );
  const [first, last, newest] = [failing[0], failing.at(-1), readings.at(-1)];
  // Some failures are only in the log, which has no such edges.
  if (first === undefined || last === undefined || newest === undefined)
    return earlier ?? { basis: "counters", fromMs: sinceMs, untilMs: null };

  const rates = failing.map(({ perSecond }) => perSecond).sort((one, other) => one - other);
  const fullPerSecond = rates[Math.floor(rates.length / 2)] ?? first.perSecond;
  const getFailingMs = (one: CountedFailures): number =>
    Math.round(Math.min(1, one.perSecond / fullPerSecond) * (one.untilMs - one.fromMs));
  const toRange = ({ fromMs, untilMs }: CountedFailures) => ({ earliestMs: fromMs, latestMs: untilMs });
  const { fromMs, fromRange } = earlier ?? { fromMs: first.untilMs - getFailingMs(first), fromRange: toRange(first) };
  const begun = { basis: "counters", fromMs, ...(fromRange && { fromRange }) } as const;

  const hasStopped = ((newest.untilMs - last.untilMs) / 1_000) * fullPerSecond >= minMissingCount;
  if (!hasStopped) return { ...begun, untilMs: null };
  return { ...begun, untilMs: Math.max(fromMs, last.fromMs + getFailingMs(last)), untilRange: toRange(last) };
}
