// Lists what did the work in a period, each row beside its value in the calm.
import { createMessage, type Message, type MessageCode } from "../../../contract/i18n/message";
import { getActiveSessions, rankBy, sumBy } from "../../../contract/logic/activity";
import { groupBy } from "../../../contract/logic/lists";
import type {
  ActivitySource,
  ActivitySpan,
  OperationKind,
  OperationRow,
  SessionRow,
} from "../../../contract/model/activity";
import type { ActivityList, ActivityRow, ComparedValue } from "../../../contract/model/activity-report";
import type { MetricUnit } from "../../../contract/model/metric";
import { divideByWait } from "./figures";

export interface ComparedSpans {
  readonly period: ActivitySpan;
  readonly calm: ActivitySpan | null;
}

interface Column<Key> {
  readonly name: MessageCode;
  readonly unit: MetricUnit;
  /** A smaller change is noise. */
  readonly notableChange: number;
  /** Returns null if the span does not tell. */
  readonly measure: (span: ActivitySpan, key: Key) => number | null;
}

const maxRows = 10;
/** Samples cannot rank what they caught less often. */
const minSeenCount = 10;
const others = createMessage("load/others");

export function listWork(spans: ComparedSpans, source: ActivitySource): ActivityList[] {
  const kinds = new Set(spans.period.operations.map(({ kind }) => kind));
  const lists = [
    listSessions(spans, "what", source.unit === "command" ? "load/active.command" : "load/active.statement"),
    listSessions(spans, "client", "load/active.client"),
    ...[...kinds].map((kind) => listOperations(spans, kind)),
    listPrograms(spans, source),
    listTables(spans),
  ];
  const failures = listFailures(spans);
  const ordered = spans.period.troubles.includes("failing") ? [failures, ...lists] : [...lists, failures];
  return ordered.filter(({ rows }) => rows.some(({ name }) => typeof name === "string"));
}

function compare<Key>(spans: ComparedSpans, { measure, notableChange }: Column<Key>, key: Key): ComparedValue {
  const value = measure(spans.period, key);
  const calm = spans.calm && measure(spans.calm, key);
  if (value === null || calm === null || Math.abs(value - calm) < notableChange) return { value, calm, change: null };
  if (value >= 2 * calm) return { value, calm, change: "rose" };
  return { value, calm, change: value <= calm / 2 ? "fell" : null };
}

/** Leaves out a column that no row has a value for. */
function buildTable<Key>(
  spans: ComparedSpans,
  columns: readonly Column<Key>[],
  rows: readonly (Omit<ActivityRow, "values"> & { readonly key: Key })[],
): Pick<ActivityList, "columns" | "rows"> {
  const filled = columns.filter(({ measure }) => rows.some(({ key }) => measure(spans.period, key) !== null));
  return {
    columns: filled.map(({ name, unit }) => ({ name, unit })),
    rows: rows.map(({ key, ...row }) => ({ ...row, values: filled.map((column) => compare(spans, column, key)) })),
  };
}

function perSecond(count: number | undefined, spanMs: number | undefined): number | null {
  return count === undefined || spanMs === undefined || spanMs === 0 ? null : (count * 1_000) / spanMs;
}

type SessionFilter = (row: SessionRow) => boolean;

function listSessions(spans: ComparedSpans, field: "what" | "client", title: MessageCode): ActivityList {
  const { sessions, sampledMs } = spans.period;
  const groups = groupBy(sessions, (row) => row[field] ?? "");
  const rankable = groups.filter((same) => sumBy(same, (row) => row.seenCount) >= minSeenCount);
  const names = rankBy(rankable, (same) => sumBy(same, (row) => row.activeMs))
    .flatMap(([first]) => first[field] ?? [])
    .slice(0, maxRows);
  const toRow = (name: string | Message, key: SessionFilter) => {
    const own = sessions.filter(key);
    const blocker = rankBy(own, (row) => row.activeMs)[0]?.blockedBy;
    const note = blocker === undefined ? undefined : createMessage("load/blocked-by", { client: blocker });
    return { name, key, note, waits: divideByWait(own, sampledMs) };
  };
  const isUnnamed: SessionFilter = (row) => !names.some((name) => name === row[field]);
  const rows = names.map((name) => toRow(name, (row) => row[field] === name));
  if (sessions.some(isUnnamed)) rows.push(toRow(others, isUnnamed));
  const column: Column<SessionFilter> = {
    name: "load/active",
    unit: "count",
    notableChange: 0.5,
    measure: getActiveSessions,
  };
  return { title: createMessage(title), isCode: field === "what", ...buildTable(spans, [column], rows) };
}

type OperationFilter = (row: OperationRow) => boolean;

