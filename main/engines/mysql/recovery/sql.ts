import { quoteMysqlString } from "../../../remote/probe/parse/mysql-quote";
import type { MysqlStepCall, SecretLookupQuery } from "../../api/recovery";
import { compareVersionToBound } from "../../shared/versions";
import type { ServerVariables } from "../reading/server-state";
import { buildSqlStepCall } from "../settings";
import type { MysqlServer } from "../snapshot";

export type Dialect = Pick<ServerVariables, "flavor" | "version"> & { readonly channels?: readonly unknown[] };

/** The options of a channel, by the suffix of their name in CHANGE MASTER, such as `HOST`. */
export type SourceOptions = Readonly<Record<string, string | number>>;

/** Values of global variables, written as they are in SQL and in an option file. */
export type GlobalValues = Readonly<Record<string, string>>;

export function isMysqlFrom({ flavor, version }: Dialect, first: string): boolean {
  return flavor === "mysql" && (compareVersionToBound(version, first) ?? 0) >= 0;
}

/** MySQL 8.0.23 completed the new names of the replication statements, and 8.4 removed the old ones. */
function getWords(dialect: Dialect): { readonly replica: string; readonly source: string; readonly change: string } {
  return isMysqlFrom(dialect, "8.0.23")
    ? { replica: "REPLICA", source: "SOURCE", change: "CHANGE REPLICATION SOURCE" }
    : { replica: "SLAVE", source: "MASTER", change: "CHANGE MASTER" };
}

/** MariaDB names the channel after the command, and MySQL at the end. Without a name, MySQL means all channels. */
function addChannel({ flavor, channels = [] }: Dialect, channel: string, command: string, rest: string): string {
  const name = channel === "" && channels.length < 2 ? [] : [quoteMysqlString(channel)];
  const words =
    flavor === "mariadb" ? [command, ...name, rest] : [command, rest, ...name.map((one) => `FOR CHANNEL ${one}`)];
  return words.filter((word) => word !== "").join(" ");
}

export function buildReplicaStatement(
  dialect: Dialect,
  verb: "START" | "STOP" | "RESET",
  channel: string,
  rest: "" | "IO_THREAD" | "SQL_THREAD" | "ALL" = "",
): string {
  return addChannel(dialect, channel, `${verb} ${getWords(dialect).replica}`, rest);
}

/** Works whether or not the server has a channel. */
export function buildStopAllStatement(dialect: Dialect): string {
  return dialect.flavor === "mariadb" ? "STOP ALL SLAVES" : `STOP ${getWords(dialect).replica}`;
}

/** The comment also keeps the placeholder from being taken for a password and removed from the plan. */
export const passwordPlaceholder = "/* read when sent */ = ?";

/** Stands for the file and offset of a copy. The option `POSITION_CLAUSE` puts it into a statement. */
export const positionPlaceholder = "<position-of-the-copy>";

export function formatSourceOptions(dialect: Dialect, options: SourceOptions): string {
  const { source } = getWords(dialect);
  const assignments = Object.entries(options).map(([name, value]) => {
    if (name === "POSITION_CLAUSE") return positionPlaceholder;
    if (name === "USE_GTID") return `MASTER_USE_GTID = ${value}`;
    const literal = typeof value === "number" ? value : quoteMysqlString(value);
    if (name === "GET_PUBLIC_KEY") return `GET_${source}_PUBLIC_KEY = ${literal}`;
    return `${name.startsWith("RELAY_LOG_") ? "" : `${source}_`}${name} = ${literal}`;
  });
  return assignments.join(", ");
}

export function buildChangeSourceStatement(
  dialect: Dialect,
  channel: string,
  options: SourceOptions,
  setsPassword = false,
): string {
  const { source, change } = getWords(dialect);
  const password = setsPassword ? [`${source}_PASSWORD ${passwordPlaceholder}`] : [];
  return addChannel(dialect, channel, change, `TO ${[formatSourceOptions(dialect, options), ...password].join(", ")}`);
}

export function buildSetStatements(
  values: GlobalValues,
  scope: "GLOBAL" | "PERSIST_ONLY" = "GLOBAL",
): readonly string[] {
  return Object.entries(values).map(([name, value]) => `SET ${scope} ${name} = ${value}`);
}

export function getReadOnlyValues({ flavor }: Pick<Dialect, "flavor">, value: "ON" | "OFF"): GlobalValues {
  return flavor === "mariadb" ? { read_only: value } : { super_read_only: value, read_only: value };
}

/** Returns MariaDB 12's `read_only` for administrators too, if `model` uses it. It is set last, since it also binds Evenkeel. */
export function getStrictReadOnlyValues({ flavor, version }: Dialect, model: ServerVariables | null): GlobalValues {
  const isSupported = flavor === "mariadb" && compareVersionToBound(version, "12") !== -1;
  return isSupported && model?.isSuperReadOnly === true ? { read_only: "NO_LOCK_NO_ADMIN" } : {};
}

/** The server's default is a day or a year, during which every other write would queue behind the waiting statement. */
export const limitLockWaitStatement = "SET SESSION lock_wait_timeout = 10";

/** Ends every client session of a MariaDB server. Error 1094 means that a session has ended in the meantime. */
export const disconnectClientsStatement = `BEGIN NOT ATOMIC DECLARE CONTINUE HANDLER FOR 1094 BEGIN END;
 FOR client IN (SELECT ID FROM information_schema.PROCESSLIST WHERE ID <> CONNECTION_ID() AND USER <> 'system user' AND COMMAND NOT IN ('Binlog Dump', 'Daemon'))
 DO KILL CONNECTION client.ID; END FOR; END`;

/** Builds a call that sends the statements in order on one connection, and stops at the first error. */
export function buildSqlEffect(
  { memberConfig }: MysqlServer,
  statements: readonly string[],
  secretInput?: SecretLookupQuery,
): MysqlStepCall {
  const call = buildSqlStepCall(memberConfig, statements.at(-1) ?? "DO 0", statements.slice(0, -1));
  return secretInput === undefined ? call : { ...call, secretInput };
}
