// Where the largest parts of this engine's totals come from.
import type { EngineTotals, PartsInquiry, PartsReader } from "../../api/totals";
import { createMessage } from "../../../../contract/i18n/message";
import type { Breakdown, Part } from "../../../../contract/model/parts";
import { parseSqlRows, type SqlRow } from "../../../remote/probe/parse/rows";
import type { Probe } from "../../../remote/probe/probe";
import { convertReading } from "../../api/activity";
import { readClientConnections, readClientTraffic } from "../../shared/load/client-sockets";
import { sampleCounterRates } from "../../shared/load/load-table";
import { parseNamedAmounts } from "../../shared/load/sql";
import {
  describeConnections,
  divideReading,
  listOldestOfEach,
  rankReading,
  readSendersOfQueue,
} from "../../shared/load/totals";
import { createStatisticsReader } from "../../shared/load/table-statistics";
import { isClient } from "../activity/sample";
import { readTableStatistics } from "../activity/statistics";
import { accountSql } from "./diagnostics/sessions";
import { systemTime } from "../reading/locks";
import { createSqlProbe } from "../reading/sql-probe";
import { findServer, type MysqlServer, type MysqlSnapshot } from "../snapshot";
import type messages from "../messages.en.json";

const needsInstruments = createMessage("parts/needs-instruments");

/** Replicas hold connections too, and are listed. */
const connectionsStatement = `SELECT ${accountSql} AS name, COUNT(*) AS amount, SUM(COMMAND = 'Sleep') AS idle
FROM information_schema.PROCESSLIST WHERE USER NOT IN ('system user', 'event_scheduler') GROUP BY 1 ORDER BY 2 DESC LIMIT 1000`;

const recentStatement = `SELECT ${accountSql} AS name, COUNT(*) AS amount FROM information_schema.PROCESSLIST
WHERE ${isClient} AND TIME <= 1 GROUP BY 1 ORDER BY 2 DESC LIMIT 1000`;

/** A session that waits for a lock is a victim, however old its transaction is. */
const transactionsStatement = `SELECT ${accountSql} AS name, ID AS id, COMMAND AS state, 1000 * TIMESTAMPDIFF(SECOND, trx_started, ${systemTime}) AS amount
FROM information_schema.INNODB_TRX JOIN information_schema.PROCESSLIST ON ID = trx_mysql_thread_id
WHERE trx_state <> 'LOCK WAIT' AND COALESCE(STATE, '') NOT LIKE 'Waiting for %lock' AND trx_started < ${systemTime} - INTERVAL 1 SECOND ORDER BY trx_started LIMIT 100`;

const preparedStatement = `SELECT CONCAT(PROCESSLIST_USER, '@', PROCESSLIST_HOST) AS name, COUNT(*) AS amount
FROM performance_schema.prepared_statements_instances JOIN performance_schema.threads ON THREAD_ID = OWNER_THREAD_ID
WHERE PROCESSLIST_HOST IS NOT NULL GROUP BY 1 ORDER BY 2 DESC LIMIT 1000`;

const errorsStatement = `SELECT CONCAT(USER, '@', HOST) AS name, SUM(SUM_ERRORS) AS amount
FROM performance_schema.events_statements_summary_by_account_by_event_name WHERE USER IS NOT NULL AND HOST IS NOT NULL AND SUM_ERRORS > 0
GROUP BY 1 ORDER BY 2 DESC LIMIT 1000`;

/** The cache has no row for a local client, and none at all with `skip_name_resolve`. */
const deniedLoginsStatement = `SELECT IP AS name, COUNT_AUTHENTICATION_ERRORS + COUNT_MAX_USER_CONNECTIONS_ERRORS AS amount
FROM performance_schema.host_cache WHERE LAST_ERROR_SEEN > NOW() - INTERVAL 1 MINUTE ORDER BY 2 DESC LIMIT 1000`;

type Reader = (inquiry: PartsInquiry<MysqlSnapshot>, server: MysqlServer) => Promise<readonly Breakdown[]>;

function bind(reader: Reader): PartsReader<MysqlSnapshot> {
  return (inquiry) => {
    const server = findServer(inquiry.snapshot, inquiry.server.member);
    return server === null ? Promise.resolve([]) : reader(inquiry, server);
  };
}

