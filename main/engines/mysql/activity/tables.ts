// Reads the indexes and counters of a bounded number of tables. A server opens each table that it is asked about.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { groupBy } from "../../../../contract/logic/lists";
import { quoteMysqlIdentifier, quoteMysqlString } from "../../../remote/probe/parse/mysql-quote";
import { parseSqlRows, type SqlRow } from "../../../remote/probe/parse/rows";
import { createSeriesProbe } from "../../../remote/probe/parse/series";
import {
  ValueUnavailableError,
  type MysqlCall,
  type Probe,
  type Probes,
  type Readings,
  type SeriesRequest,
  type SeriesResponses,
} from "../../../remote/probe/probe";
import type { CatalogueTable } from "../../api/activity";
import type { ServerStatus } from "../reading/activity";
import { getSessions, getValue, getVariables } from "../reading/sql-probe";
import { buildMysqlLogin, type MysqlSettings } from "../settings";
import { parseKeyUse, type KeyUse } from "./limits";
import { otherDatabasesSql } from "../reading/catalog";

export interface TableReadings {
  readonly tables: readonly CatalogueTable[];
  readonly isComplete: boolean;
  /** The use of AUTO_INCREMENT columns and sequences, or why it is not known. */
  readonly keys: readonly KeyUse[] | Message;
}

interface TableName {
  readonly schema: string;
  readonly name: string;
}

export const maxTables = 200;
const maxSequences = 50;
const minuteMs = 60_000;

/** These statements share the poll's session, so the server ends one that takes long. */
const select = "/*M! SET STATEMENT max_statement_time = 4 FOR */ SELECT /*+ MAX_EXECUTION_TIME(4000) */";
const nameColumns = "TABLE_SCHEMA AS db, TABLE_NAME AS name";

const namesStatement = `${select} ${nameColumns}, TABLE_TYPE AS type FROM information_schema.TABLES
 WHERE TABLE_SCHEMA NOT IN ${otherDatabasesSql} AND TABLE_TYPE <> 'VIEW' ORDER BY TABLE_TYPE <> 'SEQUENCE' LIMIT ${maxTables + 1}`;

/** Ranks MariaDB's open tables: first those whose counter is in the upper half of an integer type, then the largest. */
const rankingByKeyStatement = `${select} NAME AS path FROM information_schema.INNODB_SYS_TABLESTATS WHERE NAME LIKE '%/%' AND SUBSTRING_INDEX(NAME, '/', 1) NOT IN ${otherDatabasesSql}
 ORDER BY IF(AUTOINC > 16384 AND CEIL(LOG2(AUTOINC)) IN (15, 16, 23, 24, 31, 32, 63, 64), AUTOINC, 0) DESC, NUM_ROWS DESC, AUTOINC DESC LIMIT ${maxTables}`;

/** MySQL would open every table for that list, and cannot be interrupted meanwhile. So it ranks those that get rows, then the busiest. */
const rankingByUseStatement = `${select} OBJECT_SCHEMA AS db, OBJECT_NAME AS name FROM performance_schema.table_io_waits_summary_by_table
 WHERE OBJECT_SCHEMA NOT IN ${otherDatabasesSql} AND COUNT_STAR > 0 ORDER BY COUNT_INSERT DESC, COUNT_STAR DESC LIMIT ${maxTables}`;

const scansStatement = `${select} OBJECT_SCHEMA AS db, OBJECT_NAME AS name, SUM(IF(INDEX_NAME IS NULL, COUNT_FETCH, 0)) AS scanned, SUM(COUNT_WRITE) AS written, SUM(COUNT_DELETE) AS deleted
 FROM performance_schema.table_io_waits_summary_by_index_usage WHERE OBJECT_SCHEMA NOT IN ${otherDatabasesSql} AND COUNT_STAR > 0 GROUP BY 1, 2 ORDER BY SUM(COUNT_STAR) DESC LIMIT ${maxTables}`;

export function createTablesProbe(settings: MysqlSettings): Probe<TableReadings> {
  const call: MysqlCall = {
    kind: "mysql",
    login: buildMysqlLogin(settings),
    statement: namesStatement,
    isRoutine: true,
  };
  return {
    ...createSeriesProbe(call, {
      listRequests: (responses, { others }) => listRequests(call, responses, others),
      combine,
    }),
    asked: "in-cycles",
    everyMs: 20_000,
    isNeeded: (others) => getSessions(others)?.commitWaitCount === 0,
  };
}

