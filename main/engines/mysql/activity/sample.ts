// What the clients' sessions are doing at one moment.
import type { WaitKind } from "../../../../contract/model/activity";
import { parseSqlRows, type SqlRow } from "../../../remote/probe/parse/rows";
import type { Probe, Probes, Readings } from "../../../remote/probe/probe";
import { condenseStatements } from "../../../remote/probe/shapes/statement-shape";
import { longStatementMs, type ActiveSessions, type SessionSample } from "../../api/activity";
import type { ServerStatus } from "../reading/activity";
import { parseLockWaits, rowWaitsStatements, type LockWait } from "../reading/locks";
import { createSqlProbe, getSessions, getValue } from "../reading/sql-probe";
import type { MysqlMemberConfig, MysqlSettings } from "../settings";
import { canaryName } from "../../api/clients";

export interface MysqlSample extends SessionSample {
  readonly active: readonly (ActiveSessions & { readonly isCancellable: boolean; readonly waitsForRow: boolean })[];
}

const isActive = "COMMAND IN ('Query', 'Execute')";
/** Evenkeel's other sessions have the same account and host. Their statements are short, or hang while they read the server's state. */
const isOwnKind =
  "(TIME <= 1 OR INFO LIKE 'SHOW %' OR INFO LIKE '%information_schema.%' OR INFO LIKE '%performance_schema.%')";
export const isClient = `ID <> CONNECTION_ID() AND USER NOT IN ('system user', 'event_scheduler', 'unauthenticated user', '${canaryName}') AND COMMAND NOT LIKE 'Binlog Dump%'
 AND (BINARY CONCAT(USER, '@', SUBSTRING_INDEX(HOST, ':', 1)) <> BINARY USER() OR (${isActive} AND NOT ${isOwnKind}))`;
/** A cancelled write can leave a MyISAM table half changed, or commit without a replica. mysqldump marks its queries. */
export const isCancellable = `${isActive} AND (TRIM(LEFT(INFO, 40)) LIKE 'select%' OR LEFT(INFO, 400) LIKE '/*%*/ select%' AND LEFT(INFO, 400) NOT LIKE '%*/%*/%') AND LEFT(INFO, 40) NOT LIKE '%SQL_NO_CACHE */%'`;
/** A session that waits for a row has the state of one that works. */
const waitsForRow =
  "ID IN (SELECT trx_mysql_thread_id FROM information_schema.INNODB_TRX WHERE trx_state = 'LOCK WAIT')";

/**
 * The response is bounded: sessions with the same account, state and verb fall into at most 16 groups, and one statement
 * stands for each. `sessionsStatements` explains the choice between the two tables.
 */
function buildSampleStatements(readsShapes: boolean, hasRowWaits: boolean): readonly [string, string] {
  const columns = `USER AS user, IF(${isActive}, COALESCE(STATE, ''), NULL) AS state, ${hasRowWaits ? waitsForRow : "0"} AS row_wait,
 CASE WHEN ${isCancellable} THEN 'select' WHEN INFO LIKE 'insert%' THEN 'insert' WHEN INFO LIKE 'commit%' THEN 'commit' END AS verb,
 COUNT(*) AS count, MAX(TIME) AS seconds, /*M! AVG(TIME_MS) AS mean_ms, */ ${readsShapes ? "MAX(LEFT(INFO, 2048))" : "NULL"} AS shape`;
  const groups = `GROUP BY 1, 2, 3, 4, TIME >= ${longStatementMs / 1_000}${readsShapes ? `, IF(${isActive}, ID % 16, 0)` : ""} ORDER BY 5 DESC LIMIT 300`;
  return [
    `/*!80022 SELECT */ ALL ${columns} FROM performance_schema.processlist WHERE (SELECT 1 UNION SELECT @@performance_schema) AND ${isClient} ${groups}`,
    `SELECT ${columns} FROM information_schema.PROCESSLIST WHERE ${isClient} ${groups}`,
  ];
}

