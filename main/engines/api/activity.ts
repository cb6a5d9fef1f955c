// What an engine says about the work of its servers. Differences, history and judgement are shared, in `main/monitor/assess/activity`.
import type { Message } from "../../../contract/i18n/message";
import type {
  FailureCount,
  OperationRow,
  ProgramUsage,
  RequestUnit,
  TableRow,
  WaitKind,
} from "../../../contract/model/activity";
import type { ClientAccess } from "../../../contract/model/client-access";
import type { Reading } from "../../remote/probe/probe";

/**
 * One server's activity. Omit a part that the engine cannot supply. Each part is a reading with its own time, so its
 * probe may run less often than the polls. A counter that falls is taken to have been reset.
 */
export interface ServerActivity {
  readonly member: string;
  readonly unit: RequestUnit;
  /** The names of the server's own processes, such as `postgres`. Any other program on the host may be named as a cause. */
  readonly programs: readonly string[];
  readonly counters: Reading<RequestCounters>;
  /** Set if the server cannot leave Evenkeel's requests out. The SQL and Redis calls that were sent to it are then subtracted. */
  readonly countsOwnRequests?: true;
  /** The server's metric of requests per second, such as `postgresql/figure.transactions`. It gets the clients' rate. */
  readonly rateFigure?: string;
  /** Set if the server runs one request at a time, and its counters omit the wait. A long operation then delays all others. */
  readonly isSerial?: true;
  readonly sessions?: Reading<SessionSample>;
  /** Each reading has the cumulative counters of at most a few hundred operations. */
  readonly operations?: readonly Reading<OperationCounters>[];
  readonly catalogue?: Reading<ObjectCatalogue>;
  /** The cumulative number of connections that the server has accepted. */
  readonly connectionCount?: number | undefined;
  /** The cumulative number of logins that it has denied. A connection that ends before its login, as that of a port check does, is none. */
  readonly deniedLoginCount?: number | undefined;
  /** How clients log in. A leader is then checked for refused logins. */
  readonly access?: ClientAccess;
  /** What an extension, grant or setting would add. */
  readonly notes?: readonly Message[];
  /**
   * For a server that counts errors together with deliberate rollbacks. When those rise, its log is read. Returns the error
   * that a line reports to a client, without values, or null.
   */
  readonly parseLoggedError?: (line: string) => string | null;
  /** Returns true if a line of that log can be that of a health check: none of these clients has its account, and it refuses no data. */
  readonly isOfOtherClient?: (line: string, clients: readonly string[]) => boolean;
  /** The kind of failure under which the server counts deadlocks. */
  readonly deadlockKind?: string;
  /** The kinds of failure that may be deliberate, but refuse a client's write, such as a duplicate key. Many new ones are a warning. */
  readonly refusedWriteKinds?: readonly string[];
  /** The same for the kinds that reject any request, such as a compacted revision. */
  readonly rejectedKinds?: readonly string[];
  /** Set if those errors are only in the file that the server lists as its current log. */
  readonly logsToListedFile?: boolean;
  /**
   * Why failed requests can go unnoticed on this server. The same code with the suffix `.remedy` gives the remedy. While it is
   * set, a log without errors proves nothing.
   */
  readonly blindSpot?: Message | undefined;
}

/** The kind of a logged error whose text cannot be kept. */
export const unnamedError = "ERROR";

/** Cumulative counts of the clients' requests, without replication, Evenkeel's own and those that block on purpose. */
export interface RequestCounters {
  /** Changes when the server restarts, such as its start time or run ID. */
  readonly epoch?: string | number;
  /** Finished requests, failed ones included. */
  readonly requests: number;
  /** Their time in the server. If null, the sampled sessions stand in for it. */
  readonly busyMs: number | null;
  /** Set if all amounts are those since the previous reading instead of cumulative counts. */
  readonly isRecent?: true;
  /** Set if those amounts are not known, because the counters were reset or the previous reading failed. */
  readonly hasGap?: true;
  /** Null if the server counts none. A kind that is not listed has not occurred. */
  readonly failures: readonly FailureCount[] | null;
  /** Amounts since the previous poll, for figures that only the engine can derive. They replace the differences. */
  readonly recent?: Pick<RequestCounters, "busyMs" | "failures" | "writtenRows">;
  /** Rows that were inserted, changed or deleted. They show whether the writes among the requests succeed. */
  readonly writtenRows?: number | undefined;
  readonly cache?: { readonly reads: number; readonly misses: number };
}

/** The clients' sessions at one moment, without Evenkeel's own. */
export interface SessionSample {
  readonly active: readonly ActiveSessions[];
  /** Every connected client, idle ones included, named as in `active`. */
  readonly clients: readonly string[];
  /** The sessions at work whose every request fails without being counted, and the number of the others at work. */
  readonly stuck?: { readonly kind: string; readonly count: number; readonly otherCount: number };
  /**
   * For a server that may count no request of a session whose statements all fail: the sessions that have finished, within the
   * last second, a statement that it would count if that had succeeded.
   */
  readonly justFinishedCount?: number;
  /** The accounts of those clients, if their names say more than the account. */
  readonly accounts?: readonly string[];
  /** For each client that has just been at work, the median time of its sessions' latest statements. */
  readonly latencies?: readonly { readonly client: string; readonly typicalMs: number }[];
}

/** Statements that have run for this long are taken for a batch, so an engine groups them apart from shorter ones. */
export const longStatementMs = 5_000;

export interface ActiveSessions {
  /** A statement's shape or a command's name, never a value. Null if it is not read. */
  readonly what: string | null;
  /** A name that outlasts a connection, such as the account. */
  readonly client: string | null;
  readonly wait: WaitKind;
  readonly count: number;
  /** For how long the oldest of them has been running. */
  readonly longestMs?: number;
  /** For how long they have been running on average. Omit it if the server tells only whole seconds. */
  readonly meanMs?: number;
  /** The client whose lock they wait for. */
  readonly blockedBy?: string;
  /** Set if they add rows. */
  readonly isInsert?: boolean;
}

export interface OperationCounters {
  readonly rows: readonly (OperationRow & { readonly name: string })[];
  /** Set if the rows hold the work since the previous reading instead of cumulative counts. */
  readonly isRecent?: true;
  /** True if an operation that is not listed has never run. Otherwise a new row counts only from its second reading. */
  readonly isComplete: boolean;
}

/** A server's tables, indices or topics, read about once a minute. Differences between two readings become markers. */
export interface ObjectCatalogue {
  readonly tables: readonly CatalogueTable[];
  /** False if the list was cut. A table that enters or leaves it is then no marker. */
  readonly isComplete: boolean;
  /** Settings that affect speed, by name. They must hold no secret. */
  readonly settings?: Readonly<Record<string, string>>;
}

/** The counts of `TableRow` are cumulative here. */
export interface CatalogueTable extends TableRow {
  /** How the server's log refers to the table, if not by name: `DATABASE/TABLE/FILE`. A truncation changes it. */
  readonly storageId?: string;
  /** All usable indexes of the table. A definition must hold no value. */
  readonly indexes?: readonly { readonly name: string; readonly definition?: string }[];
}

/** What the programs on a host used between the last two readings of its processes. */
export interface HostActivity {
  readonly node: string;
  readonly cpuCount: number | null;
  readonly programs: Reading<readonly ProgramUsage[]>;
}

/** Converts a reading's value, and keeps its evidence or its reason for having none. */
export function convertReading<T, U>(reading: Reading<T>, convert: (value: T) => U): Reading<U> {
  return reading.kind === "value" ? { ...reading, value: convert(reading.value) } : reading;
}
