import { createWarning, type Warning } from "../../../../../contract/model/warning";
import { formatNameList } from "../../../../../contract/logic/verdicts";
import { parseSqlRows } from "../../../../remote/probe/parse/rows";
import type { PlanLookup } from "../../../api/recovery";
import { warnOfFailedCheck } from "../../../shared/safety/failed-check";
import { createSqlProbe } from "../../reading/sql-probe";
import type { RunningServer } from "../../snapshot";

/** MySQL 8 caches TABLE_ROWS for a day, so only MariaDB's count proves that a table is empty. */
const memoryTablesStatement = `SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) AS name FROM information_schema.TABLES
 WHERE TABLE_SCHEMA NOT IN ('information_schema', 'performance_schema', 'mysql', 'sys') AND ENGINE = 'MEMORY'
 AND (VERSION() NOT LIKE '%MariaDB%' OR TABLE_ROWS > 0) ORDER BY 1 LIMIT 100`;

/** A restart empties the MEMORY tables, and a primary then has its replicas empty theirs. */
export function warnOfMemoryTables(
  { member, node, memberConfig }: RunningServer,
  lookUp: PlanLookup,
): readonly Warning[] {
  const parse = (text: string): readonly string[] =>
    parseSqlRows("the MEMORY tables", text).map((row) => row.text("name"));
  const names = lookUp(node, createSqlProbe(memberConfig.settings, [memoryTablesStatement], parse));
  if (names?.kind !== "value") return warnOfFailedCheck("mysql/check.memory-tables", member, names);
  if (names.value.length === 0) return [];
  const facts = { member, tables: formatNameList(names.value) };
  return [createWarning("mysql/warning.memory-tables", ["data-lost now", "data-lost on-restart"], facts)];
}
