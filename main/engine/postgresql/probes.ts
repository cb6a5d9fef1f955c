import { parseRows, type Row } from "../../probe/parse/rows";
import { ParseError, type Probe } from "../../probe/probe";
import { addressesScript, parseAddresses } from "../shared/host-addresses";
import { keeperProbe, type Keeper } from "../shared/keeper";
import { activityBehind, parseActivity, type Activity as ProcessActivity } from "../shared/process-activity";
import { askedBy, serverProbes, type ServerProbes } from "../shared/postgresql-server/probes";
import { workColumns, workIn, type Work } from "../shared/postgresql-server/work";
import { controlOf } from "../shared/service-control";
import { managersProbe } from "./other-managers";
import { inCommonForm, loginOf, type PostgresqlSite } from "./settings";
import {
  historyScript,
  livenessScript,
  parseControlFile,
  parseHistory,
  parseLiveness,
  type ControlFile,
  type Liveness,
} from "./on-disk";

/** What the sessions of all accounts do. */
export interface Activity {
  readonly connectionCount: number;
  /** Sessions that wait for a lock another one holds. */
  readonly lockWaitCount: number;
  /** Commits that have waited for a synchronous standby for three seconds: shorter ones are the price of every commit. */
  readonly commitWaitCount: number;
  readonly idleInTransactionCount: number;
  readonly oldestIdleInTransactionMs: number | null;
  /** Age of the transaction of a client that was begun first; null where none is open. */
  readonly longestTransactionMs: number | null;
}

/** Byte positions in the write-ahead log, counted from 0/0. Beyond 2^53 they would lose precision; that is 8 PiB of WAL. */
export interface ServerState extends Work {
  readonly isInRecovery: boolean;
  readonly versionNumber: number;
  readonly name: string;
  readonly systemIdentifier: string;
  /** Null on a standby that has no WAL receiver. */
  readonly timeline: number | null;
  /** On a primary where it writes; null on a standby. */
  readonly writeBytes: number | null;
  readonly receiveBytes: number | null;
  readonly replayBytes: number | null;
  readonly receiver: { readonly status: string; readonly senderHost: string; readonly senderPort: number } | null;
  readonly startedAt: number;
  readonly maxConnections: number;
  /** Null for a login without pg_read_all_stats, which sees nothing of other accounts' sessions; nor of a receiver and of replicas. */
  readonly activity: Activity | null;
  /** Blocks found in shared buffers, and asked of the operating system, since the statistics were last reset. */
  readonly hitBlocks: number | null;
  readonly readBlocks: number | null;
  readonly synchronousStandbyNames: string;
  /** No commit waits for a standby, whatever the names say, unless its session asks for it (synchronous_commit). */
  readonly commitsAlone: boolean;
  /** The connection string to its primary without a password; null where the login may not see it. */
  readonly primaryConnection: string | null;
  /** The string holds a password, which is not read and so cannot be written again. */
  readonly primaryConnectionHasPassword: boolean;
  readonly primarySlotName: string;
  /** It can take WAL from an archive (restore_command, from 12 on). */
  readonly hasArchive: boolean;
}

/** Keywords of libpq whose values are secrets; a `passfile` and an `sslkey` are only paths. */
const secretWords = "(ssl)?password|oauth_client_secret|scram_(client|server)_key";

/** `word = value` as libpq reads it: a value in quotes or up to a space, and a backslash before any character that is to stand for itself. */
const connectionWord = String.raw`(\w+)\s*=\s*('(?:[^'\\]|\\.)*'?|(?:[^\s\\]|\\.)*)`.replaceAll("'", "''");

/**
 * A connection string without its secrets, taken apart by the server itself, so that none ever leaves it. A string may also be an address:
 * `postgresql://user:password@host/?password=…`.
 */
function withoutPassword(setting: string): string {
  return String.raw`CASE WHEN ${setting} ~ '^postgres(ql)?://' THEN regexp_replace(regexp_replace(${setting},
  '^(\w+://[^:@/]*):[^@/]*@', '\1@'), '([?&])(${secretWords})=[^&]*', '\1\2=', 'gi')
  WHEN ${setting} IS NOT NULL THEN (SELECT coalesce(string_agg(w.part[1] || '=' || w.part[2], ' ' ORDER BY w.at), '')
   FROM regexp_matches(${setting}, '${connectionWord}', 'g') WITH ORDINALITY w(part, at) WHERE w.part[1] !~* '^(${secretWords})$') END`;
}

