// The time and the failures of a server's statements.
import { sumBy } from "../../../../contract/logic/activity";
import type { FailureCount } from "../../../../contract/model/activity";
import { parseSqlRows } from "../../../remote/probe/parse/rows";
import type { Probe } from "../../../remote/probe/probe";
import type { RequestCounters } from "../../api/activity";
import { createSqlProbe, getSessions, getVariables } from "../reading/sql-probe";
import type { MysqlSettings } from "../settings";

/** Cumulative counters by name. One that the server lacks is absent. */
export type Counters = ReadonlyMap<string, number>;

export const unnamedError = "ERROR";
/** A write that was rolled back, on a server that does not say with which error. Most are duplicate keys. */
const failedWrite = "ERROR (duplicate key or other failed write)";
const unparsedError = "ERROR (the statement could not be parsed)";
export const refusedWriteKinds = ["ER_DUP_ENTRY", failedWrite];
/** The server closes the connection before such a packet becomes a statement. */
const oversizedError = "ER_NET_PACKET_TOO_LARGE";
/** A wrong, expired or locked login, and an account at its limit. They end no statement. */
const loginErrors: Readonly<Record<string, number>> = {
  ER_ACCESS_DENIED_ERROR: 1045,
  ER_TOO_MANY_USER_CONNECTIONS: 1203,
  ER_USER_LIMIT_REACHED: 1226,
  ER_MUST_CHANGE_PASSWORD_LOGIN: 1862,
  ER_ACCOUNT_HAS_BEEN_LOCKED: 3118,
};
const neverWarnings = [
  "ER_BAD_FIELD_ERROR",
  "ER_PARSE_ERROR",
  "ER_TABLEACCESS_DENIED_ERROR",
  "ER_LOCK_WAIT_TIMEOUT",
  "ER_LOCK_DEADLOCK",
  "ER_QUERY_TIMEOUT",
];
/** Duplicate keys, SIGNAL and NOWAIT, on which applications rely. */
const deliberateErrors = ["ER_DUP_ENTRY", "ER_SIGNAL_EXCEPTION", "ER_LOCK_NOWAIT"];
/**
 * Those three, and the errors that an outage usually brings. The server adds up each selected row over all threads, and
 * has thousands of them.
 */
const namedErrorNumbers = [
  1062, 1644, 3572, 1048, 1054, 1055, 1114, 1142, 1146, 1205, 1213, 1264, 1267, 1064, 1292, 1290, 1305, 1364, 1366,
  1406, 1449, 1452, 1461, 1467, 3024, 1153,
];

/** A replica's request for the binary log is one statement, which ends when it disconnects. */
const isClientStatement = `(EVENT_NAME LIKE 'statement/sql/%' OR EVENT_NAME IN ('statement/com/Execute', 'statement/com/Prepare'))`;
const instrumentedStatement = `SELECT 'all' AS name, ROUND(SUM(SUM_TIMER_WAIT) / 1e9, 3) AS ms, SUM(SUM_ERRORS) AS count
 FROM performance_schema.events_statements_summary_global_by_event_name WHERE ${isClientStatement}
 UNION ALL SELECT 'own', ROUND(SUM(SUM_TIMER_WAIT) / 1e9, 3), SUM(SUM_ERRORS) FROM performance_schema.events_statements_summary_by_thread_by_event_name
 WHERE THREAD_ID = (SELECT THREAD_ID FROM performance_schema.threads WHERE PROCESSLIST_ID = CONNECTION_ID())
 UNION ALL SELECT 'session', NULL, CONNECTION_ID()`;
/**
 * Only MySQL 8.0 and later count errors by number. One row is always selected, to show that they do. The others have
 * InnoDB's counts of two errors.
 */
const instrumentedStatements = [
  `${instrumentedStatement}
 UNION ALL SELECT ERROR_NAME, NULL, SUM_ERROR_RAISED FROM performance_schema.events_errors_summary_global_by_error
 WHERE ERROR_NUMBER IN (${[...namedErrorNumbers, ...Object.values(loginErrors)].join(", ")}) AND (SUM_ERROR_RAISED > 0 OR ERROR_NUMBER = 1062)`,
  `${instrumentedStatement}
 UNION ALL SELECT IF(NAME = 'lock_deadlocks', 'ER_LOCK_DEADLOCK', 'ER_LOCK_WAIT_TIMEOUT'), NULL, \`COUNT\`
 FROM information_schema.INNODB_METRICS WHERE NAME IN ('lock_deadlocks', 'lock_timeouts')`,
] as const;

