// A dump can have a table's definition without its rows, and still load without an error.
import { createMessage } from "../../../contract/i18n/message";
import { formatNameList } from "../../../contract/logic/verdicts";
import type { BackupCopy } from "../../../contract/model/restore";
import type { BackupReference } from "../../engines/api/backups";
import { listEmptyTables } from "./compare-tables";
import { listCopyTables } from "./copy-tables";
import type { RestoreDeps } from "./deps";
import { countLimits, countRows } from "./production-rows";
import { formatTableName, type ProductionTable } from "./production-tables";
import { listRecords, type Records } from "./records";

/** A few rows come and go, as in a queue. */
const manyRows = 100;

export interface EmptyTable {
  readonly name: string;
  /** True if the dump has no section for its data, so that it was told to leave the rows out. */
  readonly isLeftOut: boolean;
}

/** Lists the tables that are empty in a dump, and have many rows in production. */
export async function findEmptyTables(
  deps: RestoreDeps,
  reference: BackupReference,
  records: Records,
  production: readonly ProductionTable[],
): Promise<readonly EmptyTable[]> {
  const dumped = new Set(listRecords(records, "dumped").map((fields) => fields.join(".")));
  const isLeftOut = ({ schema, name }: ProductionTable): boolean => !dumped.has(`${schema}.${name}`);
  // An estimate can be stale in either direction, so the likeliest tables are counted.
  const suspects = listEmptyTables(listCopyTables(records), production).toSorted(
    (one, other) => (other.rowCount ?? 0) - (one.rowCount ?? 0) || Number(isLeftOut(other)) - Number(isLeftOut(one)),
  );
  const found: EmptyTable[] = [];
  for (const [index, table] of suspects.entries()) {
    const isCounted = index < countLimits.tables && (table.rowCount ?? 0) <= countLimits.rows;
    const count = isCounted ? await countRows(deps, reference, table, undefined) : null;
    if (((count ?? table).rowCount ?? 0) >= manyRows)
      found.push({ name: formatTableName(table), isLeftOut: isLeftOut(table) });
  }
  return found;
}

/** A table that was dumped without rows may have been filled since, so that test neither passes nor fails. */
export function judgeEmptyTables(copy: BackupCopy, tables: readonly EmptyTable[]): BackupCopy {
  if (copy.state !== "passed" || tables.length === 0) return copy;
  const leftOut = tables.filter(({ isLeftOut }) => isLeftOut);
  const list = (some: readonly EmptyTable[]) => ({ tables: formatNameList(some.map(({ name }) => name)) });
  if (leftOut.length > 0)
    return { ...copy, state: "failed", problem: createMessage("restore/lacks-rows", list(leftOut)) };
  return { ...copy, state: "not-run", problem: createMessage("restore/empty-tables", list(tables)) };
}
