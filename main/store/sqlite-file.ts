import { existsSync, mkdirSync, renameSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { DatabaseSyncInstance } from "@photostructure/sqlite";
import { currentFormat } from "../files/format-version";
import { readDatabaseFormat } from "./newer-data";
import { NewerFormatError } from "./store-error";

export interface SqliteFile {
  readonly path: string;
  readonly nowMs: () => number;
  /** It never grows beyond this; what does not fit is refused by SQLite as `database or disk is full`. */
  readonly maxBytes: number;
  /** What it consists of, in statements that do nothing where it is there already. */
  readonly layout: string;
}

const manners = `
  PRAGMA busy_timeout = 2000;
  PRAGMA journal_mode = WAL;
  PRAGMA synchronous = NORMAL;`;

/** Opens the file and gives what `prepare` makes of it. A damaged one is moved aside, `movedAside` is told where to, and a new one is started. Throws NewerFormatError. */
export async function openSqlite<T>(
  file: SqliteFile,
  prepare: (database: DatabaseSyncInstance) => T,
  movedAside: (path: string) => void,
): Promise<T> {
  const sqlite = await import("@photostructure/sqlite");
  const format = readDatabaseFormat(file.path);
  if (format > currentFormat) throw new NewerFormatError(file.path, format, currentFormat);
  mkdirSync(dirname(file.path), { recursive: true, mode: 0o700 });
  const start = (): T => {
    const database = new sqlite.DatabaseSync(file.path);
    try {
      database.exec(manners + file.layout);
      const [checked] = database.prepare("PRAGMA quick_check(1)").all() as readonly { quick_check: string }[];
      if (checked?.quick_check !== "ok")
        throw new Error(`database disk image is malformed: ${checked?.quick_check ?? ""}`);
      if (readPragma(database, "user_version") < currentFormat) database.exec(`PRAGMA user_version = ${currentFormat}`);
      const { page_size: pageBytes } = database.prepare("PRAGMA page_size").get() as { page_size: number };
      database.exec(`PRAGMA max_page_count = ${Math.max(1, Math.floor(file.maxBytes / pageBytes))}`);
      return prepare(database);
    } catch (error) {
      database.close();
      throw error;
    }
  };
  try {
    return start();
  } catch (error) {
    if (!isDamage(error)) throw error;
    movedAside(moveAside(file.path, file.nowMs()));
    return start();
  }
}

/** SQLite's own words: `file is not a database`, `database disk image is malformed`. */
function isDamage(error: unknown): boolean {
  return error instanceof Error && /not a database|malformed/.test(error.message);
}

function moveAside(path: string, nowMs: number): string {
  const aside = join(dirname(path), "damaged", `${basename(path)}.${nowMs}`);
  mkdirSync(dirname(aside), { recursive: true, mode: 0o700 });
  for (const part of ["", "-wal", "-shm"]) if (existsSync(path + part)) renameSync(path + part, aside + part);
  return aside;
}

/** All or nothing: a crash in the middle leaves what was there before. */
export function inTransaction(database: DatabaseSyncInstance, work: () => void): void {
  database.exec("BEGIN IMMEDIATE");
  try {
    refuseIfUpgraded(database);
    work();
    database.exec("COMMIT");
  } catch (error) {
    // A full disk may have ended the transaction already.
    if (database.isTransaction) database.exec("ROLLBACK");
    throw error;
  }
}

/** Throws NewerFormatError if a newer version has upgraded the database since it was opened here. */
export function refuseIfUpgraded(database: DatabaseSyncInstance): void {
  const format = readPragma(database, "user_version");
  if (format > currentFormat) throw new NewerFormatError(database.location() ?? "", format, currentFormat);
}

/** Of the file, without the pages that are free to be used again. */
export function usedBytes(database: DatabaseSyncInstance): number {
  const pragma = (name: string): number => readPragma(database, name);
  return (pragma("page_count") - pragma("freelist_count")) * pragma("page_size");
}

function readPragma(database: DatabaseSyncInstance, name: string): number {
  return Number(Object.values(database.prepare(`PRAGMA ${name}`).get() as Record<string, number>)[0]);
}