/** What `countFailedStatements` and the written rows are worked out from. */
const insertCounters = ["COM_INSERT", "COM_REPLACE"];
const changeCounters = ["COM_UPDATE", "COM_UPDATE_MULTI", "COM_DELETE", "COM_DELETE_MULTI"];
const answerCounters = ["ROWS_SENT", "EMPTY_QUERIES", "QCACHE_HITS"];
const openCounters = ["TABLE_OPEN_CACHE_HITS", "TABLE_OPEN_CACHE_MISSES"];
const tableUseCounters = [...openCounters, "HANDLER_COMMIT", "HANDLER_READ_KEY", "UPDATE_SCAN", "DELETE_SCAN"];
const rowCounters = ["HANDLER_WRITE", "HANDLER_UPDATE", "HANDLER_DELETE"];
const otherCounters = [
  "QUERIES",
  "QUESTIONS",
  "COM_SELECT",
  "COM_BEGIN",
  "COM_ROLLBACK",
  "COM_STMT_PREPARE",
  "COM_STMT_EXECUTE",
  "COM_STMT_REPREPARE",
  "THREADS_RUNNING",
  "THREADS_CONNECTED",
];
const outcomeCounters = [
  insertCounters,
  changeCounters,
  answerCounters,
  tableUseCounters,
  rowCounters,
  otherCounters,
].flat();

/**
 * For MariaDB without the Performance Schema. Older releases have no `Query_time`. The row `COMMANDS` is the sum of all
 * commands, from the same scan as the questions that it is compared with.
 */
const statusStatement = `SELECT IF(is_sum, 'COMMANDS', IF(VARIABLE_NAME = 'QUERY_TIME', 'all', VARIABLE_NAME)) AS name, SUM(IF(VARIABLE_NAME = 'QUERY_TIME', ROUND(VARIABLE_VALUE * 1000, 3), NULL)) AS ms,
 SUM(IF(VARIABLE_NAME = 'QUERY_TIME', NULL, VARIABLE_VALUE + 0)) AS count FROM information_schema.GLOBAL_STATUS, (SELECT 0 AS is_sum UNION SELECT 1) AS uses
 WHERE IF(is_sum, LEFT(VARIABLE_NAME, 4) = 'COM_', VARIABLE_NAME IN ('QUERY_TIME', 'SLAVE_CONNECTIONS', 'SLAVES_CONNECTED', 'CONNECTIONS', '${outcomeCounters.join("', '")}')) GROUP BY 1
 UNION ALL SELECT IF(VARIABLE_NAME IN ('QUERY_TIME', 'ACCESS_DENIED_ERRORS'), 'own', CONCAT('own.', VARIABLE_NAME)),
 IF(VARIABLE_NAME = 'QUERY_TIME', ROUND(VARIABLE_VALUE * 1000, 3), NULL), IF(VARIABLE_NAME = 'QUERY_TIME', NULL, VARIABLE_VALUE + 0)
 FROM information_schema.SESSION_STATUS WHERE VARIABLE_NAME IN ('QUERY_TIME', 'ACCESS_DENIED_ERRORS', 'COM_SELECT', 'COM_SHOW_STATUS', 'ROWS_SENT', 'EMPTY_QUERIES')
 UNION ALL SELECT NAME, NULL, \`COUNT\` FROM information_schema.INNODB_METRICS WHERE NAME IN ('lock_deadlocks', 'lock_timeouts')
 UNION ALL SELECT 'session', NULL, CONNECTION_ID()`;

export function createStatementTotalsProbe(settings: MysqlSettings): Probe<Counters> {
  const instrumented = createSqlProbe(settings, instrumentedStatements, parseTotals);
  const fromStatus = createSqlProbe(settings, [statusStatement], parseTotals);
  return {
    ...instrumented,
    asked: "in-cycles",
    isNeeded: (others) => {
      const variables = getVariables(others);
      return (
        getSessions(others) !== null && (variables?.flavor === "mariadb" || variables?.hasPerformanceSchema === true)
      );
    },
    buildQuery: (others) => (getVariables(others)?.hasPerformanceSchema === true ? instrumented : fromStatus).ask,
  };
}