function hasPassword(setting: string): string {
  return String.raw`(CASE WHEN ${setting} ~ '^postgres(ql)?://' THEN ${setting} ~* '^\w+://[^:@/]*:[^@/]*@|[?&](${secretWords})='
  ELSE EXISTS (SELECT FROM regexp_matches(${setting}, '${connectionWord}', 'g') w(part) WHERE w.part[1] ~* '^(${secretWords})$') END)`;
}

/**
 * The timeline is not taken from pg_control_checkpoint(): that lags until the next checkpoint and names the old timeline
 * right after a promotion (15 and 18). A primary tells it in the name of the file it writes, a standby in its receiver.
 * To a login without pg_read_all_stats pg_stat_activity gives nulls, which would count as nobody: it gets no row of them here.
 */
const stateStatement = `SELECT pg_is_in_recovery() AS in_recovery,
 current_setting('server_version_num') AS version_number, current_setting('cluster_name') AS name,
 (SELECT system_identifier FROM pg_control_system()) AS system_identifier,
 CASE WHEN pg_is_in_recovery() THEN (SELECT received_tli FROM pg_stat_wal_receiver)
  ELSE ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::int END AS timeline,
 CASE WHEN NOT pg_is_in_recovery() THEN pg_wal_lsn_diff(pg_current_wal_lsn(), '0/0') END AS write_bytes,
 CASE WHEN pg_is_in_recovery() THEN pg_wal_lsn_diff(pg_last_wal_receive_lsn(), '0/0') END AS receive_bytes,
 CASE WHEN pg_is_in_recovery() THEN pg_wal_lsn_diff(pg_last_wal_replay_lsn(), '0/0') END AS replay_bytes,
 r.status AS receiver_status, r.sender_host, r.sender_port,
 round(extract(epoch FROM pg_postmaster_start_time()) * 1000) AS started_at,
 a.connections, current_setting('max_connections') AS max_connections, a.lock_waits, a.commit_waits,
 a.idle_in_transaction, a.idle_in_transaction_ms, a.longest_transaction_ms,
 d.hit_blocks, d.read_blocks,
 ${workColumns},
 coalesce((SELECT setting <> '' FROM pg_settings WHERE name = 'restore_command'), false) AS has_archive,
 current_setting('synchronous_standby_names') AS synchronous_standby_names,
 (SELECT setting IN ('off', 'local') AND source IN ('configuration file', 'command line') FROM pg_settings
  WHERE name = 'synchronous_commit') AS commits_alone,
 ${withoutPassword("c.setting")} AS primary_connection, ${hasPassword("c.setting")} AS has_password,
 coalesce(s.setting, '') AS primary_slot_name
FROM (SELECT sum(blks_hit) AS hit_blocks, sum(blks_read) AS read_blocks FROM pg_stat_database) d
LEFT JOIN (SELECT count(*) FILTER (WHERE backend_type = 'client backend') AS connections,
  count(*) FILTER (WHERE wait_event_type = 'Lock') AS lock_waits,
  count(*) FILTER (WHERE wait_event = 'SyncRep' AND clock_timestamp() - query_start > interval '3 s') AS commit_waits,
  count(*) FILTER (WHERE state LIKE 'idle in transaction%') AS idle_in_transaction,
  round(extract(epoch FROM max(clock_timestamp() - xact_start)
   FILTER (WHERE backend_type = 'client backend' AND pid <> pg_backend_pid())) * 1000) AS longest_transaction_ms,
  round(extract(epoch FROM max(clock_timestamp() - state_change) FILTER (WHERE state LIKE 'idle in transaction%')) * 1000)
   AS idle_in_transaction_ms
  FROM pg_stat_activity HAVING pg_has_role(current_user, 'pg_read_all_stats', 'USAGE')) a ON true
LEFT JOIN pg_stat_wal_receiver r ON true
LEFT JOIN pg_settings c ON c.name = 'primary_conninfo'
LEFT JOIN pg_settings s ON s.name = 'primary_slot_name'`;

/**
 * ```
 * [{"in_recovery":"f","version_number":"180004","name":"keel-1","system_identifier":"7576…","timeline":"1","write_bytes":"50331920",…}]
 * ```
 */
