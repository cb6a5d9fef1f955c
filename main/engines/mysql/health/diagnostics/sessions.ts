// Names the sessions behind a finding.
import { sumBy } from "../../../../../contract/logic/activity";
import { createMessage } from "../../../../../contract/i18n/message";
import type { Cause } from "../../../../../contract/model/diagnosis";
import { parseSqlRows, type SqlRow } from "../../../../remote/probe/parse/rows";
import type { Reading } from "../../../../remote/probe/probe";
import { quoteMysqlString } from "../../../../remote/probe/parse/mysql-quote";
import type { CheckResult, Inquiry } from "../../../api/investigation";
import { checkEach, createCause, mergeResults, selectSubject, type Facts } from "../../../shared/investigate/causes";
import { blameConnectionHolder, checkClientHosts, nameAccount } from "../../../shared/investigate/check-clients";
import { formatSessions } from "../../model/locks";
import { metadataWaitsStatement, parseLockWaits, parseSession, systemTime } from "../../reading/locks";
import { createSqlProbe } from "../../reading/sql-probe";
import { listSlowAppliers } from "../../model/slow-appliers";
import { findServer, type MysqlServer, type MysqlSnapshot } from "../../snapshot";

export const accountSql =
  "CONCAT(USER, '@', IF(HOST LIKE '%:%', LEFT(HOST, CHAR_LENGTH(HOST) - LOCATE(':', REVERSE(HOST))), HOST))";

const holdersStatement = `SELECT ${accountSql} AS account, COUNT(*) AS count, SUM(COMMAND = 'Sleep') AS idle
FROM information_schema.PROCESSLIST WHERE USER NOT IN ('system user', 'event_scheduler') GROUP BY 1 ORDER BY 2 DESC`;

const applierStatesStatement = `SELECT ID AS id, STATE AS state FROM information_schema.PROCESSLIST
WHERE USER = 'system user' AND STATE REGEXP 'Waiting for .*lock|execute in isolation|rows_log_event|row changes|Applying batch|System lock' LIMIT 64`;

const oldestTransactionStatement = `SELECT ID AS id, ${accountSql} AS account FROM information_schema.INNODB_TRX
JOIN information_schema.PROCESSLIST ON ID = trx_mysql_thread_id WHERE trx_started < ${systemTime} - INTERVAL 5 MINUTE ORDER BY trx_started LIMIT 1`;

const preparersStatement = `SELECT CONCAT(PROCESSLIST_USER, '@', PROCESSLIST_HOST) AS account, COUNT(*) AS count
FROM performance_schema.prepared_statements_instances JOIN performance_schema.threads ON THREAD_ID = OWNER_THREAD_ID
WHERE PROCESSLIST_HOST IS NOT NULL GROUP BY 1 ORDER BY 2 DESC LIMIT 1`;

const maxTablesInUse = 8;
const maxNamedSessions = 3;
/** An applier's wait is reported only after this long, so a younger transaction did not begin it. */
const minHolderAgeSeconds = 3;

/** A Galera applier that meets a client's LOCK TABLES may show the last of these states. */
const metadataWaitPattern = /metadata|execute in isolation/;

/**
 * Lists the sessions that can hold a lock, the oldest transaction first. LOCK TABLES needs neither a transaction nor a running
 * statement. Evenkeel's own sessions have no database, and are never idle for long.
 */
const possibleHoldersStatement = `SELECT ID AS id, ${accountSql} AS account, TIMESTAMPDIFF(SECOND, trx_started, ${systemTime}) AS age
FROM information_schema.PROCESSLIST LEFT JOIN information_schema.INNODB_TRX ON ID = trx_mysql_thread_id
WHERE USER <> 'system user' AND COMMAND IN ('Sleep', 'Query', 'Execute') AND COALESCE(STATE, '') NOT LIKE '%metadata lock'
AND NOT (USER = SUBSTRING_INDEX(USER(), '@', 1) AND DB IS NULL AND TIME < 30 AND trx_started IS NULL) AND ID <> CONNECTION_ID()
ORDER BY trx_started IS NULL, trx_started LIMIT ${maxNamedSessions + 1}`;

