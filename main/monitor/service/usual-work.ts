// Compares what a cluster's clients got done between two polls with what they got done in the minutes before.
import { sumBy } from "../../../contract/logic/activity";
import type { ActivitySpan } from "../../../contract/model/activity";
import type { FeltTime } from "../../../contract/model/health";
import { getServedPerSecond, getWrittenRowsPerSecond } from "../assess/activity/calm";

/** The work that succeeded between two readings, per second. */
export interface Work {
  readonly fromMs: number;
  readonly untilMs: number;
  readonly requests: number;
  /** Null if the servers do not count written rows. */
  readonly writtenRows: number | null;
}

/** Work with its share of the usual amount, from 0 to 1. */
export interface RatedWork extends Work {
  readonly share: number;
}

/** Work is lost if at most this share of it still succeeds. */
export const lostShare = 0.1;
/** Two minutes at the default interval. */
export const usualSampleCount = 24;

const minSampleCount = 6;
/** Less than this can be absent from a poll by chance. */
const minPerSecond = { requests: 1, writtenRows: 0.5 };
/** Work is steady if nine readings in ten have this share of its median. The pauses of a batch are no outage. */
const steadyShare = 0.25;
/** A server publishes its counts up to this much later than the requests. */
const publishDelayMs = 1_000;

export function sumWork(spans: readonly ActivitySpan[]): Work {
  const written = spans.flatMap((span) => getWrittenRowsPerSecond(span) ?? []);
  return {
    fromMs: Math.max(...spans.map(({ startMs }) => startMs)),
    untilMs: Math.max(...spans.map(({ startMs, observedMs }) => startMs + observedMs)),
    requests: sumBy(spans, getServedPerSecond),
    writtenRows: written.length === 0 ? null : sumBy(written, (rate) => rate),
  };
}

export function joinWork(earlier: Work, later: Work): Work {
  const weight = getLengthMs(earlier) / Math.max(1, getLengthMs(earlier) + getLengthMs(later));
  const mix = (one: number, other: number): number => one * weight + other * (1 - weight);
  return {
    fromMs: earlier.fromMs,
    untilMs: later.untilMs,
    requests: mix(earlier.requests, later.requests),
    writtenRows: later.writtenRows === null ? null : mix(earlier.writtenRows ?? 0, later.writtenRows),
  };
}

export function getLengthMs({ fromMs, untilMs }: Work): number {
  return untilMs - fromMs;
}

/** Rates the requests and the writes, and takes the worse. Without steady work, nothing can be missing. */
export function rateWork(work: Work, usual: readonly Work[]): RatedWork {
  const shares = (["requests", "writtenRows"] as const).map((measure) => {
    const rate = findSteadyRate(usual.flatMap((one) => one[measure] ?? []));
    return rate < minPerSecond[measure] ? 1 : (work[measure] ?? rate) / rate;
  });
  return { ...work, share: Math.min(1, ...shares) };
}

function findSteadyRate(rates: readonly number[]): number {
  const sorted = rates.toSorted((one, other) => one - other);
  const [low = 0, median = 0] = [sorted[Math.floor(sorted.length / 10)], sorted[Math.floor(sorted.length / 2)]];
  return sorted.length >= minSampleCount && low >= median * steadyShare ? median : 0;
}

/** The work stopped during the last reading that had some. Its share says about when. */
export function dateStart(before: RatedWork | null, lost: RatedWork): Pick<FeltTime, "fromMs" | "fromRange"> {
  if (before === null || before.untilMs < lost.fromMs) return { fromMs: lost.fromMs };
  const leftoverMs = lost.share * getLengthMs(lost);
  return {
    fromMs: Math.round(before.fromMs + before.share * getLengthMs(before) + leftoverMs),
    fromRange: { earliestMs: before.fromMs, latestMs: Math.round(before.untilMs + leftoverMs) },
  };
}

/** The work returned during the first reading that has some again. */
export function dateEnd(lost: RatedWork, after: RatedWork): Pick<FeltTime, "untilMs" | "untilRange"> {
  // The readings in between failed, or the server restarted, so the polls know better when it was back.
  if (lost.untilMs < after.fromMs) return { untilMs: lost.untilMs };
  const earlyMs = lost.share * getLengthMs(lost);
  return {
    untilMs: Math.round(after.untilMs - after.share * getLengthMs(after) - earlyMs),
    untilRange: { earliestMs: Math.round(after.fromMs - Math.max(earlyMs, publishDelayMs)), latestMs: after.untilMs },
  };
}

/** The work that a long reading has was done at its start and its end, in unknown parts. */
export function dateStall(work: RatedWork): FeltTime {
  const { fromMs, untilMs } = work;
  const servedMs = Math.round(work.share * getLengthMs(work));
  return {
    basis: "counters",
    fromMs: fromMs + Math.round(servedMs / 2),
    untilMs: untilMs - Math.round(servedMs / 2),
    fromRange: { earliestMs: fromMs, latestMs: fromMs + servedMs },
    untilRange: { earliestMs: untilMs - servedMs - publishDelayMs, latestMs: untilMs },
  };
}
