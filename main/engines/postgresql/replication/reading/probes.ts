import { parseSqlRows, type SqlRow } from "../../../../remote/probe/parse/rows";
import { ParseError, type ProbeQuery, type Probe, type Reading } from "../../../../remote/probe/probe";
import { quoteShellArgs } from "../../../../remote/ssh/quote";
import { listHostAddressesScript, parseAddresses } from "../../../shared/network/host-addresses";
import { createServiceManagerProbe, type ServiceManagerState } from "../../../shared/control/service-manager";
import {
  buildProcessActivityScript,
  parseActivity,
  type ProcessActivityStats as ProcessActivity,
} from "../../../shared/process/process-activity";
import {
  createSqlProbeFactory,
  parseNameColumn,
  createSharedPostgresProbes,
  type SharedPostgresProbes,
} from "../../server/reading/probes";
import {
  healthStatsSelectSql,
  parsePostgresqlHealthStats,
  type PostgresqlHealthStats,
} from "../../server/reading/health-indicators";
import { fileReuseMs, reuseUntilReload, reuseWhileEmpty, settingsReuseMs } from "../../server/reading/change-signs";
import { commitWaitCountSql } from "../../server/model/stalls";
import { parseServiceControl } from "../../../shared/control/service-control";
import { parseConninfo, buildConninfoHasSecretsSql, buildRedactedConninfoSql } from "./conninfo";
import {
  buildMissingProgramsScript,
  roleLacksRemoteLoginSql,
  parseRoleLacksRemoteLogin,
  parseMissingPrograms,
  pgRewindCapableRolesSql,
  externalTablespacesSql,
} from "./recovery-probes";
import {
  buildReadConfigSettingsScript,
  parseConfigFileSettings,
  type ConfigFileReplicationSettings,
} from "./stored-settings";
import {
  buildTimelineSwitchesScript,
  parseTimelineSwitches,
  type TimelineSwitch,
} from "../model/history/timeline-switches";
import { buildWalTimelineScript, parseWalTimeline } from "../model/history/wal-timeline";
import { findHostDataDirectory, translateContainerPathToHost, isInContainer } from "./tools";
import { buildPostgresLogin, type PostgresqlMemberConfig } from "../settings";
import {
  buildTimelineHistoryScript,
  buildLivenessScript,
  parseControlFile,
  parseLatestTimeline,
  parseLiveness,
  type PgControlData,
  type PostmasterLiveness,
} from "./on-disk";
import { createRepmgrProbes, type RepmgrProbes } from "../recovery/repmgr/probes";
import { createHaManagersProbe } from "../../../shared/safety/other-managers";
import { standbyLimitSettings } from "../../server/reading/parameters";
import { requestColumnsSql, requestSumsSql } from "../../server/activity/counters";
import { createActivityProbes, type ActivityProbes } from "../../server/activity/record";
import { replayLagSql, type ReplayTiming } from "../../server/model/replay-lag";

/** Session statistics for all roles, from pg_stat_activity. */
export interface SessionActivity {
  readonly connectionCount: number;
  /** The number of sessions that are waiting for a lock. */
  readonly lockWaitCount: number;
  /**
   * The number of commits that have waited more than three seconds for a synchronous standby. Shorter waits are normal.
   */
  readonly commitWaitCount: number;
  readonly idleInTransactionCount: number;
  readonly oldestIdleInTransactionMs: number | null;
  /** The age of the oldest open client transaction, or null if there is none. */
  readonly longestTransactionMs: number | null;
}

/**
 * The server's state, read through SQL. WAL positions (LSNs) are converted to byte offsets, which a JavaScript number
 * holds exactly up to 2^53 (8 PiB of WAL).
 */
