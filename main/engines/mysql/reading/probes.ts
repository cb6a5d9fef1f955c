import { createMessage } from "../../../../contract/i18n/message";
import { parseSqlRows } from "../../../remote/probe/parse/rows";
import { ParseError, ValueUnavailableError, type Probe, type Probes, type Readings } from "../../../remote/probe/probe";
import { createActivityProbe, type ProcessActivityStats } from "../../shared/process/process-activity";
import { buildLivenessScript, parseLiveness, type ProcessRunningState } from "../../shared/process/process-liveness";
import { createServiceManagerProbe, type ServiceManagerState } from "../../shared/control/service-manager";
import { getProcessMatcher, type MysqlMemberConfig } from "../settings";
import {
  parseSessions,
  parseStatus,
  sessionsStatements,
  statusStatement,
  type ServerStatus,
  type Sessions,
} from "./activity";
import { createGroupStartProbe, type GroupStartState } from "../recovery/clustered/group-start";
import { channelStatements, parseChannels, type BinlogPosition, type ReplicationChannel } from "./channels";
import { createBootOptionsProbe, type BootOptions } from "./option-files";
import { createStaleReadersProbe, type StaleReader } from "./reader-logins";
import { createRecoveryProbes, type RecoveryProbes } from "./recovery-probes";
import {
  gtidStatement,
  parseGtidState,
  parseOnlyRow,
  parseVariables,
  variablesStatement,
  type GtidState,
  type ServerVariables,
} from "./server-state";
import { type CatalogProbes, createCatalogProbes } from "./catalog";
import { type LockProbes, createLockProbes } from "./locks";
import { reuseBinaryLog, reuseProcess, reuseVariables } from "./change-signs";
import { createSqlProbe, getSessions, getVariables } from "./sql-probe";
import { normalizeGtids, type Gtids } from "../model/gtid";
import { createWorkloadProbes, type WorkloadProbes } from "../activity/probes";
import { createTallyProbe, type CanaryTally } from "../clients/canary/tally";

export interface BinaryLogStatus extends BinlogPosition {
  /** The filters that keep changes out of the binary log, such as `Binlog_Do_DB=shop`. */
  readonly filters: readonly string[];
}

export interface BinaryLogFile {
  readonly file: string;
  readonly sizeBytes: number;
}

/** A replica as its source lists it. `host` is empty in MySQL unless the replica sets `report_host`. */
export interface RegisteredReplica {
  readonly serverId: string;
  readonly host: string;
  readonly port: number;
}

/** A member of a replication group, as the queried server sees it. */
export interface GroupMember {
  readonly uuid: string;
  readonly host: string;
  readonly port: number | null;
  /** `ONLINE`, `RECOVERING`, `UNREACHABLE`, `OFFLINE` or `ERROR`. */
  readonly state: string;
  /** The transactions that wait for certification and for the applier. Null if the server does not report them. */
  readonly certifierQueueLength: number | null;
  readonly applierQueueLength: number | null;
}

interface OwnProbes extends RecoveryProbes, LockProbes, CatalogProbes, WorkloadProbes {
  readonly variables: Probe<ServerVariables>;
  readonly channels: Probe<readonly ReplicationChannel[]>;
  readonly gtids: Probe<GtidState>;
  readonly canaryTally: Probe<CanaryTally>;
  readonly sessions: Probe<Sessions>;
  readonly status: Probe<ServerStatus>;
  readonly binaryLog: Probe<BinaryLogStatus>;
  readonly binaryLogFiles: Probe<readonly BinaryLogFile[]>;
  /** What precedes the oldest binary log. It stands in for `gtid_purged`, which MariaDB lacks. */
  readonly purgedGtids: Probe<Gtids>;
  readonly registeredReplicas: Probe<readonly RegisteredReplica[]>;
  readonly staleReaders: Probe<readonly StaleReader[]>;
  /** The number of transactions whose undo records have not been purged. */
  readonly historyLength: Probe<number>;
  readonly groupMembers: Probe<readonly GroupMember[]>;
  readonly groupStart: Probe<GroupStartState>;
  /** Galera's `pc.weight`. */
  readonly voteWeight: Probe<number>;
  /** The account that Evenkeel is logged in as, as `user@host`. It is read only to word a missing GRANT. */
  readonly account: Probe<string>;
  readonly bootOptions: Probe<BootOptions>;
  readonly liveness: Probe<ProcessRunningState>;
  readonly activity: Probe<ProcessActivityStats>;
  readonly serviceManager: Probe<ServiceManagerState>;
}

