// Lists all of production's tables, for one plan or test. The catalogue of the polls has only the busiest.
import { createMessage } from "../../../contract/i18n/message";
import type { Cluster } from "../../../contract/model/inventory";
import type { BackupReference } from "../../engines/api/backups";
import { parseSqlRows, type SqlRow } from "../../remote/probe/parse/rows";
import type { MysqlCall, PostgresCall, PostgresLogin } from "../../remote/probe/probe";
import { readValue, Refusal, type RestoreDeps } from "./deps";

/** MySQL has no schemas, so `schema` is empty there. */
export interface TableName {
  readonly database: string;
  readonly schema: string;
  readonly name: string;
}

export interface ProductionTable extends TableName {
  readonly rowCount: number | null;
  /** Relative to the data directory. */
  readonly path: string | null;
  /** A time at which it certainly existed. */
  readonly existedAt: number | null;
  /** PostgreSQL's identifiers, with that of a partition's parent. */
  readonly ids?: Readonly<Record<"database" | "schema" | "table" | "file" | "parent", string>>;
}

export interface ProductionCatalog {
  readonly tables: readonly ProductionTable[];
  readonly views: readonly ProductionTable[];
  /** Each has an empty `name`. MySQL has one for each database. */
  readonly schemas: readonly ProductionTable[];
}

export function formatTableName({ database, schema, name }: TableName): string {
  return [database, schema, name].filter(Boolean).join(".");
}

const databasesSql = `SELECT datname FROM pg_database
WHERE datallowconn AND NOT datistemplate AND datconnlimit <> -2 AND has_database_privilege(oid, 'CONNECT')`;

/** None of these functions locks a table. */
const postgresSql = `SELECT current_database() AS db, nspname, relname AS name, pg_stat_get_live_tuples(c.oid) AS row_count,
 pg_relation_filepath(c.oid) AS path, (SELECT oid FROM pg_database WHERE datname = current_database()) AS db_id,
 extract(epoch FROM least(pg_stat_get_last_autoanalyze_time(c.oid), pg_stat_get_last_analyze_time(c.oid))) AS existed,
 relnamespace, c.oid, relfilenode, (SELECT min(inhparent) FROM pg_inherits WHERE inhrelid = c.oid) AS parent,
 CASE relkind WHEN 'v' THEN 'view' ELSE 'table' END AS kind
FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind IN ('r', 'p', 'm', 'v') AND relispopulated
 AND relpersistence <> 't' AND c.oid >= 16384
UNION ALL SELECT current_database(), nspname, '', NULL, NULL, (SELECT oid FROM pg_database WHERE datname = current_database()),
 NULL, oid, 0, 0, NULL, 'schema' FROM pg_namespace WHERE nspname !~ '^pg_(toast_)?temp'`;

const mysqlSql = `SELECT table_schema AS db, '' AS nspname, table_name AS name, table_rows AS row_count,
 CONCAT(table_schema, '/', table_name, '.ibd') AS path, UNIX_TIMESTAMP(create_time) + 1 AS existed, 'table' AS kind FROM information_schema.tables
WHERE table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') AND table_schema NOT IN ('mysql', 'sys', 'performance_schema')
UNION ALL SELECT schema_name, '', '', NULL, NULL, NULL, 'schema' FROM information_schema.schemata`;

function parseTable(row: SqlRow): ProductionTable {
  const existedSeconds = row.numberOrNull("existed");
  return {
    database: row.text("db"),
    schema: row.text("nspname"),
    name: row.text("name"),
    rowCount: row.numberOrNull("row_count"),
    path: row.textOrNull("path"),
    existedAt: existedSeconds && existedSeconds * 1_000,
    ...(row.has("oid") && {
      ids: {
        database: row.text("db_id"),
        schema: row.text("relnamespace"),
        table: row.text("oid"),
        file: row.text("relfilenode"),
        parent: row.textOrNull("parent") ?? "",
      },
    }),
  };
}

/** Throws Refusal if the statement fails. */
export function selectRows(deps: RestoreDeps, node: string, ask: PostgresCall | MysqlCall): Promise<readonly SqlRow[]> {
  const parse = (text: string): readonly SqlRow[] => parseSqlRows("production's tables", text);
  return readValue(deps, node, { ask, deadlineMs: 60_000, maxBytes: 64 << 20, parse });
}

/** An open session would keep its database from being dropped. */
export function buildDatabaseCall(login: PostgresLogin, database: string, statement: string): PostgresCall {
  const isShared = database === login.database;
  return { kind: "postgres", login: { ...login, database }, statement, ...(!isShared && { endsSession: true }) };
}

/** Throws Refusal if it cannot be read. */
export async function readProductionCatalog(deps: RestoreDeps, reference: BackupReference): Promise<ProductionCatalog> {
  const rows = await selectCatalogRows(deps, reference);
  const list = (kind: string): readonly ProductionTable[] =>
    rows.filter((row) => row.text("kind") === kind).map(parseTable);
  return { tables: list("table"), views: list("view"), schemas: list("schema") };
}

async function selectCatalogRows(deps: RestoreDeps, { postgres, mysql }: BackupReference): Promise<readonly SqlRow[]> {
  if (mysql !== undefined)
    return selectRows(deps, mysql.node, { kind: "mysql", login: mysql.login, statement: mysqlSql, endsSession: true });
  if (postgres === undefined) throw new Refusal(createMessage("restore/no-server"));
  const { node, login } = postgres;
  const lists: (readonly SqlRow[])[] = [];
  for (const row of await selectRows(deps, node, { kind: "postgres", login, statement: databasesSql }))
    lists.push(await selectRows(deps, node, buildDatabaseCall(login, row.text("datname"), postgresSql)));
  return lists.flat();
}

const statScript = `cd "$1" || exit; while IFS= read -r path; do stat -c '%.3W %.3Y' "./$path" 2>/dev/null || echo; done`;
const maxDatedTables = 1_000;

/** PostgreSQL does not record when a table was created, but its file does. A table whose file cannot be read stays as it is. */
export async function addFileTimes(
  deps: RestoreDeps,
  { members }: Cluster,
  { postgres, mysql }: BackupReference,
  tables: readonly ProductionTable[],
): Promise<readonly ProductionTable[]> {
  const member = members.find(({ node }) => node === (postgres ?? mysql)?.node);
  if (member === undefined || tables.length === 0) return tables;
  const paths = tables.slice(0, maxDatedTables).map(({ path }) => `${path?.replaceAll("\n", "") ?? "none"}\n`);
  const argv = ["/bin/sh", "-c", statScript, "sh", String(member.settings["dataDirectory"])] as const;
  const { reading } = await deps.backups.access.ask(member.node, "file-times", {
    ask: { kind: "run", command: { argv, stdin: paths.join(""), runAs: "root" } },
    parse: (text) => text.split("\n").map((line) => line.split(" ").map((seconds) => Number(seconds) * 1_000)),
  });
  if (reading.kind !== "value") return tables;
  return tables.map((table, index) => {
    const times = [table.existedAt ?? 0, ...(reading.value[index] ?? [])].filter((atMs) => atMs > 0);
    return { ...table, existedAt: times.length === 0 ? null : Math.min(...times) };
  });
}
