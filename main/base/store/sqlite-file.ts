// What the two databases have in common.
import { closeSync, existsSync, mkdirSync, openSync, statSync } from "node:fs";
import { dirname } from "node:path";
import type { DatabaseSyncInstance } from "@photostructure/sqlite";
import { currentFormatVersion } from "../files/format-version";
import { loadSqlite } from "./sqlite-driver";
import { NewerFormatError } from "./store-error";

export type Database = DatabaseSyncInstance;

/** Another process holds a database for the length of one commit, which a busy disk can stretch. */
export const busyTimeoutMs = 5_000;

/** The endings of a database's files. The side files come first, because they must never meet another database. */
export const databaseFileEndings = ["-journal", "-wal", "-shm", ""] as const;

/** Opens a database, and creates it if necessary. Throws NewerFormatError if a newer version has written it. */
export function openDatabase(path: string, pragmas: string): Database {
  const { DatabaseSync } = loadSqlite();
  createPrivateFile(path);
  const database = new DatabaseSync(path);
  try {
    database.exec(`PRAGMA busy_timeout = ${busyTimeoutMs}`);
    throwIfNewerFormat(database);
    database.exec(pragmas);
    return database;
  } catch (error) {
    database.close();
    throw error;
  }
}

/**
 * SQLite would create a database that every account can read, and gives its side files the same mode. An existing file is
 * never opened here, because closing it would release the locks of this process's other connections.
 */
export function createPrivateFile(path: string): void {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  if (!existsSync(path)) closeSync(openSync(path, "a", 0o600));
}

/** Creates the tables of an empty database. `layout` must be repeatable, because two processes may both find it empty. */
export function createTables(database: Database, layout: string): void {
  runInTransaction(database, () => database.exec(`${layout}; PRAGMA user_version = ${currentFormatVersion}`));
}

export function isEmptyDatabase(database: Database): boolean {
  return readPragma(database, "user_version") === 0;
}

/** Runs `work` in a transaction, so that a crash or an error leaves the previous content intact. */
export function runInTransaction<T>(database: Database, work: () => T): T {
  database.exec("BEGIN IMMEDIATE");
  try {
    throwIfNewerFormat(database);
    const result = work();
    database.exec("COMMIT");
    return result;
  } finally {
    // On a full disk, SQLite may have ended the transaction already.
    if (database.isTransaction) database.exec("ROLLBACK");
  }
}

export function throwIfNewerFormat(database: Database): void {
  const format = readPragma(database, "user_version");
  if (format > currentFormatVersion)
    throw new NewerFormatError(database.location() ?? "", format, currentFormatVersion);
}

export function readPragma(database: Database, name: string): number {
  return Number(Object.values(database.prepare(`PRAGMA ${name}`).get() as Record<string, number>)[0]);
}

/** Identifies the file at a path, which another process replaces when it repairs the database. */
export function readInode(path: string): bigint | undefined {
  return statSync(path, { throwIfNoEntry: false, bigint: true })?.ino;
}

/** Matches SQLite's errors `file is not a database` and `database disk image is malformed`. */
export function isCorruptionError(error: unknown): boolean {
  return error instanceof Error && /not a database|malformed/.test(error.message);
}

export function isBusyError(error: unknown): boolean {
  return error instanceof Error && /database is locked/.test(error.message);
}
