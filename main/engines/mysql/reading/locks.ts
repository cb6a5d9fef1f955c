// Who holds a lock, and who waits for it. No statement text is read.
import { ParseError, type Probe, type Probes, type Readings } from "../../../remote/probe/probe";
import { type SqlRow, parseSqlRows } from "../../../remote/probe/parse/rows";
import type { MysqlSettings } from "../settings";
import type { ServerStatus } from "./activity";
import type { ServerVariables } from "./server-state";
import { createSqlProbe, getSessions, getValue, getVariables } from "./sql-probe";

export interface ClientSession {
  readonly id: number;
  /** In the form `user@host`. */
  readonly account: string;
}

export interface LockWait {
  readonly waiterId: number;
  readonly holder: ClientSession;
}

export interface OpenTransaction extends ClientSession {
  readonly ageSeconds: number;
  /** For how long it has waited for a row lock; null if it does not wait for one. */
  readonly waitSeconds: number | null;
}

export interface LockProbes {
  /** The sessions that hold a backup lock or the global read lock. */
  readonly backupLocks: Probe<readonly ClientSession[]>;
  /** Fails with a lock timeout under MariaDB's global read lock, which no table shows without a plugin. */
  readonly readLockTest: Probe<true>;
  readonly transactions: Probe<readonly OpenTransaction[]>;
  readonly rowLockWaits: Probe<readonly LockWait[]>;
  readonly metadataLockWaits: Probe<readonly LockWait[]>;
}

const threadColumns = "h.PROCESSLIST_ID AS id, CONCAT(h.PROCESSLIST_USER, '@', h.PROCESSLIST_HOST) AS account";
const processColumns = "p.ID AS id, CONCAT(p.USER, '@', p.HOST) AS account";

/** `BACKUP` and `BACKUP TABLES` are Percona Server's. MariaDB needs the plugin `metadata_lock_info`. */
const backupLockStatements = {
  mysql: `SELECT DISTINCT ${threadColumns} FROM performance_schema.metadata_locks l JOIN performance_schema.threads h ON h.THREAD_ID = l.OWNER_THREAD_ID
 WHERE l.OBJECT_TYPE IN ('GLOBAL', 'BACKUP LOCK', 'BACKUP', 'BACKUP TABLES') AND l.LOCK_TYPE = 'SHARED' AND l.LOCK_STATUS = 'GRANTED' AND h.PROCESSLIST_HOST IS NOT NULL ORDER BY 1`,
  mariadb: `SELECT DISTINCT ${processColumns} FROM information_schema.METADATA_LOCK_INFO l JOIN information_schema.PROCESSLIST p ON p.ID = l.THREAD_ID
 WHERE l.LOCK_MODE RLIKE '^MDL_BACKUP_(START|FLUSH|WAIT|FTWRL)' ORDER BY 1`,
};

const readLockTestStatement =
  "SET STATEMENT lock_wait_timeout = 0 FOR SELECT 1 FROM mysql.gtid_slave_pos WHERE 0 FOR UPDATE";

/** InnoDB gives its times in the system's time zone, whatever the session's is. */
export const systemTime = "CONVERT_TZ(NOW(), @@session.time_zone, 'SYSTEM')";
const transactionsStatement = `SELECT ${processColumns}, TIMESTAMPDIFF(SECOND, t.trx_started, ${systemTime}) AS age, TIMESTAMPDIFF(SECOND, t.trx_wait_started, ${systemTime}) AS wait
 FROM information_schema.INNODB_TRX t JOIN information_schema.PROCESSLIST p ON p.ID = t.trx_mysql_thread_id WHERE COALESCE(p.STATE, '') NOT LIKE '%metadata lock' ORDER BY 3 DESC`;

/** Every waiter for a row also waits for those before it, so the oldest holders come first and the list is cut off. */
const buildRowWaitsStatement = (table: string, column: string): string =>
  `SELECT r.trx_mysql_thread_id AS waiter, ${processColumns} FROM ${table} w JOIN information_schema.INNODB_TRX r ON r.trx_id = w.requesting_${column}
 JOIN information_schema.INNODB_TRX b ON b.trx_id = w.blocking_${column} JOIN information_schema.PROCESSLIST p ON p.ID = b.trx_mysql_thread_id ORDER BY b.trx_wait_started LIMIT 1000`;

/** For MariaDB and MySQL 5.7, and for later versions of MySQL. */
export const rowWaitsStatements = [
  buildRowWaitsStatement("information_schema.INNODB_LOCK_WAITS", "trx_id"),
  buildRowWaitsStatement("performance_schema.data_lock_waits", "engine_transaction_id"),
] as const;

