import { sentence } from "../../../../contract/i18n/message";
import { availableBytesIn } from "../../../probe/parse/free-space";
import { parseRows } from "../../../probe/parse/rows";
import { NotThere, ParseError, type PostgresLogin, type Probe } from "../../../probe/probe";
import { quote } from "../../../ssh/quote";

/** The engines whose members are PostgreSQL servers. */
export type PostgresqlEngine = "patroni" | "postgresql";

/** Whether a server that is told to take over ends a pause of its replay; before 13 it stays a standby until somebody does. */
export function promotionResumes(versionNumber: number): boolean {
  return versionNumber >= 130_000;
}

/** What became of the WAL files that are to be archived. */
export interface Archiving {
  /** `off`, `on` (by a primary alone) or `always`. */
  readonly mode: string;
  readonly lastFailedFile: string | null;
  /** The last try failed, and has been tried again since. */
  readonly isFailing: boolean;
  /** Since the last file that was archived; null where none was since the statistics were reset. */
  readonly sinceArchivedMs: number | null;
  /** WAL behind the last archived file; null where none was. */
  readonly waitingBytes: number | null;
  /** It is told how to archive (archive_command, or archive_library from 15 on). */
  readonly hasCommand: boolean;
}

/** The name of a WAL file is timeline, then the position in two halves; what the last archived one ends at is counted from it. */
const archivingStatement = `SELECT current_setting('archive_mode') AS mode, last_failed_wal,
 coalesce(current_setting('archive_command', true), '') || coalesce(current_setting('archive_library', true), '') <> '' AS has_command,
 coalesce(last_failed_time > last_archived_time, last_failed_time IS NOT NULL) AS failing,
 round(extract(epoch FROM clock_timestamp() - last_archived_time) * 1000) AS since_archived_ms,
 CASE WHEN NOT pg_is_in_recovery() AND last_archived_wal ~ '^[0-9A-F]{24}' THEN
  pg_wal_lsn_diff(pg_current_wal_lsn(), '0/0') - (('x' || substr(last_archived_wal, 9, 8))::bit(32)::bigint * 4294967296
  + (('x' || substr(last_archived_wal, 17, 8))::bit(32)::bigint + 1) * pg_size_bytes(current_setting('wal_segment_size')))
 END AS waiting_bytes
FROM pg_stat_archiver`;
const archivingEveryMs = 30_000;

/** `[{"mode":"on","last_failed_wal":"000000010000000000000005","failing":"t","since_archived_ms":null,"waiting_bytes":null}]` */
function parseArchiving(text: string): Archiving {
  const row = parseRows("the archiving", text)[0];
  if (row === undefined) throw new ParseError("the archiving has no row", text);
  const waitingBytes = row.numberOrNull("waiting_bytes");
  return {
    mode: row.text("mode"),
    lastFailedFile: row.textOrNull("last_failed_wal"),
    isFailing: row.flag("failing"),
    sinceArchivedMs: row.numberOrNull("since_archived_ms"),
    waitingBytes: waitingBytes === null ? null : Math.max(0, waitingBytes),
    hasCommand: !row.has("has_command") || row.flag("has_command"),
  };
}

export interface Slot {
  readonly name: string;
  readonly kind: string;
  readonly isActive: boolean;
  /** `reserved`, `extended`, `unreserved`, `lost`; null for a slot that was never used. */
  readonly walStatus: string | null;
  readonly retainedBytes: number | null;
  /** Kept in step with the primary's by the standby itself (17 and newer). */
  readonly isSynced: boolean;
  /** What may still be written until the slot is lost; null where max_slot_wal_keep_size sets no limit, and for a lost slot. */
  readonly bytesUntilLost: number | null;
}

/** Columns that not every version has are taken from the row as a whole: before 13 nothing is ever removed from a slot, nor told of it. */
const slotsStatement = `SELECT slot_name, slot_type, active, pg_wal_lsn_diff(w.lsn, restart_lsn) AS retained_bytes,
 coalesce(to_jsonb(s) ->> 'wal_status', CASE WHEN restart_lsn IS NOT NULL THEN 'reserved' END) AS wal_status,
 to_jsonb(s) ->> 'safe_wal_size' AS safe_wal_size, to_jsonb(s) ->> 'synced' AS synced
FROM pg_replication_slots s,
 (SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END AS lsn) w ORDER BY slot_name`;

