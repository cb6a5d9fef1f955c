import { createMessage } from "../../../../../contract/i18n/message";
import { parseAvailableBytes } from "../../../../remote/probe/parse/free-space";
import { parseSqlRows } from "../../../../remote/probe/parse/rows";
import {
  ValueUnavailableError,
  ParseError,
  type PostgresLogin,
  type Probe,
  type Probes,
  type Reading,
  type Readings,
} from "../../../../remote/probe/probe";
import { quoteShellArgs } from "../../../../remote/ssh/quote";
import { reuseUntilReload, reuseWhileEmpty, settingsReuseMs } from "./change-signs";
import { type DataFiles, buildDataFilesScript, parseDataFiles } from "./data-files";
import { type HbaRule, hbaRulesSql, parseHbaRules } from "./hba-rules";
import { type LockQueue, lockQueuesSql, parseLockQueues } from "./lock-queues";
import type { ProcessRunningState } from "../../../shared/process/process-liveness";
import { type ServerParameters, parametersSql, parseParameters } from "./parameters";
import { type StaleLogin, buildStaleLoginSql, parseStaleLogin } from "./replication-login";
import { configurationErrorsSql } from "./configuration";
import type { PostgresqlEngineId } from "../messages";
import { type BlockedThreads, parseBlockedThreads } from "../../../shared/process/blocked-threads";
import { blockedSessionsScript, type DiskWriteProgress } from "../model/stalls";

/**
 * Returns whether promotion resumes paused WAL replay. Before PostgreSQL 13, the server stays a standby until replay is
 * resumed manually.
 */
export function doesPromotionResumeReplay(versionNumber: number): boolean {
  return versionNumber >= 130_000;
}

/** The status of WAL archiving, from pg_stat_archiver. */
export interface ArchivingStatus {
  /** The archive_mode: `off`, `on` (only a primary archives) or `always`. */
  readonly mode: string;
  readonly lastFailedFile: string | null;
  /** True if the most recent archive attempt failed. */
  readonly isFailing: boolean;
  /** The time since a file was last archived. Null if none has been archived since the statistics were reset. */
  readonly sinceArchivedMs: number | null;
  /** The amount of WAL written after the last archived file. Null if no file has been archived. */
  readonly waitingBytes: number | null;
  /** True if archive_command or, since PostgreSQL 15, archive_library is set. */
  readonly hasCommand: boolean;
}

/**
 * SQL that returns the WAL archiver's status and backlog. The backlog is the current WAL position minus the end of the
 * last archived file, which is decoded from that file's name.
 */
const archivingSql = `SELECT current_setting('archive_mode') AS mode, last_failed_wal,
 coalesce(current_setting('archive_command', true), '') || coalesce(current_setting('archive_library', true), '') <> '' AS has_command,
 coalesce(last_failed_time > last_archived_time, last_failed_time IS NOT NULL) AS failing,
 round(extract(epoch FROM clock_timestamp() - last_archived_time) * 1000) AS since_archived_ms,
 CASE WHEN NOT pg_is_in_recovery() AND last_archived_wal ~ '^[0-9A-F]{24}' THEN
  pg_wal_lsn_diff(pg_current_wal_lsn(), '0/0') - (('x' || substr(last_archived_wal, 9, 8))::bit(32)::bigint * 4294967296
  + (('x' || substr(last_archived_wal, 17, 8))::bit(32)::bigint + 1) * pg_size_bytes(current_setting('wal_segment_size')))
 END AS waiting_bytes
FROM pg_stat_archiver`;
const archivingIntervalMs = 30_000;

/**
 * Parses the result of `archivingSql`, for example:
 * `[{"mode":"on","last_failed_wal":"000000010000000000000005","failing":"t","since_archived_ms":null,"waiting_bytes":null}]`
 */
