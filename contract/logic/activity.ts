// Arithmetic on spans of activity.
import type {
  ActivitySpan,
  ClientLatency,
  FailureCount,
  OperationRow,
  ProgramUsage,
  SessionRow,
  TableRow,
} from "../model/activity";
import { groupBy } from "./lists";

type Group<T> = readonly [T, ...T[]];

const maxRows = 20;
const maxClients = 100;

export function sumBy<T>(all: readonly T[], getAmount: (one: T) => number): number {
  return all.reduce((sum, one) => sum + getAmount(one), 0);
}

export function rankBy<T>(all: readonly T[], getWeight: (one: T) => number): T[] {
  return all.toSorted((one, other) => getWeight(other) - getWeight(one));
}

function sumKnown<T>(all: readonly T[], getAmount: (one: T) => number | null | undefined): number | null {
  return all.some((one) => getAmount(one) != null) ? sumBy(all, (one) => getAmount(one) ?? 0) : null;
}

function sumIfAllKnown<T>(all: readonly T[], getAmount: (one: T) => number | undefined): number | undefined {
  return all.every((one) => getAmount(one) !== undefined) ? (sumKnown(all, getAmount) ?? undefined) : undefined;
}

export function getRequestsPerSecond({ requests, observedMs }: ActivitySpan): number | null {
  return requests === null || observedMs === 0 ? null : (requests * 1_000) / observedMs;
}

/** Returns the mean number of active sessions, or of those that match. */
export function getActiveSessions(
  span: ActivitySpan,
  matches: (row: SessionRow) => boolean = () => true,
): number | null {
  return span.sampledMs === 0
    ? null
    : sumBy(span.sessions, (row) => (matches(row) ? row.activeMs : 0)) / span.sampledMs;
}