/** Turns `{"name":"all","ms":"135.101","count":"5"}` into the counters `all.ms` and `all`. */
function parseTotals(text: string): Counters {
  const counters = new Map<string, number>();
  for (const row of parseSqlRows("the statement totals", text)) {
    if (row.textOrNull("ms") !== null) counters.set(`${row.text("name")}.ms`, row.number("ms"));
    if (row.textOrNull("count") !== null) counters.set(row.text("name"), row.number("count"));
  }
  return counters;
}

export function namesErrors(totals: Counters): boolean {
  return totals.has("ER_DUP_ENTRY");
}

/** `Aborted_connects` includes port checks. Only MySQL 8 and MariaDB 10.4 tell the denied logins from them. */
export function countDeniedLogins(status: Counters, totals: Counters | null): number | undefined {
  if (totals !== null && namesErrors(totals)) return sumBy(Object.keys(loginErrors), (name) => totals.get(name) ?? 0);
  const [abortedCount, earlyCount] = [status.get("Aborted_connects"), status.get("Aborted_connects_preauth")];
  return abortedCount === undefined || earlyCount === undefined ? undefined : abortedCount - earlyCount;
}

/** Works out the clients' part of the growth between two readings of the totals and the status counters. */
export function measureRecentWork(
  now: Counters,
  before: Counters,
  statusRowCount = 0,
): NonNullable<RequestCounters["recent"]> {
  const growth = new Map([...now].map(([name, value]) => [name, Math.max(0, value - (before.get(name) ?? 0))]));
  // A new session's counters have started from zero.
  const own = now.get("session") === before.get("session") ? growth : now;
  const subtractOwn = (suffix: string): number | null => {
    const all = growth.get(`all${suffix}`);
    return all === undefined ? null : Math.max(0, all - (own.get(`own${suffix}`) ?? 0));
  };
  const failedCount = subtractOwn("");
  const sumOfClients = (...names: readonly string[]): number =>
    sumBy(names, (name) => Math.max(0, (growth.get(name) ?? 0) - (own.get(`own.${name}`) ?? 0)));
  // The rows of SHOW STATUS count for the server, but not for its session. A replica's request runs for as long as it is connected.
  const ownRowCount = (own.get("own.COM_SHOW_STATUS") ?? 0) > 0 ? statusRowCount : 0;
  const runningCount = Math.max(0, (now.get("THREADS_RUNNING") ?? 0) - (now.get("SLAVES_CONNECTED") ?? 0) - 1);
  const failures =
    failedCount === null
      ? [
          ...listStatusFailures(growth, countFailedStatements(sumOfClients, { ownRowCount, runningCount })),
          { kind: unparsedError, count: countUnparsedStatements(now, before) - runningCount },
        ]
      : divideByError(failedCount, growth);
  // When a replica disconnects, `Query_time` gains the whole life of its connection.
  const haveReplicasChanged = ["SLAVE_CONNECTIONS", "SLAVES_CONNECTED"].some(
    (name) => now.get(name) !== before.get(name),
  );
  return {
    busyMs: haveReplicasChanged ? null : subtractOwn(".ms"),
    failures: failures.filter(({ count }) => count > 0),
    ...(now.has("HANDLER_WRITE") && { writtenRows: sumOfClients(...rowCounters) }),
  };
}

/**
 * Returns how many statements have certainly failed, on a MariaDB that counts no errors. It counts a statement when it begins.
 * One that succeeds then leaves a trace: a SELECT sends a row or counts as empty, an INSERT hands a row to its table, even a
 * duplicate, and an UPDATE or DELETE uses a table. The statements that still run have left none yet.
 */
function countFailedStatements(
  sum: (...names: readonly string[]) => number,
  { ownRowCount, runningCount }: Readonly<Record<"ownRowCount" | "runningCount", number>>,
): number {
  // SELECT INTO and cursors send no row. They use a table without a rollback, or run in a routine, which sends no question.
  const rolledBackCount = Math.max(0, sum("Handler_rollback") - sum("COM_ROLLBACK"));
  const silentCount =
    Math.max(0, sum(...openCounters) - rolledBackCount) + Math.max(0, sum("QUERIES") - sum("QUESTIONS"));
  const untraced = [
    sum("COM_SELECT") - Math.max(0, sum(...answerCounters) - ownRowCount) - silentCount,
    sum(...insertCounters) - sum("HANDLER_WRITE"),
    sum(...changeCounters) - sum(...tableUseCounters),
  ];
  return Math.max(0, sumBy(untraced, (count) => Math.max(0, count)) - runningCount);
}