export type MysqlProbes = OwnProbes & Probes;
export type MysqlReadings = Readings<Pick<OwnProbes, keyof OwnProbes>>;

export const registeredReplicasStatements = ["SHOW REPLICAS", "SHOW SLAVE HOSTS"] as const;

/** MySQL 5.7 has no applier queue column, and has statistics only for the queried member. */
export const groupMembersStatement = `SELECT * FROM performance_schema.replication_group_members
 LEFT JOIN performance_schema.replication_group_member_stats USING (CHANNEL_NAME, MEMBER_ID)`;

const voteWeightStatement =
  "SELECT SUBSTRING_INDEX(SUBSTRING_INDEX(@@global.wsrep_provider_options, 'pc.weight = ', -1), ';', 1) AS weight";

const historyLengthStatement =
  "SELECT `COUNT` AS history_length FROM information_schema.INNODB_METRICS WHERE NAME = 'trx_rseg_history_len'";

/** The statements of one session run in this order, so `gtids` is never older than `channels`. */
export function createMysqlProbes(memberConfig: MysqlMemberConfig): MysqlProbes {
  const { settings } = memberConfig;
  const matcher = getProcessMatcher(settings);
  return {
    variables: { ...createSqlProbe(settings, [variablesStatement], parseVariables), reuse: reuseVariables },
    channels: createSqlProbe(settings, channelStatements, parseChannels),
    gtids: createSqlProbe(settings, [gtidStatement], parseGtidState),
    sessions: createSqlProbe(settings, sessionsStatements, parseSessions),
    status: createSqlProbe(settings, [statusStatement], parseStatus),
    groupMembers: {
      ...createSqlProbe(settings, [groupMembersStatement], parseGroupMembers),
      isNeeded: (others) => getVariables(others)?.group != null,
    },
    canaryTally: createTallyProbe(settings),
    groupStart: createGroupStartProbe(settings),
    voteWeight: {
      ...createSqlProbe(settings, [voteWeightStatement], (text) =>
        parseOnlyRow("the vote's weight", text).number("weight"),
      ),
      isNeeded: (others) => getVariables(others)?.galera != null,
      everyMs: 60_000,
    },
    registeredReplicas: {
      ...createSqlProbe(settings, registeredReplicasStatements, parseRegisteredReplicas),
      isNeeded: (others) => (getSessions(others)?.binlogReaderHosts.length ?? 0) > 0,
      // A monitoring account is not expected to have the privilege for this statement.
      everyMs: 60_000,
      cachesFailure: true,
    },
    staleReaders: createStaleReadersProbe(settings),
    historyLength: {
      ...createSqlProbe(settings, [historyLengthStatement], (text) =>
        parseOnlyRow("the undo history length", text).number("history_length"),
      ),
      isNeeded: (others) => getSessions(others) !== null,
      everyMs: 30_000,
    },
    binaryLog: {
      ...createSqlProbe(settings, ["SHOW MASTER STATUS", "SHOW BINARY LOG STATUS"], parseBinaryLogStatus),
      isNeeded: canReadBinaryLog,
      reuse: reuseBinaryLog,
    },
    binaryLogFiles: {
      ...createSqlProbe(settings, ["SHOW BINARY LOGS"], parseBinaryLogFiles),
      isNeeded: canReadBinaryLog,
      everyMs: 30_000,
      isChangedByRecoveries: true,
    },
    purgedGtids: {
      // Without a file's name, this reads the oldest. The list is its second event, or its third if it is encrypted.
      ...createSqlProbe(settings, ["SHOW BINLOG EVENTS LIMIT 1, 2"], parsePurgedGtids),
      isNeeded: (others) =>
        canReadBinaryLog(others) &&
        getVariables(others)?.flavor === "mariadb" &&
        !getVariables(others)?.hasInnodbBinaryLog,
      everyMs: 60_000,
      cachesFailure: true,
      isChangedByRecoveries: true,
    },
    account: {
      ...createSqlProbe(settings, ["SELECT CURRENT_USER() AS account"], (text) =>
        parseOnlyRow("the account", text).text("account"),
      ),
      isNeeded: (others) =>
        Object.values(others).some((one) => one.kind === "failed" && one.reason.code === "wire/permission-denied"),
    },
    bootOptions: createBootOptionsProbe(settings),
    liveness: {
      ask: { kind: "read", script: buildLivenessScript(matcher) },
      parse: parseLiveness,
      reuse: reuseProcess,
    },
    activity: createActivityProbe(matcher, settings.port),
    serviceManager: createServiceManagerProbe(settings.control),
    ...createLockProbes(settings),
    ...createWorkloadProbes(memberConfig),
    ...createCatalogProbes(settings),
    ...createRecoveryProbes(settings),
  };
}