export interface ServerState extends PostgresqlHealthStats {
  readonly isInRecovery: boolean;
  readonly versionNumber: number;
  readonly name: string;
  readonly systemIdentifier: string;
  /** The server's current timeline ID. Null on a standby that has no WAL receiver. */
  readonly timeline: number | null;
  /** The current WAL write position on a primary. Null on a standby. */
  readonly writeBytes: number | null;
  readonly receiveBytes: number | null;
  readonly replayBytes: number | null;
  readonly receiver: { readonly status: string; readonly senderHost: string; readonly senderPort: number } | null;
  /**
   * The time since the WAL receiver last got a message from its upstream. This reveals a dead upstream early, because
   * the receiver's status stays `streaming` until wal_receiver_timeout.
   */
  readonly receiverIdleMs: number | null;
  /**
   * The values of the settings that must be at least as high on a standby as on its primary, such as max_connections,
   * keyed by setting name.
   */
  readonly limits: Readonly<Record<string, number>>;
  readonly startedAt: number;
  /** The microseconds within the minute of the start, which tell apart servers that started together. */
  readonly startMicroseconds: number | null;
  readonly maxConnections: number;
  /**
   * Session statistics from pg_stat_activity. Null if the database role lacks pg_read_all_stats; such a role also
   * cannot see the WAL receiver or the replicas.
   */
  readonly activity: SessionActivity | null;
  /**
   * The number of blocks found in shared buffers (hit) and requested from the operating system (read) since the last
   * statistics reset.
   */
  readonly hitBlocks: number | null;
  readonly readBlocks: number | null;
  /** Commits and rollbacks since the last statistics reset. */
  readonly transactionCount: number | null;
  readonly synchronousStandbyNames: string;
  /**
   * True if synchronous_commit is off or local, so commits do not wait for a standby unless a session overrides the
   * setting.
   */
  readonly commitsAlone: boolean;
  /** `primary_conninfo` without its password. Null if the role is not allowed to read it. */
  readonly primaryConnection: string | null;
  /** True if `primary_conninfo` contains a password. Probes never read the password itself. */
  readonly primaryConnectionHasPassword: boolean;
  readonly primarySlotName: string;
  /**
   * True if restore_command is set, so the server can fetch WAL from an archive. Detected only on PostgreSQL 12 and
   * newer.
   */
  readonly hasArchive: boolean;
  /**
   * True if data checksums or wal_log_hints are on; pg_rewind needs one of them. Null only in older recorded test
   * fixtures.
   */
  readonly logsHints: boolean | null;
}

/**
 * SQL that returns the server's role, timeline, WAL positions, session counts (null without pg_read_all_stats) and
 * replication settings. The timeline comes from a primary's WAL file name or a standby's WAL receiver, because
 * pg_control_checkpoint() reports the old timeline right after a promotion (seen on PostgreSQL 15 and 18). Before
 * PostgreSQL 12, `primary_conninfo` is read from the WAL receiver, and before 11, `sender_host` is null. pg_settings is
 * read once, because each use formats all of the server's settings.
 */
