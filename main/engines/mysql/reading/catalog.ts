// The databases, accounts and events that a server has.
import type { Probe, Probes, Readings } from "../../../remote/probe/probe";
import { parseSqlRows } from "../../../remote/probe/parse/rows";
import { canaryName } from "../../api/clients";
import type { MysqlSettings } from "../settings";
import { createSqlProbe, getSessions } from "./sql-probe";

export interface ScheduledEvent {
  readonly schema: string;
  readonly name: string;
  /** In the form `user@host`. */
  readonly definer: string;
  readonly sqlMode: string;
  /** `ENABLED`, `DISABLED`, or `SLAVESIDE_DISABLED` or its newer spelling for an event that came by replication. */
  readonly status: string;
}

export interface Catalog {
  /** The users' databases. Null if Evenkeel's account cannot see them all, and likewise for `accounts`. */
  readonly databases: readonly string[] | null;
  /** Each account, as `'app'@'%'`, and each database on which it has privileges, as `'app'@'%' (shop)`. */
  readonly accounts: readonly string[] | null;
  readonly hasCanary: boolean;
}

export interface CatalogProbes {
  readonly catalog: Probe<Catalog>;
  readonly events: Probe<readonly ScheduledEvent[]>;
  /** In the form `'app'@'%'`. Only an account that may read the `mysql` database gets a value. */
  readonly lockedAccounts: Probe<readonly string[]>;
}

/** These views silently omit what the account may not see. The rows of the kind `own` show whether it sees every database. */
const catalogStatement = `SELECT 'database' AS kind, CONVERT(SCHEMA_NAME USING utf8mb4) COLLATE utf8mb4_bin AS name FROM information_schema.SCHEMATA
 UNION SELECT 'account', GRANTEE FROM information_schema.USER_PRIVILEGES
 UNION SELECT 'grant', CONCAT(GRANTEE, ' (', TABLE_SCHEMA, ')') FROM information_schema.SCHEMA_PRIVILEGES
 UNION SELECT 'own', PRIVILEGE_TYPE FROM information_schema.USER_PRIVILEGES
 WHERE PRIVILEGE_TYPE IN ('SELECT', 'SHOW DATABASES') AND BINARY REPLACE(GRANTEE, CHAR(39), '') = BINARY CURRENT_USER()`;

const eventsStatement = `SELECT EVENT_SCHEMA AS db, EVENT_NAME AS name, DEFINER AS definer, SQL_MODE AS mode, STATUS AS status
 FROM information_schema.EVENTS ORDER BY 1, 2`;

const selectAccountNames =
  "SELECT CONCAT(CHAR(39 USING utf8mb4), User, CHAR(39 USING utf8mb4), '@', CHAR(39 USING utf8mb4), Host, CHAR(39 USING utf8mb4)) AS name";
/** Only MariaDB has `global_priv`, and its `mysql.user` is a view without `account_locked`. */
const lockedAccountsStatements = [
  `${selectAccountNames} FROM mysql.global_priv WHERE JSON_EXTRACT(Priv, '$.account_locked') LIKE 'true'`,
  `${selectAccountNames} FROM mysql.user WHERE account_locked = 'Y'`,
] as const;

export function createCatalogProbes(settings: MysqlSettings): CatalogProbes {
  const schedule = {
    // These statements may need the disk, and would hold up the poll if it has stalled.
    isNeeded: (others: Readings<Probes>) => getSessions(others)?.commitWaitCount === 0,
    everyMs: 60_000,
    isChangedByRecoveries: true,
  } as const;
  return {
    catalog: { ...createSqlProbe(settings, [catalogStatement], parseCatalog), ...schedule },
    events: { ...createSqlProbe(settings, [eventsStatement], parseEvents), ...schedule },
    lockedAccounts: {
      ...createSqlProbe(settings, lockedAccountsStatements, (text) =>
        parseSqlRows("the locked accounts", text).map((row) => row.text("name")),
      ),
      ...schedule,
      cachesFailure: true,
    },
  };
}

const otherDatabases = ["mysql", "sys", "information_schema", "performance_schema", canaryName];
/** The databases that hold no user's data, as a list for NOT IN. */
export const otherDatabasesSql = `(${otherDatabases.map((name) => `'${name}'`).join(", ")})`;

/** MariaDB and MySQL 5.7 list every directory in the data directory, under `#mysql50#` if it is not a database. */
export function isUserDatabase(name: string): boolean {
  return !otherDatabases.includes(name) && !name.startsWith("#mysql50#");
}

/** Parses rows such as `{"kind":"account","name":"'app'@'%'"}`. */
function parseCatalog(text: string): Catalog {
  const rows = parseSqlRows("the databases and accounts", text);
  const list = (kind: string): readonly string[] =>
    rows
      .filter((row) => row.text("kind") === kind)
      .map((row) => row.text("name"))
      .toSorted();
  return {
    databases: list("own").length > 0 ? list("database").filter(isUserDatabase) : null,
    accounts: list("account").length > 1 ? [...list("account"), ...list("grant")] : null,
    hasCanary: list("database").includes(canaryName),
  };
}

function parseEvents(text: string): readonly ScheduledEvent[] {
  return parseSqlRows("the scheduled events", text).map((row) => ({
    schema: row.text("db"),
    name: row.text("name"),
    definer: row.text("definer"),
    sqlMode: row.text("mode"),
    status: row.text("status"),
  }));
}

export function isDisabledByReplication({ status }: ScheduledEvent): boolean {
  return status.endsWith("SIDE_DISABLED");
}

export function joinEventNames(events: readonly ScheduledEvent[]): string {
  return events.map(({ schema, name }) => `${schema}.${name}`).join(", ");
}