/**
 * A commit that waits for the disk holds the binary log's lock. A statement that waits for that lock cannot be
 * cancelled, so each poll would use up one more of the server's connections. In MariaDB, so does a commit that queues
 * behind one that waits for a replica. A poll would then hold up the step that attaches that replica.
 */
function canReadBinaryLog(others: Readings<Probes>): boolean {
  const sessions = getSessions(others);
  return (
    getVariables(others)?.hasBinaryLog === true && sessions?.commitWaitCount === 0 && !sessions.awaitsAbsentReplica
  );
}

/** `[{"Log_name":"binlog.000003","Pos":"256","Event_type":"Gtid_list","Info":"[0-171-10]"},…]` */
function parsePurgedGtids(text: string): Gtids {
  const what = "the start of the binary log";
  const list = parseSqlRows(what, text).find((row) => row.text("Event_type") === "Gtid_list");
  if (list === undefined) throw new ParseError(what, text);
  return normalizeGtids(list.text("Info").slice(1, -1));
}

function parseBinaryLogStatus(text: string): BinaryLogStatus {
  if (text === "[]") throw new ValueUnavailableError(createMessage("mysql/no-binary-log"));
  const row = parseOnlyRow("the binary log status", text);
  return {
    file: row.text("File"),
    offsetBytes: row.number("Position"),
    filters: ["Binlog_Do_DB", "Binlog_Ignore_DB"].flatMap((name) =>
      row.text(name) === "" ? [] : [`${name}=${row.text(name)}`],
    ),
  };
}

function parseBinaryLogFiles(text: string): readonly BinaryLogFile[] {
  return parseSqlRows("the binary logs", text).map((row) => ({
    file: row.text("Log_name"),
    sizeBytes: row.number("File_size"),
  }));
}

export function parseRegisteredReplicas(text: string): readonly RegisteredReplica[] {
  return parseSqlRows("the connected replicas", text).map((row) => ({
    serverId: row.text(row.has("Server_Id") ? "Server_Id" : "Server_id"),
    host: row.text("Host"),
    port: row.number("Port"),
  }));
}

export function parseGroupMembers(text: string): readonly GroupMember[] {
  return parseSqlRows("the group's members", text).map((row) => {
    const readCount = (column: string): number | null => (row.has(column) ? row.numberOrNull(column) : null);
    return {
      uuid: row.text("MEMBER_ID"),
      host: row.text("MEMBER_HOST"),
      port: row.numberOrNull("MEMBER_PORT"),
      state: row.text("MEMBER_STATE"),
      certifierQueueLength: readCount("COUNT_TRANSACTIONS_IN_QUEUE"),
      applierQueueLength: readCount("COUNT_TRANSACTIONS_REMOTE_IN_APPLIER_QUEUE"),
    };
  });
}
