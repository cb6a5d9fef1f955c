import { parseSqlRows, type SqlRow } from "../../../remote/probe/parse/rows";
import { ParseError } from "../../../remote/probe/probe";
import { normalizeGtids, toGtidPosition, uniteGtids, type Gtids } from "../model/gtid";

/** Percona Server counts as `mysql`. */
export type Flavor = "mysql" | "mariadb";

/** The semi-synchronous settings of a server for the time that it is a source. */
export interface SemiSyncSourceSettings {
  readonly isEnabled: boolean;
  /** The start of these variables' names: `rpl_semi_sync_source` or `rpl_semi_sync_master`. */
  readonly prefix: string;
  readonly timeoutMs: number;
  /** The number of replicas that must acknowledge a transaction. It is always 1 in MariaDB. */
  readonly requiredReplicaCount: number;
  /** `AFTER_SYNC` or `AFTER_COMMIT`. With the latter, clients can see a transaction that no replica has. */
  readonly waitPoint: string;
  /** If false, commits stop waiting as soon as too few replicas are connected. */
  readonly waitsWithoutReplicas: boolean;
}

/** The variables that are read only to compare a replica with its primary. */
const comparedVariables = [
  "bind_address",
  "skip_networking",
  "have_ssl",
  "ssl_cert",
  "require_secure_transport",
  "max_allowed_packet",
  "max_user_connections",
  "max_prepared_stmt_count",
  "lower_case_table_names",
  "sql_mode",
  "time_zone",
] as const;
export type ComparedVariable = (typeof comparedVariables)[number];

/** The variables whose change can explain a change of speed. */
const tuningVariables =
  `innodb_buffer_pool_size innodb_flush_log_at_trx_commit sync_binlog binlog_group_commit_sync_delay binlog_commit_wait_count
innodb_io_capacity innodb_thread_concurrency innodb_adaptive_hash_index table_open_cache tmp_table_size query_cache_type general_log long_query_time`.split(
    /\s/,
  );

/** The values that hide conflicts. MySQL 8.0.26 added a second name for each variable, with `replica` for `slave`. */
const conflictPatterns = Object.entries({
  slave_skip_errors: /^(?:ALL|\d)/i,
  slave_exec_mode: /IDEMPOTENT/,
  sql_slave_skip_counter: /^[1-9]/,
  slave_type_conversions: /ALL_LOSSY/,
}).map(([name, pattern]) => ({ names: [name.replace("slave", "replica"), name], pattern }));

