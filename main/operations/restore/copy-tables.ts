// What a copy holds of the tables that were asked for, beside what production holds.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { groupBy } from "../../../contract/logic/lists";
import { formatNameList } from "../../../contract/logic/verdicts";
import type { BackupCopy } from "../../../contract/model/restore";
import { formatTableName, type TableName } from "./production-tables";
import { findRecord, listRecords, type Records } from "./records";
import type { Expectation, ProductionRows } from "./store";

export type Check = BackupCopy["checks"][number];

export interface CopyTable extends TableName {
  /** The wanted table that it is, or is a partition of. Null if it is only listed because the mistake changed it too. */
  readonly wanted: TableName | null;
  /** Undefined if reading it failed. */
  readonly rowCount: number | undefined;
  /** A physical backup has no rows of an `unlogged` table, and a dump no owner of an `unowned` one. A `remote` one is not read. */
  readonly flag: string;
}

export function listCopyTables(records: Records): readonly CopyTable[] {
  const counts = listRecords(records, "rows").map(([count]) => Number(count));
  const tables = listRecords(records, "reading").map(
    ([database = "", schema = "", name = "", root = name, flag = ""]) => ({ database, schema, name, root, flag }),
  );
  const roots = tables.filter(({ name, root }) => name === root);
  return tables.map(({ root, ...table }, index) => ({
    ...table,
    wanted: root === "-" ? null : findRoot(table, root, roots),
    rowCount: counts[index],
  }));
}

/** The host names a partition's table without its schema, which need not be the partition's. */
function findRoot({ database, schema, name: own }: TableName, name: string, roots: readonly TableName[]): TableName {
  const named = own === name ? [] : roots.filter((one) => one.database === database && one.name === name);
  const root = named.find((one) => one.schema === schema) ?? named[0];
  return { database, schema: root?.schema ?? schema, name };
}

export function createNote(text: Message): Check {
  return { isMade: true, isNote: true, text };
}

const maxListedTables = 8;

/** A table with its partitions. */
interface Tally {
  readonly table: string;
  readonly isWanted: boolean;
  readonly rowCount: number;
  /** Empty if production does not have the table, and null if that is not known. */
  readonly inProduction: ProductionRows["tables"] | null;
}

function sum(counts: readonly (number | null | undefined)[]): number {
  return counts.reduce<number>((total, one) => total + (one ?? 0), 0);
}

function tallyTables(tables: readonly CopyTable[], production: ProductionRows | null): readonly Tally[] {
  const tallies = groupBy(tables, (one) => formatTableName(one.wanted ?? one)).map((parts): Tally => {
    const [first] = parts;
    const names = parts.map(formatTableName);
    return {
      table: formatTableName(first.wanted ?? first),
      isWanted: first.wanted !== null,
      rowCount: sum(parts.map(({ rowCount }) => rowCount)),
      inProduction: production && production.tables.filter(({ name }) => names.includes(name)),
    };
  });
  return tallies.toSorted((one, other) => Number(other.isWanted) - Number(one.isWanted));
}

function describeTally({ table, isWanted, rowCount, inProduction }: Tally): Check {
  const productionCount = sum(inProduction?.map((one) => one.rowCount) ?? []);
  const facts = {
    table,
    rowCount,
    productionCount,
    production: `restore/production.${classifyProduction(inProduction)}`,
  };
  return { isMade: true, text: createMessage(isWanted ? "restore/check.rows" : "restore/check.other-rows", facts) };
}

function classifyProduction(tables: Tally["inProduction"]): "unknown" | "absent" | "estimated" | "counted" {
  if (tables === null) return "unknown";
  if (tables.length === 0) return "absent";
  return tables.some(({ isEstimate }) => isEstimate) ? "estimated" : "counted";
}

/** Says what replacing production's tables with the copy's would lose. */
function describeLaterWrites(tallies: readonly Tally[], records: Records): Message | null {
  const present = tallies.flatMap(({ inProduction }) => inProduction ?? []);
  if (present.every(({ rowCount, isEstimate }) => rowCount === 0 && !isEstimate)) return null;
  const [transactions] = findRecord(records, "later-writes") ?? [];
  if (transactions !== undefined)
    return transactions === "0" ? null : createMessage("restore/check.later-writes", { count: Number(transactions) });
  if (present.some(({ laterRowCount }) => laterRowCount === undefined))
    return createMessage("restore/check.later-unknown");
  const rowCount = sum(present.map(({ laterRowCount }) => laterRowCount));
  return rowCount === 0 ? null : createMessage("restore/check.later-rows", { rowCount });
}

function listDoubts(
  tables: readonly CopyTable[],
  tallies: readonly Tally[],
  expected: Expectation,
): readonly Message[] {
  const wanted = tallies.filter(({ isWanted }) => isWanted);
  if (wanted.length === 0) return [createMessage("restore/check.no-table", { table: expected.table })];
  const unlogged = tables.filter((one) => one.wanted !== null && one.flag === "unlogged").map(formatTableName);
  if (unlogged.length > 0) return [createMessage("restore/check.unlogged", { tables: formatNameList(unlogged) })];
  const hasNoMore = ({ rowCount, inProduction }: Tally): boolean =>
    inProduction !== null && inProduction.length > 0 && rowCount <= sum(inProduction.map((one) => one.rowCount));
  return expected.mayFollowLoss && wanted.every(hasNoMore) ? [createMessage("restore/check.after-loss")] : [];
}

function listDependents(records: Records): readonly Message[] {
  const views = listRecords(records, "view").map((fields) => fields.join("."));
  const keys = listRecords(records, "referrer").map(([table, key]) => `${key} (${table})`);
  return [
    ...(views.length === 0 ? [] : [createMessage("restore/check.views", { names: formatNameList(views) })]),
    ...(keys.length === 0 ? [] : [createMessage("restore/check.referrers", { names: formatNameList(keys) })]),
  ];
}

/** Whatever makes the copy useless comes first. */
export function checkTables(expected: Expectation, records: Records, production: ProductionRows | null): Check[] {
  if (expected.table === "") return [];
  const tables = listCopyTables(records);
  const tallies = tallyTables(tables, production);
  const unlisted = tallies.slice(maxListedTables);
  const rest = { count: unlisted.length, rowCount: sum(unlisted.map(({ rowCount }) => rowCount)) };
  const notes = [
    ...(unlisted.length === 0 ? [] : [createMessage("restore/check.more-tables", rest)]),
    ...listDependents(records),
    describeLaterWrites(tallies, records) ?? [],
  ];
  return [
    ...listDoubts(tables, tallies, expected).map((text) => ({ isMade: false, text })),
    ...tallies.slice(0, maxListedTables).map(describeTally),
    ...notes.flat().map(createNote),
  ];
}