export function parseState(text: string): ServerState {
  const rows = parseRows("the server's state", text);
  const row = rows[0];
  if (row === undefined) throw new ParseError("the server's state has no row", text);
  return {
    isInRecovery: row.flag("in_recovery"),
    versionNumber: row.number("version_number"),
    name: row.text("name"),
    systemIdentifier: row.text("system_identifier"),
    timeline: row.numberOrNull("timeline"),
    writeBytes: row.numberOrNull("write_bytes"),
    receiveBytes: row.numberOrNull("receive_bytes"),
    replayBytes: row.numberOrNull("replay_bytes"),
    receiver: receiverOf(row),
    startedAt: row.number("started_at"),
    maxConnections: row.number("max_connections"),
    activity: activityOf(row),
    hitBlocks: row.numberOrNull("hit_blocks"),
    readBlocks: row.numberOrNull("read_blocks"),
    ...workIn(row),
    synchronousStandbyNames: row.text("synchronous_standby_names"),
    // Recordings that are older do not tell.
    commitsAlone: row.has("commits_alone") && row.flag("commits_alone"),
    primaryConnection: row.textOrNull("primary_connection"),
    primaryConnectionHasPassword: row.textOrNull("has_password") === "t",
    primarySlotName: row.text("primary_slot_name"),
    hasArchive: row.has("has_archive") && row.flag("has_archive"),
  };
}

function activityOf(row: Row): Activity | null {
  const connectionCount = row.numberOrNull("connections");
  if (connectionCount === null) return null;
  return {
    connectionCount,
    lockWaitCount: row.number("lock_waits"),
    commitWaitCount: row.number("commit_waits"),
    idleInTransactionCount: row.number("idle_in_transaction"),
    oldestIdleInTransactionMs: row.numberOrNull("idle_in_transaction_ms"),
    longestTransactionMs: row.numberOrNull("longest_transaction_ms"),
  };
}

function receiverOf(row: Row): ServerState["receiver"] {
  const status = row.textOrNull("receiver_status");
  if (status === null) return null;
  return { status, senderHost: row.textOrNull("sender_host") ?? "", senderPort: row.numberOrNull("sender_port") ?? 0 };
}

/** How a standby replays what it receives; null throughout on a primary. */
export interface Replay {
  readonly isPaused: boolean | null;
  /** A setting that ends its recovery at some place, as `recovery_target_time`; null for none. Resumed there, it becomes a primary. */
  readonly target: string | null;
  /** By how much it is told to stay behind (recovery_min_apply_delay). */
  readonly delayMs: number;
  /**
   * Age of the last replayed transaction while there is more to replay, on the clock of whom it receives from; null where it has no receiver,
   * or has replayed no transaction yet.
   */
  readonly lagMs: number | null;
  /** When it last received anything, WAL or a sign of life, on its own clock: good to be compared with itself. */
  readonly heardAt: number | null;
}

/** What the two clocks differ by is told by each message: when it was sent, by the one, and when it was received, by the other. */
const replayStatement = `SELECT CASE WHEN pg_is_in_recovery() THEN pg_is_wal_replay_paused() END AS paused,
 (SELECT setting FROM pg_settings WHERE name = 'recovery_min_apply_delay') AS delay_ms,
 (SELECT min(name) FROM pg_settings WHERE setting <> '' AND name ~ '^recovery_target(_lsn|_name|_time|_xid)?$') AS target,
 CASE WHEN pg_is_in_recovery() THEN CASE WHEN pg_last_wal_receive_lsn() = pg_last_wal_replay_lsn() THEN 0
  ELSE round(extract(epoch FROM clock_timestamp() - (r.last_msg_receipt_time - r.last_msg_send_time)
   - pg_last_xact_replay_timestamp()) * 1000) END END AS lag_ms,
 round(extract(epoch FROM r.last_msg_receipt_time) * 1000) AS heard_at
FROM (SELECT 1) one LEFT JOIN pg_stat_wal_receiver r ON true`;

/** `[{"paused":"f","delay_ms":"0","lag_ms":"0","heard_at":"1795522030123"}]` */
export function parseReplay(text: string): Replay {
  const row = parseRows("how it replays", text)[0];
  if (row === undefined) throw new ParseError("how it replays has no row", text);
  const lagMs = row.numberOrNull("lag_ms");
  return {
    isPaused: row.textOrNull("paused") === null ? null : row.flag("paused"),
    // Recordings that are older do not tell.
    target: row.has("target") ? row.textOrNull("target") : null,
    delayMs: row.number("delay_ms"),
    lagMs: lagMs === null ? null : Math.max(0, lagMs),
    heardAt: row.numberOrNull("heard_at"),
  };
}