export interface ServerVariables {
  readonly flavor: Flavor;
  /** The numbers of the version, such as `8.4.2` or `10.11.19`. */
  readonly version: string;
  readonly serverId: string;
  /** Null in MariaDB. */
  readonly serverUuid: string | null;
  readonly hostname: string;
  readonly port: number;
  readonly reportHost: string;
  readonly reportPort: number;
  /** `read_only`. Use `acceptsWrites` to tell whether clients can write. */
  readonly isReadOnly: boolean;
  /** Whether even administrators cannot write. Null if the server has no such setting, as in MariaDB before 12. */
  readonly isSuperReadOnly: boolean | null;
  /** The global `transaction_read_only`, which makes new sessions read-only, even those of administrators. */
  readonly hasReadOnlySessions: boolean;
  /** True if `offline_mode` or Galera's `wsrep_reject_queries` keeps out ordinary clients. */
  readonly isOffline: boolean;
  /** The emergency setting that InnoDB was started with, such as `innodb_force_recovery = 1`. Null in normal operation. */
  readonly innodbRestriction: { readonly setting: string; readonly refusesWrites: boolean } | null;
  readonly hasBinaryLog: boolean;
  /** True for the binary log that InnoDB keeps, from MariaDB 12.3. It ignores `sync_binlog` and reports no event offsets. */
  readonly hasInnodbBinaryLog: boolean;
  /** The path of the binary logs without their number; empty if there is none. */
  readonly binaryLogBase: string;
  /** The age at which the server purges a binary log; 0 if it never does. */
  readonly binaryLogExpiryMs: number;
  readonly logsReplicaUpdates: boolean;
  readonly binlogFormat: string;
  readonly syncBinlog: number;
  readonly flushLogAtCommit: number;
  /** `gtid_mode` in MySQL; null in MariaDB, which always assigns GTIDs. */
  readonly gtidMode: string | null;
  /** `gtid_strict_mode` in MariaDB; null in MySQL. */
  readonly isGtidStrict: boolean | null;
  /** `ON`, `OFF` or `DISABLED`. */
  readonly eventScheduler: string;
  readonly maxConnections: number;
  /** True with `connection_control`, as a plugin or a component. See `refused-logins.ts`. */
  readonly delaysRefusedLogins: boolean;
  readonly hasPerformanceSchema: boolean | null;
  readonly tuning: Readonly<Record<string, string>>;
  /** The values of those `comparedVariables` that the server has. */
  readonly compared: Readonly<Partial<Record<ComparedVariable, string>>>;
  /** The settings with which the applier passes over a conflict, such as `slave_skip_errors = ALL`. */
  readonly conflictSettings: readonly string[];
  /** If true, a restart discards the relay log, including transactions that were received but not applied. */
  readonly recoversRelayLog: boolean;
  /** Null if the plugin is not loaded. */
  readonly semiSyncSource: SemiSyncSourceSettings | null;
  /** Null if the plugin is not loaded. `prefix` is `rpl_semi_sync_replica` or `rpl_semi_sync_slave`. */
  readonly semiSyncReplica: { readonly isEnabled: boolean; readonly prefix: string } | null;
  /** Null unless Group Replication is configured. */
  readonly group: {
    readonly name: string;
    readonly isSinglePrimary: boolean;
    readonly seedHosts: readonly string[];
    /** The queue length from which a member makes the writers slow down. Null if flow control is off. */
    readonly flowControlQueueLength: number | null;
  } | null;
  /** Null unless a Galera provider is loaded. `addresses` are the hosts of `wsrep_cluster_address`. */
  readonly galera: { readonly name: string; readonly addresses: readonly string[] } | null;
}

export function acceptsWrites({ isReadOnly, hasReadOnlySessions }: ServerVariables): boolean {
  return !isReadOnly && !hasReadOnlySessions;
}

/** Lists the settings with which a crash of the host can lose commits. */
export function listRelaxedDurability(
  state: ServerVariables,
): readonly { readonly setting: string; readonly value: number }[] {
  return [
    ...(state.hasBinaryLog && !state.hasInnodbBinaryLog && state.syncBinlog !== 1
      ? [{ setting: "sync_binlog", value: state.syncBinlog }]
      : []),
    // MariaDB's value 3 also flushes at every commit.
    ...([1, 3].includes(state.flushLogAtCommit)
      ? []
      : [{ setting: "innodb_flush_log_at_trx_commit", value: state.flushLogAtCommit }]),
  ];
}

/** A server omits the variables that it does not have, so one statement serves every version. */
const variableNames = `version server_id server_uuid hostname port report_host report_port read_only super_read_only
tx_read_only transaction_read_only offline_mode log_bin log_slave_updates log_replica_updates binlog_format sync_binlog innodb_flush_log_at_trx_commit gtid_mode
gtid_strict_mode event_scheduler max_connections relay_log_recovery innodb_force_recovery innodb_read_only
log_bin_basename binlog_expire_logs_seconds expire_logs_days binlog_storage_engine wsrep_reject_queries group_replication_group_name
group_replication_single_primary_mode group_replication_flow_control_mode group_replication_flow_control_applier_threshold
group_replication_flow_control_certifier_threshold group_replication_group_seeds wsrep_on wsrep_provider wsrep_cluster_name wsrep_cluster_address`.split(
  /\s/,
);

const loginDelayThresholds = [
  "connection_control_failed_connections_threshold",
  "component_connection_control.failed_connections_threshold",
];

export function buildShowStatement(what: "VARIABLES" | "STATUS", names: readonly string[], prefix = ""): string {
  const listed = names.map((name) => `'${name}'`).join(", ");
  return `SHOW GLOBAL ${what} WHERE Variable_name IN (${listed})${prefix === "" ? "" : ` OR Variable_name LIKE '${prefix}%'`}`;
}

