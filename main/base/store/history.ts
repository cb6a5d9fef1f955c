// history.sqlite holds what was observed. No decision rests on it, so it may be full or damaged without stopping a recovery.
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { setImmediate as pause } from "node:timers/promises";
import type { StatementSyncInstance } from "@photostructure/sqlite";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { findQuarantinedSince, quarantineDatabase, type CorruptFileReport } from "./corruption-log";
import { writeDirectoryFormat } from "./directory-format";
import { historyLayout, historyPartNames, historyParts, type HistoryPartName } from "./history-layout";
import {
  createTables,
  isCorruptionError,
  isEmptyDatabase,
  openDatabase,
  readInode,
  readPragma,
  runInTransaction,
  type Database,
} from "./sqlite-file";
import { insertRescuedRows, rescueRows, type Row } from "./sqlite-rescue";

/** The tables of one part. Every change goes through `transact`, which keeps count of the part's size. */
export interface HistoryTables {
  readonly maxBytes: number;
  prepare(sql: string): StatementSyncInstance;
  /** Throws, and changes nothing, if the part would outgrow its limit. */
  transact(work: () => void): void;
  measureBytes(): number;
}

export interface HistoryPart<T> {
  use<R>(work: (prepared: T) => R): Promise<R>;
  /** False until something has been written, so that a command that only reads creates no file. */
  exists(): boolean;
  describeFailure(error: unknown): Message;
  /** A period that began before the file was damaged may have gaps, even after the notice has been acknowledged. */
  describeDamageSince(fromMs: number): Message | null;
}

export interface HistoryDatabase {
  /** `prepare` is called once for each connection. */
  openPart<T>(name: HistoryPartName, prepare: (tables: HistoryTables) => T): HistoryPart<T>;
  close(): Promise<void>;
}

export interface HistoryOptions {
  readonly directory: string;
  readonly nowMs: () => number;
  readonly noted?: (found: CorruptFileReport) => void;
  /** Replaces the limit of every part. */
  readonly maxBytes?: number;
}

export interface HistoryDeps {
  readonly database: HistoryDatabase;
  readonly nowMs: () => number;
}

interface Connection {
  readonly database: Database;
  readonly inode: bigint | undefined;
  readonly prepared: Map<unknown, unknown>;
}

export const historyFileName = "history.sqlite";
const pragmas = "PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL";
/** Polls go on between the batches of a rescue. */
const rescueBatchSize = 2_000;

/** The file is opened on first use, and again after it has turned out corrupt or another process has replaced it. */
export function openHistory(options: HistoryOptions): HistoryDatabase {
  const path = join(options.directory, historyFileName);
  let opening: Promise<Connection> | null = null;

  async function connect(isCorrupt: boolean): Promise<Connection> {
    const database = (isCorrupt ? null : openUnlessCorrupt(path)) ?? (await rescue(path, options));
    return { database, inode: readInode(path), prepared: new Map() };
  }

  async function use<R>(work: (connection: Connection) => R, mayRetry = true): Promise<R> {
    const own = (opening ??= connect(false));
    const connection = await own.catch((error: unknown) => {
      if (opening === own) opening = null;
      throw error;
    });
    if (opening !== own) return use(work, mayRetry);
    const isReplaced = mayRetry && readInode(path) !== connection.inode;
    try {
      if (!isReplaced) return work(connection);
    } catch (error) {
      if (!mayRetry || !isCorruptionError(error)) throw error;
    }
    connection.database.close();
    opening = connect(!isReplaced);
    return use(work, false);
  }

  function openPart<T>(name: HistoryPartName, prepare: (tables: HistoryTables) => T): HistoryPart<T> {
    const getPrepared = ({ database, prepared }: Connection): T => {
      if (!prepared.has(prepare)) prepared.set(prepare, prepare(openTables(database, name, options.maxBytes)));
      return prepared.get(prepare) as T;
    };
    return {
      use: (work) => use((connection) => work(getPrepared(connection))),
      exists: () => opening !== null || existsSync(path),
      describeFailure: (error) =>
        createMessage("store/history-unwritable", { path, problem: (error as Error).message }),
      describeDamageSince: (fromMs) => {
        const aside = findQuarantinedSince(path, fromMs);
        return aside === null ? null : createMessage("store/history-damaged", { path: aside });
      },
    };
  }

  return {
    openPart,
    close: async () => {
      const connection = await opening?.catch(() => null);
      opening = null;
      connection?.database.close();
    },
  };
}

/** SQLite cannot say cheaply how large a table is, so each transaction adds the pages that it has taken or freed. */
export function openTables(
  database: Database,
  name: HistoryPartName,
  maxBytes: number = historyParts[name].maxBytes,
): HistoryTables {
  const pageBytes = readPragma(database, "page_size");
  const measureFileBytes = (): number =>
    (readPragma(database, "page_count") - readPragma(database, "freelist_count")) * pageBytes;
  const selectUsage = database.prepare("SELECT bytes FROM usage WHERE part = ?");
  const putUsage = database.prepare("INSERT OR REPLACE INTO usage VALUES (?, ?)");
  const measureBytes = (): number => (selectUsage.get(name) as { bytes: number } | undefined)?.bytes ?? 0;
  return {
    maxBytes,
    measureBytes,
    prepare: (sql) => database.prepare(sql),
    transact: (work) =>
      runInTransaction(database, () => {
        const beforeBytes = measureFileBytes();
        work();
        const grownBytes = measureFileBytes() - beforeBytes;
        if (grownBytes === 0) return;
        const usedBytes = measureBytes() + grownBytes;
        if (grownBytes > 0 && usedBytes > maxBytes) throw new Error("database or disk is full");
        putUsage.run(name, usedBytes);
      }),
  };
}

function openOrCreate(path: string): Database {
  const database = openDatabase(path, pragmas);
  try {
    if (!isEmptyDatabase(database)) return database;
    writeDirectoryFormat(dirname(path));
    createTables(database, historyLayout);
    return database;
  } catch (error) {
    database.close();
    throw error;
  }
}

function openUnlessCorrupt(path: string): Database | null {
  try {
    return openOrCreate(path);
  } catch (error) {
    if (isCorruptionError(error)) return null;
    throw error;
  }
}

/** Moves the corrupt file aside, and replaces it by a database with the rows that can still be read. */
async function rescue(path: string, { nowMs, noted }: HistoryOptions): Promise<Database> {
  const aside = quarantineDatabase(path, nowMs());
  noted?.({ aside, fallback: "rescued" });
  const database = openOrCreate(path);
  try {
    for (const name of historyPartNames) await rescuePart(aside, database, name);
    return database;
  } catch (error) {
    database.close();
    throw error;
  }
}

export async function rescuePart(damagedPath: string, database: Database, name: HistoryPartName): Promise<void> {
  const tables = openTables(database, name, Infinity);
  for (const table of historyParts[name].tables) {
    const batch: Row[] = [];
    const insertBatch = (): void => tables.transact(() => insertRescuedRows(database, table, batch.splice(0)));
    for (const row of rescueRows(damagedPath, database, table)) {
      if (batch.push(row) < rescueBatchSize) continue;
      insertBatch();
      await pause();
    }
    insertBatch();
  }
  // The ID of a lost series will be given to another one.
  if (name === "metrics")
    tables.transact(() => database.exec("DELETE FROM step WHERE series NOT IN (SELECT id FROM series)"));
}
