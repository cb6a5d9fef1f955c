// Searches a host's log after one backup, and says where that log ends.
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { Backup } from "../../../contract/model/backups";
import { binaryLogFormat, lacksTransactions } from "./binary-log";
import { buildSettings, listRestorable, type Placement } from "./choose";
import { readValue, Refusal, type KnownSource, type RestoreDeps } from "./deps";
import { parseLogTime, type LogFormat, type SearchPeriod } from "./losses";
import type { LostTable } from "./lost-table";
import { createProgramProbe, type ProgramSettings } from "./program";
import { findRecord, type Records } from "./records";
import { walFormat } from "./wal";

export interface Search {
  readonly deps: RestoreDeps;
  readonly known: KnownSource;
  readonly placement: Placement;
  /** The transaction that the user has chosen. */
  readonly transaction: string | undefined;
}

export interface RestoreTarget {
  readonly backup: Backup;
  /** Where the replay stops, and what the copy checks. */
  readonly settings: ProgramSettings;
  readonly extent: "backup" | "moment" | "latest";
  readonly title: Message;
  readonly notes: readonly Message[];
  /** The table to count and export, or an empty string. */
  readonly table: string;
  readonly mayFollowLoss?: boolean;
}

/** The log was read, and does not have the moment. */
export class NotInLog extends Refusal {
  readonly gaps = this.reasons.filter(({ code }) => code === "restore/gap");
}

/** Returns the newest backup that ended by `atMs`. */
export function requireBackup(known: KnownSource, atMs = Infinity): Backup {
  const [backup] = listRestorable(known, atMs);
  if (backup !== undefined) return backup;
  const [{ name }, oldest] = [known.source, listRestorable(known).at(-1)];
  if (oldest === undefined) throw new Refusal(createMessage("restore/no-backup", { name }));
  throw new Refusal(createMessage("restore/too-early", { name, atMs: oldest.at }));
}

export function getFormat({ dialect }: KnownSource): LogFormat {
  return dialect === "postgres" ? walFormat : binaryLogFormat;
}

export async function searchLog(
  { deps, known, placement, transaction = "" }: Search,
  backup: Backup,
  period: SearchPeriod,
  table: LostTable | null,
): Promise<Records> {
  const { source, dialect } = known;
  const { node } = placement;
  const settings = {
    ...buildSettings(known, placement, backup),
    ...getFormat(known).buildSearch(known, backup, period, table),
    transaction,
  };
  const records = await readValue(
    deps,
    node,
    createProgramProbe({ tool: source.tool, dialect, node, settings }, "search"),
  );
  if (findRecord(records, "no-position"))
    throw new Refusal(createMessage("restore/no-log-position", { label: backup.label }));
  if (findRecord(records, "no-logs")) throw new Refusal(createMessage("restore/no-binary-logs", { copyNode: node }));
  return records;
}

export function findLastCommitMs(records: Records, backup: Backup): number {
  const last = findRecord(records, "last");
  return last === undefined ? (backup.dataAt ?? backup.at) : parseLogTime(last[1]);
}

/** Says why a search may not have seen the latest commits. */
export function explainLogEnd({ known, placement }: Search, records: Records, backup: Backup): Message | undefined {
  if (findRecord(records, "later") !== undefined) return undefined;
  const missing = findRecord(records, "gap")?.[0] ?? backup.wal?.missing;
  if (missing) return createMessage("restore/gap", { missing });
  const atMs = findLastCommitMs(records, backup);
  if (findRecord(records, "live") === undefined)
    return createMessage(known.dialect === "postgres" ? "restore/wal-ends" : "restore/log-ends", { atMs });
  if (placement.node === known.reference.leaderNode) return undefined;
  const isBehind = isStandbyBehind(known, records) || lacksTransactions(records, known.reference.leaderPosition ?? "");
  return isBehind ? createMessage("restore/log-behind", { copyNode: placement.node, atMs }) : undefined;
}

/** The primary was asked before the search, so a standby that keeps up has that transaction's end. */
function isStandbyBehind({ production }: KnownSource, records: Records): boolean {
  const [ended] = findRecord(records, "ended-transaction") ?? [];
  if (ended === undefined || production.nextTransaction === undefined) return false;
  // The log has the IDs modulo 2^32, and `| 0` gives their signed distance.
  return ((production.nextTransaction - 1 - Number(ended)) | 0) > 0;
}