/** A statement is a question on arrival, and a command once it is parsed. A client's goodbye is the only other question without one. */
function countUnparsedStatements(now: Counters, before: Counters): number {
  if (!now.has("COMMANDS") || !before.has("COMMANDS")) return 0;
  const getChange = (name: string): number => (now.get(name) ?? 0) - (before.get(name) ?? 0);
  const closedCount = getChange("CONNECTIONS") - getChange("THREADS_CONNECTED");
  return getChange("QUESTIONS") - getChange("COMMANDS") - Math.max(0, closedCount);
}

/** The counts by error include warnings, as of INSERT IGNORE, so they only divide the number of failed statements. */
function divideByError(failedCount: number, growth: Counters): FailureCount[] {
  const raised = [...growth].filter(
    ([name]) => name.startsWith("ER_") && name !== oversizedError && !(name in loginErrors),
  );
  const certain = raised.filter(([name]) => neverWarnings.includes(name));
  const deliberate = raised.filter(([name]) => deliberateErrors.includes(name));
  const failures: FailureCount[] = [];
  let left = failedCount;
  for (const [kind, raisedCount] of new Set([...certain, ...deliberate, ...raised])) {
    const count = Math.min(left, raisedCount);
    failures.push({ kind, count, ...(deliberateErrors.includes(kind) && { mayBeDeliberate: true }) });
    left -= count;
  }
  // Without counts by error, a failed write cannot be told from a duplicate key. Only writes are rolled back.
  const rolledBack = namesErrors(growth) ? 0 : Math.min(left, growth.get("Handler_rollback") ?? 0);
  return [
    ...failures,
    { kind: oversizedError, count: growth.get(oversizedError) ?? 0 },
    { kind: failedWrite, count: rolledBack, mayBeDeliberate: true },
    { kind: unnamedError, count: left - rolledBack },
  ];
}

function listStatusFailures(growth: Counters, failedCount: number): FailureCount[] {
  const count = (name: string): number => growth.get(name) ?? 0;
  const lockFailureCount = count("lock_deadlocks") + count("lock_timeouts");
  const named = [
    { kind: "ER_LOCK_DEADLOCK", count: count("lock_deadlocks") },
    { kind: "ER_LOCK_WAIT_TIMEOUT", count: count("lock_timeouts") },
    { kind: "ER_STATEMENT_TIMEOUT", count: count("Max_statement_time_exceeded") },
    // Refused logins count in both, and are no statements.
    { kind: "Access denied", count: count("Access_denied_errors") - count("Aborted_connects") - count("own") },
  ];
  const unnamedCount = Math.max(0, failedCount - sumBy(named, (one) => Math.max(0, one.count)));
  const rollbackCount = count("Handler_rollback") - lockFailureCount - unnamedCount;
  // The BEGIN of a transaction that is rolled back is no success either.
  const begunCount = Math.min(count("COM_BEGIN"), count("COM_ROLLBACK"));
  // A ROLLBACK counts once for InnoDB and once for the binary log. A session that ends in a transaction needs no write for its own.
  const writeCount = sumBy([...insertCounters, ...changeCounters], count);
  const failedWriteCount = Math.max(0, Math.min(writeCount, rollbackCount - 2 * count("COM_ROLLBACK")));
  return [
    ...named,
    { kind: unnamedError, count: unnamedCount },
    { kind: failedWrite, count: failedWriteCount, mayBeDeliberate: true },
    { kind: "ROLLBACK", count: Math.max(0, rollbackCount) - failedWriteCount + begunCount, mayBeDeliberate: true },
    // A client that prepares its statements meets a missing table or column there, and sends nothing else.
    {
      kind: "PREPARE",
      count: count("COM_STMT_PREPARE") - count("COM_STMT_EXECUTE") - count("COM_STMT_REPREPARE"),
      mayBeDeliberate: true,
    },
  ];
}