export const variablesStatement = buildShowStatement(
  "VARIABLES",
  [
    ...variableNames,
    "performance_schema",
    ...loginDelayThresholds,
    ...tuningVariables,
    ...comparedVariables,
    ...conflictPatterns.flatMap(({ names }) => names),
  ],
  "rpl_semi_sync_",
);

/** The result of SHOW VARIABLES or SHOW STATUS. Names are lower case. */
export interface NamedValues {
  readonly count: number;
  /** Returns the value of the first name that the server has, or null if it has none of them. */
  find(...names: readonly string[]): string | null;
  text(...names: readonly string[]): string;
  number(...names: readonly string[]): number;
  flag(...names: readonly string[]): boolean;
}

/** Parses rows such as `{"Variable_name":"read_only","Value":"OFF"}`. */
export function parseNamedValues(what: string, response: string): NamedValues {
  const values = new Map(
    parseSqlRows(what, response).map((row) => [row.text("Variable_name").toLowerCase(), row.textOrNull("Value") ?? ""]),
  );
  const find = (...names: readonly string[]): string | null =>
    names.map((name) => values.get(name)).find((value) => value !== undefined) ?? null;
  const text = (...names: readonly string[]): string => {
    const value = find(...names);
    if (value === null) throw new ParseError(`${what}: no ${names.join(" or ")}`, "");
    return value;
  };
  const check = (names: readonly string[], pattern: RegExp): string => {
    const value = text(...names);
    if (!pattern.test(value)) throw new ParseError(`${what}: ${names.join(" or ")}`, value);
    return value;
  };
  return {
    count: values.size,
    find,
    text,
    number: (...names) => Number(check(names, /^-?\d+(?:\.\d+)?$/)),
    // In MariaDB 12, `read_only` can also be NO_LOCK or NO_LOCK_NO_ADMIN.
    flag: (...names) => check(names, /^(?:ON|OFF|NO_LOCK\w*)$/) !== "OFF",
  };
}

export function parseVariables(response: string): ServerVariables {
  const values = parseNamedValues("the server's variables", response);
  const findFlag = (name: string): boolean | null => (values.find(name) === null ? null : values.flag(name));
  const version = /^\d+\.\d+\.\d+/.exec(values.text("version"))?.[0];
  if (version === undefined) throw new ParseError("the server's version", values.text("version"));
  const serverUuid = values.find("server_uuid");
  // The version string cannot tell the flavor, because MariaDB can be configured to report any.
  const flavor = values.find("gtid_strict_mode") === null ? "mysql" : "mariadb";
  const galera = readGalera(values);
  const rejectedQueries = values.find("wsrep_reject_queries") ?? "NONE";
  return {
    flavor,
    version,
    serverId: String(values.number("server_id")),
    serverUuid,
    hostname: values.text("hostname"),
    port: values.number("port"),
    reportHost: values.find("report_host") ?? "",
    reportPort: Number(values.find("report_port")) || values.number("port"),
    isReadOnly: values.flag("read_only"),
    isSuperReadOnly: values.text("read_only") === "NO_LOCK_NO_ADMIN" ? true : findFlag("super_read_only"),
    hasReadOnlySessions: values.flag("transaction_read_only", "tx_read_only"),
    isOffline: findFlag("offline_mode") === true || (galera !== null && rejectedQueries !== "NONE"),
    innodbRestriction: readInnodbRestriction(values, flavor),
    hasBinaryLog: values.flag("log_bin"),
    hasInnodbBinaryLog: values.find("binlog_storage_engine")?.toLowerCase() === "innodb",
    binaryLogBase: values.find("log_bin_basename") ?? "",
    binaryLogExpiryMs:
      Number(values.find("binlog_expire_logs_seconds")) * 1_000 || Number(values.find("expire_logs_days")) * 86_400_000,
    logsReplicaUpdates: values.flag("log_replica_updates", "log_slave_updates"),
    binlogFormat: values.text("binlog_format"),
    syncBinlog: values.number("sync_binlog"),
    flushLogAtCommit: values.number("innodb_flush_log_at_trx_commit"),
    gtidMode: flavor === "mysql" ? values.text("gtid_mode") : null,
    isGtidStrict: findFlag("gtid_strict_mode"),
    eventScheduler: values.text("event_scheduler"),
    maxConnections: values.number("max_connections"),
    delaysRefusedLogins: loginDelayThresholds.some((name) => Number(values.find(name)) > 0),
    hasPerformanceSchema: findFlag("performance_schema"),
    tuning: Object.fromEntries(
      tuningVariables.flatMap((name) => (values.find(name) === null ? [] : [[name, values.text(name)]])),
    ),
    compared: Object.fromEntries(
      comparedVariables.flatMap((name) => (values.find(name) === null ? [] : [[name, values.text(name)]])),
    ),
    conflictSettings: conflictPatterns.flatMap(({ names, pattern }) => {
      const name = names.find((one) => pattern.test(values.find(one) ?? ""));
      // MariaDB 10.11 shows `all` as a list of every error number.
      return name === undefined ? [] : [`${name} = ${values.text(name).replace(/^0,1,2,3,.*/, "ALL")}`];
    }),
    recoversRelayLog: values.flag("relay_log_recovery"),
    semiSyncSource: readSemiSyncSource(values),
    semiSyncReplica: readSemiSyncReplica(values),
    group: readGroup(values),
    galera,
  };
}

