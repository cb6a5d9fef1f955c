// Compares the tables of a copy with production's, which has moved on since the backup.
import type { CopyTable } from "./copy-tables";
import { formatTableName, type ProductionTable, type TableName } from "./production-tables";

export interface TableDifference {
  readonly missing: readonly ProductionTable[];
  /** How many tables only the copy has. They were dropped or renamed since. */
  readonly extraCount: number;
}

/** A database that production does not have by that name is taken for the one that shares most of its tables. */
function matchDatabase(database: string, copy: readonly TableName[], production: readonly TableName[]): string {
  if (production.some((one) => one.database === database)) return database;
  const own = new Set(copy.filter((one) => one.database === database).map(formatTableName));
  const scores = new Map<string, number>();
  for (const table of production) {
    const isShared = own.has(formatTableName({ ...table, database }));
    // Of two databases that share as many, the one with fewer other tables wins.
    scores.set(table.database, (scores.get(table.database) ?? 0) + (isShared ? production.length : -1));
  }
  const [best] = [...scores].filter(([, score]) => score > 0).sort(([, one], [, other]) => other - one);
  return best?.[0] ?? database;
}

function matchDatabases(
  copy: readonly TableName[],
  production: readonly TableName[],
  held: readonly string[],
): ReadonlyMap<string, string> {
  const databases = [...new Set([...held, ...copy.map(({ database }) => database)])];
  return new Map(databases.map((name) => [name, matchDatabase(name, copy, production)]));
}

/** Lists production's tables of which the copy has no row. */
export function listEmptyTables(
  copy: readonly CopyTable[],
  production: readonly ProductionTable[],
): readonly ProductionTable[] {
  const matches = matchDatabases(copy, production, []);
  const empty = copy.filter(({ rowCount, flag }) => rowCount === 0 && flag !== "remote");
  const names = new Set(empty.map((one) => formatTableName({ ...one, database: matches.get(one.database) ?? "" })));
  return production.filter((one) => names.has(formatTableName(one)));
}

/** Compares only the databases of the copy and those in `held`. Whole databases that no backup holds have their own finding. */
export function diffTables(
  copy: readonly TableName[],
  production: readonly ProductionTable[],
  held: readonly string[],
): TableDifference {
  const matches = matchDatabases(copy, production, held);
  const compared = new Set(matches.values());
  const inCopy = new Set(copy.map((one) => formatTableName({ ...one, database: matches.get(one.database) ?? "" })));
  const inProduction = new Set(production.map(formatTableName));
  return {
    missing: production.filter((one) => compared.has(one.database) && !inCopy.has(formatTableName(one))),
    extraCount: [...inCopy].filter((name) => !inProduction.has(name)).length,
  };
}

/** The tables that an earlier test found only in production. */
export interface MissedTables {
  readonly atMs: number;
  readonly names: readonly string[];
}

/** Lists the missing tables that are proved to be older than the backup. A renamed table keeps its age, but not its name. */
export function listLackingTables(
  { missing, extraCount }: TableDifference,
  backupAt: number,
  earlier: MissedTables | undefined,
): readonly string[] {
  const older = missing.filter(({ existedAt }) => existedAt !== null && existedAt < backupAt);
  const proved = new Set([
    ...(older.length > extraCount ? older.map(formatTableName) : []),
    ...(earlier !== undefined && earlier.atMs < backupAt ? earlier.names : []),
  ]);
  return missing.map(formatTableName).filter((name) => proved.has(name));
}
