import { parseSqlRows } from "../../../remote/probe/parse/rows";
import { ParseError } from "../../../remote/probe/probe";
import { buildShowStatement, parseNamedValues, type NamedValues } from "./server-state";

export interface GaleraStatus {
  /** True if the member is part of a primary component, which means that it has a quorum. */
  readonly isInPrimaryComponent: boolean;
  readonly isReady: boolean;
  /** `wsrep_local_state_comment`, such as `Synced` or `Donor/Desynced`. */
  readonly state: string;
  readonly clusterUuid: string;
  readonly clusterSize: number;
  /** The client addresses of the component's members, as `host:port`. An arbitrator has none. */
  readonly memberAddresses: readonly string[];
  readonly arbitratorCount: number;
  readonly lastCommitted: string;
  readonly receiveQueueLength: number;
  /** The total time for which flow control has paused the cluster's writes. */
  readonly flowControlPausedMs: number;
  /** The number of times that this member has asked the cluster to pause. */
  readonly flowControlSentCount: number;
}

export interface ServerStatus {
  readonly uptimeSeconds: number;
  readonly connectionCount: number;
  readonly runningThreadCount: number;
  readonly queryCount: number;
  readonly slowQueryCount: number;
  /** Those of `failureCounterNames` that the server has. */
  readonly failureCounters: ReadonlyMap<string, number>;
  /** The rows of this reading. */
  readonly rowCount: number;
  /** Grows with each statement that may change a table's definition. */
  readonly schemaChangeCount: number;
  readonly rowLockWaitCount: number;
  /** The errors that the applier has skipped since the server started. Only MariaDB counts them. */
  readonly skippedErrorCount: number | null;
  /** Null if the server does not report it. */
  readonly preparedStatementCount: number | null;
  readonly bufferRequestCount: number;
  readonly bufferMissCount: number;
  /** Null if the plugin is not loaded. `isActive` turns false when the source falls back to asynchronous commits. */
  readonly semiSyncSource: {
    readonly isActive: boolean;
    readonly replicaCount: number;
    readonly waitingSessionCount: number;
    /** The number of commits that no replica acknowledged. */
    readonly unacknowledgedCount: number;
  } | null;
  /** Whether the receiver acknowledges transactions. Null if the plugin is not loaded. */
  readonly isSemiSyncReplica: boolean | null;
  readonly galera: GaleraStatus | null;
}

const statusNames = `Uptime Threads_connected Threads_running Questions Slow_queries Innodb_row_lock_current_waits
Innodb_buffer_pool_read_requests Innodb_buffer_pool_reads wsrep_cluster_status wsrep_ready wsrep_local_state_comment
wsrep_cluster_state_uuid wsrep_cluster_size wsrep_incoming_addresses wsrep_last_committed wsrep_local_recv_queue
wsrep_flow_control_paused_ns wsrep_flow_control_sent Slave_skipped_errors Prepared_stmt_count`.split(/\s/);

const failureCounterNames = [
  "Aborted_connects",
  "Aborted_connects_preauth",
  "Connections",
  "Access_denied_errors",
  "Handler_rollback",
  "Max_statement_time_exceeded",
];
const schemaChangeNames =
  `Com_alter_table Com_create_table Com_drop_table Com_rename_table Com_create_index Com_drop_index Com_drop_db
Com_create_sequence Com_alter_sequence Com_drop_sequence`.split(/\s/);
const semiSyncNames = `source_status source_clients source_wait_sessions source_no_tx replica_status
master_status master_clients master_wait_sessions master_no_tx slave_status`
  .split(/\s/)
  .map((name) => `Rpl_semi_sync_${name}`);

export const statusStatement = buildShowStatement("STATUS", [
  ...statusNames,
  ...failureCounterNames,
  ...schemaChangeNames,
  ...semiSyncNames,
]);