function listOperations(spans: ComparedSpans, kind: OperationKind): ActivityList {
  const listOfKind = (span: ActivitySpan) => span.operations.filter((row) => row.kind === kind);
  const add = (span: ActivitySpan, matches: OperationFilter, field: "requests" | "busyMs" | "failed") => {
    const counted = listOfKind(span).filter((row) => row[field] != null);
    return counted.length === 0 ? undefined : sumBy(counted.filter(matches), (row) => row[field] ?? 0);
  };
  const perRequest = (field: "busyMs" | "failed") => (span: ActivitySpan, matches: OperationFilter) => {
    const requests = add(span, matches, "requests") ?? 0;
    const amount = add(span, matches, field);
    return amount === undefined || requests < 1 ? null : amount / requests;
  };
  const columns: Column<OperationFilter>[] = [
    {
      name: "load/column.calls",
      unit: "per-second",
      notableChange: 10,
      measure: (span, matches) => perSecond(add(span, matches, "requests"), span.observedMs),
    },
    { name: "load/column.each", unit: "duration", notableChange: 5, measure: perRequest("busyMs") },
  ];
  const used = listOfKind(spans.period).filter(({ requests }) => requests > 0);
  if (used.some(({ failed = 0 }) => failed > 0))
    columns.push({ name: "load/failed", unit: "ratio", notableChange: 0.05, measure: perRequest("failed") });
  const heaviest = rankBy(used, (row) => row.busyMs ?? row.requests);
  // A request that fails at once takes no time, and would otherwise come last.
  const ranked = spans.period.troubles.includes("failing") ? rankBy(heaviest, (row) => row.failed ?? 0) : heaviest;
  const names = ranked.flatMap(({ name }) => name ?? []).slice(0, maxRows);
  const isUnnamed: OperationFilter = (row) => !names.some((name) => name === row.name);
  const rows = [
    ...names.map((name) => ({ name, key: (row: OperationRow) => row.name === name })),
    ...(used.some(isUnnamed) ? [{ name: others, key: isUnnamed }] : []),
  ];
  const isCode = kind === "statement" || kind === "command";
  return { title: createMessage(`load/by.${kind}`), isCode, ...buildTable(spans, columns, rows) };
}

function listFailures(spans: ComparedSpans): ActivityList {
  const column: Column<string> = {
    name: "load/column.per-minute",
    unit: "count",
    notableChange: 10,
    measure: ({ failures, observedMs }, kind) =>
      failures && perSecond(60 * (failures.find((one) => one.kind === kind)?.count ?? 0), observedMs),
  };
  const occurred = (spans.period.failures ?? []).filter(({ count }) => count > 0);
  const rows = rankBy(occurred, ({ count }) => count)
    .slice(0, maxRows)
    .map(({ kind }) => ({ name: kind, key: kind }));
  return { title: createMessage("load/failures"), isCode: false, ...buildTable(spans, [column], rows) };
}

function listTables(spans: ComparedSpans): ActivityList {
  const counters = (["scannedRows", "writtenRows", "deletedRows"] as const).filter((counter) =>
    spans.period.tables.some((row) => (row[counter] ?? 0) > 0),
  );
  const columns = counters.map((counter): Column<string> => ({
    name: `load/column.${counter}`,
    unit: "per-second",
    notableChange: 1_000,
    measure: ({ tables, tablesMs }, name) =>
      perSecond(tables.find((row) => row.name === name)?.[counter] ?? 0, tablesMs),
  }));
  const used = spans.period.tables.filter((row) => counters.some((counter) => (row[counter] ?? 0) > 0));
  const rows = rankBy(used, (row) => sumBy(counters, (counter) => row[counter] ?? 0))
    .slice(0, maxRows)
    .map(({ name }) => ({ name, key: name }));
  return { title: createMessage("load/table-rows"), isCode: false, ...buildTable(spans, columns, rows) };
}

function listPrograms(spans: ComparedSpans, { node }: ActivitySource): ActivityList {
  const measure =
    (field: "cpuCores" | "diskBytesPerSecond" | "memoryBytes") => (span: ActivitySpan, name: string | null) => {
      const usage = span.programs.find(({ program }) => program === name);
      if (usage !== undefined) return usage[field];
      // Only the heaviest programs are recorded, so an absent one did next to nothing. It may still have held memory.
      return span.programs.length === 0 || field === "memoryBytes" ? null : 0;
    };
  const columns: Column<string | null>[] = [
    { name: "load/column.cpu", unit: "ratio", notableChange: 0.25, measure: measure("cpuCores") },
    {
      name: "load/column.disk",
      unit: "bytes-per-second",
      notableChange: 5 * 2 ** 20,
      measure: measure("diskBytesPerSecond"),
    },
    { name: "load/column.memory", unit: "bytes", notableChange: 2 ** 29, measure: measure("memoryBytes") },
  ];
  const weigh = (name: string | null): number =>
    sumBy(columns, (one) => (one.measure(spans.period, name) ?? 0) / one.notableChange);
  const names = spans.period.programs.map(({ program }) => program);
  const rows = rankBy(names, weigh)
    .slice(0, maxRows)
    .map((key) => ({ name: key ?? createMessage("load/other-programs"), key }));
  return { title: createMessage("load/programs", { node }), isCode: false, ...buildTable(spans, columns, rows) };
}