/** Definitions are read again when the server has counted a schema change. It counts one at its start, so they also expire. */
function listRequests(call: MysqlCall, responses: SeriesResponses, others: Readings<Probes>): readonly SeriesRequest[] {
  const variables = getVariables(others);
  const revision = String(getValue<ServerStatus>(others, "status")?.schemaChangeCount);
  const request = (name: string, everyMs: number, statement: string, rest: Partial<MysqlCall> = {}): SeriesRequest => ({
    name,
    everyMs,
    revision,
    cachesFailure: true,
    call: { ...call, statement, ...rest },
  });
  const names = findRows(responses, "names");
  if (names === null) return [request("names", 10 * minuteMs, namesStatement)];
  if (names.length > maxTables && !responses.has("ranking")) {
    const statement = variables?.flavor === "mariadb" ? rankingByKeyStatement : rankingByUseStatement;
    return [{ ...request("ranking", 10 * minuteMs, statement), revision: "" }];
  }
  const tables = selectTables(responses);
  if (tables.length === 0) return [];
  const where = matchTables(tables);
  const sequences = names.filter((row) => row.text("type") === "SEQUENCE").slice(0, maxSequences);
  // From 8.0, MySQL would answer with what it read up to a day ago.
  const isCached = variables?.flavor === "mysql" && !variables.version.startsWith("5.");
  const uncached = isCached
    ? ({ prelude: ["SET SESSION information_schema_stats_expiry = 0"], endsSession: true } as const)
    : {};
  return [
    request(
      "indexes",
      5 * minuteMs,
      `${select} ${nameColumns}, INDEX_NAME AS index_name, NON_UNIQUE AS non_unique, INDEX_TYPE AS type, SEQ_IN_INDEX AS position, COLUMN_NAME AS part, SUB_PART AS length, COLLATION AS direction
 FROM information_schema.STATISTICS WHERE ${where} /*!80000 AND IS_VISIBLE = 'YES' */ /*M!100600 AND IGNORED = 'NO' */`,
    ),
    request(
      "columns",
      5 * minuteMs,
      `${select} ${nameColumns}, COLUMN_NAME AS part, COLUMN_TYPE AS type, IF(EXTRA LIKE '%auto_increment%', NULL, COLUMN_DEFAULT) AS source
 FROM information_schema.COLUMNS WHERE ${where} AND (EXTRA LIKE '%auto_increment%' OR (DATA_TYPE LIKE '%int' AND COLUMN_DEFAULT LIKE 'nextval(%'))`,
    ),
    request(
      "counters",
      minuteMs,
      `${select} ${nameColumns}, AUTO_INCREMENT AS next, TABLE_ROWS AS row_count FROM information_schema.TABLES WHERE ${where}`,
      uncached,
    ),
    ...(sequences.length > 0
      ? [request("sequences", minuteMs, `${select} ${sequences.map(selectSequence).join(" UNION ALL SELECT ")}`)]
      : []),
    ...(variables?.hasPerformanceSchema === true ? [request("scans", 15_000, scansStatement)] : []),
  ];
}

function selectSequence(row: SqlRow): string {
  const { schema, name } = toTableName(row);
  return `${quoteMysqlString(schema)} AS db, ${quoteMysqlString(name)} AS name, next_not_cached_value AS next, minimum_value, maximum_value, increment, cache_size, cycle_option FROM ${quoteTable({ schema, name })}`;
}

function findRows(responses: SeriesResponses, name: string): readonly SqlRow[] | null {
  const outcome = responses.get(name)?.outcome;
  return typeof outcome === "string" ? parseSqlRows(`the tables' ${name}`, outcome) : null;
}

function findProblem(responses: SeriesResponses, ...names: readonly string[]): Message | undefined {
  return names
    .map((name) => responses.get(name)?.outcome ?? createMessage("probe/not-told"))
    .find((one) => typeof one !== "string");
}

function toTableName(row: SqlRow): TableName {
  return { schema: row.text("db"), name: row.text("name") };
}

function quoteTable({ schema, name }: TableName): string {
  return `${quoteMysqlIdentifier(schema)}.${quoteMysqlIdentifier(name)}`;
}