/** A reader holds up only a request for exclusive access, and an ordinary writer does not hold up ordinary statements. */
export const metadataWaitsStatement = `SELECT DISTINCT w.PROCESSLIST_ID AS waiter, ${threadColumns} FROM performance_schema.metadata_locks r
 JOIN performance_schema.metadata_locks g ON g.OBJECT_TYPE = r.OBJECT_TYPE AND g.OBJECT_SCHEMA = r.OBJECT_SCHEMA AND g.OBJECT_NAME <=> r.OBJECT_NAME AND g.OWNER_THREAD_ID <> r.OWNER_THREAD_ID
 JOIN performance_schema.threads w ON w.THREAD_ID = r.OWNER_THREAD_ID JOIN performance_schema.threads h ON h.THREAD_ID = g.OWNER_THREAD_ID
 WHERE r.LOCK_STATUS = 'PENDING' AND g.LOCK_STATUS = 'GRANTED' AND w.PROCESSLIST_ID IS NOT NULL AND h.PROCESSLIST_HOST IS NOT NULL
 AND (r.LOCK_TYPE IN ('EXCLUSIVE', 'SHARED_NO_READ_WRITE') OR g.LOCK_TYPE IN ('EXCLUSIVE', 'SHARED_NO_READ_WRITE', 'SHARED_NO_WRITE', 'SHARED_READ_ONLY', 'SHARED_UPGRADABLE')
 OR (g.LOCK_TYPE = 'SHARED_WRITE' AND r.LOCK_TYPE IN ('SHARED_NO_WRITE', 'SHARED_READ_ONLY')))`;

export function createLockProbes(settings: MysqlSettings): LockProbes {
  const chooseStatement = <T>(
    choose: (variables: ServerVariables | null) => string,
    parse: (text: string) => T,
  ): Probe<T> => ({
    ...createSqlProbe(settings, [choose(null)], parse),
    buildQuery: (others) => createSqlProbe(settings, [choose(getVariables(others))], parse).ask,
  });
  return {
    backupLocks: {
      ...chooseStatement(
        (variables) => backupLockStatements[variables?.flavor ?? "mysql"],
        (text) => parseSqlRows("the backup locks", text).map(parseSession),
      ),
      isNeeded: (others) => getSessions(others) !== null,
      everyMs: 15_000,
      cachesFailure: true,
      isChangedByRecoveries: true,
    },
    readLockTest: {
      ...createSqlProbe(settings, [readLockTestStatement], (text) => {
        if (text !== "[]") throw new ParseError("the test for a global read lock", text);
        return true as const;
      }),
      asked: "for-recoveries",
      isNeeded: (others) => getVariables(others)?.flavor === "mariadb" && getSessions(others)?.commitWaitCount === 0,
    },
    transactions: {
      ...createSqlProbe(settings, [transactionsStatement], parseTransactions),
      isNeeded: (others) => hasRowWaits(others) || hasMetadataWaits(others),
    },
    rowLockWaits: {
      ...chooseStatement(
        (variables) => rowWaitsStatements[variables?.flavor === "mysql" && !variables.version.startsWith("5.") ? 1 : 0],
        parseLockWaits,
      ),
      isNeeded: hasRowWaits,
    },
    metadataLockWaits: {
      ...createSqlProbe(settings, [metadataWaitsStatement], parseLockWaits),
      isNeeded: hasMetadataWaits,
    },
  };
}

/** Short waits are normal, and rows also stay locked while commits wait for the disk. */
function hasRowWaits(others: Readings<Probes>): boolean {
  const sessions = getSessions(others);
  const waitCount = getValue<ServerStatus>(others, "status")?.rowLockWaitCount ?? 0;
  return waitCount > 0 && sessions?.commitWaitCount === 0 && (sessions.longestStatementSeconds ?? 0) >= 3;
}

function hasMetadataWaits(others: Readings<Probes>): boolean {
  const sessions = getSessions(others);
  return sessions?.commitWaitCount === 0 && sessions.metadataLockWaitCount > 0;
}

export function parseSession(row: SqlRow): ClientSession {
  return { id: row.number("id"), account: row.text("account") };
}

/** Parses rows such as `{"waiter":"31","id":"27","account":"app@localhost"}`. */
export function parseLockWaits(text: string): readonly LockWait[] {
  return parseSqlRows("the lock waits", text).map((row) => ({
    waiterId: row.number("waiter"),
    holder: parseSession(row),
  }));
}

function parseTransactions(text: string): readonly OpenTransaction[] {
  return parseSqlRows("the open transactions", text).map((row) => ({
    ...parseSession(row),
    ageSeconds: row.number("age"),
    waitSeconds: row.numberOrNull("wait"),
  }));
}