function createPartsProbe(
  { memberConfig }: MysqlServer,
  statement: string,
  toPart: (row: SqlRow) => Part,
): Probe<readonly Part[]> {
  return createSqlProbe(memberConfig.settings, [statement], (text) =>
    parseSqlRows("the largest parts", text).map(toPart),
  );
}

/** Without the PROCESS privilege, which `sessions` proves, the list has only Evenkeel's own. The kernel still names the hosts. */
const readConnections = bind(async (inquiry, server) => {
  const probe = createPartsProbe(server, connectionsStatement, (row) =>
    describeConnections(row.text("name"), row.number("amount"), row.number("idle")),
  );
  const clients = server.sessions.kind === "value" ? await inquiry.read(probe) : null;
  if (clients?.kind !== "value") return readClientConnections(inquiry);
  return [divideReading(createMessage("parts/connections", { member: server.member }), "count", clients)];
});

function toNamedAmount(row: SqlRow): Part {
  return { name: row.text("name"), amount: row.number("amount") };
}

const readRecentClients = bind(async ({ read }, server) => {
  const clients = await read(createPartsProbe(server, recentStatement, toNamedAmount));
  return [divideReading(createMessage("parts/recent-clients", { member: server.member }), "count", clients)];
});

const readTransactions = bind(async ({ read }, server) => {
  const all = await read(
    createPartsProbe(server, transactionsStatement, (row) => ({
      name: row.text("name"),
      amount: row.number("amount"),
      note: createMessage("parts/note.session", { id: row.text("id"), state: row.text("state") }),
    })),
  );
  const title = createMessage("parts/transactions", { member: server.member });
  return [rankReading(title, "duration", convertReading(all, listOldestOfEach))];
});

const readPreparedStatements = bind(async ({ read }, server) => {
  const title = createMessage("parts/prepared", { member: server.member });
  if (server.lastState?.hasPerformanceSchema === false) return [{ title, reason: needsInstruments }];
  return [divideReading(title, "count", await read(createPartsProbe(server, preparedStatement, toNamedAmount)))];
});

const readErrors = bind(async (inquiry, { member, memberConfig, lastState }) => {
  const title = createMessage("parts/failed", { member, by: "parts/by.client" });
  if (lastState?.hasPerformanceSchema === false) return [{ title, reason: needsInstruments }];
  const probe = createSqlProbe(memberConfig.settings, [errorsStatement], parseNamedAmounts);
  const rates = await sampleCounterRates(inquiry, probe, 0);
  const parts = convertReading(rates, (all) => all.map(({ name, perSecond }) => ({ name, amount: perSecond })));
  return [divideReading(title, "per-second", parts)];
});

const readDeniedLogins = bind(async ({ read }, server) => {
  const title = createMessage("parts/failed-logins", { member: server.member });
  if (server.lastState?.hasPerformanceSchema === false) return [{ title, reason: needsInstruments }];
  return [divideReading(title, "count", await read(createPartsProbe(server, deniedLoginsStatement, toNamedAmount)))];
});

export const totals: EngineTotals<keyof typeof messages, MysqlSnapshot> = {
  "assess/LoginsFailing": [readDeniedLogins, readConnections],
  "assess/RequestsFailing": [readErrors, readClientTraffic, readRecentClients, "failures"],
  "assess/RequestsSlow": [createStatisticsReader(readTableStatistics), readTransactions, readSendersOfQueue, "work"],
  "assess/RollbacksRose": [readErrors, readClientTraffic, readRecentClients, "failures"],
  "assess/WritesFailing": [readErrors, readClientTraffic, readRecentClients, "failures"],
  "mysql/ConnectionsNearLimit": [readConnections],
  "mysql/ConnectionsUsedUp": [readConnections],
  "mysql/FlowControl": ["leader-writes"],
  "mysql/LockQueue": [readTransactions],
  "mysql/PreparedStatementsUsedUp": [readPreparedStatements, readRecentClients],
  "mysql/ReceiverBehind": ["leader-writes"],
  "mysql/ReplicaLagging": [readTransactions, "leader-writes"],
  "mysql/UndoHistoryLong": [readTransactions, "writes"],
};
