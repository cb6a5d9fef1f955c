// The transactions in a log that removed a table's rows.
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { Backup } from "../../../contract/model/backups";
import type { KnownSource } from "./deps";
import type { LostTable } from "./lost-table";
import type { ProgramSettings } from "./program";
import type { Records } from "./records";

/** One transaction, or a series of deletes. */
export interface Loss {
  /**
   * `all` and `some` are DELETE statements that were logged as text, without a count. `unnamed` and `database` dropped
   * something that may include the table.
   */
  readonly kind: "drop" | "truncate" | "rows" | "all" | "some" | "unnamed" | "database";
  /** Its full name if that is known, and otherwise what the user typed. */
  readonly table: string;
  /** The first transaction, its commit time and its place in the log. */
  readonly transaction: string;
  readonly atMs: number;
  readonly place: number;
  readonly untilMs: number;
  readonly transactionCount: number;
  readonly rowCount: number;
  /** The most rows that one of the transactions deleted. */
  readonly batchRowCount: number;
  /** The settings that stop a restore just before it. */
  readonly stop: ProgramSettings;
  /** By setting, the names or IDs from which a copy learns what else it took. */
  readonly taken: Readonly<
    Partial<Record<"lost_tables" | "lost_ids" | "lost_files" | "lost_databases", readonly string[]>>
  >;
}

type Extent = Pick<Loss, "transaction" | "atMs" | "untilMs" | "transactionCount" | "rowCount" | "batchRowCount">;

/** Parses a time and a transaction, and for a run of series.sh also its rows, transactions, largest batch and last time. */
export function parseExtent([
  time,
  transaction = "",
  rows = "0",
  count = "1",
  largest = "0",
  lastTime = time,
]: readonly string[]): Extent {
  return {
    transaction,
    atMs: parseLogTime(time),
    untilMs: parseLogTime(lastTime),
    transactionCount: Number(count),
    rowCount: Number(rows),
    batchRowCount: Number(largest),
  };
}

export function splitList(text = "", separator = ","): readonly string[] {
  return text.split(separator).filter(Boolean);
}

export interface SearchPeriod {
  readonly fromMs?: number | undefined;
  readonly untilMs?: number | undefined;
}

/** How one family of servers searches its log. */
export interface LogFormat {
  buildSearch(known: KnownSource, backup: Backup, period: SearchPeriod, table: LostTable | null): ProgramSettings;
  listLosses(records: Records, backup: Backup, table: LostTable): readonly Loss[];
  /** Returns the settings that stop a restore where a search until `atMs` stopped. */
  stopAtTime(records: Records, backup: Backup, atMs: number): ProgramSettings;
}

/** The programs print times like `2025-03-01 14:32:07.118204`, in UTC, and compare them as text. */
export function formatLogTime(atMs: number | undefined): string {
  return atMs === undefined ? "" : new Date(atMs).toISOString().replace("T", " ").replace("Z", "");
}

export function parseLogTime(text = ""): number {
  return Date.parse(`${text.replace(" ", "T").slice(0, 23)}Z`);
}

export function describeLoss(code: "restore/title.before" | "restore/other-loss", loss: Loss): Message {
  const { kind, table, transaction, atMs, rowCount, transactionCount } = loss;
  const variant = transactionCount > 1 ? `${kind}-series` : kind;
  const time = new Date(atMs).toISOString();
  return createMessage(code, {
    loss: `restore/loss.${variant}`,
    table,
    transaction,
    rowCount,
    transactionCount,
    atMs,
    time,
  });
}
