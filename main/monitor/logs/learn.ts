// Adds the lines of one read to what is remembered of a server's log.
import { isUsualAt } from "../../../contract/logic/log-memory";
import type { EntryGroup } from "../../../contract/logic/log-patterns";
import type { ErrorSeries, KnownPattern, LogMemory } from "../../../contract/model/log-patterns";
import type { LogLine } from "../../../contract/model/logs";
import { findPeakPerMinute, isUncountedClientError, measureClientErrors } from "./client-errors";

type Learnt = Pick<LogMemory, "patterns" | "errors">;

export interface LogRead {
  readonly groups: readonly EntryGroup<LogLine>[];
  readonly readAtMs: number;
  /** The time up to which the log had been read. It is `readAtMs` at the first look. */
  readonly sinceMs: number;
  /** True if the read continued from a cursor, so that all its lines are later than `sinceMs`, whatever time they state. */
  readonly isAppended: boolean;
}

export const maxPatterns = 1_000;
const maxSeries = 50;
const maxMoments = 12;
const burstMs = 5_000;
/** An error that returns after a longer pause begins a new series. */
export const maxPauseMs = 30 * 60_000;
/** The errors of clients count only while they are frequent, so a shorter pause ends their series. */
const maxClientPauseMs = 120_000;

export function learnPatterns(memory: Learnt, read: LogRead): Learnt {
  const patterns = new Map(memory.patterns.map((one) => [one.id, one]));
  const errors = new Map(memory.errors.map((one) => [one.id, one]));
  for (const group of read.groups) {
    const { earlierMs, laterMs } = splitTimes(group, read);
    const before = patterns.get(group.id) ?? rememberEarlier(group, earlierMs);
    const known = addTimes(before, group, laterMs);
    if (known === undefined) continue;
    patterns.set(group.id, known);
    if (laterMs.length === 0) continue;
    const clients = measureClientErrors(group, known, laterMs, read.readAtMs - read.sinceMs);
    if (clients !== null || (group.kind === "error" && known.isUsual === undefined))
      errors.set(group.id, { ...extendSeries(errors.get(group.id), group, laterMs), ...(clients && { clients }) });
  }
  const current = [...errors.values()].filter((one) => read.readAtMs - getLastMomentMs(one) <= maxPauseMs);
  return { patterns: selectKept([...patterns.values()]), errors: selectKeptSeries(current) };
}

export function getLastMomentMs({ momentsMs, onsetAtMs }: ErrorSeries): number {
  return momentsMs.at(-1) ?? onsetAtMs;
}

/** A server may log in another time zone than its host's, so the times of the reads bound those of appended lines. */
function splitTimes(
  { entries }: EntryGroup<LogLine>,
  { readAtMs, sinceMs, isAppended }: LogRead,
): { earlierMs: readonly number[]; laterMs: readonly number[] } {
  const times = entries.map(([{ at }]) => Math.min(at ?? (isAppended ? readAtMs : sinceMs), readAtMs));
  if (isAppended) return { earlierMs: [], laterMs: times.map((atMs) => Math.max(atMs, sinceMs)) };
  return { earlierMs: times.filter((atMs) => atMs <= sinceMs), laterMs: times.filter((atMs) => atMs > sinceMs) };
}

/** What a log held before Evenkeel followed it is usual. */
function rememberEarlier(group: EntryGroup<LogLine>, timesMs: readonly number[]): KnownPattern | undefined {
  if (timesMs.length === 0) return undefined;
  const rate = isUncountedClientError(group) && { usualPerMinute: findPeakPerMinute(timesMs) };
  return { id: group.id, firstAtMs: Math.min(...timesMs), lastAtMs: Math.max(...timesMs), isUsual: true, ...rate };
}

function addTimes(
  known: KnownPattern | undefined,
  { id, failsRequests }: EntryGroup<LogLine>,
  timesMs: readonly number[],
): KnownPattern | undefined {
  if (timesMs.length === 0) return known;
  const firstAtMs = Math.min(...timesMs);
  const lastAtMs = Math.max(...timesMs);
  if (known === undefined) return { id, firstAtMs, lastAtMs };
  return { ...known, lastAtMs, isUsual: isUsualAt(known, failsRequests, firstAtMs) ? true : undefined };
}

function extendSeries(
  last: ErrorSeries | undefined,
  group: EntryGroup<LogLine>,
  timesMs: readonly number[],
): ErrorSeries {
  const firstAtMs = Math.min(...timesMs);
  const limitMs = last?.clients === undefined ? maxPauseMs : maxClientPauseMs;
  const series =
    last !== undefined && firstAtMs - getLastMomentMs(last) <= limitMs ? last : beginSeries(group, firstAtMs);
  const momentsMs = [...series.momentsMs];
  let { longestPauseMs } = series;
  for (const atMs of timesMs) {
    const pauseMs = atMs - (momentsMs.at(-1) ?? atMs);
    if (pauseMs < burstMs) continue;
    momentsMs.push(atMs);
    longestPauseMs = Math.max(longestPauseMs, pauseMs);
  }
  return { ...series, count: series.count + timesMs.length, momentsMs: momentsMs.slice(-maxMoments), longestPauseMs };
}

function beginSeries(group: EntryGroup<LogLine>, onsetAtMs: number): ErrorSeries {
  const { id, summary, severity, explanation, failsRequests } = group;
  const start = { onsetAtMs, count: 0, momentsMs: [onsetAtMs], longestPauseMs: 0, raised: null };
  return { id, summary, severity, explanation, failsRequests, ...start };
}

/** A flood of lines that are each unlike the others must not displace what is usual. */
function selectKept(patterns: KnownPattern[]): KnownPattern[] {
  if (patterns.length <= maxPatterns) return patterns;
  const recurs = ({ firstAtMs, lastAtMs }: KnownPattern): number => Number(lastAtMs > firstAtMs);
  return patterns
    .toSorted((one, other) => recurs(other) - recurs(one) || other.lastAtMs - one.lastAtMs)
    .slice(0, maxPatterns);
}

function selectKeptSeries(all: readonly ErrorSeries[]): ErrorSeries[] {
  const rank = ({ raised, momentsMs }: ErrorSeries): number => (raised === null ? momentsMs.length : maxMoments + 1);
  return all.toSorted((one, other) => rank(other) - rank(one) || other.onsetAtMs - one.onsetAtMs).slice(0, maxSeries);
}
