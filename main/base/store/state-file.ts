// The file state.sqlite: its one table, its automatic copy, and its repair.
import { createHash } from "node:crypto";
import { existsSync, linkSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { syncDirectory } from "../files/durable-write";
import { renameWithRetry } from "../files/file-in-use";
import { locateQuarantine, type CorruptFileReport } from "./corruption-log";
import { waitForLock } from "./lock";
import {
  createTables,
  databaseFileEndings,
  isCorruptionError,
  openDatabase,
  readInode,
  runInTransaction,
  type Database,
} from "./sqlite-file";
import { insertRescuedRows, rescueRows, type Row } from "./sqlite-rescue";

export const stateFileName = "state.sqlite";
export const stateCopyFileName = "state-copy.sqlite";
/** Held by whoever replaces the file, in a migration or a repair. */
export const stateLockFileName = "state.lock";

/**
 * `digest` shows whether a row is intact, and whether a cached value or the copy is out of date. `restored` is set by a
 * repair, and cleared by the next write. `value` is last, so that reading the other columns never follows its pages.
 */
export const stateLayout = `
  CREATE TABLE IF NOT EXISTS record (
    kind TEXT NOT NULL, key TEXT NOT NULL, digest TEXT NOT NULL, changed INTEGER NOT NULL, restored INTEGER NOT NULL,
    value TEXT NOT NULL, PRIMARY KEY (kind, key)
  ) STRICT`;

export interface StateRow {
  readonly kind: string;
  readonly key: string;
  readonly digest: string;
  readonly changed: number;
  readonly restored: number;
  readonly value: string;
}

/** The record that a repair leaves, so that a setting that was lost altogether is distrusted too. */
export const repairKind = "repair";

/**
 * Unlike a write-ahead log, a rollback journal can be read on a full or read-only disk, and needs no shared memory, which
 * a network file system lacks. EXTRA also flushes the deletion of the journal, which is the commit.
 */
export function openStateFile(path: string): Database {
  return openDatabase(path, "PRAGMA synchronous = EXTRA");
}

export function computeDigest({ kind, key, value }: Pick<StateRow, "kind" | "key" | "value">): string {
  return createHash("sha256").update(`${kind}\0${key}\0`).update(value).digest("base64url");
}

/** Writes a record as JSON, or deletes it if `value` is null. */
export function putRow(database: Database, kind: string, key: string, value: string | null, nowMs: number): void {
  if (value === null) return void database.prepare("DELETE FROM record WHERE kind = ? AND key = ?").run(kind, key);
  database
    .prepare("INSERT OR REPLACE INTO record VALUES (?, ?, ?, ?, 0, ?)")
    .run(kind, key, computeDigest({ kind, key, value }), Math.round(nowMs), value);
}

/** Brings the copy up to date with the rows that differ. A corrupt copy is made anew. */
export function updateCopy(database: Database, directory: string): void {
  const path = join(directory, stateCopyFileName);
  try {
    copyChangedRows(database, path);
  } catch (error) {
    const check = database.prepare("PRAGMA quick_check(1)").get() as { quick_check: string };
    if (!isCorruptionError(error) || check.quick_check !== "ok") throw error;
    removeDatabase(path);
    copyChangedRows(database, path);
  }
}

function copyChangedRows(database: Database, path: string): void {
  if (!existsSync(path)) fillNewDatabase(path, () => undefined);
  database.prepare("ATTACH ? AS copy").run(path);
  try {
    runInTransaction(database, () =>
      database.exec(`
        ${stateLayout.replace("record", "copy.record")};
        DELETE FROM copy.record WHERE (kind, key, digest) NOT IN (SELECT kind, key, digest FROM main.record);
        INSERT INTO copy.record SELECT * FROM main.record WHERE (kind, key) NOT IN (SELECT kind, key FROM copy.record)`),
    );
  } finally {
    database.exec("DETACH copy");
  }
}

/** Creates a state database whose rows are written by `fill`, in one transaction. */
export function fillNewDatabase(path: string, fill: (database: Database) => void): void {
  const database = openStateFile(path);
  try {
    createTables(database, stateLayout);
    runInTransaction(database, () => fill(database));
  } finally {
    database.close();
  }
}

export function removeDatabase(path: string): void {
  for (const ending of databaseFileEndings) rmSync(path + ending, { force: true });
}

interface Damage {
  readonly directory: string;
  /** Of the file that was found damaged. Undefined if it is missing. */
  readonly inode: bigint | undefined;
  readonly nowMs: number;
  readonly noted: (found: CorruptFileReport) => void;
}

/**
 * Replaces the file by one with its intact rows, and the copy's for the rest. The notice is stored first, so that a crash
 * cannot leave a repaired file of which nobody is told.
 */
export function repairStateFile({ directory, inode, nowMs, noted }: Damage): void {
  const [path, copyPath] = [join(directory, stateFileName), join(directory, stateCopyFileName)];
  const release = waitForLock(join(directory, stateLockFileName));
  try {
    const isRepairedByOther = readInode(path) !== inode;
    if (isRepairedByOther) return;
    const sources = [path, copyPath].filter((one) => existsSync(one));
    removeDatabase(`${path}.new`);
    fillNewDatabase(`${path}.new`, (database) => {
      for (const source of sources)
        insertRescuedRows(database, "record", [...rescueRows(source, database, "record")].filter(isIntact));
      putRow(database, repairKind, "", String(nowMs), nowMs);
      database.exec("UPDATE record SET restored = 1");
    });
    const aside = locateQuarantine(path, nowMs);
    if (inode !== undefined) linkSync(path, aside);
    noted({ aside, fallback: chooseFallback(inode !== undefined, sources.includes(copyPath)) });
    rmSync(`${path}-journal`, { force: true });
    renameWithRetry(`${path}.new`, path);
    syncDirectory(dirname(path));
  } finally {
    release();
  }
}

function chooseFallback(hasFile: boolean, hasCopy: boolean): CorruptFileReport["fallback"] {
  if (!hasFile) return "missing";
  return hasCopy ? "copy-before" : "nothing";
}

function isIntact({ kind, key, value, digest }: Row): boolean {
  return digest === computeDigest({ kind: String(kind), key: String(key), value: String(value) });
}
