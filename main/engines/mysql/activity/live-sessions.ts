// Lists single sessions from the process list, and kills one of them or its statement.
import { createMessage } from "../../../../contract/i18n/message";
import { groupBy } from "../../../../contract/logic/lists";
import type { Session } from "../../../../contract/model/sessions";
import { parseSqlRows, type SqlRow } from "../../../remote/probe/parse/rows";
import type { Probe, Reading } from "../../../remote/probe/probe";
import { condenseStatements } from "../../../remote/probe/shapes/statement-shape";
import { longStatementMs } from "../../api/activity";
import { canaryName } from "../../api/clients";
import {
  maxReadSessions,
  type ServerLookup,
  type ServerSessions,
  type SessionCommandRequest,
  type SessionProtocol,
} from "../../api/sessions";
import { metadataWaitsStatement, parseLockWaits, rowWaitsStatements, systemTime } from "../reading/locks";
import { createSqlProbe } from "../reading/sql-probe";
import { buildMysqlLogin, type MysqlMemberConfig } from "../settings";
import { classifyWait } from "./sample";

/** MariaDB cuts TIME off instead of subtracting whole seconds, so the start would jump without its milliseconds. */
const statementStartSql =
  "1000 * ROUND(UNIX_TIMESTAMP() - TIME /*M! + TIME - TIME_MS / 1000 + MICROSECOND(NOW(6)) / 1e6 */)";
const transactionStartSql = "1000 * UNIX_TIMESTAMP(CONVERT_TZ(trx_started, 'SYSTEM', @@session.time_zone))";

/**
 * A connection's ID is unique until the server restarts. The server takes its uptime at the statement's start, so the
 * difference is constant. MariaDB skips the comment for MySQL 5.7.
 */
const serverStartSql = `(SELECT ROUND(UNIX_TIMESTAMP() - VARIABLE_VALUE)
 FROM /*M! information_schema.GLOBAL_STATUS */ /*!50706 performance_schema.global_status */ WHERE VARIABLE_NAME = 'Uptime')`;

const isClientSql = `USER NOT IN ('system user', 'event_scheduler', '${canaryName}') AND COMMAND NOT LIKE 'Binlog Dump%'`;
const withTransactionSql = "LEFT JOIN information_schema.INNODB_TRX ON trx_mysql_thread_id = ID";

/** `sessionsStatements` explains the choice between the two process lists. INNODB_TRX fails without the PROCESS privilege. */
function buildListStatements(readsShapes: boolean, id: number | undefined): readonly [string, string] {
  const columns = `ID AS id, ${serverStartSql} AS origin, USER AS user, HOST AS host, DB AS db, COMMAND AS command,
 COALESCE(STATE, '') AS state, COALESCE(trx_state = 'LOCK WAIT', 0) AS row_wait, IF(INFO LIKE 'commit%', 'commit', NULL) AS verb,
 GREATEST(0, COALESCE(TIMESTAMPDIFF(SECOND, trx_wait_started, ${systemTime}), TIME)) AS seconds, ${isClientSql} AS is_client,
 ${statementStartSql} AS statement_at, ${transactionStartSql} AS transaction_at, ${readsShapes ? "LEFT(INFO, 2048)" : "NULL"} AS shape`;
  const listed = id === undefined ? `ID <> CONNECTION_ID() AND (${isClientSql} OR trx_id IS NOT NULL)` : `ID = ${id}`;
  const rest = `${listed} ORDER BY COMMAND = 'Sleep' AND trx_id IS NULL, TIME DESC LIMIT ${maxReadSessions}`;
  return [
    `/*!80022 SELECT */ ALL ${columns} FROM performance_schema.processlist ${withTransactionSql} WHERE (SELECT 1 UNION SELECT @@performance_schema) AND ${rest}`,
    `SELECT ${columns} FROM information_schema.PROCESSLIST ${withTransactionSql} WHERE ${rest}`,
  ];
}

/** The process list has no statement for an idle session. */
const lastStatementsSql = `SELECT PROCESSLIST_ID AS id, LEFT(SQL_TEXT, 2048) AS shape FROM performance_schema.events_statements_current
 JOIN performance_schema.threads USING (THREAD_ID) WHERE SQL_TEXT IS NOT NULL AND NESTING_EVENT_LEVEL = 0 AND PROCESSLIST_ID IN`;
const maxLastStatements = 50;

/** `{"id":"31","origin":"1799410000","user":"shop","host":"10.0.0.9:40112","command":"Query","state":"updating","row_wait":"1",…}` */
function parseSession(row: SqlRow): Session {
  const state = classifyState(row);
  return {
    id: row.text("id"),
    origin: row.text("origin"),
    client: row.text("user"),
    address: row.textOrNull("host")?.replace(/:\d+$/, "") || null,
    database: row.textOrNull("db"),
    state,
    forMs: 1_000 * row.number("seconds"),
    statement: row.textOrNull("shape"),
    waitsFor: [],
    statementAtMs: row.numberOrNull("statement_at"),
    transactionAtMs: row.numberOrNull("transaction_at"),
    isClient: row.number("is_client") === 1,
  };
}

