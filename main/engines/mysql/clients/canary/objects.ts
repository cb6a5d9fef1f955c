// The canary's database. It writes through a procedure, because a binary log in statement format records even an UPDATE
// that matches no row, and so a guard in a WHERE clause would leave an errant transaction on a replica.
import { canaryName, canarySlotCount } from "../../../api/clients";
import type { Clustering } from "../../snapshot";
import { isMysqlFrom, type Dialect } from "../../recovery/sql";
import { compareVersionToBound } from "../../../shared/versions";

/** Any host matches, so the account works with `skip_name_resolve` and through a proxy. */
export const canaryAccount = `'${canaryName}'@'%'`;
export const tableNames = ["tokens", "login"] as const;
export const procedureNames = ["read_token", "write_token"] as const;
export const tokensTable = `${canaryName}.tokens`;

/**
 * The database that holds the procedures. A replica that filters by table skips CREATE DATABASE but applies CREATE PROCEDURE,
 * so they go into `mysql`, which every replica has. In statement format, a procedure's write would then be filtered as a
 * write to `mysql`, so they stay beside their table.
 */
export type ProcedureHome = "mysql" | typeof canaryName;

export function nameProcedure(home: ProcedureHome, name: (typeof procedureNames)[number]): string {
  return home === "mysql" ? `${canaryName}_${name}` : name;
}

export function qualifyProcedure(home: ProcedureHome, name: (typeof procedureNames)[number]): string {
  return `${home}.${nameProcedure(home, name)}`;
}

/** ER_BINLOG_STMT_MODE_AND_ROW_ENGINE */
export const statementFormatError = "1665";

export const passwordStatement = `SELECT secret FROM ${canaryName}.login`;

export interface Layout {
  readonly dialect: Dialect;
  readonly clustering: Clustering | null;
  readonly home: ProcedureHome;
}

export interface Installed {
  readonly hasPassword: boolean;
  readonly hasCurrentProcedures: boolean;
  /** How often the password repeats one character of each class, to satisfy a validation plugin. */
  readonly paddingCount: number;
}

/** Without it, a member answers before it has applied what the others have committed. */
export const consistencyVariables = { galera: "wsrep_sync_wait", group: "group_replication_consistency" } as const;

const identitySql = "CONCAT(@@hostname, ':', @@port, '/', @@server_id)";

/** A server that has left its cluster can be writable, and one write would keep it from returning. */
const membershipSql = {
  galera: "@@wsrep_on AND @@wsrep_provider NOT IN ('', 'none')",
  group:
    "EXISTS (SELECT 1 FROM performance_schema.replication_group_members WHERE MEMBER_ID = @@server_uuid AND MEMBER_STATE = 'ONLINE')",
} as const;

/** `read_only` is a number, except in MariaDB 12. */
function buildWritableSql(clustering: Clustering | null): string {
  const isOpen = "CONCAT(@@global.read_only) IN ('0', 'OFF')";
  return clustering === null ? isOpen : `${isOpen} AND ${membershipSql[clustering]}`;
}

/** Marks the procedures, so that an installation replaces only those that differ. */
export function formatProcedureLabel({ dialect, clustering }: Layout): string {
  return `Evenkeel canary 1 ${dialect.flavor} ${clustering ?? "replication"}`;
}

/**
 * `writes` grows by one with each write to any slot, which tells how many transactions are the canary's. The timeouts end
 * an attempt that queues behind a hanging commit before its client gives up. UUID() makes a log in mixed format record the
 * row, which replicas filter by its table.
 */
function listProcedureStatements(layout: Layout): readonly string[] {
  const { dialect, clustering, home } = layout;
  const create = (signature: string, body: string): string =>
    `CREATE DEFINER = ${canaryAccount} PROCEDURE ${signature} SQL SECURITY INVOKER COMMENT '${formatProcedureLabel(layout)}' BEGIN ${body} END`;
  const isWritable = buildWritableSql(clustering);
  const consistency = clustering === null ? "''" : `@@session.${consistencyVariables[clustering]}`;
  const listSources =
    dialect.flavor === "mariadb"
      ? "SHOW ALL SLAVES STATUS"
      : "SELECT CHANNEL_NAME FROM performance_schema.replication_connection_configuration WHERE CHANNEL_NAME NOT LIKE 'group_replication%'";
  const [checkFormat, forceRowFormat] =
    home === "mysql"
      ? [
          `IF @@binlog_format = 'STATEMENT' THEN SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = ${statementFormatError}, MESSAGE_TEXT = 'binlog_format has become STATEMENT'; END IF;`,
          " AND UUID() IS NOT NULL",
        ]
      : ["", ""];
  return [
    ...listDropStatements([...new Set(["mysql", home] as const)]),
    create(
      `${qualifyProcedure(home, "read_token")}(wanted_slot INT, lists_sources BOOL)`,
      `SET SESSION lock_wait_timeout = 3, innodb_lock_wait_timeout = 3;
 SELECT content AS token, ${identitySql} AS identity, ${isWritable} AS is_writable, ${consistency} AS consistency FROM ${tokensTable} WHERE slot = wanted_slot;
 IF lists_sources THEN ${listSources}; END IF;`,
    ),
    create(
      `${qualifyProcedure(home, "write_token")}(wanted_slot INT, new_token VARCHAR(32) CHARSET ascii, identity VARBINARY(512))`,
      `DECLARE write_count BIGINT; ${checkFormat}
 IF NOT (${isWritable} AND identity = CAST(${identitySql} AS BINARY)) THEN SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'not the writer'; END IF;
 SELECT MAX(writes) + 1 INTO write_count FROM ${tokensTable};
 UPDATE ${tokensTable} SET content = new_token, writes = write_count WHERE slot = wanted_slot${forceRowFormat};`,
    ),
    ...procedureNames.map((name) => `GRANT EXECUTE ON PROCEDURE ${qualifyProcedure(home, name)} TO ${canaryAccount}`),
  ];
}