export function query(
  { read }: Inquiry<unknown>,
  { node, memberConfig }: MysqlServer,
  statement: string,
): Promise<Reading<readonly SqlRow[]>> {
  return read(
    node,
    createSqlProbe(memberConfig.settings, [statement], (text) => parseSqlRows("the sessions", text)),
  );
}

export function findSubject(inquiry: Inquiry<MysqlSnapshot>): MysqlServer | null {
  return findServer(inquiry.snapshot, selectSubject(inquiry)[0]?.member ?? "");
}

/** Without a connection, the kernel still shows the clients' hosts. */
export async function checkConnectionHolders(inquiry: Inquiry<MysqlSnapshot>): Promise<CheckResult> {
  const server = findSubject(inquiry);
  if (server === null) return {};
  // Without the PROCESS privilege, which `sessions` proves, the list has only Evenkeel's own sessions.
  const rows = server.sessions.kind === "value" ? await query(inquiry, server, holdersStatement) : null;
  const holders = (rows?.kind === "value" ? rows.value : []).map((row) => ({
    name: row.text("account"),
    count: row.number("count"),
    idleCount: row.number("idle"),
  }));
  if (holders.length === 0)
    return checkEach(selectSubject(inquiry), (one) =>
      checkClientHosts(inquiry, one, server.memberConfig.settings.port),
    );
  return blameConnectionHolder(server.member, holders, ({ name: account, count }, total) => {
    const own = holders.filter((one) => one.name === account || nameAccount(one) === account);
    const idle = sumBy(own, ({ idleCount }) => idleCount);
    return createCause("mysql/cause.clients", { member: server.member, account, count, idle, total });
  });
}

/** The list is empty without the Performance Schema, which MariaDB turns off by default. */
export async function checkStatementHolders(inquiry: Inquiry<MysqlSnapshot>): Promise<CheckResult> {
  const server = findSubject(inquiry);
  if (server === null) return {};
  const rows = await query(inquiry, server, preparersStatement);
  if (rows.kind !== "value") return { unread: [rows.reason] };
  const holders = rows.value.map((row) => ({ account: row.text("account"), count: row.number("count") }));
  return { causes: holders.map((facts) => createCause("mysql/cause.prepared-statements", facts)) };
}

export async function checkOldTransaction(inquiry: Inquiry<MysqlSnapshot>): Promise<CheckResult> {
  const server = findSubject(inquiry);
  if (server === null) return {};
  const rows = await query(inquiry, server, oldestTransactionStatement);
  if (rows.kind !== "value") return { unread: [rows.reason] };
  const causes = rows.value.map((row) => {
    const commands = [{ node: server.node, place: "client" as const, text: `KILL CONNECTION ${row.number("id")};` }];
    return createCause(
      "mysql/cause.old-transaction",
      { session: row.text("id"), account: row.text("account") },
      { commands },
    );
  });
  return { causes };
}

export async function checkApplierWork(inquiry: Inquiry<MysqlSnapshot>): Promise<CheckResult> {
  const server = findSubject(inquiry);
  return server === null ? {} : checkApplier(inquiry, server);
}

/** Flow control makes every member of a cluster wait for the slowest applier, so the fault is on that member. */
export async function checkSlowAppliers(inquiry: Inquiry<MysqlSnapshot>): Promise<CheckResult> {
  const check = async (server: MysqlServer): Promise<CheckResult> => {
    const { causes = [], ...rest } = await checkApplier(inquiry, server);
    const { member } = server;
    const blame = ({ message, ...cause }: Cause): Cause => ({
      ...cause,
      message: createMessage("mysql/cause.flow-control", { ...message.facts, member, applier: message.code }),
      origin: member,
    });
    return { ...rest, causes: causes.map(blame) };
  };
  return mergeResults(await Promise.all(listSlowAppliers(inquiry.snapshot).map(check)));
}

