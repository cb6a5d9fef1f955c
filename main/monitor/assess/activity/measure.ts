// Turns a server's cumulative readings into the span between two polls.
import { getOperationKey, rankBy, sumBy, tableCounters } from "../../../../contract/logic/activity";
import type {
  ActivitySpan,
  FailureCount,
  OperationRow,
  ProgramUsage,
  SessionRow,
  TableRow,
} from "../../../../contract/model/activity";
import {
  longStatementMs,
  type ActiveSessions,
  type HostActivity,
  type ObjectCatalogue,
  type OperationCounters,
  type RequestCounters,
  type ServerActivity,
} from "../../../engines/api/activity";
import type { Reading, ValueReading } from "../../../remote/probe/probe";

/** The last value of each part. A reading that fails leaves the earlier one, so that no work is lost. */
export interface Meter {
  readonly counters: ValueReading<RequestCounters>;
  readonly operations: readonly (ValueReading<OperationCounters> | undefined)[];
  readonly catalogue: ValueReading<ObjectCatalogue> | undefined;
  /** Evenkeel's requests that the counters did not show yet. PostgreSQL publishes a session's counts up to ten seconds late. */
  readonly ownRequestsDue: number;
  readonly connectionCount: number | undefined;
  readonly deniedLoginCount: number | undefined;
}

export interface Measurement {
  readonly meter: Meter | null;
  /** Null after the first reading, a restart or a gap, and if the counters were not read again. */
  readonly span: ActivitySpan | null;
}

/** More than both of these is a miscount, and would hide the clients' requests. */
const maxOwnRequestsDue = { count: 50, sentWithinMs: 10_000 };
const noRequests: RequestCounters = { requests: 0, busyMs: 0, failures: [], cache: { reads: 0, misses: 0 } };

/** `maxGapMs` is the longest time between two readings that counts as observed. */
export function measure(
  before: Meter | null,
  server: ServerActivity,
  host: HostActivity | undefined,
  maxGapMs: number,
): Measurement {
  const { counters } = server;
  if (counters.kind !== "value" || counters.evidence.takenAt === before?.counters.evidence.takenAt)
    return { meter: before, span: null };
  const meter: Meter = {
    counters,
    operations: (server.operations ?? []).map((reading, at) => keepValue(reading, before?.operations[at])),
    catalogue: keepValue(server.catalogue, before?.catalogue),
    ownRequestsDue: 0,
    connectionCount: server.connectionCount,
    deniedLoginCount: server.deniedLoginCount,
  };
  if (before === null || !isContinuous(before.counters, counters, maxGapMs)) return { meter, span: null };

  const startMs = before.counters.evidence.takenAt;
  const observedMs = counters.evidence.takenAt - startMs;
  const earlier = counters.value.isRecent ? noRequests : before.counters.value;
  const counted = counters.value.requests - earlier.requests;
  const own = server.countsOwnRequests ? countOwnRequests(before, counters) : 0;
  const requests = Math.max(0, counted - own);
  const span: ActivitySpan = {
    startMs,
    observedMs,
    requests,
    responseMs: counters.evidence.tookMs,
    connections: subtract(before.connectionCount, meter.connectionCount) ?? undefined,
    refusedLogins: subtract(before.deniedLoginCount, meter.deniedLoginCount) ?? undefined,
    ...subtractCounters(earlier, counters.value),
    ...weighSample(server, startMs, observedMs),
    ...subtractTables(before.catalogue, meter.catalogue),
    operations: meter.operations.flatMap((now, at) => subtractOperations(before.operations[at], now)),
    programs: listPrograms(server, host),
    troubles: [],
  };
  const ownFailures =
    server.countsOwnRequests && subtract(before.counters.evidence.ownFailures, counters.evidence.ownFailures);
  const sentPerMs = (own - before.ownRequestsDue) / observedMs;
  const maxDue = Math.max(maxOwnRequestsDue.count, Math.round(sentPerMs * maxOwnRequestsDue.sentWithinMs));
  return {
    meter: { ...meter, ownRequestsDue: Math.min(maxDue, Math.max(0, own - counted)) },
    span: addStuckRequests(removeOwnFailures(removeOwnTime(span, counted), ownFailures ?? 0), server),
  };
}

