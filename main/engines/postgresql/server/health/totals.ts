// Where the largest parts of a PostgreSQL server's totals come from, with or without Patroni.
import { createMessage } from "../../../../../contract/i18n/message";
import { divideTotal } from "../../../../../contract/logic/parts";
import type { Part } from "../../../../../contract/model/parts";
import { parseSqlRows, type SqlRow } from "../../../../remote/probe/parse/rows";
import type { Reading } from "../../../../remote/probe/probe";
import type { PartsInquiry, PartsReader, Totals, TotalsTable } from "../../../api/totals";
import { readClientConnections, readClientTraffic } from "../../../shared/load/client-sockets";
import { createStatisticsReader } from "../../../shared/load/table-statistics";
import {
  describeConnections,
  divideReading,
  limitToClientErrors,
  listOldestOfEach,
  prefixTotals,
  rankReading,
  readSendersOfQueue,
} from "../../../shared/load/totals";
import { findLoggedAccount, listContendedTables, parseLoggedError } from "../activity/logged-errors";
import { isClientSql } from "../activity/sessions";
import { readTableStatistics } from "../activity/statistics";
import type { PostgresDetails, PostgresTopology } from "./diagnostics/server";
import type messages from "../messages.en.json";
import { createSqlProbeFactory } from "../reading/probes";

type Reader = (inquiry: PartsInquiry<unknown> & Pick<PostgresDetails, "login">) => ReturnType<PartsReader<unknown>>;

/** Replication and background work are named by their kind, as in `repl@10.0.0.2 (walsender)` or `autovacuum worker`. */
const clientSql = `CASE WHEN usename IS NULL THEN backend_type ELSE concat(usename, '@', coalesce(host(client_addr), 'local'),
 ' (' || CASE WHEN backend_type <> 'client backend' THEN backend_type ELSE nullif(application_name, '') END || ')') END`;

const connectionsSql = `SELECT ${clientSql} AS name, count(*) AS amount, count(*) FILTER (WHERE state LIKE 'idle%') AS idle
FROM pg_stat_activity WHERE usename IS NOT NULL AND (datname IS NOT NULL OR client_port IS NOT NULL) GROUP BY 1 ORDER BY 2 DESC LIMIT 1000`;

/** A session that waits for a lock is a victim, however old its transaction is. */
const transactionsSql = `SELECT ${clientSql} AS name, pid, state, round(1000 * date_part('epoch', clock_timestamp() - xact_start)) AS amount
FROM pg_stat_activity WHERE xact_start < now() - interval '1 s' AND wait_event_type IS DISTINCT FROM 'Lock' ORDER BY xact_start LIMIT 100`;

const recentSql = `SELECT ${clientSql} AS name, count(*) AS amount FROM pg_stat_activity
WHERE ${isClientSql} AND state_change > now() - interval '2 s' GROUP BY 1 ORDER BY 2 DESC LIMIT 1000`;

const unfrozenSql = "SELECT datname AS name, age(datfrozenxid) AS amount FROM pg_database ORDER BY 2 DESC LIMIT 3";

const logWindowMs = 60_000;

function query(
  { read, login }: Parameters<Reader>[0],
  statement: string,
  toParts: (rows: readonly SqlRow[]) => readonly Part[],
): Promise<Reading<readonly Part[]>> {
  return read(createSqlProbeFactory(login)(statement, (text) => toParts(parseSqlRows("the largest parts", text))));
}

/** The kernel still names the hosts if the server admits no further session. */
const readConnections: Reader = async (inquiry) => {
  const clients = await query(inquiry, connectionsSql, (rows) =>
    rows.map((row) => describeConnections(row.text("name"), row.number("amount"), row.number("idle"))),
  );
  if (clients.kind !== "value") return readClientConnections(inquiry);
  return [divideReading(createMessage("parts/connections", { member: inquiry.server.member }), "count", clients)];
};

