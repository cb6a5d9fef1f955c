import { type Message, type MessageCode, createMessage } from "../../../../contract/i18n/message";
import { formatNameList } from "../../../../contract/logic/verdicts";
import type { LoadTable } from "../../../../contract/model/balance";
import { type SqlRow, parseSqlRows } from "../../../remote/probe/parse/rows";
import type { Reading } from "../../../remote/probe/probe";
import { buildClientTable, buildLoadTable, countOccurrences } from "./load-table";

export interface SessionLoad {
  readonly id: string;
  readonly account: string;
  readonly database: string | null;
  readonly state: string | null;
  /** The age of the transaction or statement; null for an idle session. */
  readonly ageMs: number | null;
  readonly lockCount: number | null;
  readonly blockerIds: readonly string[];
}

export function parseSessionRow(row: SqlRow): Omit<SessionLoad, "blockerIds"> {
  return {
    id: row.text("id"),
    account: row.text("account"),
    database: row.textOrNull("db"),
    state: row.textOrNull("state"),
    ageMs: row.numberOrNull("age_ms"),
    lockCount: row.numberOrNull("locks"),
  };
}

/** Parses rows such as `{"name":"public.orders","amount":"8192"}`. */
export function parseNamedAmounts(text: string): ReadonlyMap<string, number> {
  return new Map(parseSqlRows("the table statistics", text).map((row) => [row.text("name"), row.number("amount")]));
}

/** Sessions that block others come first, then the oldest. Statements are never read, because they can hold secrets. */
export function buildSessionTables(
  reading: Reading<readonly SessionLoad[]>,
  locksHeading: MessageCode,
): readonly LoadTable[] {
  const sessions = reading.kind === "value" ? reading.value : [];
  const blocked = countOccurrences(sessions.flatMap(({ blockerIds }) => blockerIds));
  const getWeight = ({ id, ageMs }: SessionLoad): number =>
    (blocked.get(id) ?? 0) * 1e12 + (ageMs === null ? 0 : Math.max(1, ageMs));
  return [
    buildLoadTable(createMessage("load/sessions"), reading, getWeight, [
      ["load/column.session", "text", ({ id }) => id],
      ["load/column.client", "text", ({ account }) => account],
      ["load/column.database", "text", ({ database }) => database],
      ["load/column.state", "text", ({ state }) => state],
      ["load/column.age", "duration", ({ ageMs }) => ageMs],
      [locksHeading, "count", ({ lockCount }) => lockCount],
      ["load/column.blocks", "count", ({ id }) => blocked.get(id) ?? null],
      ["load/column.waits-for", "text", ({ blockerIds }) => formatNameList(blockerIds) || null],
    ]),
    ...(reading.kind === "value"
      ? [buildClientTable({ ...reading, value: sessions.map(({ account }) => account) })]
      : []),
  ];
}

export function buildTableSizes(title: Message, sizes: Reading<readonly (readonly [string, number])[]>): LoadTable {
  return buildLoadTable(title, sizes, ([, bytes]) => bytes, [
    ["load/column.table", "text", ([name]) => name],
    ["load/column.size", "bytes", ([, bytes]) => bytes],
  ]);
}