function classifyState(row: SqlRow): Session["state"] {
  const command = row.text("command");
  if (command === "Killed") return "ending";
  if (command !== "Sleep") return classifyWait(row);
  return row.textOrNull("transaction_at") === null ? "idle" : "in-transaction";
}

function createProbe<T>(
  { settings }: MysqlMemberConfig,
  statements: readonly [string, ...string[]],
  parse: (text: string) => T,
): Probe<T> {
  const condense = condenseStatements("mysql", "shape");
  return { ...createSqlProbe(settings, statements, parse), condense, deadlineMs: 5_000, maxBytes: 16 << 20 };
}

/** The list is read in the session of the polls, which stays available when the server has no connection left. */
function readSessions(config: MysqlMemberConfig, lookUp: ServerLookup, id?: number): Reading<ServerSessions> | null {
  const statements = buildListStatements(config.readsShapes === true, id);
  const list = lookUp(createProbe(config, statements, (text) => parseSqlRows("the sessions", text).map(parseSession)));
  if (list?.kind !== "value") return list;
  const linked = id === undefined ? addLockWaits(config, lookUp, list.value) : { sessions: list.value, notes: [] };
  return { ...list, value: { ...linked, sessions: addLastStatements(config, lookUp, linked.sessions) } };
}

function addLockWaits(config: MysqlMemberConfig, lookUp: ServerLookup, sessions: readonly Session[]): ServerSessions {
  if (!sessions.some(({ state }) => state === "lock")) return { sessions, notes: [] };
  const readings = [rowWaitsStatements, [metadataWaitsStatement] as const].map((statements) =>
    lookUp(createProbe(config, statements, parseLockWaits)),
  );
  const waits = readings.flatMap((one) => (one?.kind === "value" ? one.value : []));
  const holders = new Map(
    groupBy(waits, ({ waiterId }) => String(waiterId)).map((same) => [
      String(same[0].waiterId),
      [...new Set(same.map(({ holder }) => String(holder.id)))],
    ]),
  );
  const linked = sessions.map((one) => ({ ...one, waitsFor: holders.get(one.id) ?? [] }));
  const isUnexplained = linked.some(
    ({ state, waitsFor, forMs }) => state === "lock" && waitsFor.length === 0 && (forMs ?? 0) >= longStatementMs,
  );
  const failures = readings.flatMap((one) => (one === null || one.kind === "value" ? [] : one.reason));
  return { sessions: linked, notes: isUnexplained ? [createMessage("sessions/no-holders"), ...failures] : [] };
}

/** Without the Performance Schema, or the right to read it, these sessions stay without a statement. */
function addLastStatements(config: MysqlMemberConfig, lookUp: ServerLookup, sessions: readonly Session[]) {
  const blockers = new Set(sessions.flatMap(({ waitsFor }) => waitsFor));
  const wanted = sessions
    .filter(({ id, state, statement }) => statement === null && (state === "in-transaction" || blockers.has(id)))
    .slice(0, maxLastStatements);
  if (config.readsShapes !== true || wanted.length === 0) return sessions;
  const statement = `${lastStatementsSql} (${wanted.map(({ id }) => Number(id)).join(", ")})`;
  const parse = (text: string): ReadonlyMap<string, string> =>
    new Map(parseSqlRows("the last statements", text).map((row) => [row.text("id"), row.text("shape")]));
  const last = lookUp(createProbe(config, [statement], parse));
  if (last?.kind !== "value") return sessions;
  return sessions.map((one) => ({ ...one, statement: one.statement ?? last.value.get(one.id) ?? null }));
}

/** KILL takes no condition. So a query checks the identity, and KILL follows at once on the same connection. */
function buildSelection({ act, session, latestStartMs }: SessionCommandRequest): string {
  const start = act === "cancel" ? statementStartSql : transactionStartSql;
  const sameWork = latestStartMs === null ? "" : `\n AND ${start} <= ${latestStartMs}`;
  return `SELECT ID FROM information_schema.PROCESSLIST ${withTransactionSql}
 WHERE ID = ${Number(session.id)} AND ${serverStartSql} = ${Number(session.origin)}${sameWork}`;
}

const killedParts = { cancel: "QUERY", end: "CONNECTION" } as const;

export const mysqlSessions: SessionProtocol<MysqlMemberConfig> = {
  clockStepMs: 1_000,
  read: readSessions,
  buildCommand: ({ settings }, request) => ({
    kind: "mysql",
    login: buildMysqlLogin(settings),
    statement: buildSelection(request),
    killsSelected: killedParts[request.act],
    essence: `KILL ${killedParts[request.act]} ${request.session.id}`,
  }),
  describeLoss: (act) => createMessage(act === "end" ? "sessions/loss.innodb" : "sessions/loss.statement"),
};
