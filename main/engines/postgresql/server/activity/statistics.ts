// Reads how much the tables of a slow statement have changed since they were last analyzed.
import { parseSqlRows } from "../../../../remote/probe/parse/rows";
import type { Probe } from "../../../../remote/probe/probe";
import type { StatisticsReader, TableStatistics } from "../../../shared/load/table-statistics";
import type { PostgresTopology } from "../health/diagnostics/server";
import { isClientSql } from "./sessions";

/** A sampled statement does not name its database, so those with the busiest clients are searched. */
const databasesSql = `SELECT datname FROM pg_stat_activity WHERE ${isClientSql} AND has_database_privilege(datid, 'CONNECT')
GROUP BY 1 ORDER BY count(*) FILTER (WHERE state = 'active') DESC, max(query_start) DESC NULLS LAST LIMIT 3`;

function buildStatisticsSql(words: readonly string[]): string {
  return `SELECT format('%I.%I', schemaname, relname) AS name, quote_ident(current_database()) AS db, n_live_tup AS live, n_dead_tup AS dead, n_mod_since_analyze AS changed,
 round(1000 * date_part('epoch', now() - greatest(last_analyze, last_autoanalyze))) AS age_ms
FROM pg_stat_user_tables WHERE lower(relname) IN (${words.map((word) => `'${word}'`).join(", ")}) ORDER BY 5 DESC LIMIT 20`;
}

/** `{"name":"public.people","db":"shop","live":"51300","dead":"0","changed":"1300","age_ms":"184000"}` */
function parseStatistics(text: string): readonly TableStatistics[] {
  return parseSqlRows("the tables' statistics", text).map((row) => ({
    name: `${row.text("db")}.${row.text("name")}`,
    liveRows: row.number("live"),
    deadRows: row.number("dead"),
    changedRows: row.number("changed"),
    ageMs: row.numberOrNull("age_ms"),
    // A name with its database is accepted only in that database, so it cannot hit a namesake in another.
    command: `ANALYZE ${row.text("db")}.${row.text("name")};`,
  }));
}

export function readTableStatistics<S>({ findDetails }: PostgresTopology<S>): StatisticsReader<S> {
  return async (snapshot, member, words, read) => {
    const login = findDetails(snapshot, member)?.login;
    if (login === undefined) return [];
    const createProbe = <T>(database: string, statement: string, parse: (text: string) => T): Probe<T> => ({
      ask: { kind: "postgres", login: { ...login, database }, statement, endsSession: true },
      parse,
    });
    const parseNames = (text: string) => parseSqlRows("the databases", text).map((row) => row.text("datname"));
    const databases = await read(createProbe(login.database, databasesSql, parseNames));
    if (databases.kind !== "value") return databases.reason;
    for (const database of databases.value) {
      const tables = await read(createProbe(database, buildStatisticsSql(words), parseStatistics));
      if (tables.kind !== "value") return tables.reason;
      if (tables.value.length > 0) return tables.value;
    }
    return [];
  };
}