/** An applier falls behind while it waits for a lock, or scans a table without a key for every changed row. */
async function checkApplier(inquiry: Inquiry<MysqlSnapshot>, server: MysqlServer): Promise<CheckResult> {
  const rows = await query(inquiry, server, applierStatesStatement);
  if (rows.kind !== "value") return { unread: [rows.reason] };
  const waiting = rows.value.find((row) => /^Waiting (?:for .*lock|to execute in isolation)/.test(row.text("state")));
  if (waiting !== undefined) return { causes: [await explainLockWait(inquiry, server, waiting)] };
  return rows.value.some((row) => /update|delete/i.test(row.text("state"))) ? checkKeylessTables(inquiry, server) : {};
}

async function explainLockWait(inquiry: Inquiry<MysqlSnapshot>, server: MysqlServer, applier: SqlRow): Promise<Cause> {
  const { member, node, memberConfig, backupLocks } = server;
  const facts = { member, state: applier.text("state") };
  const waits = await inquiry.read(
    node,
    createSqlProbe(memberConfig.settings, [metadataWaitsStatement], parseLockWaits),
  );
  const ownWaits =
    waits.kind === "value" ? waits.value.filter(({ waiterId }) => waiterId === applier.number("id")) : [];
  const backups =
    /backup|global read|commit/i.test(facts.state) && backupLocks.kind === "value" ? backupLocks.value : [];
  const holders = [...ownWaits.map(({ holder }) => holder), ...backups].slice(0, maxNamedSessions);
  if (holders.length > 0) {
    const commands = holders.map(({ id }) => ({ node, place: "client" as const, text: `KILL CONNECTION ${id};` }));
    return createCause("mysql/cause.applier-blocked", { ...facts, sessions: formatSessions(holders) }, { commands });
  }

  // MariaDB and MySQL 5.7 do not show the holders of metadata locks by default.
  const rows = metadataWaitPattern.test(facts.state) ? await query(inquiry, server, possibleHoldersStatement) : null;
  return blamePossibleHolders(node, facts, rows?.kind === "value" ? rows.value : []);
}

/** A session gets a command that ends it only if no other can hold the lock. */
function blamePossibleHolders(node: string, facts: Facts, sessions: readonly SqlRow[]): Cause {
  const commands =
    sessions.length === 1
      ? sessions.map((row) => ({ node, place: "client" as const, text: `KILL CONNECTION ${row.number("id")};` }))
      : [];
  const name = (rows: readonly SqlRow[]): Facts => ({
    ...facts,
    sessions: formatSessions(rows.slice(0, maxNamedSessions).map(parseSession)),
  });
  const old = sessions.filter((row) => (row.numberOrNull("age") ?? 0) >= minHolderAgeSeconds);
  if (old.length > 0) return createCause("mysql/cause.applier-suspects", name(old), { commands });
  if (sessions.length === 0 || sessions.length > maxNamedSessions)
    return createCause("mysql/cause.applier-locked", facts);
  return createCause("mysql/cause.applier-sessions", { ...name(sessions), count: sessions.length }, { commands });
}

async function checkKeylessTables(inquiry: Inquiry<MysqlSnapshot>, server: MysqlServer): Promise<CheckResult> {
  const open = await query(
    inquiry,
    server,
    "SHOW OPEN TABLES WHERE In_use > 0 AND `Database` NOT IN ('mysql', 'performance_schema')",
  );
  if (open.kind !== "value") return { unread: [open.reason] };
  for (const row of open.value.slice(0, maxTablesInUse)) {
    const [schema, name] = [row.text("Database"), row.text("Table")];
    const isTable = `TABLE_SCHEMA = ${quoteMysqlString(schema)} AND TABLE_NAME = ${quoteMysqlString(name)}`;
    // An account that may not see the table sees neither its columns nor its keys.
    const statement = `SELECT 1 FROM information_schema.COLUMNS WHERE ${isTable} HAVING COUNT(*) > 0 AND SUM(COLUMN_KEY IN ('PRI', 'UNI')) = 0`;
    const keyless = await query(inquiry, server, statement);
    if (keyless.kind !== "value") return { unread: [keyless.reason] };
    if (keyless.value.length > 0)
      return { causes: [createCause("mysql/cause.no-key", { member: server.member, table: `${schema}.${name}` })] };
  }
  return {};
}