export function parseStatus(response: string): ServerStatus {
  const values = parseNamedValues("the server's status", response);
  const source = ["rpl_semi_sync_source", "rpl_semi_sync_master"].find((one) => values.find(`${one}_status`) !== null);
  const replica = values.find("rpl_semi_sync_replica_status", "rpl_semi_sync_slave_status");
  const findNumber = (name: string): number | null => (values.find(name) === null ? null : values.number(name));
  return {
    uptimeSeconds: values.number("uptime"),
    connectionCount: values.number("threads_connected"),
    runningThreadCount: values.number("threads_running"),
    queryCount: values.number("questions"),
    slowQueryCount: values.number("slow_queries"),
    failureCounters: new Map(
      failureCounterNames.flatMap((name) => {
        const count = findNumber(name.toLowerCase());
        return count === null ? [] : [[name, count]];
      }),
    ),
    rowCount: values.count,
    schemaChangeCount: schemaChangeNames.reduce((sum, name) => sum + (findNumber(name.toLowerCase()) ?? 0), 0),
    rowLockWaitCount: values.number("innodb_row_lock_current_waits"),
    skippedErrorCount: findNumber("slave_skipped_errors"),
    preparedStatementCount: findNumber("prepared_stmt_count"),
    bufferRequestCount: values.number("innodb_buffer_pool_read_requests"),
    bufferMissCount: values.number("innodb_buffer_pool_reads"),
    semiSyncSource:
      source === undefined
        ? null
        : {
            isActive: values.flag(`${source}_status`),
            replicaCount: values.number(`${source}_clients`),
            waitingSessionCount: values.number(`${source}_wait_sessions`),
            unacknowledgedCount: values.number(`${source}_no_tx`),
          },
    isSemiSyncReplica: replica === null ? null : replica === "ON",
    galera: readGaleraStatus(values),
  };
}

/** MariaDB reports some `wsrep` values even without Galera, but not the member's state. */
function readGaleraStatus(values: NamedValues): GaleraStatus | null {
  const state = values.find("wsrep_local_state_comment");
  if (state === null) return null;
  const addresses = values.text("wsrep_incoming_addresses").split(",");
  return {
    isInPrimaryComponent: values.text("wsrep_cluster_status") === "Primary",
    isReady: values.flag("wsrep_ready"),
    state,
    clusterUuid: values.text("wsrep_cluster_state_uuid"),
    clusterSize: values.number("wsrep_cluster_size"),
    memberAddresses: addresses.filter((one) => one.includes(":")),
    arbitratorCount: addresses.length > 1 ? addresses.filter((one) => one === "").length : 0,
    lastCommitted: values.text("wsrep_last_committed"),
    receiveQueueLength: values.number("wsrep_local_recv_queue"),
    flowControlPausedMs: values.number("wsrep_flow_control_paused_ns") / 1e6,
    flowControlSentCount: values.number("wsrep_flow_control_sent"),
  };
}

/** The client sessions of a server. Each count covers the statements that have been running for three seconds or more. */
export interface Sessions {
  /** The hosts that read the binary log: replicas, but also backup and change-capture programs. */
  readonly binlogReaderHosts: readonly string[];
  readonly commitWaitCount: number;
  /** The commits that wait for a replica's acknowledgement. Later commits queue behind them, in `commitWaitCount`. */
  readonly acknowledgementWaitCount: number;
  /** True if a commit waits for an acknowledgement, however briefly, and no replica is connected to send it. */
  readonly awaitsAbsentReplica: boolean;
  /** The statements that wait for FLUSH TABLES WITH READ LOCK or for a backup's lock. */
  readonly globalLockWaitCount: number;
  /** The part of `globalLockWaitCount` that waits for a backup's lock. In MySQL, that lock holds up only schema changes. */
  readonly backupLockWaitCount: number;
  /** The statements that wait for a lock on a whole table, and the longest of those waits. */
  readonly metadataLockWaitCount: number;
  readonly metadataLockWaitSeconds: number;
  /** Null if no other client is running a statement. */
  readonly longestStatementSeconds: number | null;
}

