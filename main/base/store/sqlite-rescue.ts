// Reads what is left of a corrupt database.
import { loadSqlite } from "./sqlite-driver";
import type { Database } from "./sqlite-file";

export type Row = Readonly<Record<string, string | number | Uint8Array | null>>;

/**
 * Reads a table from both ends as far as the damage, so only the rows between its first and last bad page are lost.
 * `model` is a sound database with the same table.
 */
export function* rescueRows(path: string, model: Database, table: string): Generator<Row> {
  const keys = listStorageKeys(model, table);
  const buildQuery = (direction: string): string =>
    `SELECT * FROM ${table} ORDER BY ${keys.map((key) => `${key} ${direction}`).join()}`;
  const damaged = new (loadSqlite().DatabaseSync)(path);
  try {
    const isWhole = yield* readUntilDamage(damaged, buildQuery("ASC"));
    if (!isWhole) yield* readUntilDamage(damaged, buildQuery("DESC"));
  } finally {
    damaged.close();
  }
}

/** A scan in this order reads the table's own pages, and needs neither an index nor a sort. */
function listStorageKeys(database: Database, table: string): readonly string[] {
  const { wr } = database.prepare("SELECT wr FROM pragma_table_list(?) WHERE schema = 'main'").get(table) as {
    wr: number;
  };
  if (wr === 0) return ["rowid"];
  const keys = database.prepare("SELECT name FROM pragma_table_info(?) WHERE pk > 0 ORDER BY pk").all(table);
  return (keys as readonly { name: string }[]).map(({ name }) => name);
}

/** Returns false if the table could not be read to its end. */
function* readUntilDamage(damaged: Database, query: string): Generator<Row, boolean> {
  try {
    for (const row of damaged.prepare(query).iterate()) yield row as Row;
    return true;
  } catch (error) {
    // Damage shows in many ways: as a bad page, a missing table or an integer out of range.
    if (!(error instanceof Error)) throw error;
    return false;
  }
}

export function listColumns(database: Database, table: string, schema = "main"): readonly string[] {
  const columns = database.prepare("SELECT name FROM pragma_table_info(?, ?)").all(table, schema);
  return (columns as readonly { name: string }[]).map(({ name }) => name);
}

/** Inserts rescued rows, except those that the table has already and those from a garbled page. */
export function insertRescuedRows(database: Database, table: string, rows: Iterable<Row>): void {
  const columns = listColumns(database, table);
  const insert = database.prepare(`INSERT OR IGNORE INTO ${table} VALUES (${columns.map(() => "?").join()})`);
  for (const row of rows) {
    try {
      insert.run(...columns.map((name) => row[name] ?? null));
    } catch (error) {
      if (!/cannot store|datatype mismatch/.test((error as Error).message)) throw error;
    }
  }
}