function countRowWaits(others: Readings<Probes>): number {
  return getValue<ServerStatus>(others, "status")?.rowLockWaitCount ?? 0;
}

export function createSampleProbe({ settings, readsShapes }: MysqlMemberConfig): Probe<MysqlSample> {
  const plain = createSqlProbe(settings, buildSampleStatements(readsShapes === true, false), parseSample);
  const withRowWaits = createSqlProbe(settings, buildSampleStatements(readsShapes === true, true), parseSample);
  return {
    ...plain,
    condense: condenseStatements("mysql", "shape"),
    // That reading fails without the PROCESS privilege, whereas this one would be empty.
    isNeeded: (others) => getSessions(others) !== null,
    buildQuery: (others) => (countRowWaits(others) > 0 ? withRowWaits : plain).ask,
    reuse: {
      forMs: noClientsReuseMs,
      isUnchanged: ({ value }, now, before) => value.clients.length === 0 && isStillIdle(now, before),
    },
  };
}

const noClientsReuseMs = 60_000;

function isStillIdle(now: Readings<Probes>, before: Readings<Probes>): boolean {
  const countConnections = (readings: Readings<Probes>) => getValue<ServerStatus>(readings, "status")?.connectionCount;
  return getSessions(now)?.longestStatementSeconds === null && countConnections(now) === countConnections(before);
}

/** The server lists every pair of sessions in a queue, so a long one is not read. */
const maxRowWaits = 50;

/** Reads who holds up short waits, for which the probes of a lock queue do not run. */
export function createShortWaitsProbe(settings: MysqlSettings): Probe<readonly LockWait[]> {
  return {
    ...createSqlProbe(settings, rowWaitsStatements, parseLockWaits),
    asked: "in-cycles",
    everyMs: 10_000,
    cachesFailure: true,
    isNeeded: (others) =>
      getSessions(others)?.commitWaitCount === 0 && countRowWaits(others) > 0 && countRowWaits(others) <= maxRowWaits,
  };
}

/** The first match counts. No state shows that InnoDB reads a page or waits for a latch. */
const waitsByState: readonly (readonly [RegExp, WaitKind])[] = [
  [/^user (?:sleep|lock)|gtid/i, "other"],
  [/query cache|^opening tables|^closing tables/i, "contention"],
  [/^waiting for .*(?:lock|table flush)/i, "lock"],
  [/commit|^query end|binlog|semi-sync|^wsrep|certification|flow control/i, "commit"],
  [/disk|^converting HEAP/i, "disk"],
  [/(?:to|from) (?:net|client)/i, "network"],
];

export function classifyWait(row: SqlRow): WaitKind {
  if (row.number("row_wait") === 1) return "lock";
  const wait = waitsByState.find(([pattern]) => pattern.test(row.text("state")))?.[1];
  return wait ?? (row.textOrNull("verb") === "commit" ? "commit" : "running");
}

/** `{"user":"shop","state":"updating","row_wait":"1","verb":null,"count":"3","seconds":"2","shape":"UPDATE t SET n = ?"}` */
function parseSample(text: string): MysqlSample {
  const rows = parseSqlRows("the sessions", text);
  const active = rows
    .filter((row) => row.textOrNull("state") !== null)
    .map((row) => ({
      what: row.textOrNull("shape"),
      client: row.text("user"),
      wait: classifyWait(row),
      count: row.number("count"),
      longestMs: row.number("seconds") * 1_000,
      // Only MariaDB times a running statement in milliseconds.
      ...(row.has("mean_ms") && { meanMs: row.number("mean_ms") }),
      isInsert: row.textOrNull("verb") === "insert",
      isCancellable: row.textOrNull("verb") === "select",
      waitsForRow: row.number("row_wait") === 1,
    }));
  return { active, clients: [...new Set(rows.map((row) => row.text("user")))] };
}