function parseArchiving(text: string): ArchivingStatus {
  const row = parseSqlRows("the archiving", text)[0];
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

/** The WAL file that has waited longest for the archiver. */
export interface UnarchivedFile {
  readonly name: string;
  readonly waitedMs: number;
}

/** pg_stat_archiver misses the failures that end the archiver, such as a command that is not found or is killed. */
const unarchivedFileSql = `SELECT left(name, -6) AS name, round(extract(epoch FROM clock_timestamp() - modification) * 1000) AS waited_ms
FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready' ORDER BY modification LIMIT 1`;

/** Parses `[{"name":"000000010000000000000005","waited_ms":"81000"}]`. Returns null if no file waits. */
function parseUnarchivedFile(text: string): UnarchivedFile | null {
  const [row] = parseSqlRows("the archiver's queue", text);
  return row === undefined ? null : { name: row.text("name"), waitedMs: row.number("waited_ms") };
}

export interface ReplicationSlot {
  readonly name: string;
  readonly kind: string;
  readonly isActive: boolean;
  /** The slot's wal_status: `reserved`, `extended`, `unreserved` or `lost`. Null if the slot was never used. */
  readonly walStatus: string | null;
  readonly retainedBytes: number | null;
  /** The end of the server's WAL, in bytes. */
  readonly walPosition: number | null;
  /** True for a failover slot that the standby synchronizes from the primary (PostgreSQL 17 and newer). */
  readonly isSynced: boolean;
  /**
   * How much more WAL can be written before the slot is invalidated. Null if max_slot_wal_keep_size is unlimited or the
   * slot is already invalidated.
   */
  readonly bytesUntilLost: number | null;
}

/**
 * SQL that lists the replication slots and the WAL that each retains. Columns that older versions lack are read through
 * to_jsonb, so that it works on every version. Before PostgreSQL 13, slots have no wal_status and are never
 * invalidated.
 */
const slotsSql = `SELECT slot_name, slot_type, active, pg_wal_lsn_diff(w.lsn, restart_lsn) AS retained_bytes,
 coalesce(to_jsonb(s) ->> 'wal_status', CASE WHEN restart_lsn IS NOT NULL THEN 'reserved' END) AS wal_status,
 to_jsonb(s) ->> 'safe_wal_size' AS safe_wal_size, to_jsonb(s) ->> 'synced' AS synced, pg_wal_lsn_diff(w.lsn, '0/0') AS wal_position
FROM pg_replication_slots s,
 (SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END AS lsn) w ORDER BY slot_name`;

function parseSlots(text: string): readonly ReplicationSlot[] {
  return parseSqlRows("the replication slots", text).map((row) => ({
    name: row.text("slot_name"),
    kind: row.text("slot_type"),
    isActive: row.flag("active"),
    walStatus: row.textOrNull("wal_status"),
    retainedBytes: row.numberOrNull("retained_bytes"),
    // Older recordings lack the next two columns.
    walPosition: row.has("wal_position") ? row.numberOrNull("wal_position") : null,
    isSynced: row.has("synced") && row.textOrNull("synced") === "true",
    bytesUntilLost: row.numberOrNull("safe_wal_size"),
  }));
}

export interface PreparedTransaction {
  readonly gid: string;
  /**
   * The transaction ID. Together with `preparedAt`, it distinguishes this prepared transaction from a later one that
   * reuses its name (gid).
   */
  readonly transactionId: string;
  readonly preparedAt: number;
  readonly owner: string;
  readonly database: string;
  readonly ageMs: number;
  /** The number of relation locks that the transaction holds. */
  readonly lockedCount: number;
}

/**
 * SQL that lists the prepared transactions and counts their relation locks. Their virtual transaction is `-1/<xid>` in
 * some versions and the original one in others, so it is taken from the lock that each holds on its own ID.
 */
const preparedTransactionsSql = `SELECT gid, transaction, round(extract(epoch FROM prepared) * 1000) AS prepared_at, owner, database,
 round(extract(epoch FROM clock_timestamp() - prepared) * 1000) AS age_ms,
 (SELECT count(*) FROM pg_locks own JOIN pg_locks l ON l.virtualtransaction = own.virtualtransaction
  WHERE own.transactionid = p.transaction AND own.pid IS NULL AND l.pid IS NULL AND l.locktype = 'relation') AS locked
FROM pg_prepared_xacts p ORDER BY prepared`;

function parsePreparedTransactions(text: string): readonly PreparedTransaction[] {
  return parseSqlRows("the prepared transactions", text).map((row) => ({
    gid: row.text("gid"),
    transactionId: row.text("transaction"),
    preparedAt: row.number("prepared_at"),
    owner: row.text("owner"),
    database: row.text("database"),
    ageMs: row.number("age_ms"),
    lockedCount: row.number("locked"),
  }));
}

/**
 * The interval between the replication slot samples that are used to compute WAL growth. A rate over a few seconds
 * would be too noisy.
 */
const slotsIntervalMs = 60_000;

/**
 * A shell script that prints the free space on the pg_wal file system with `df`, or `closed` if the data directory is
 * unreadable.
 */
const walDiskScript = `[ -x "$1" ] || { echo closed; exit; }
df -Pk "$1/pg_wal/."`;
const walDiskIntervalMs = 60_000;

export interface WalDiskSpace {
  /** The free space available to the server's account on the pg_wal file system. */
  readonly availableBytes: number;
}

/**
 * Creates a parser that returns the free space for pg_wal from `df` output. The output `closed` means that the data
 * directory is unreadable, so the free space is reported as unknown.
 */
function createWalDiskParser(engine: PostgresqlEngineId): (text: string) => WalDiskSpace {
  return (text) => {
    if (text.trim() === "closed") throw new ValueUnavailableError(createMessage(`${engine}/wal-directory-closed`));
    return { availableBytes: parseAvailableBytes("the free space where pg_wal is", text) };
  };
}

/**
 * SQL that lists the databases that have unlogged tables. It looks for `_init` fork files, because `pg_class` covers
 * only the current database. Those files also exist on standbys. A primary leaves out the tables that are empty, and the
 * indexes, whose `_init` fork is not.
 */
const unloggedDatabasesSql = String.raw`SELECT datname AS name FROM pg_database d WHERE EXISTS (
 SELECT FROM (SELECT 'base' UNION ALL
   SELECT 'pg_tblspc/' || t || '/' || v FROM pg_ls_dir('pg_tblspc', true, false) t, pg_ls_dir('pg_tblspc/' || t, true, false) v
  ) spaces(path), pg_ls_dir(path || '/' || d.oid, true, false) file WHERE CASE WHEN file LIKE '%\_init' THEN pg_is_in_recovery() OR
   (pg_stat_file(path || '/' || d.oid || '/' || file, true)).size = 0 AND
   (pg_stat_file(path || '/' || d.oid || '/' || left(file, -5), true)).size > 0 END) ORDER BY 1`;

/** Parses a query result with a single `name` column, such as `[{"name":"orders"}]`. */
export function parseNameColumn(text: string): readonly string[] {
  return parseSqlRows("a list of names", text).map((row) => row.text("name"));
}

/** The probes that the PostgreSQL and Patroni engines share. */
export interface SharedPostgresProbes {
  readonly slots: Probe<readonly ReplicationSlot[]>;
  readonly slotsEachMinute: Probe<readonly ReplicationSlot[]>;
  readonly walDisk: Probe<WalDiskSpace>;
  readonly prepared: Probe<readonly PreparedTransaction[]>;
  readonly archiving: Probe<ArchivingStatus>;
  readonly unarchived: Probe<UnarchivedFile | null>;
  readonly staleLogin: Probe<StaleLogin | null>;
  /** Databases that have unlogged tables. */
  readonly unlogged: Probe<readonly string[]>;
  readonly parameters: Probe<ServerParameters>;
  readonly hbaRules: Probe<readonly HbaRule[]>;
  /** The places of errors in the configuration files. */
  readonly configurationErrors: Probe<readonly string[]>;
  readonly lockQueues: Probe<readonly LockQueue[]>;
  readonly blockedSessions: Probe<BlockedThreads>;
  readonly dataFiles: Probe<DataFiles>;
}

/** Returns a function that creates SQL probes for this login. */
export function createSqlProbeFactory(
  login: PostgresLogin,
): <T>(statement: string, parse: (text: string) => T, everyMs?: number) => Probe<T> {
  return (statement, parse, everyMs = 0) => ({
    ask: { kind: "postgres", login, statement, isRoutine: true },
    parse,
    everyMs,
    deadlineMs: 4_000,
  });
}

const configurationIntervalMs = 30_000;
/** These views read the files as they are now, so an edit shows in them before any reload. */
const configurationFileReuseMs = 60_000;
const staleLoginIntervalMs = 60_000;

function isArchiveModeOn(others: Readings<Probes>): boolean {
  const archiving = others["archiving"] as Reading<ArchivingStatus> | undefined;
  return archiving?.kind === "value" && archiving.value.mode !== "off";
}

/** Returns true if the role may read these views. A refused query would be written to the server's log every time. */
function mayReadViews(others: Readings<Probes>, ...views: readonly string[]): boolean {
  const parameters = others["parameters"] as Reading<ServerParameters> | undefined;
  return parameters?.kind === "value" && views.every((view) => parameters.value[`may_read_${view}`] === "true");
}

type SessionCounts = DiskWriteProgress & { readonly activity: { readonly lockWaitCount: number } | null };

export function createSharedPostgresProbes(
  engine: PostgresqlEngineId,
  login: PostgresLogin,
  dataDirectory: string,
  fileAccount = "",
  patroniFile = "",
): SharedPostgresProbes {
  const sql = createSqlProbeFactory(login);
  const argv = ["/bin/sh", "-c", walDiskScript, "sh", dataDirectory] as const;
  const readConfiguration = <T>(statement: string, parse: (text: string) => T): Probe<T> => ({
    ...sql(statement, parse, configurationIntervalMs),
    reuse: reuseUntilReload(engine, configurationFileReuseMs),
    isChangedByRecoveries: true,
  });
  const findState = (others: Readings<Probes>): SessionCounts | null => {
    const state = others[engine === "patroni" ? "server" : "state"] as Reading<SessionCounts> | undefined;
    return state?.kind === "value" ? state.value : null;
  };
  // Conditional probes run after the others, so on a hung server they would add a second timeout to the poll.
  const requireViews =
    (...views: readonly string[]) =>
    (others: Readings<Probes>) =>
      findState(others) !== null && mayReadViews(others, ...views);
  return {
    parameters: {
      ...readConfiguration(parametersSql, parseParameters),
      reuse: reuseUntilReload(engine, settingsReuseMs),
    },
    hbaRules: { ...readConfiguration(hbaRulesSql, parseHbaRules), isNeeded: requireViews("pg_hba_file_rules") },
    configurationErrors: {
      ...readConfiguration(configurationErrorsSql, parseNameColumn),
      reuse: reuseUntilReload(engine, configurationFileReuseMs, (errors) => errors.length === 0),
      isNeeded: requireViews("pg_hba_file_rules", "pg_file_settings"),
    },
    lockQueues: {
      ...sql(lockQueuesSql, parseLockQueues),
      isNeeded: (others) => (findState(others)?.activity?.lockWaitCount ?? 0) > 0,
    },
    blockedSessions: {
      ask: { kind: "read", script: blockedSessionsScript, ...(fileAccount !== "" && { runAs: fileAccount }) },
      parse: parseBlockedThreads,
      isNeeded: (others) => (findState(others)?.busyPids.length ?? 0) > 0,
    },
    dataFiles: {
      ask: {
        kind: "read",
        script: buildDataFilesScript(dataDirectory),
        ...(fileAccount !== "" && { runAs: fileAccount }),
      },
      parse: (text) => parseDataFiles(engine, text),
      isNeeded: ({ liveness }) =>
        liveness?.kind === "value" && (liveness.value as ProcessRunningState).kind === "not-running",
    },
    slots: { ...sql(slotsSql, parseSlots), reuse: reuseWhileEmpty(engine, "hasSlots") },
    slotsEachMinute: { ...sql(slotsSql, parseSlots, slotsIntervalMs), reuse: reuseWhileEmpty(engine, "hasSlots") },
    walDisk: {
      // If `df` must run as another OS account (`fileAccount`), use a `read` query, which runs in a shell that stays
      // open for that account. Calling sudo for each check would add a line to the host's log every minute.
      ask:
        fileAccount === ""
          ? { kind: "run", command: { argv } }
          : { kind: "read", script: quoteShellArgs(argv), runAs: fileAccount },
      parse: createWalDiskParser(engine),
      everyMs: walDiskIntervalMs,
    },
    prepared: {
      ...sql(preparedTransactionsSql, parsePreparedTransactions),
      reuse: reuseWhileEmpty(engine, "hasPreparedTransactions"),
    },
    archiving: {
      ...sql(archivingSql, parseArchiving, archivingIntervalMs),
      reuse: reuseUntilReload(engine, settingsReuseMs, ({ mode }) => mode === "off"),
    },
    unarchived: {
      ...sql(unarchivedFileSql, parseUnarchivedFile, archivingIntervalMs),
      isNeeded: (others) => requireViews("archive_status")(others) && isArchiveModeOn(others),
    },
    staleLogin: {
      ...sql(buildStaleLoginSql(patroniFile), parseStaleLogin, staleLoginIntervalMs),
      isNeeded: requireViews("standby_login"),
      isChangedByRecoveries: true,
    },
    unlogged: { ...sql(unloggedDatabasesSql, parseNameColumn), asked: "for-recoveries" },
  };
}