const readTransactions: Reader = async (inquiry) => {
  const oldest = await query(inquiry, transactionsSql, (rows) =>
    listOldestOfEach(
      rows.map((row) => ({
        name: row.text("name"),
        amount: row.number("amount"),
        note: createMessage("parts/note.session", { id: row.text("pid"), state: row.textOrNull("state") ?? "" }),
      })),
    ),
  );
  return [rankReading(createMessage("parts/transactions", { member: inquiry.server.member }), "duration", oldest)];
};

function toNamedAmounts(rows: readonly SqlRow[]): readonly Part[] {
  return rows.map((row) => ({ name: row.text("name"), amount: row.number("amount") }));
}

const readRecentClients: Reader = async (inquiry) => {
  const clients = await query(inquiry, recentSql, toNamedAmounts);
  return [divideReading(createMessage("parts/recent-clients", { member: inquiry.server.member }), "count", clients)];
};

const readUnfrozen: Reader = async (inquiry) => {
  const ages = await query(inquiry, unfrozenSql, toNamedAmounts);
  return [rankReading(createMessage("parts/unfrozen", { member: inquiry.server.member }), "count", ages)];
};

/** Only the log says whose requests fail. */
const readLoggedErrors: Reader = async ({ readLog, server, nowMs }) => {
  const title = createMessage("parts/logged-errors", { member: server.member });
  const { lines, problem } = await readLog(server);
  if (problem !== null) return [{ title, reason: problem }];
  const errors = lines.filter(({ at, text }) => (at ?? 0) >= nowMs - logWindowMs && parseLoggedError(text) !== null);
  const parts = errors.flatMap(({ text }) => findLoggedAccount(text) ?? []).map((name) => ({ name, amount: 1 }));
  // The errors of a background process have no account under any prefix.
  const lacksAccounts = errors.length > 0 && lines.every(({ text }) => findLoggedAccount(text) === undefined);
  const tables = listContendedTables(lines.filter(({ at }) => (at ?? 0) >= nowMs - logWindowMs));
  const tablesTitle = createMessage("parts/contended-tables", { member: server.member });
  return [
    lacksAccounts ? { title, reason: createMessage("parts/no-accounts") } : divideTotal(title, "count", parts),
    ...(tables.length === 0
      ? []
      : [
          divideTotal(
            tablesTitle,
            "count",
            tables.map((name) => ({ name, amount: 1 })),
          ),
        ]),
  ];
};

export function createPostgresqlServerTotals<S>(topology: PostgresTopology<S>): TotalsTable<S> {
  const { engine, findDetails } = topology;
  const bind =
    (reader: Reader): PartsReader<S> =>
    (inquiry) => {
      const details = findDetails(inquiry.snapshot, inquiry.server.member);
      return details === null ? Promise.resolve([]) : reader({ ...inquiry, login: details.login, port: details.port });
    };
  const [connections, transactions] = [bind(readConnections), bind(readTransactions)];
  const failures = [bind(readLoggedErrors), bind(readClientTraffic), bind(readRecentClients)] as const;
  const own: Totals<keyof typeof messages, S> = {
    ArchivingBehind: ["writes"],
    ConnectionLimitReached: [connections],
    ConnectionsNearLimit: [connections],
    ConnectionsUsedUp: [bind(readClientConnections)],
    IdleInTransaction: [transactions],
    LockTableFull: [bind(readLoggedErrors), bind(readClientTraffic)],
    QueuedBehindLock: [transactions],
    SlotRetainsWal: ["writes"],
    WalFillsDisk: ["writes"],
    WraparoundNear: [bind(readUnfrozen), transactions],
  };
  return {
    ...prefixTotals(engine, own),
    "access/LoginsRefused": [bind(readClientConnections)],
    "assess/RequestsFailing": failures,
    "assess/RequestsSlow": [
      createStatisticsReader(readTableStatistics(topology)),
      transactions,
      bind(readSendersOfQueue),
      "work",
    ],
    "assess/RollbacksRose": failures,
    "logs/NewError": [
      limitToClientErrors(bind(readLoggedErrors)),
      limitToClientErrors(bind(readClientTraffic)),
      limitToClientErrors(bind(readRecentClients)),
    ],
  };
}