/**
 * Without a sample of the sessions, the mean time alone says whether clients wait. Evenkeel's own requests must leave it
 * with their share, or a canary's time would fall on the few clients of a quiet server.
 */
function removeOwnTime(span: ActivitySpan, countedRequests: number): ActivitySpan {
  if (span.sampledMs > 0 || span.busyMs === null || countedRequests <= 0) return span;
  return { ...span, busyMs: (span.busyMs * (span.requests ?? 0)) / countedRequests };
}

/** They matter only on a quiet server, where they are the most frequent kind. */
function removeOwnFailures(span: ActivitySpan, ownCount: number): ActivitySpan {
  const [main, ...others] = rankBy(span.failures ?? [], ({ count }) => count);
  if (main === undefined || ownCount === 0) return span;
  return { ...span, failures: main.count > ownCount ? [{ ...main, count: main.count - ownCount }, ...others] : others };
}

/** A stuck session is taken to send as many requests as any other. One that has just failed, and will roll back, is counted already. */
function addStuckRequests(span: ActivitySpan, { sessions }: ServerActivity): ActivitySpan {
  const stuck = sessions?.kind === "value" ? sessions.value.stuck : undefined;
  if (stuck === undefined || stuck.count === 0) return span;
  const [requests, failures] = [span.requests ?? 0, span.failures ?? []];
  const perSession = Math.max(1, requests / Math.max(1, stuck.otherCount));
  const count = Math.round(stuck.count * perSession) - sumBy(failures, (one) => one.count);
  return count <= 0
    ? span
    : { ...span, requests: requests + count, failures: [...failures, { kind: stuck.kind, count }] };
}

function keepValue<T>(now: Reading<T> | undefined, before: ValueReading<T> | undefined): ValueReading<T> | undefined {
  return now?.kind === "value" ? now : before;
}

function isContinuous(before: Meter["counters"], now: Meter["counters"], maxGapMs: number): boolean {
  const elapsedMs = now.evidence.takenAt - before.evidence.takenAt;
  if (elapsedMs <= 0 || elapsedMs > maxGapMs || now.value.hasGap === true) return false;
  return now.value.epoch === before.value.epoch && (now.value.isRecent ?? now.value.requests >= before.value.requests);
}

function countOwnRequests(before: Meter, { evidence }: Meter["counters"]): number {
  return before.ownRequestsDue + (subtract(before.counters.evidence.ownRequests, evidence.ownRequests) ?? 0);
}

function subtract(before: number | null | undefined, now: number | null | undefined): number | null {
  return before == null || now == null ? null : Math.max(0, now - before);
}

function subtractCounters(
  before: RequestCounters,
  now: RequestCounters,
): Pick<ActivitySpan, "busyMs" | "failures" | "cache" | "writtenRows"> {
  const failures = now.recent?.failures ?? subtractFailures(before.failures, now.failures);
  const reads = subtract(before.cache?.reads, now.cache?.reads);
  const misses = subtract(before.cache?.misses, now.cache?.misses);
  return {
    busyMs: now.recent?.busyMs ?? subtract(before.busyMs, now.busyMs),
    writtenRows: now.recent?.writtenRows ?? subtract(before.writtenRows, now.writtenRows) ?? undefined,
    failures: failures && failures.filter(({ count }) => count > 0),
    ...(reads !== null && misses !== null && { cache: { reads, misses } }),
  };
}

function subtractFailures(
  before: RequestCounters["failures"],
  now: RequestCounters["failures"],
): FailureCount[] | null {
  if (before === null || now === null) return null;
  return now.map((one) => ({ ...one, count: one.count - (before.find(({ kind }) => kind === one.kind)?.count ?? 0) }));
}