/** The first names fill up a ranking that is short, or could not be read. */
function selectTables(responses: SeriesResponses): readonly TableName[] {
  const rows = ["ranking", "names"].flatMap((name) => findRows(responses, name) ?? []);
  const tables = rows.map((row) => (row.has("path") ? parseTablePath(row.text("path")) : toTableName(row)));
  return groupBy(tables, quoteTable)
    .slice(0, maxTables)
    .map(([first]) => first);
}

/** InnoDB names a table by its file, as in `my@002dshop/orders#P#p0`. */
function parseTablePath(path: string): TableName {
  const decode = (part: string): string =>
    part.replace(/@([\da-f]{4})/g, (_, code: string) => String.fromCharCode(parseInt(code, 16)));
  const [schema = "", name = ""] = path.replace(/#p#.*/i, "").split("/").map(decode);
  return { schema, name };
}

function matchTables(tables: readonly TableName[]): string {
  const bySchema = groupBy(tables, ({ schema }) => schema).map(
    (group) =>
      `TABLE_SCHEMA = ${quoteMysqlString(group[0].schema)} AND TABLE_NAME IN (${group.map(({ name }) => quoteMysqlString(name)).join(", ")})`,
  );
  return `(${bySchema.join(" OR ")})`;
}

function combine(responses: SeriesResponses): TableReadings {
  const listProblem = findProblem(responses, "names");
  if (listProblem !== undefined) throw new ValueUnavailableError(listProblem);
  const isComplete = !responses.has("ranking");
  const selected = selectTables(responses);
  if (selected.length === 0) return { tables: [], isComplete, keys: [] };
  const read = (name: string): readonly SqlRow[] => findRows(responses, name) ?? [];
  const byTable = (name: string): ReadonlyMap<string, readonly SqlRow[]> =>
    new Map(
      groupBy(read(name), (row) => quoteTable(toTableName(row))).map((rows) => [
        quoteTable(toTableName(rows[0])),
        rows,
      ]),
    );
  const indexes = byTable("indexes");
  const counters = byTable("counters");
  const scans = byTable("scans");
  const hasIndexes = findProblem(responses, "indexes") === undefined;
  const tables = selected.map((table): CatalogueTable => {
    const quoted = quoteTable(table);
    const liveRows = counters.get(quoted)?.[0]?.numberOrNull("row_count") ?? null;
    const scan = scans.get(quoted)?.[0];
    return {
      name: `${table.schema}.${table.name}`,
      ...(hasIndexes && {
        indexes: groupBy(indexes.get(quoted) ?? [], (row) => row.text("index_name")).map((parts) =>
          describeIndex(quoted, parts),
        ),
      }),
      ...(liveRows !== null && { liveRows }),
      ...(scan && {
        scannedRows: scan.number("scanned"),
        writtenRows: scan.number("written"),
        deletedRows: scan.number("deleted"),
      }),
    };
  });
  const keyProblem = findProblem(
    responses,
    "columns",
    "counters",
    ...(responses.has("sequences") ? ["sequences"] : []),
  );
  return { tables, isComplete, keys: keyProblem ?? parseKeyUse(read("columns"), read("counters"), read("sequences")) };
}

/** An index on an expression gets no definition, because the expression may hold values. */
function describeIndex(
  quotedTable: string,
  parts: readonly [SqlRow, ...SqlRow[]],
): { name: string; definition?: string } {
  const [first] = parts;
  const name = first.text("index_name");
  if (parts.some((row) => row.textOrNull("part") === null)) return { name };
  const columns = parts
    .toSorted((one, other) => one.number("position") - other.number("position"))
    .map((row) => {
      const length =
        row.textOrNull("length") === null || row.text("type") === "SPATIAL" ? "" : `(${row.number("length")})`;
      return quoteMysqlIdentifier(row.text("part")) + length + (row.textOrNull("direction") === "D" ? " DESC" : "");
    });
  return { name, definition: `ALTER TABLE ${quotedTable} ADD ${describeIndexKind(first)} (${columns.join(", ")})` };
}

function describeIndexKind(row: SqlRow): string {
  if (row.text("index_name") === "PRIMARY") return "PRIMARY KEY";
  const index = `INDEX ${quoteMysqlIdentifier(row.text("index_name"))}`;
  if (row.number("non_unique") === 0) return `UNIQUE ${index}`;
  return ["FULLTEXT", "SPATIAL", "VECTOR"].includes(row.text("type")) ? `${row.text("type")} ${index}` : index;
}