/**
 * Groups the process list on the server, so that the response stays small and contains no statement text. Without the
 * PROCESS privilege the list silently omits other users' sessions. Reading INNODB_CMP makes that an error; the count that it adds
 * belongs to no state. A Galera member without a quorum would reject a derived table here.
 */
const buildSessionsQuery = (table: string): string =>
  `IF(COMMAND LIKE 'Binlog Dump%', HOST, NULL) AS reader, STATE AS state, SUM(TIME >= 3) AS waiting, MAX(TIME) AS longest_seconds
FROM ${table} WHERE ID <> CONNECTION_ID() AND USER <> 'system user' AND (COMMAND IN ('Query', 'Execute') OR COMMAND LIKE 'Binlog Dump%') GROUP BY 1, 2
UNION ALL SELECT NULL, NULL, COUNT(*), NULL FROM information_schema.INNODB_CMP`;

/**
 * A server copies information_schema.PROCESSLIST to a temporary table on disk, which hangs if that disk is frozen. MySQL
 * uses the data directory for it, so the Performance Schema comes first.
 *
 * The first statement is a syntax error before MySQL 8.0.22 and in MariaDB. If the Performance Schema is off, its
 * table would be empty, so the last subquery then fails with two rows.
 */
export const sessionsStatements = [
  `/*!80022 SELECT */ ALL ${buildSessionsQuery("performance_schema.processlist")}
 WHERE (SELECT 1 UNION SELECT @@performance_schema)`,
  `SELECT ${buildSessionsQuery("information_schema.PROCESSLIST")}`,
] as const;

/** In MySQL 5.7 and MariaDB, an explicit COMMIT stays in the state `starting`. The binlog lock is Percona Server's. */
const statePatterns = {
  commit:
    /^(?:starting$|commit|query end|waiting for handler commit|writing to binlog|waiting for disk space)|^wsrep:|certification|flow control/i,
  acknowledgement: /semi-sync ACK/i,
  globalLock: /global read lock|commit lock|backup lock|binlog lock/i,
  backupLock: /backup lock/i,
  metadataLock: /metadata lock|table flush|table level lock/i,
};

/** Parses rows such as `{"reader":"10.0.0.2:40522","state":"…","waiting":"1","longest_seconds":"812"}`. */
export function parseSessions(response: string): Sessions {
  const rows = parseSqlRows("the process list", response);
  if (rows.length === 0) throw new ParseError("the process list", response);
  const clients = rows.filter((row) => row.textOrNull("reader") === null);
  const countWaiting = (pattern: RegExp): number =>
    clients.reduce((sum, row) => sum + (pattern.test(row.textOrNull("state") ?? "") ? row.number("waiting") : 0), 0);
  const durations = clients.flatMap((row) => row.numberOrNull("longest_seconds") ?? []);
  return {
    binlogReaderHosts: rows.flatMap((row) => row.textOrNull("reader")?.replace(/:\d+$/, "") ?? []),
    commitWaitCount: countWaiting(statePatterns.commit),
    acknowledgementWaitCount: countWaiting(statePatterns.acknowledgement),
    awaitsAbsentReplica:
      clients.length === rows.length &&
      clients.some((row) => statePatterns.acknowledgement.test(row.textOrNull("state") ?? "")),
    globalLockWaitCount: countWaiting(statePatterns.globalLock),
    backupLockWaitCount: countWaiting(statePatterns.backupLock),
    metadataLockWaitCount: countWaiting(statePatterns.metadataLock),
    metadataLockWaitSeconds: Math.max(
      0,
      ...clients
        .filter((row) => statePatterns.metadataLock.test(row.textOrNull("state") ?? ""))
        .map((row) => row.number("longest_seconds")),
    ),
    longestStatementSeconds: durations.length === 0 ? null : Math.max(0, ...durations),
  };
}
