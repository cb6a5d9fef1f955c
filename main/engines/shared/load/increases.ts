// For engines whose activity cannot be given as cumulative counters: servers that keep means, and objects that move.
import { createMessage } from "../../../../contract/i18n/message";
import type { FailureCount, OperationKind } from "../../../../contract/model/activity";
import type { Reading } from "../../../remote/probe/probe";
import { convertReading, type OperationCounters, type RequestCounters } from "../../api/activity";

export type Counts = ReadonlyMap<string, number>;
export type OperationWork = OperationCounters["rows"][number];

/** What a server did between two readings. The rows divide its requests among them. */
export interface WorkIncrease {
  readonly rows: readonly OperationWork[];
  readonly failures: readonly FailureCount[] | null;
  readonly isTimed: boolean;
}

/** A cumulative count, with the mean time in the server's latest interval. */
export interface TimedCount {
  readonly count: number;
  readonly meanMs: number;
}

const maxRows = 200;

/** `compare` returns null if the readings are not comparable, as after a restart. */
export function compareReadings<T, U>(
  before: Reading<T> | undefined,
  now: Reading<T>,
  compare: (earlier: T, later: T, elapsedMs: number) => U | null,
): Reading<U> {
  if (now.kind !== "value") return now;
  const elapsedMs = now.evidence.takenAt - (before?.evidence.takenAt ?? 0);
  const value = before?.kind === "value" && elapsedMs > 0 ? compare(before.value, now.value, elapsedMs) : null;
  if (value !== null) return { ...now, value };
  return { kind: "not-there", reason: createMessage("probe/needs-two-readings"), evidence: now.evidence };
}

/** Selects a part of a reading that the server may not report. */
export function selectPart<T, U>(reading: Reading<T>, select: (value: T) => U | null | undefined): Reading<U> {
  if (reading.kind !== "value") return reading;
  const value = select(reading.value);
  if (value != null) return { ...reading, value };
  return { kind: "not-there", reason: createMessage("probe/not-told"), evidence: reading.evidence };
}

export function sumOver<T>(all: readonly T[], pick: (one: T) => number): number {
  return all.reduce((sum, one) => sum + pick(one), 0);
}

/** A server registers an error's counter when it first occurs, so a new one counts from zero. */
export function listNewFailures(before: Counts, now: Counts, deliberate: readonly string[] = []): FailureCount[] {
  return [...now]
    .map(([kind, count]) => ({ kind, count: count - (before.get(kind) ?? 0) }))
    .filter(({ count }) => count > 0)
    .map((one) => (deliberate.includes(one.kind) ? { ...one, mayBeDeliberate: true } : one));
}

/** Weights each command's latest mean with its new calls. */
export function listTimedCommands(
  before: ReadonlyMap<string, TimedCount>,
  now: ReadonlyMap<string, TimedCount>,
): OperationWork[] {
  return [...now].flatMap(([name, { count, meanMs }]) => {
    const requests = count - (before.get(name)?.count ?? 0);
    return requests > 0 ? { kind: "command" as const, name, requests, busyMs: requests * meanMs } : [];
  });
}

/** Sums the growth of partitions or regions by their owner. One that has just moved here brings its count, and is left out. */
export function sumGrowthByOwner(
  kind: OperationKind,
  before: Counts,
  now: Counts,
  getOwner: (part: string) => string,
): OperationWork[] {
  const sums = new Map<string, number>();
  for (const [part, count] of now) {
    const growth = count - (before.get(part) ?? count);
    if (growth > 0) sums.set(getOwner(part), (sums.get(getOwner(part)) ?? 0) + growth);
  }
  return [...sums].map(([name, requests]) => ({ kind, name, requests, busyMs: null }));
}

export function toOperationIncrease(rows: readonly OperationWork[]): OperationCounters {
  const heaviestFirst = rows
    .filter(({ requests }) => requests > 0)
    .toSorted((one, other) => (other.busyMs ?? 0) - (one.busyMs ?? 0) || other.requests - one.requests);
  return { rows: heaviestFirst.slice(0, maxRows), isComplete: heaviestFirst.length <= maxRows, isRecent: true };
}

/** Returns the `counters` and `operations` of a server's activity. */
export function describeIncrease(
  work: Reading<WorkIncrease>,
  ...otherOperations: readonly Reading<readonly OperationWork[]>[]
): { counters: Reading<RequestCounters>; operations: Reading<OperationCounters>[] } {
  return {
    counters: convertReading(work, ({ rows, failures, isTimed }) => ({
      // A server may refuse a request before it counts it.
      requests: Math.max(
        sumOver(rows, ({ requests }) => requests),
        sumOver(failures ?? [], ({ count }) => count),
      ),
      busyMs: isTimed ? sumOver(rows, ({ busyMs }) => busyMs ?? 0) : null,
      failures,
      isRecent: true,
    })),
    operations: [convertReading(work, ({ rows }) => rows), ...otherOperations].map((one) =>
      convertReading(one, toOperationIncrease),
    ),
  };
}
