// Finds the replicas that are still connected, but whose account has changed since. No login is tried, and no hash is read.
import { parseSqlRows } from "../../../remote/probe/parse/rows";
import type { Probe } from "../../../remote/probe/probe";
import type { MysqlSettings } from "../settings";
import { removePort } from "./server-state";
import { createSqlProbe, getSessions } from "./sql-probe";

export interface StaleReader {
  readonly user: string;
  readonly host: string;
  readonly fault: "dropped" | "locked" | "revoked" | "password";
}

/**
 * The process list does not say which of a user's accounts a session has, so a fault counts only if all have it. A session
 * that reads the binary log runs one command, whose TIME is therefore the session's age.
 */
function buildStatement(table: string, isLocked: string, isRevoked: string, passwordSetAt: string): string {
  return `SELECT p.USER AS user, p.HOST AS host, CASE WHEN COUNT(a.User) = 0 THEN 'dropped' WHEN MIN(COALESCE(${isLocked}, 0)) THEN 'locked'
 WHEN MIN(COALESCE(${isRevoked}, 0)) THEN 'revoked'
 WHEN MIN(COALESCE(${passwordSetAt}, 0)) > UNIX_TIMESTAMP() - MAX(p.TIME) + 1 THEN 'password' END AS fault
 FROM information_schema.PROCESSLIST p LEFT JOIN ${table} a ON CAST(a.User AS BINARY) IN (CAST(p.USER AS BINARY), '')
 WHERE p.COMMAND LIKE 'Binlog Dump%' GROUP BY p.ID, p.USER, p.HOST`;
}

/** Only MariaDB has `global_priv`. After RETAIN CURRENT PASSWORD, MySQL still accepts the earlier password. */
const statements = [
  buildStatement(
    "mysql.global_priv",
    "JSON_EXTRACT(a.Priv, '$.account_locked') LIKE 'true'",
    // Bit 19 is REPLICATION SLAVE. An account with a role may have it from there.
    "(CAST(JSON_EXTRACT(a.Priv, '$.access') AS UNSIGNED) & 524288) = 0 AND COALESCE(LENGTH(JSON_EXTRACT(a.Priv, '$.default_role')), 0) <= 2",
    "JSON_EXTRACT(a.Priv, '$.password_last_changed') + 0",
  ),
  buildStatement(
    "mysql.user",
    "a.account_locked = 'Y'",
    "a.Repl_slave_priv = 'N' /*!80002 AND @@mandatory_roles = '' AND a.User NOT IN (SELECT TO_USER FROM mysql.role_edges) */",
    "UNIX_TIMESTAMP(a.password_last_changed) /*!80014 * (JSON_EXTRACT(a.User_attributes, '$.additional_password') IS NULL) */",
  ),
] as const;

/** Only an account that may read the `mysql` database gets a value. */
export function createStaleReadersProbe(settings: MysqlSettings): Probe<readonly StaleReader[]> {
  return {
    ...createSqlProbe(settings, statements, parseStaleReaders),
    isNeeded: (others) => {
      const sessions = getSessions(others);
      // The statement may need the disk, and would hold up the poll if that has stalled.
      return sessions?.commitWaitCount === 0 && sessions.binlogReaderHosts.length > 0;
    },
    everyMs: 60_000,
    cachesFailure: true,
  };
}

/** Parses rows such as `{"user":"repl","host":"10.0.0.2:40522","fault":"password"}`. A sound login has no fault. */
export function parseStaleReaders(text: string): readonly StaleReader[] {
  return parseSqlRows("the replicas' accounts", text).flatMap((row) => {
    const fault = (["dropped", "locked", "revoked", "password"] as const).find(
      (one) => one === row.textOrNull("fault"),
    );
    return fault === undefined ? [] : [{ user: row.text("user"), host: removePort(row.text("host")), fault }];
  });
}