/** Returns `orders` for `shop.public."Orders"`, as `listStatementWords` lists it. */
export function getBareTableName(table: string): string {
  return table
    .slice(table.lastIndexOf(".") + 1)
    .replaceAll(/["`]/g, "")
    .toLowerCase();
}

/** Lists the names and keywords in a statement's shape, in lower case. */
export function listStatementWords(shape: string): string[] {
  return [...new Set(shape.toLowerCase().match(/[\p{L}\p{N}_$]+/gu))];
}

/** Adds up spans of one server, oldest first. */
export function mergeSpans(spans: readonly ActivitySpan[]): ActivitySpan {
  const caches = spans.flatMap(({ cache }) => cache ?? []);
  const cause = spans.findLast((one) => one.cause !== undefined)?.cause;
  const hasFailures = spans.some(({ failures }) => failures !== null);
  return {
    startMs: spans[0]?.startMs ?? 0,
    observedMs: sumBy(spans, (one) => one.observedMs),
    sampledMs: sumBy(spans, (one) => one.sampledMs),
    sampleCount: sumBy(spans, (one) => one.sampleCount),
    requests: sumKnown(spans, (one) => one.requests),
    busyMs: sumKnown(spans, (one) => one.busyMs),
    writtenRows: sumIfAllKnown(spans, (one) => one.writtenRows),
    connections: sumKnown(spans, (one) => one.connections) ?? undefined,
    refusedLogins: sumKnown(spans, (one) => one.refusedLogins) ?? undefined,
    sightedRequests: sumKnown(spans, (one) => one.sightedRequests) ?? undefined,
    responseMs: mergeResponseTimes(spans),
    failures: hasFailures ? mergeFailures(spans.flatMap((one) => one.failures ?? [])) : null,
    ...(caches.length > 0 && {
      cache: { reads: sumBy(caches, (one) => one.reads), misses: sumBy(caches, (one) => one.misses) },
    }),
    sessions: mergeSessions(spans.flatMap((one) => one.sessions)),
    operations: mergeOperations(spans.flatMap((one) => one.operations)),
    tables: mergeTables(spans.flatMap((one) => one.tables)),
    tablesMs: sumBy(spans, (one) => one.tablesMs ?? 0),
    programs: mergePrograms(spans.filter(({ programs }) => programs.length > 0)),
    clients: [...new Set(spans.flatMap((one) => one.clients))],
    ...(spans.some(({ latencies }) => latencies) && {
      latencies: mergeLatencies(spans.flatMap((one) => one.latencies ?? [])),
    }),
    troubles: [...new Set(spans.flatMap((one) => one.troubles))],
    ...(cause && { cause }),
  };
}

function mergeFailures(rows: readonly FailureCount[]): FailureCount[] {
  return groupBy(rows, ({ kind }) => kind).map((same) => ({ ...same[0], count: sumBy(same, (one) => one.count) }));
}

function mergeSessions(rows: readonly SessionRow[]): SessionRow[] {
  const getKey = (row: SessionRow): string =>
    [row.what, row.client, row.wait, row.blockedBy, row.isInsert, row.isLong, row.isRemainder].join("\0");
  return groupBy(rows, getKey).map((same) => ({
    ...same[0],
    activeMs: sumBy(same, (one) => one.activeMs),
    seenCount: sumBy(same, (one) => one.seenCount),
    ageMs: sumIfAllKnown(same, (one) => one.ageMs),
  }));
}

export function getOperationKey({ kind, name }: OperationRow): string {
  return name === null ? kind : `${kind} ${name}`;
}

function mergeOperations(rows: readonly OperationRow[]): OperationRow[] {
  return groupBy(rows, getOperationKey).map((same) => ({
    ...same[0],
    requests: sumBy(same, (one) => one.requests),
    busyMs: sumKnown(same, (one) => one.busyMs),
    failed: sumKnown(same, (one) => one.failed) ?? undefined,
  }));
}

export const tableCounters = ["fullScans", "scannedRows", "writtenRows", "deletedRows"] as const;

function mergeTables(rows: readonly TableRow[]): TableRow[] {
  return groupBy(rows, ({ name }) => name).map((same) => {
    const merged = { ...same[0], ...same.at(-1) };
    for (const counter of tableCounters) merged[counter] = sumKnown(same, (one) => one[counter]) ?? undefined;
    return merged;
  });
}

/** The geometric mean keeps one stalled sample from standing for the whole span. */
function mergeLatencies(rows: readonly ClientLatency[]): ClientLatency[] {
  return groupBy(rows, ({ client }) => client).map((same) => {
    const sampleCount = sumBy(same, (one) => one.sampleCount);
    const logSum = sumBy(same, (one) => Math.log(Math.max(0.001, one.typicalMs)) * one.sampleCount);
    return { client: same[0].client, sampleCount, typicalMs: Math.exp(logSum / sampleCount) };
  });
}

export function mergeResponseTimes(all: readonly ActivitySpan[]): number | undefined {
  const spans = all.filter(({ responseMs }) => responseMs !== undefined);
  const logSum = sumBy(spans, ({ responseMs = 0, observedMs }) => Math.log(Math.max(0.001, responseMs)) * observedMs);
  return spans.length === 0 ? undefined : Math.exp(logSum / sumBy(spans, (one) => one.observedMs));
}

function mergePrograms(spans: readonly ActivitySpan[]): ProgramUsage[] {
  const totalMs = sumBy(spans, (one) => one.observedMs);
  const rows = spans.flatMap(({ programs, observedMs }) =>
    programs.map((usage) => ({ usage, share: observedMs / totalMs })),
  );
  const average = (same: Group<(typeof rows)[number]>, field: "cpuCores" | "diskBytesPerSecond" | "memoryBytes") =>
    sumKnown(same, ({ usage, share }) => (usage[field] === null ? null : usage[field] * share));
  return groupBy(rows, ({ usage }) => usage.program ?? "").map((same) => ({
    ...same[0].usage,
    cpuCores: average(same, "cpuCores"),
    diskBytesPerSecond: average(same, "diskBytesPerSecond"),
    memoryBytes: average(same, "memoryBytes"),
  }));
}

/** Keeps the heaviest rows of each list. Sessions and operations keep their totals in remainders. */
export function trimSpan(span: ActivitySpan): ActivitySpan {
  return {
    ...span,
    sessions: trimSessions(span.sessions, maxRows),
    operations: groupBy(span.operations, ({ kind }) => kind).flatMap(trimOperations),
    tables: rankBy(span.tables, (row) => sumBy(tableCounters, (counter) => row[counter] ?? 0)).slice(0, maxRows),
    programs: rankBy(span.programs, (row) => row.cpuCores ?? 0).slice(0, maxRows),
    clients: span.clients.slice(0, maxClients),
    latencies: span.latencies && rankBy(span.latencies, (row) => row.sampleCount).slice(0, maxClients),
  };
}

/** Keeps what a chart needs: the counters, and one row of sessions for each wait. */
export function reduceToTotals(span: ActivitySpan): ActivitySpan {
  const sessions = trimSessions(span.sessions, 0);
  return { ...span, sessions, operations: [], tables: [], programs: [], clients: [], latencies: [] };
}

function trimSessions(rows: readonly SessionRow[], count: number): SessionRow[] {
  const ranked = rankBy(rows, (row) => (row.isRemainder ? -1 : row.activeMs));
  const rest = ranked.slice(count).map(({ wait, activeMs, seenCount }): SessionRow => {
    return { what: null, client: null, wait, activeMs, seenCount, isRemainder: true };
  });
  return mergeSessions([...ranked.slice(0, count), ...rest]);
}

function trimOperations(rows: readonly OperationRow[]): OperationRow[] {
  const ranked = rankBy(rows, (row) => (row.name === null ? -1 : (row.busyMs ?? row.requests)));
  return mergeOperations(ranked.map((row, rank) => (rank < maxRows ? row : { ...row, name: null })));
}