function listDropStatements(homes: readonly ProcedureHome[]): readonly string[] {
  return homes.flatMap((home) =>
    procedureNames.map((name) => `DROP PROCEDURE IF EXISTS ${qualifyProcedure(home, name)}`),
  );
}

/** The table of the password is created again and the account twice, because a replica may have either or not. */
function listAccountStatements({ dialect }: Layout, { hasPassword, paddingCount }: Installed): readonly string[] {
  const hasRandomBytes = dialect.flavor === "mysql" || compareVersionToBound(dialect.version, "10.10") !== -1;
  const random = hasRandomBytes ? "RANDOM_BYTES(24)" : "UNHEX(SHA2(CONCAT(UUID(), RAND(), RAND(), SYSDATE(6)), 256))";
  const allowsReuse = isMysqlFrom(dialect, "8.0.3") ? " PASSWORD HISTORY 0 PASSWORD REUSE INTERVAL 0 DAY" : "";
  const options = `WITH MAX_USER_CONNECTIONS 20 PASSWORD EXPIRE NEVER${allowsReuse} ACCOUNT UNLOCK`;
  return [
    `SET @random = CONCAT(TO_BASE64(${random}), REPEAT('aZ7-', ${paddingCount}))`,
    ...(hasPassword ? [`SET @random = COALESCE((${passwordStatement}), @random)`] : []),
    "DROP TABLE IF EXISTS login",
    "CREATE TABLE login (id INT PRIMARY KEY, secret VARCHAR(255) NOT NULL) ENGINE = InnoDB CHARSET = ascii",
    "INSERT INTO login VALUES (1, @random)",
    ...["CREATE USER IF NOT EXISTS", "ALTER USER"].flatMap((verb) => [
      `SET @account = CONCAT("${verb} ${canaryAccount} IDENTIFIED", ' BY ', QUOTE(@random), ' ${options}')`,
      "PREPARE account FROM @account",
      "EXECUTE account",
    ]),
  ];
}

/** A grant on a table would fail on a replica that has filtered the table out. One on a database needs no object. */
function listPrivileges({ dialect, clustering }: Layout): readonly string[] {
  return [
    `SELECT, UPDATE ON ${canaryName}.*`,
    dialect.flavor === "mariadb"
      ? "SLAVE MONITOR ON *.*"
      : "SELECT ON performance_schema.replication_connection_configuration",
    ...(clustering === "group" ? ["SELECT ON performance_schema.replication_group_members"] : []),
  ];
}

/** Every slot has its row from the start. A later INSERT could collide with a row that only a replaced primary has. */
export function listTokenTableStatements(): readonly string[] {
  const slots = Array.from({ length: canarySlotCount }, (_, slot) => `(${slot})`);
  return [
    `CREATE DATABASE IF NOT EXISTS ${canaryName}`,
    `USE ${canaryName}`,
    "CREATE TABLE IF NOT EXISTS tokens (slot INT PRIMARY KEY, content VARCHAR(32), writes BIGINT NOT NULL DEFAULT 0) ENGINE = InnoDB CHARSET = ascii",
    `INSERT IGNORE INTO tokens (slot) VALUES ${slots.join(", ")}`,
  ];
}

/** No statement depends on another that a replica's filter could drop alone. */
export function listInstallationStatements(layout: Layout, installed: Installed): readonly string[] {
  return [
    ...listTokenTableStatements(),
    ...listAccountStatements(layout, installed),
    ...(installed.hasCurrentProcedures ? [] : listProcedureStatements(layout)),
    ...listPrivileges(layout).map((privilege) => `GRANT ${privilege} TO ${canaryAccount}`),
  ];
}

/** All goes while the canary's database is the default one, so that the same filters pass it as at its creation. */
export function listRemovalStatements(hasDatabase: boolean): readonly string[] {
  const drops = [...listDropStatements(["mysql"]), `DROP USER IF EXISTS ${canaryAccount}`];
  return hasDatabase ? [`USE ${canaryName}`, ...drops, `DROP DATABASE IF EXISTS ${canaryName}`] : drops;
}
