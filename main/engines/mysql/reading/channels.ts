import { redact } from "../../../../contract/logic/redact";
import { parseSqlRows, type SqlRow } from "../../../remote/probe/parse/rows";
import { ParseError } from "../../../remote/probe/probe";
import { hasReachedGtids, normalizeGtids, type Gtids } from "../model/gtid";

export interface BinlogPosition {
  readonly file: string;
  readonly offsetBytes: number;
}

export interface ReplicationError {
  readonly code: number;
  readonly text: string;
}

/** An applier's error can quote a whole statement or a key's value, which are the users' data. */
export function removeStatement({ text }: ReplicationError): string {
  const error = text.replace(/\.? Query: [^]*| See error log and\/or [^]*/, "");
  return redact(error).slice(0, 400);
}

/** Returns true for the error of MySQL's parallel applier, which only points to that of a worker. */
export function isCoordinatorError({ text }: ReplicationError): boolean {
  return text.startsWith("Coordinator stopped because");
}

/** One configured source of a replica: a row of SHOW REPLICA STATUS. */
export interface ReplicationChannel {
  /** The channel name in MySQL or the connection name in MariaDB; empty for the default one. */
  readonly name: string;
  readonly sourceHost: string;
  readonly sourcePort: number;
  readonly user: string;
  readonly usesTls: boolean;
  /** The channel's TLS options that are set, by the suffix of their `CHANGE MASTER` name, such as `SSL_CA`. */
  readonly tlsOptions: Readonly<Record<string, string>>;
  /** MySQL's `GET_SOURCE_PUBLIC_KEY`, which `caching_sha2_password` needs without TLS. */
  readonly getsPublicKey: boolean;
  readonly connectRetrySeconds: number;
  /** The identity of the server that the receiver last connected to; null if it has not connected. */
  readonly sourceServerId: string | null;
  readonly sourceUuid: string | null;
  /** The I/O thread. It stays `running` for `replica_net_timeout` after its source has frozen. */
  readonly receiver: "running" | "connecting" | "stopped";
  /** The SQL thread. */
  readonly applier: "running" | "stopped";
  readonly applierState: string;
  readonly receiverError: ReplicationError | null;
  readonly applierError: ReplicationError | null;
  /** `auto` is MySQL's auto-positioning; `slave_pos` and `current_pos` are MariaDB's. `file` uses no GTIDs. */
  readonly positioning: "auto" | "slave_pos" | "current_pos" | "file";
  /** `Retrieved_Gtid_Set` or `Gtid_IO_Pos`. It may omit what was applied earlier; see `getReceivedGtids`. */
  readonly retrieved: Gtids;
  /** True if the server could not open the relay log at its start, as after a crash or a change of its host name. */
  readonly isRelayLogUnopened: boolean;
  /** How far the source's binary log has been received and applied. */
  readonly readPosition: BinlogPosition;
  readonly appliedPosition: BinlogPosition;
  /** The server's own estimate, which says nothing about what has not been received. Null while a thread is stopped. */
  readonly secondsBehind: number | null;
  readonly delaySeconds: number;
  /** The filters that are set, such as `Replicate_Do_DB=shop`. */
  readonly filters: readonly string[];
  /** True if the applier was started with an UNTIL clause. */
  readonly hasUntilCondition: boolean;
  /** Only MariaDB reports this counter here. */
  readonly heartbeatCount: number | null;
}

/** The statements for MariaDB, for MySQL from 8.0.22, and for older MySQL. MySQL 8.4 rejects the last one. */
export const channelStatements = ["SHOW ALL SLAVES STATUS", "SHOW REPLICA STATUS", "SHOW SLAVE STATUS"] as const;

const filterColumns =
  `Do_DB Ignore_DB Do_Table Ignore_Table Wild_Do_Table Wild_Ignore_Table Rewrite_DB Ignore_Server_Ids
Do_Domain_Ids Ignore_Domain_Ids`
    .split(/\s/)
    .map((name) => `Replicate_${name}`);

const tlsColumns = {
  SSL_CA: "Master_SSL_CA_File",
  SSL_CAPATH: "Master_SSL_CA_Path",
  SSL_CERT: "Master_SSL_Cert",
  SSL_KEY: "Master_SSL_Key",
  SSL_CIPHER: "Master_SSL_Cipher",
  SSL_CRL: "Master_SSL_Crl",
  SSL_CRLPATH: "Master_SSL_Crlpath",
  SSL_VERIFY_SERVER_CERT: "Master_SSL_Verify_Server_Cert",
};

/** A new relay log has a header of 256 bytes. The source's own header, which precedes any transaction, doubles that. */
const maxEmptyRelayLogBytes = 400;

/** Parses the channels of asynchronous replication. */
export function parseChannels(response: string): readonly ReplicationChannel[] {
  return parseSqlRows("the replication status", response)
    .map(parseChannel)
    .filter(({ name, sourceHost }) => sourceHost !== "" && !name.startsWith("group_replication_"));
}