/** Neither setting shows in `read_only`. MySQL refuses writes at every level of forced recovery, and MariaDB from level 5. */
function readInnodbRestriction(values: NamedValues, flavor: Flavor): ServerVariables["innodbRestriction"] {
  const level = Number(values.find("innodb_force_recovery") ?? 0);
  const isReadOnly = values.find("innodb_read_only") === "ON";
  if (level === 0) return isReadOnly ? { setting: "innodb_read_only = ON", refusesWrites: true } : null;
  return { setting: `innodb_force_recovery = ${level}`, refusesWrites: isReadOnly || flavor === "mysql" || level >= 5 };
}

/** MySQL 8.0.26 added plugins with new names. The names of the variables depend on which plugin is loaded. */
function findSemiSyncPrefix(values: NamedValues, ...roles: readonly string[]): string | undefined {
  return roles.map((role) => `rpl_semi_sync_${role}`).find((prefix) => values.find(`${prefix}_enabled`) !== null);
}

function readSemiSyncSource(values: NamedValues): SemiSyncSourceSettings | null {
  const prefix = findSemiSyncPrefix(values, "source", "master");
  if (prefix === undefined) return null;
  return {
    prefix,
    isEnabled: values.flag(`${prefix}_enabled`),
    timeoutMs: values.number(`${prefix}_timeout`),
    requiredReplicaCount: Number(
      values.find(`${prefix}_wait_for_replica_count`, `${prefix}_wait_for_slave_count`) ?? 1,
    ),
    waitPoint: values.text(`${prefix}_wait_point`),
    waitsWithoutReplicas: values.flag(`${prefix}_wait_no_replica`, `${prefix}_wait_no_slave`),
  };
}

function readSemiSyncReplica(values: NamedValues): ServerVariables["semiSyncReplica"] {
  const prefix = findSemiSyncPrefix(values, "replica", "slave");
  return prefix === undefined ? null : { prefix, isEnabled: values.flag(`${prefix}_enabled`) };
}

function readGroup(values: NamedValues): ServerVariables["group"] {
  const name = values.find("group_replication_group_name") ?? "";
  if (name === "") return null;
  const readThreshold = (queue: string): number => values.number(`group_replication_flow_control_${queue}_threshold`);
  return {
    name,
    isSinglePrimary: values.flag("group_replication_single_primary_mode"),
    seedHosts: parseHostList(values.find("group_replication_group_seeds") ?? ""),
    flowControlQueueLength:
      values.text("group_replication_flow_control_mode") === "DISABLED"
        ? null
        : Math.min(...["applier", "certifier"].map((queue) => readThreshold(queue) || Number.MAX_SAFE_INTEGER)),
  };
}

/** Percona XtraDB Cluster 8 has no global `wsrep_on`. */
function readGalera(values: NamedValues): ServerVariables["galera"] {
  if (["", "none"].includes(values.find("wsrep_provider") ?? "") || values.find("wsrep_on") === "OFF") return null;
  return {
    name: values.text("wsrep_cluster_name"),
    addresses: parseHostList(values.find("wsrep_cluster_address") ?? ""),
  };
}