function parseSlots(text: string): readonly Slot[] {
  return parseRows("the replication slots", text).map((row) => ({
    name: row.text("slot_name"),
    kind: row.text("slot_type"),
    isActive: row.flag("active"),
    walStatus: row.textOrNull("wal_status"),
    retainedBytes: row.numberOrNull("retained_bytes"),
    // Recordings and versions before 17 do not tell.
    isSynced: row.has("synced") && row.textOrNull("synced") === "true",
    bytesUntilLost: row.numberOrNull("safe_wal_size"),
  }));
}

export interface PreparedTransaction {
  readonly gid: string;
  /** With the time, what tells it from another that is prepared under the same name later. */
  readonly transactionId: string;
  readonly preparedAt: number;
  readonly owner: string;
  readonly database: string;
  readonly ageMs: number;
  /** Relations it holds locks on. */
  readonly lockedCount: number;
}

/** A prepared transaction has no process; its locks stand in pg_locks under its virtual transaction `-1/<xid>`. */
const preparedStatement = `SELECT gid, transaction, round(extract(epoch FROM prepared) * 1000) AS prepared_at, owner, database,
 round(extract(epoch FROM clock_timestamp() - prepared) * 1000) AS age_ms,
 (SELECT count(*) FROM pg_locks l WHERE l.virtualtransaction = '-1/' || p.transaction AND l.locktype = 'relation') AS locked
FROM pg_prepared_xacts p ORDER BY prepared`;

function parsePrepared(text: string): readonly PreparedTransaction[] {
  return parseRows("the prepared transactions", text).map((row) => ({
    gid: row.text("gid"),
    transactionId: row.text("transaction"),
    preparedAt: row.number("prepared_at"),
    owner: row.text("owner"),
    database: row.text("database"),
    ageMs: row.number("age_ms"),
    lockedCount: row.number("locked"),
  }));
}

/** The slots are read anew each minute beside, because a rate between two looks a few seconds apart is one moment's. */
const slotsEveryMs = 60_000;

/** No shell builtin tells free space, so this starts a process; it is asked once a minute. */
const walDiskScript = `[ -x "$1" ] || { echo closed; exit; }
df -Pk "$1/pg_wal/."`;
const walDiskEveryMs = 60_000;

export interface WalDisk {
  /** What the server's account may still write there. */
  readonly availableBytes: number;
}

/** `closed` where the login may not look into the data directory: whether pg_wal leads to another disk is not known then. */
function parseWalDisk(engine: PostgresqlEngine): (text: string) => WalDisk {
  return (text) => {
    if (text.trim() === "closed") throw new NotThere(sentence(`${engine}/wal-directory-closed`));
    return { availableBytes: availableBytesIn("the free space where pg_wal is", text) };
  };
}

/** What any server is asked for what it keeps, whoever promotes it. */
export interface ServerProbes {
  readonly slots: Probe<readonly Slot[]>;
  readonly slotsEachMinute: Probe<readonly Slot[]>;
  readonly walDisk: Probe<WalDisk>;
  readonly prepared: Probe<readonly PreparedTransaction[]>;
  readonly archiving: Probe<Archiving>;
}

/** Makes probes of statements that this login runs. */
export function askedBy(
  login: PostgresLogin,
): <T>(statement: string, parse: (text: string) => T, everyMs?: number) => Probe<T> {
  return (statement, parse, everyMs = 0) => ({
    ask: { kind: "postgres", login, statement },
    parse,
    everyMs,
    deadlineMs: 4_000,
  });
}

export function serverProbes(
  engine: PostgresqlEngine,
  login: PostgresLogin,
  dataDirectory: string,
  fileAccount = "",
): ServerProbes {
  const sql = askedBy(login);
  const argv = ["/bin/sh", "-c", walDiskScript, "sh", dataDirectory] as const;
  return {
    slots: sql(slotsStatement, parseSlots),
    slotsEachMinute: sql(slotsStatement, parseSlots, slotsEveryMs),
    walDisk: {
      // The account's persistent shell spares a sudo call, and its line in the host's log, every minute.
      ask:
        fileAccount === ""
          ? { kind: "run", command: { argv } }
          : { kind: "read", script: quote(argv), runAs: fileAccount },
      parse: parseWalDisk(engine),
      everyMs: walDiskEveryMs,
    },
    prepared: sql(preparedStatement, parsePrepared),
    archiving: sql(archivingStatement, parseArchiving, archivingEveryMs),
  };
}
