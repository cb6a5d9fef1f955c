// Reads how much the InnoDB tables of a slow statement have changed since their statistics were stored.
import { quoteMysqlIdentifier, quoteMysqlString } from "../../../remote/probe/parse/mysql-quote";
import { parseSqlRows, type SqlRow } from "../../../remote/probe/parse/rows";
import type { Probe } from "../../../remote/probe/probe";
import type { StatisticsReader, TableStatistics } from "../../shared/load/table-statistics";
import { buildMysqlLogin } from "../settings";
import { findServer, type MysqlSnapshot } from "../snapshot";

const maxTables = 20;

export const readTableStatistics: StatisticsReader<MysqlSnapshot> = async (snapshot, member, words, read) => {
  const server = findServer(snapshot, member);
  if (server === null) return [];
  // From 8.0, MySQL would answer with the rows that it counted up to a day ago.
  const isCached = server.lastState?.flavor === "mysql" && !server.lastState.version.startsWith("5.");
  const prelude = isCached ? ["SET SESSION information_schema_stats_expiry = 0"] : [];
  const createProbe = (statement: string): Probe<readonly SqlRow[]> => ({
    ask: { kind: "mysql", login: buildMysqlLogin(server.memberConfig.settings), statement, prelude, endsSession: true },
    parse: (text) => parseSqlRows("the tables' statistics", text),
  });
  const stored = await read(
    createProbe(`SELECT database_name AS db, table_name AS name, n_rows, 1000 * TIMESTAMPDIFF(SECOND, last_update, NOW()) AS age_ms
FROM mysql.innodb_table_stats WHERE database_name NOT IN ('mysql', 'sys') AND LOWER(table_name) IN (${words.map(quoteMysqlString).join(", ")})
ORDER BY n_rows DESC LIMIT ${maxTables}`),
  );
  if (stored.kind !== "value") return stored.reason;
  if (stored.value.length === 0) return [];
  const current = await read(createProbe(stored.value.map(selectRowCount).join(" UNION ALL ")));
  if (current.kind !== "value") return current.reason;
  return current.value.flatMap((now) => {
    const then = stored.value.find((row) => quoteTable(row) === quoteTable(now));
    return then === undefined ? [] : describeTable(then, now.number("row_count"));
  });
};

/** With both names given, the server opens only that table. */
function selectRowCount(row: SqlRow): string {
  return `SELECT TABLE_SCHEMA AS db, TABLE_NAME AS name, COALESCE(TABLE_ROWS, 0) AS row_count FROM information_schema.TABLES
WHERE TABLE_SCHEMA = ${quoteMysqlString(row.text("db"))} AND TABLE_NAME = ${quoteMysqlString(row.text("name"))}`;
}

function quoteTable(row: SqlRow): string {
  return `${quoteMysqlIdentifier(row.text("db"))}.${quoteMysqlIdentifier(row.text("name"))}`;
}

/** InnoDB follows inserts and deletions in its row count. It counts neither updates nor dead rows by table. */
function describeTable(stored: SqlRow, liveRows: number): TableStatistics {
  return {
    name: `${stored.text("db")}.${stored.text("name")}`,
    liveRows,
    deadRows: null,
    changedRows: Math.abs(liveRows - stored.number("n_rows")),
    ageMs: Math.max(0, stored.number("age_ms")),
    command: `ANALYZE TABLE ${quoteTable(stored)};`,
  };
}