const serverStateSql = `SELECT pg_is_in_recovery() AS in_recovery,
 current_setting('server_version_num') AS version_number, current_setting('cluster_name') AS name,
 (SELECT system_identifier FROM pg_control_system()) AS system_identifier,
 CASE WHEN pg_is_in_recovery() THEN (SELECT received_tli FROM pg_stat_wal_receiver)
  ELSE ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::int END AS timeline,
 CASE WHEN NOT pg_is_in_recovery() THEN pg_wal_lsn_diff(pg_current_wal_lsn(), '0/0') END AS write_bytes,
 CASE WHEN pg_is_in_recovery() THEN pg_wal_lsn_diff(pg_last_wal_receive_lsn(), '0/0') END AS receive_bytes,
 CASE WHEN pg_is_in_recovery() THEN pg_wal_lsn_diff(pg_last_wal_replay_lsn(), '0/0') END AS replay_bytes,
 r.status AS receiver_status, to_jsonb(r) ->> 'sender_host' AS sender_host, to_jsonb(r) ->> 'sender_port' AS sender_port,
 round(extract(epoch FROM clock_timestamp() - r.last_msg_receipt_time) * 1000) AS receiver_silent_ms,
 ${standbyLimitSettings
   .slice(1)
   .map((name) => `current_setting('${name}') AS ${name}`)
   .join(", ")},
 round(extract(epoch FROM pg_postmaster_start_time()) * 1000) AS started_at,
 round(extract(microseconds FROM pg_postmaster_start_time())) AS start_microseconds,
 a.connections, current_setting('max_connections') AS max_connections, a.lock_waits, a.commit_waits,
 a.idle_in_transaction, a.idle_in_transaction_ms, a.longest_transaction_ms,
 d.hit_blocks, d.read_blocks, d.transactions, ${requestColumnsSql},
 ${healthStatsSelectSql},
 coalesce(s.restore_command <> '', false) AS has_archive,
 'on' IN (current_setting('data_checksums'), current_setting('wal_log_hints')) AS logs_hints,
 current_setting('synchronous_standby_names') AS synchronous_standby_names,
 s.commits_alone,
 ${buildRedactedConninfoSql("coalesce(s.conninfo, r.conninfo)")} AS primary_connection, ${buildConninfoHasSecretsSql("s.conninfo")} AS has_password,
 coalesce(s.slot_name, r.slot_name, '') AS primary_slot_name
FROM (SELECT sum(blks_hit) AS hit_blocks, sum(blks_read) AS read_blocks,
  sum(xact_commit + xact_rollback) AS transactions, ${requestSumsSql} FROM pg_stat_database d) d
LEFT JOIN (SELECT count(*) FILTER (WHERE backend_type = 'client backend') AS connections,
  count(*) FILTER (WHERE wait_event_type = 'Lock') AS lock_waits,
  ${commitWaitCountSql} AS commit_waits,
  count(*) FILTER (WHERE state LIKE 'idle in transaction%') AS idle_in_transaction,
  round(extract(epoch FROM max(clock_timestamp() - xact_start)
   FILTER (WHERE backend_type = 'client backend' AND pid <> pg_backend_pid())) * 1000) AS longest_transaction_ms,
  round(extract(epoch FROM max(clock_timestamp() - state_change) FILTER (WHERE state LIKE 'idle in transaction%')) * 1000)
   AS idle_in_transaction_ms
  FROM pg_stat_activity HAVING pg_has_role(current_user, 'pg_read_all_stats', 'USAGE')) a ON true
LEFT JOIN pg_stat_wal_receiver r ON true
CROSS JOIN (SELECT min(setting) FILTER (WHERE name = 'primary_conninfo') AS conninfo,
  min(setting) FILTER (WHERE name = 'primary_slot_name') AS slot_name,
  min(setting) FILTER (WHERE name = 'restore_command') AS restore_command,
  bool_or(name = 'synchronous_commit' AND setting IN ('off', 'local') AND source IN ('configuration file', 'command line'))
   AS commits_alone FROM pg_settings) s`;

/**
 * Parses the result of `serverStateSql`, for example:
 * ```
 * [{"in_recovery":"f","version_number":"180004","name":"keel-1","system_identifier":"7576…","timeline":"1","write_bytes":"50331920",…}]
 * ```
 */
export function parseServerState(text: string): ServerState {
  const rows = parseSqlRows("the server's state", text);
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
    receiver: parseWalReceiver(row),
    receiverIdleMs: readOptional(row, "receiver_silent_ms"),
    limits: Object.fromEntries(
      standbyLimitSettings.filter((name) => row.has(name)).map((name) => [name, row.number(name)]),
    ),
    startedAt: row.number("started_at"),
    startMicroseconds: readOptional(row, "start_microseconds"),
    maxConnections: row.number("max_connections"),
    activity: parseSessionActivity(row),
    hitBlocks: row.numberOrNull("hit_blocks"),
    readBlocks: row.numberOrNull("read_blocks"),
    transactionCount: readOptional(row, "transactions"),
    ...parsePostgresqlHealthStats(row),
    synchronousStandbyNames: row.text("synchronous_standby_names"),
    // Older recorded test fixtures have no `commits_alone` column.
    commitsAlone: row.has("commits_alone") && row.flag("commits_alone"),
    primaryConnection: row.textOrNull("primary_connection"),
    primaryConnectionHasPassword: row.textOrNull("has_password") === "t",
    primarySlotName: row.text("primary_slot_name"),
    logsHints: row.has("logs_hints") ? row.flag("logs_hints") : null,
    hasArchive: row.has("has_archive") && row.flag("has_archive"),
  };
}