function weighSample(
  { sessions }: ServerActivity,
  startMs: number,
  observedMs: number,
): Pick<ActivitySpan, "sampledMs" | "sampleCount" | "sessions" | "clients" | "latencies" | "sightedRequests"> {
  if (sessions?.kind !== "value") return { sampledMs: 0, sampleCount: 0, sessions: [], clients: [] };
  const { active, clients, latencies, justFinishedCount } = sessions.value;
  // An engine reuses an empty sample while its server is idle.
  const isReused = sessions.evidence.takenAt < startMs;
  return {
    sampledMs: observedMs,
    sampleCount: 1,
    sessions: active.map((group) => toSessionRow(group, observedMs)),
    clients: [...clients],
    ...(justFinishedCount !== undefined && !isReused && { sightedRequests: (justFinishedCount * observedMs) / 1_000 }),
    latencies: isReused ? latencies && [] : latencies?.map((one) => ({ ...one, sampleCount: 1 })),
  };
}

function toSessionRow(
  { what, client, wait, count, blockedBy, isInsert, longestMs = 0, meanMs }: ActiveSessions,
  observedMs: number,
): SessionRow {
  return {
    what,
    client,
    wait,
    activeMs: count * observedMs,
    seenCount: count,
    ...(meanMs !== undefined && { ageMs: count * meanMs }),
    ...(blockedBy !== undefined && { blockedBy }),
    ...(isInsert === true && { isInsert }),
    ...(longestMs >= longStatementMs && { isLong: true }),
  };
}

function subtractOperations(
  before: ValueReading<OperationCounters> | undefined,
  now: ValueReading<OperationCounters> | undefined,
): OperationRow[] {
  if (now === undefined || now.evidence.takenAt === before?.evidence.takenAt) return [];
  if (now.value.isRecent) return [...now.value.rows];
  if (before === undefined) return [];
  const earlierRows = new Map(before.value.rows.map((row) => [getOperationKey(row), row]));
  const unlisted = before.value.isComplete ? { requests: 0, busyMs: 0, failed: 0 } : undefined;
  return now.value.rows.flatMap((row) => {
    const earlier = earlierRows.get(getOperationKey(row)) ?? unlisted;
    if (earlier === undefined || row.requests < earlier.requests) return [];
    const requests = row.requests - earlier.requests;
    const failed = subtract(earlier.failed, row.failed) ?? undefined;
    if (requests === 0 && !failed) return [];
    return { kind: row.kind, name: row.name, requests, busyMs: subtract(earlier.busyMs, row.busyMs), failed };
  });
}

function subtractTables(
  before: Meter["catalogue"],
  now: Meter["catalogue"],
): Pick<ActivitySpan, "tables" | "tablesMs"> {
  if (before === undefined || now === undefined || now.evidence.takenAt <= before.evidence.takenAt)
    return { tables: [] };
  const earlierTables = new Map(before.value.tables.map((table) => [table.name, table]));
  const tables = now.value.tables.flatMap((table) => {
    const earlier = earlierTables.get(table.name);
    const row: TableRow = { name: table.name, liveRows: table.liveRows, deadRows: table.deadRows };
    for (const counter of tableCounters) row[counter] = subtract(earlier?.[counter], table[counter]) ?? undefined;
    return tableCounters.some((counter) => (row[counter] ?? 0) > 0) ? [row] : [];
  });
  return { tables, tablesMs: now.evidence.takenAt - before.evidence.takenAt };
}

function listPrograms({ programs: own }: ServerActivity, host: HostActivity | undefined): ProgramUsage[] {
  if (host?.programs.kind !== "value") return [];
  return host.programs.value.map((usage) => (own.includes(usage.program ?? "") ? { ...usage, isServer: true } : usage));
}