function parseChannel(row: SqlRow): ReplicationChannel {
  // SHOW REPLICA STATUS in MySQL has the same columns as SHOW SLAVE STATUS, with other words for the two roles.
  const resolve = (column: string): string =>
    row.has(column)
      ? column
      : column.replace("Master", "Source").replace("master", "Source").replace("Slave", "Replica");
  const text = (column: string): string => row.textOrNull(resolve(column)) ?? "";
  const number = (column: string): number => row.number(resolve(column));
  const optional = (column: string): string => (row.has(resolve(column)) ? text(column) : "");
  const choose = <const T>(column: string, choices: Readonly<Record<string, T>>): T => {
    const choice = Object.hasOwn(choices, text(column)) ? choices[text(column)] : undefined;
    if (choice === undefined) throw new ParseError(`the replication status: ${column}`, text(column));
    return choice;
  };
  const readError = (thread: "IO" | "SQL"): ReplicationError | null => {
    const code = number(`Last_${thread}_Errno`);
    return code === 0 ? null : { code, text: text(`Last_${thread}_Error`) };
  };
  const isMariadb = row.has("Using_Gtid");
  // CHANGE MASTER deletes the relay log, and `Gtid_IO_Pos` still names what was in it until the receiver starts.
  const isRelayLogDiscarded =
    isMariadb &&
    text("Slave_IO_Running") === "No" &&
    Number(optional("Relay_Log_Space") || Infinity) <= maxEmptyRelayLogBytes;
  // The server counts the space only once the file has opened. After a reset, MariaDB names no file.
  const isRelayLogUnopened =
    text("Slave_IO_Running") === "No" &&
    text("Slave_SQL_Running") === "No" &&
    optional("Relay_Log_Space") === "0" &&
    optional("Relay_Log_File") !== "";
  const retrieved = text(isMariadb ? "Gtid_IO_Pos" : "Retrieved_Gtid_Set");
  const appliedPosition = { file: text("Relay_Master_Log_File"), offsetBytes: number("Exec_Master_Log_Pos") };
  const readPosition = { file: text("Master_Log_File"), offsetBytes: number("Read_Master_Log_Pos") };
  return {
    name: text(isMariadb ? "Connection_name" : "Channel_Name"),
    sourceHost: text("Master_Host"),
    sourcePort: number("Master_Port"),
    user: text("Master_User"),
    usesTls: text("Master_SSL_Allowed") === "Yes",
    tlsOptions: Object.fromEntries(
      Object.entries(tlsColumns).flatMap(([name, column]) =>
        optional(column) === "" ? [] : [[name, optional(column)]],
      ),
    ),
    getsPublicKey: optional("Get_master_public_key") === "1",
    connectRetrySeconds: number("Connect_Retry"),
    sourceServerId: text("Master_Server_Id") === "0" ? null : text("Master_Server_Id"),
    sourceUuid: optional("Master_UUID") || null,
    receiver: choose("Slave_IO_Running", {
      Yes: "running",
      Connecting: "connecting",
      Preparing: "connecting",
      No: "stopped",
    }),
    applier: choose("Slave_SQL_Running", { Yes: "running", No: "stopped" }),
    applierState: optional("Slave_SQL_Running_State"),
    receiverError: readError("IO"),
    applierError: readError("SQL"),
    positioning: isMariadb
      ? choose("Using_Gtid", {
          No: "file",
          Slave_Pos: "slave_pos",
          Replica_Pos: "slave_pos",
          Current_Pos: "current_pos",
        })
      : choose("Auto_Position", { 0: "file", 1: "auto" }),
    isRelayLogUnopened,
    // What is in a relay log that does not open will never be applied, so it does not count as received.
    retrieved: isRelayLogDiscarded || isRelayLogUnopened ? "" : normalizeGtids(retrieved),
    readPosition: isRelayLogUnopened ? appliedPosition : readPosition,
    appliedPosition,
    secondsBehind: row.numberOrNull(resolve("Seconds_Behind_Master")),
    delaySeconds: number("SQL_Delay"),
    filters: filterColumns.flatMap((column) => (optional(column) === "" ? [] : [`${column}=${optional(column)}`])),
    hasUntilCondition: text("Until_Condition") !== "None",
    heartbeatCount: row.has("Slave_received_heartbeats") ? row.number("Slave_received_heartbeats") : null,
  };
}

/**
 * Returns a negative number, zero or a positive number as `one` is before, at or after `other`. Files are compared by
 * their number, which outgrows its six digits on a busy server.
 */
export function compareBinlogPositions(one: BinlogPosition, other: BinlogPosition): number {
  return getFileNumber(one.file) - getFileNumber(other.file) || one.offsetBytes - other.offsetBytes;
}

/** Returns true if a channel has received something since `before`. InnoDB's binary log gives a replica only GTIDs. */
export function hasChannelReceived(channel: ReplicationChannel, before: ReplicationChannel): boolean {
  return (
    compareBinlogPositions(channel.readPosition, before.readPosition) > 0 ||
    !hasReachedGtids(before.retrieved, channel.retrieved)
  );
}

function getFileNumber(file: string): number {
  return Number(/\.(\d+)$/.exec(file)?.[1] ?? 0);
}