/** Reads a numeric column, or returns null if the row does not have it, as in older recorded test fixtures. */
function readOptional(row: SqlRow, column: string): number | null {
  return row.has(column) ? row.numberOrNull(column) : null;
}

function parseSessionActivity(row: SqlRow): SessionActivity | null {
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

function parseWalReceiver(row: SqlRow): ServerState["receiver"] {
  const status = row.textOrNull("receiver_status");
  if (status === null) return null;
  const configured = parseConninfo(row.textOrNull("primary_connection"));
  return {
    status,
    senderHost: row.textOrNull("sender_host") ?? configured.get("host") ?? "",
    senderPort: row.numberOrNull("sender_port") ?? Number(configured.get("port") ?? 5432),
  };
}

/** The state of WAL replay on a standby. It does not apply to a primary. */
export interface WalReplayState extends ReplayTiming {
  readonly isPaused: boolean | null;
  /**
   * The name of the recovery target setting in use, such as `recovery_target_time`, or null. If replay has paused at
   * that recovery target, resuming it promotes the standby.
   */
  readonly target: string | null;
  /**
   * When the standby last received WAL or a keepalive. The time is on the standby's clock, so compare it only with
   * earlier values of this field.
   */
  readonly lastContactAt: number | null;
}

/**
 * SQL that returns a standby's replay state: whether replay is paused, the apply delay, the recovery target and the
 * lag.
 */
const replayStateSql = `SELECT CASE WHEN pg_is_in_recovery() THEN pg_is_wal_replay_paused() END AS paused,
 s.delay_ms, s.target,
 CASE WHEN s.delay_ms <> '0' THEN EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'RecoveryApplyDelay') END AS awaits_delay,
 ${replayLagSql} AS lag_ms,
 round(extract(epoch FROM r.last_msg_receipt_time) * 1000) AS heard_at
FROM (SELECT min(setting) FILTER (WHERE name = 'recovery_min_apply_delay') AS delay_ms,
  min(name) FILTER (WHERE setting <> '' AND name ~ '^recovery_target(_lsn|_name|_time|_xid)?$') AS target
  FROM pg_settings WHERE name LIKE 'recovery%') s
LEFT JOIN pg_stat_wal_receiver r ON true`;

/**
 * Parses the result of `replayStateSql`, for example:
 * `[{"paused":"f","delay_ms":"0","lag_ms":"0","heard_at":"1795522030123"}]`
 */
function parseReplay(text: string): WalReplayState {
  const row = parseSqlRows("the replay state", text)[0];
  if (row === undefined) throw new ParseError("the replay state has no row", text);
  const lagMs = row.numberOrNull("lag_ms");
  return {
    isPaused: row.textOrNull("paused") === null ? null : row.flag("paused"),
    // Older recorded test fixtures have no `target` column.
    target: row.has("target") ? row.textOrNull("target") : null,
    delayMs: row.numberOrNull("delay_ms") ?? 0,
    awaitsDelay: row.has("awaits_delay") && row.textOrNull("awaits_delay") !== null && row.flag("awaits_delay"),
    lagMs: lagMs === null ? null : Math.max(0, lagMs),
    lastContactAt: row.numberOrNull("heard_at"),
  };
}

export interface ConnectedReplica {
  readonly applicationName: string;
  readonly clientAddress: string | null;
  readonly state: string;
  readonly syncState: string;
  /** True for a logical replication subscriber, which is not a standby. */
  readonly isLogical: boolean;
  /** The bytes of WAL that the replica has not yet flushed to disk. `replayLagBytes` is the same measure for replay. */
  readonly flushLagBytes: number | null;
  readonly replayLagBytes: number | null;
  /** The replay_lag from pg_stat_replication. Null while the primary is idle. */
  readonly replayLagMs: number | null;
}

const replicationSql = `SELECT application_name, host(client_addr) AS client_address, state, sync_state,
 EXISTS (SELECT FROM pg_stat_activity a WHERE a.pid = r.pid AND a.datid IS NOT NULL) AS is_logical,
 pg_wal_lsn_diff(w.lsn, flush_lsn) AS flush_lag_bytes, pg_wal_lsn_diff(w.lsn, replay_lsn) AS replay_lag_bytes,
 round(extract(epoch FROM replay_lag) * 1000) AS replay_lag_ms
FROM pg_stat_replication r, (SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_receive_lsn() ELSE pg_current_wal_lsn() END AS lsn) w
ORDER BY application_name, pid`;

export function parseConnectedReplicas(text: string): readonly ConnectedReplica[] {
  return parseSqlRows("the replicas", text).map((row) => ({
    applicationName: row.text("application_name"),
    clientAddress: row.textOrNull("client_address"),
    state: row.textOrNull("state") ?? "",
    syncState: row.textOrNull("sync_state") ?? "",
    isLogical: row.has("is_logical") && row.flag("is_logical"),
    flushLagBytes: row.numberOrNull("flush_lag_bytes"),
    replayLagBytes: row.numberOrNull("replay_lag_bytes"),
    replayLagMs: row.numberOrNull("replay_lag_ms"),
  }));
}

/**
 * SQL that returns the total size of all databases. It is run infrequently, because the server has to scan the data
 * directory.
 */
const databaseSizeSql = "SELECT sum(pg_database_size(oid)) AS bytes FROM pg_database";

const sizesIntervalMs = 60_000;

function parseDatabaseSize(text: string): { readonly databaseBytes: number } {
  const row = parseSqlRows("the database sizes", text)[0];
  if (row === undefined) throw new ParseError("the database sizes have no row", text);
  return { databaseBytes: row.number("bytes") };
}

function reportsTimeline(state: Reading<ServerState>): boolean {
  return state.kind === "value" && (!state.value.isInRecovery || state.value.receiver?.status === "streaming");
}

/** Patroni is detected separately, from its file in the data directory. */
export const haManagersProbe = createHaManagersProbe([
  ...["repmgrd", "pg_autoctl", "stolon-keeper", "pacemakerd", "pgpool"].map((name) => ({ name })),
  { name: "efm", interpreter: { name: "java", argument: "com.enterprisedb.efm" } },
]);

export interface PostgresqlProbes
  extends SharedPostgresProbes, ActivityProbes, RepmgrProbes, Readonly<Record<string, Probe<unknown>>> {
  readonly state: Probe<ServerState>;
  readonly replication: Probe<readonly ConnectedReplica[]>;
  readonly sizes: Probe<{ readonly databaseBytes: number }>;
  readonly replay: Probe<WalReplayState>;
  /** The host's current IP addresses. A virtual IP can move between hosts. */
  readonly addresses: Probe<readonly string[]>;
  readonly liveness: Probe<PostmasterLiveness>;
  readonly activity: Probe<ProcessActivity>;
  readonly serviceManager: Probe<ServiceManagerState>;
  readonly controlFile: Probe<PgControlData>;
  /**
   * The latest timeline for which the server has a history file. The server either wrote that file when it was promoted
   * or fetched it from its upstream.
   */
  readonly latestTimeline: Probe<number>;
  readonly walTimeline: Probe<number>;
  readonly timelineSwitches: Probe<readonly TimelineSwitch[]>;
  readonly storedSettings: Probe<ConfigFileReplicationSettings>;
  /** Roles that pg_rewind can log in as. */
  readonly rewindRoles: Probe<readonly string[]>;
  readonly tablespaces: Probe<readonly string[]>;
  readonly isLocalOnlyUser: Probe<boolean>;
  readonly missingPrograms: Probe<readonly string[]>;
  /** Other HA managers on the host that may promote a server automatically. */
  readonly managers: Probe<readonly string[]>;
}

export function createPostgresqlProbes(memberConfig: PostgresqlMemberConfig): PostgresqlProbes {
  const { control, port, socketPort, configFile, fileAccount } = memberConfig.settings;
  const dataDirectory = findHostDataDirectory(memberConfig);
  const asAccount = fileAccount === "" ? {} : { runAs: fileAccount };
  const read = (script: string): ProbeQuery => ({ kind: "read", script, ...asAccount });
  const settingFiles = [
    configFile === "" ? null : translateContainerPathToHost(memberConfig, configFile),
    `${dataDirectory}/postgresql.auto.conf`,
  ];
  const service = parseServiceControl(control);
  // The path at which `systemctl mask` links the unit to /dev/null, used to detect a masked unit. A `--runtime` mask is
  // ignored, because it does not survive a reboot.
  const unitFile = service?.kind === "systemd" ? `/etc/systemd/system/${service.unit}` : "/nowhere";
  const login = buildPostgresLogin(memberConfig);
  const sql = createSqlProbeFactory(login);
  return {
    state: sql(serverStateSql, parseServerState),
    replication: { ...sql(replicationSql, parseConnectedReplicas), reuse: reuseWhileEmpty("postgresql", "hasSenders") },
    ...createActivityProbes("postgresql", login, memberConfig.readsShapes),
    ...createSharedPostgresProbes("postgresql", login, dataDirectory, fileAccount),
    sizes: sql(databaseSizeSql, parseDatabaseSize, sizesIntervalMs),
    replay: {
      ...sql(replayStateSql, parseReplay),
      reuse: reuseUntilReload("postgresql", settingsReuseMs, (_, { isInRecovery }) => !isInRecovery),
    },
    addresses: {
      ask: { kind: "read", script: listHostAddressesScript },
      parse: parseAddresses,
      reuse: reuseUntilReload("postgresql", fileReuseMs),
    },
    liveness: {
      ask: read(buildLivenessScript(dataDirectory, unitFile)),
      parse: parseLiveness,
      reuse: reuseUntilReload("postgresql", fileReuseMs, (process) => process.kind === "running" && !process.isStopped),
    },
    activity: {
      ask: read(
        buildProcessActivityScript("running", buildLivenessScript(dataDirectory, unitFile), socketPort || port),
      ),
      parse: parseActivity,
      asked: "when-silent",
    },
    serviceManager: createServiceManagerProbe(control),
    controlFile: {
      ask: read(quoteShellArgs(["od", "-An", "-v", "-tx8", "-N40", `${dataDirectory}/global/pg_control`])),
      parse: parseControlFile,
      asked: "for-recoveries",
    },
    latestTimeline: {
      ask: read(buildTimelineHistoryScript(dataDirectory)),
      parse: parseLatestTimeline,
      asked: "for-recoveries",
    },
    timelineSwitches: {
      ask: read(buildTimelineSwitchesScript(dataDirectory)),
      parse: parseTimelineSwitches,
      reuse: reuseUntilReload("postgresql", settingsReuseMs),
    },
    walTimeline: {
      ask: read(buildWalTimelineScript(dataDirectory)),
      parse: parseWalTimeline,
      isNeeded: ({ state }) => !reportsTimeline(state as Reading<ServerState>),
    },
    storedSettings: {
      ask: read(buildReadConfigSettingsScript(settingFiles.filter((file) => file !== null))),
      parse: parseConfigFileSettings,
      isNeeded: ({ state }) => state?.kind !== "value",
    },
    tablespaces: { ...sql(externalTablespacesSql, parseNameColumn), asked: "for-recoveries" },
    rewindRoles: { ...sql(pgRewindCapableRolesSql, parseNameColumn), asked: "for-recoveries" },
    isLocalOnlyUser: { ...sql(roleLacksRemoteLoginSql, parseRoleLacksRemoteLogin), asked: "for-recoveries" },
    missingPrograms: {
      ask: read(buildMissingProgramsScript(isInContainer(memberConfig) ? null : memberConfig.settings.binDirectory)),
      parse: parseMissingPrograms,
      asked: "for-recoveries",
    },
    managers: haManagersProbe,
    ...createRepmgrProbes(login),
  };
}
