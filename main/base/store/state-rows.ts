// The connection to state.sqlite. It follows what other processes write, and repairs the file when it finds damage.
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { CorruptFileReport } from "./corruption-log";
import { writeDirectoryFormat } from "./directory-format";
import {
  busyTimeoutMs,
  createTables,
  isBusyError,
  isCorruptionError,
  isEmptyDatabase,
  readInode,
  readPragma,
  runInTransaction,
  throwIfNewerFormat,
  type Database,
} from "./sqlite-file";
import {
  computeDigest,
  openStateFile,
  repairStateFile,
  stateCopyFileName,
  stateFileName,
  stateLayout,
  updateCopy,
  type StateRow,
} from "./state-file";
import { NewerFormatError, StoreError } from "./store-error";

export interface StateOptions {
  readonly directory: string;
  readonly nowMs: () => number;
  readonly noted: (found: CorruptFileReport) => void;
  /** Called if a newer version upgrades the file meanwhile. Reads then give the last known values, and writes fail. */
  readonly notedNewer?: (newer: NewerFormatError) => void;
}

export interface StateRows {
  /** Returns a number that increases whenever a row may have changed. */
  readVersion(): number;
  /** Returns null if nothing has been saved yet. */
  read<T>(work: (database: Database) => T): T | null;
  /** Returns once the transaction is on disk. Throws StoreError if it is not. */
  write<T>(work: (database: Database) => T): T;
  updateCopy(): void;
  close(): void;
}

interface Connection {
  readonly database: Database;
  readonly inode: bigint | undefined;
  dataVersion: number;
}

export function openStateRows(options: StateOptions): StateRows {
  const { directory } = options;
  const path = join(directory, stateFileName);
  let connection: Connection | null = null;
  let version = 0;
  let isChecked = false;

  function disconnect(): void {
    connection?.database.close();
    connection = null;
    version += 1;
  }

  /** A file that is missing or empty beside its copy has been lost. */
  function connect(mayCreate: boolean): Database | null {
    if (connection !== null) return connection.database;
    const hasCopy = existsSync(join(directory, stateCopyFileName));
    if (!existsSync(path) && hasCopy) throw createDamageError();
    if (!existsSync(path) && !mayCreate) return null;
    const database = openStateFile(path);
    try {
      const isEmpty = isEmptyDatabase(database);
      if (isEmpty && hasCopy) throw createDamageError();
      if (isEmpty && !mayCreate) return null;
      if (isEmpty) writeDirectoryFormat(directory);
      if (isEmpty) createTables(database, stateLayout);
      connection = { database, inode: readInode(path), dataVersion: readPragma(database, "data_version") };
      version += 1;
      return database;
    } finally {
      if (connection === null) database.close();
    }
  }

  function runOrRepair<T>(work: () => T): T {
    const inode = readInode(path);
    if (connection !== null && connection.inode !== inode) disconnect();
    try {
      return work();
    } catch (error) {
      if (!isCorruptionError(error)) throw error;
    }
    disconnect();
    repairStateFile({ directory, inode, nowMs: options.nowMs(), noted: options.noted });
    return work();
  }

  function noteChangesOfOthers(): void {
    if (connection === null) return void connect(false);
    const dataVersion = readPragma(connection.database, "data_version");
    if (dataVersion === connection.dataVersion) return;
    throwIfNewerFormat(connection.database);
    connection.dataVersion = dataVersion;
    version += 1;
  }

  /** A process that is in the middle of a commit has not confirmed it yet, so a poll need not wait for that one. */
  function checkWithoutWaiting(): void {
    connection?.database.exec("PRAGMA busy_timeout = 0");
    try {
      noteChangesOfOthers();
    } catch (error) {
      if (connection === null) throw error;
      if (error instanceof NewerFormatError) options.notedNewer?.(error);
      else if (!isBusyError(error)) throw error;
    } finally {
      connection?.database.exec(`PRAGMA busy_timeout = ${busyTimeoutMs}`);
    }
  }

  /** Errors of SQLite and of the file system have a code. Any other is the caller's own, such as a refusal. */
  function explainErrors<T>(kind: "unreadable" | "unwritable", work: () => T): T {
    try {
      return runOrRepair(work);
    } catch (error) {
      if (!(error instanceof Error && "code" in error)) throw error;
      throw new StoreError(kind, { path, problem: error.message });
    }
  }

  return {
    readVersion: () => {
      // A poll reads the inventory many times, so the file is checked once until the process next waits for something.
      if (isChecked || connection?.database.isTransaction === true) return version;
      explainErrors("unreadable", checkWithoutWaiting);
      isChecked = true;
      queueMicrotask(() => (isChecked = false));
      return version;
    },
    read: (work) => {
      if (connection?.database.isTransaction === true) return work(connection.database);
      return explainErrors("unreadable", () => {
        const database = connect(false);
        return database && work(database);
      });
    },
    write: (work) =>
      explainErrors("unwritable", () => {
        const database = connect(true) as Database;
        try {
          return runInTransaction(database, () => {
            version += 1;
            return work(database);
          });
        } finally {
          version += 1;
        }
      }),
    updateCopy: () =>
      explainErrors("unwritable", () => {
        const database = connect(false);
        if (database !== null) updateCopy(database, directory);
      }),
    close: disconnect,
  };
}

/** SQLite has no checksums, so a row whose text has changed on disk is found by its digest. */
export function selectRow(database: Database, kind: string, key: string): StateRow | null {
  const row = database.prepare("SELECT * FROM record WHERE kind = ? AND key = ?").get(kind, key) as
    | StateRow
    | undefined;
  if (row === undefined) return null;
  if (row.digest !== computeDigest(row)) throw createDamageError();
  return row;
}

/** Returns a text that changes with a record, without reading its value. */
export function selectDigest(database: Database, kind: string, key: string): string | null {
  const sql = "SELECT digest, restored FROM record WHERE kind = ? AND key = ?";
  const row = database.prepare(sql).get(kind, key) as Pick<StateRow, "digest" | "restored"> | undefined;
  return row === undefined ? null : identifyRow(row);
}

export function identifyRow({ digest, restored }: Pick<StateRow, "digest" | "restored">): string {
  return `${digest} ${restored}`;
}

function createDamageError(): Error {
  return Object.assign(new Error("database disk image is malformed"), { code: "ERR_SQLITE_ERROR" });
}