/** Lists the hosts of a list such as `gcomm://10.0.0.1,db2:4567?pc.wait_prim=no`. */
export function parseHostList(list: string): readonly string[] {
  return list
    .replaceAll(/^\w+:\/\/|\?.*/g, "")
    .split(",")
    .map(removePort)
    .filter((host) => host !== "");
}

export function removePort(address: string): string {
  return address.trim().replace(/^\[(.*)\].*|:\d+$/, "$1");
}

export interface GtidState {
  /** What the server has committed. For MariaDB, the later of `gtid_binlog_pos` and `gtid_slave_pos` in each domain. */
  readonly executed: Gtids;
  /** The value to pass to `subtractGtids`. For MariaDB, `gtid_binlog_state` and `gtid_slave_pos`; otherwise `executed`. */
  readonly history: Gtids;
  /** The transactions that are in no binary log of this server any more. Null in MariaDB, which does not report them. */
  readonly purged: Gtids | null;
  /** MariaDB's own variables; null in MySQL. */
  readonly mariadb: {
    readonly binlogPosition: Gtids;
    readonly binlogState: Gtids;
    readonly replicaPosition: Gtids;
  } | null;
  /** Shows when the variables must be read again. Older recordings lack it. */
  readonly writeSwitches?: Pick<ServerVariables, "isReadOnly" | "isSuperReadOnly" | "isOffline">;
}

/**
 * Only MySQL runs the first two comments, and only MariaDB the last. SHOW VARIABLES is not used, because it cuts values
 * off at 1,024 characters.
 */
export const gtidStatement = `SELECT @@global.read_only AS read_only,
 /*!50708 @@global.super_read_only AS super_read_only, @@global.offline_mode AS offline_mode, */
 /*!50700 @@global.gtid_executed AS gtid_executed, @@global.gtid_purged AS gtid_purged */
 /*M! @@global.gtid_binlog_pos AS gtid_binlog_pos, @@global.gtid_binlog_state AS gtid_binlog_state, @@global.gtid_slave_pos AS gtid_slave_pos */`;

export function parseOnlyRow(what: string, response: string): SqlRow {
  const [row, ...others] = parseSqlRows(what, response);
  if (row === undefined || others.length > 0) throw new ParseError(what, response);
  return row;
}

export function parseGtidState(response: string): GtidState {
  const row = parseOnlyRow("the server's GTIDs", response);
  const read = (column: string): Gtids => normalizeGtids(row.text(column));
  if (row.has("gtid_executed")) {
    const executed = read("gtid_executed");
    return { executed, history: executed, purged: read("gtid_purged"), mariadb: null, ...readWriteSwitches(row) };
  }
  const mariadb = {
    binlogPosition: read("gtid_binlog_pos"),
    binlogState: read("gtid_binlog_state"),
    replicaPosition: read("gtid_slave_pos"),
  };
  return {
    executed: toGtidPosition(uniteGtids(mariadb.binlogPosition, mariadb.replicaPosition)),
    history: uniteGtids(mariadb.binlogState, mariadb.replicaPosition),
    purged: null,
    mariadb,
    ...readWriteSwitches(row),
  };
}

/** A switch that is off reads 0, except `read_only` in MariaDB 12, which reads OFF. */
function readWriteSwitches(row: SqlRow): Pick<GtidState, "writeSwitches"> {
  if (!row.has("read_only")) return {};
  const findFlag = (column: string): boolean | null =>
    row.has(column) ? !["0", "OFF"].includes(row.text(column)) : null;
  return {
    writeSwitches: {
      isReadOnly: findFlag("read_only") === true,
      isSuperReadOnly: findFlag("super_read_only"),
      isOffline: findFlag("offline_mode") === true,
    },
  };
}

/** An operator who lets commits wait this long does not want them to complete without a replica. */
const strictTimeoutMs = 60_000;

export function isSemiSyncStrict({ waitsWithoutReplicas, timeoutMs }: SemiSyncSourceSettings): boolean {
  return waitsWithoutReplicas && timeoutMs > strictTimeoutMs;
}