export interface Replica {
  readonly applicationName: string;
  readonly clientAddress: string | null;
  readonly state: string;
  readonly syncState: string;
  /** How far it is behind in bytes: what was not yet flushed there, and not yet replayed. */
  readonly flushLagBytes: number | null;
  readonly replayLagBytes: number | null;
  /** PostgreSQL's own measure; null while nothing is written. */
  readonly replayLagMs: number | null;
}

const replicationStatement = `SELECT application_name, host(client_addr) AS client_address, state, sync_state,
 pg_wal_lsn_diff(w.lsn, flush_lsn) AS flush_lag_bytes, pg_wal_lsn_diff(w.lsn, replay_lsn) AS replay_lag_bytes,
 round(extract(epoch FROM replay_lag) * 1000) AS replay_lag_ms
FROM pg_stat_replication, (SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_receive_lsn() ELSE pg_current_wal_lsn() END AS lsn) w
ORDER BY application_name, pid`;

export function parseReplication(text: string): readonly Replica[] {
  return parseRows("the replicas", text).map((row) => ({
    applicationName: row.text("application_name"),
    clientAddress: row.textOrNull("client_address"),
    state: row.textOrNull("state") ?? "",
    syncState: row.textOrNull("sync_state") ?? "",
    flushLagBytes: row.numberOrNull("flush_lag_bytes"),
    replayLagBytes: row.numberOrNull("replay_lag_bytes"),
    replayLagMs: row.numberOrNull("replay_lag_ms"),
  }));
}

/** Walks the data directory on the server's side, so it is asked rarely. */
const sizesStatement = "SELECT sum(pg_database_size(oid)) AS bytes FROM pg_database";

const sizesEveryMs = 60_000;

export function parseSizes(text: string): { readonly databaseBytes: number } {
  const row = parseRows("the database sizes", text)[0];
  if (row === undefined) throw new ParseError("the database sizes have no row", text);
  return { databaseBytes: row.number("bytes") };
}

export interface PostgresqlProbes extends ServerProbes, Readonly<Record<string, Probe<unknown>>> {
  readonly state: Probe<ServerState>;
  readonly replication: Probe<readonly Replica[]>;
  readonly sizes: Probe<{ readonly databaseBytes: number }>;
  readonly replay: Probe<Replay>;
  /** What its host is reached at now: an address may move from one host to another. */
  readonly addresses: Probe<readonly string[]>;
  readonly liveness: Probe<Liveness>;
  readonly activity: Probe<ProcessActivity>;
  readonly keeper: Probe<Keeper>;
  readonly controlFile: Probe<ControlFile>;
  /** The latest timeline that it knows of, its own or that of whom it followed. */
  readonly latestTimeline: Probe<number>;
  /** Tools that may promote a server by themselves. */
  readonly managers: Probe<readonly string[]>;
}

export function postgresqlProbes(asKept: PostgresqlSite): PostgresqlProbes {
  const site = inCommonForm(asKept);
  const { dataDirectory, control, port } = site.settings;
  const service = controlOf(control);
  // Where `systemctl mask` puts its link; that of `--runtime` is gone with the next boot and is not looked for.
  const unitFile = service?.kind === "systemd" ? `/etc/systemd/system/${service.unit}` : "/nowhere";
  const login = loginOf(site);
  const sql = askedBy(login);
  return {
    state: sql(stateStatement, parseState),
    replication: sql(replicationStatement, parseReplication),
    ...serverProbes("postgresql", login, dataDirectory),
    sizes: sql(sizesStatement, parseSizes, sizesEveryMs),
    replay: sql(replayStatement, parseReplay),
    addresses: { ask: { kind: "read", script: addressesScript }, parse: parseAddresses },
    liveness: { ask: { kind: "read", script: livenessScript(dataDirectory, unitFile) }, parse: parseLiveness },
    activity: {
      ask: { kind: "read", script: activityBehind("running", livenessScript(dataDirectory, unitFile), port) },
      parse: parseActivity,
      asked: "when-silent",
    },
    keeper: keeperProbe(control),
    controlFile: {
      ask: {
        kind: "run",
        command: { argv: ["od", "-An", "-v", "-tx8", "-N40", `${dataDirectory}/global/pg_control`] },
      },
      parse: parseControlFile,
      asked: "for-recoveries",
    },
    latestTimeline: {
      ask: { kind: "read", script: historyScript(dataDirectory) },
      parse: parseHistory,
      asked: "for-recoveries",
    },
    managers: managersProbe,
  };
}
