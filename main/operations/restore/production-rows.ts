// Counts, once for a copy, what production has of the tables that were asked for.
import type { BackupReference } from "../../engines/api/backups";
import { listCopyTables } from "./copy-tables";
import { catchRefusal, Refusal, type RestoreDeps } from "./deps";
import {
  buildDatabaseCall,
  formatTableName,
  readProductionCatalog,
  selectRows,
  type ProductionTable,
  type TableName,
} from "./production-tables";
import { findRecord, type Records } from "./records";
import type { Expectation, ProductionRows } from "./store";

/** Beyond these, the server's estimate will do. A count reads the whole table, on a server that has clients. */
export const countLimits = { tables: 20, rows: 2_000_000, timeMs: 5_000 };

type Count = Omit<ProductionRows["tables"][number], "name">;

/** Returns null if no server can be asked. */
export async function readProductionRows(
  deps: RestoreDeps,
  reference: BackupReference,
  { hasUnnamedDatabase }: Expectation,
  records: Records,
): Promise<ProductionRows | null> {
  const catalog = await catchRefusal(() => readProductionCatalog(deps, reference));
  if (catalog instanceof Refusal) return null;
  const isSame = (own: TableName, other: TableName): boolean =>
    (hasUnnamedDatabase === true || own.database === other.database) && own.schema === other.schema;
  const copied = listCopyTables(records);
  const nextTransaction = findRecord(records, "next-transaction")?.[0];
  const tables: ProductionRows["tables"] = [];
  for (const own of copied) {
    const table = catalog.tables.find((other) => isSame(own, other) && own.name === other.name);
    if (table === undefined) continue;
    const isCounted = tables.length < countLimits.tables && (table.rowCount ?? 0) <= countLimits.rows;
    const count = isCounted ? await countRows(deps, reference, table, nextTransaction) : null;
    tables.push({ name: formatTableName(own), ...(count ?? { rowCount: table.rowCount, isEstimate: true }) });
  }
  const homeless = copied.filter((own) => !catalog.schemas.some((other) => isSame(own, other)));
  const isDatabaseGone = ({ database }: TableName): boolean =>
    hasUnnamedDatabase !== true && !catalog.schemas.some((other) => other.database === database);
  return {
    tables,
    missingDatabases: [...new Set(homeless.filter(isDatabaseGone).map(({ database }) => database))],
    missingSchemas: [...new Set(homeless.map((own) => formatTableName({ ...own, name: "" })))],
  };
}

function quoteName(name: string, mark: string): string {
  return mark + name.replaceAll(mark, mark + mark) + mark;
}

/** A row of PostgreSQL keeps the ID of the transaction that wrote it, modulo 2^32. */
function buildPostgresCount({ schema, name }: TableName, nextTransaction: string | undefined): string {
  const id = Number(nextTransaction) % 2 ** 32;
  const later = Number.isNaN(id) ? "NULL" : `count(*) FILTER (WHERE age(xmin) BETWEEN 0 AND age('${id}'::xid))`;
  return `SELECT count(*) AS total, ${later} AS later FROM ONLY ${quoteName(schema, '"')}.${quoteName(name, '"')}`;
}

/** Only MySQL reads the hint, and only MariaDB the first comment. */
function buildMysqlCount({ database, name }: TableName): string {
  const seconds = countLimits.timeMs / 1_000;
  return `/*M! SET STATEMENT max_statement_time = ${seconds}, lock_wait_timeout = ${seconds} FOR */
SELECT /*+ MAX_EXECUTION_TIME(${countLimits.timeMs}) */ COUNT(*) AS total, NULL AS later FROM ${quoteName(database, "`")}.${quoteName(name, "`")}`;
}

/** Returns null if the count takes too long, or the account may not read the table. */
export async function countRows(
  deps: RestoreDeps,
  { postgres, mysql }: BackupReference,
  table: ProductionTable,
  nextTransaction: string | undefined,
): Promise<Count | null> {
  const rows = await catchRefusal(async () => {
    if (mysql !== undefined) {
      const statement = buildMysqlCount(table);
      return selectRows(deps, mysql.node, { kind: "mysql", login: mysql.login, statement, endsSession: true });
    }
    if (postgres === undefined) return [];
    const call = buildDatabaseCall(postgres.login, table.database, buildPostgresCount(table, nextTransaction));
    return selectRows(deps, postgres.node, { ...call, serverTimeoutMs: countLimits.timeMs });
  });
  const [row] = rows instanceof Refusal ? [] : rows;
  if (row === undefined) return null;
  return { rowCount: row.number("total"), isEstimate: false, laterRowCount: row.numberOrNull("later") ?? undefined };
}
