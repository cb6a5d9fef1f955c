import type { SettingFields, MemberConfig } from "../../api/member";
import type { PostgresLogin } from "../../../remote/probe/probe";
import { findContainer, mapPathToHost } from "../../shared/control/container";
import { buildContainerSocketTarget, buildSocketTarget } from "../server/reading/socket";
import { parseServiceControl } from "../../shared/control/service-control";
import { getTlsOptions, tlsSettings } from "../../shared/network/tls";

/**
 * The value of the `control` setting for a server that has no service manager and is started and stopped with pg_ctl.
 */
export const pgCtlControlMethodName = "pg_ctl";

/** The settings of one server. Discovery fills them in. */
export const postgresqlSettings = {
  /** The address at which other servers connect to this server. */
  host: { kind: "text", default: null },
  /** The host's other addresses, separated by commas. */
  otherAddresses: { kind: "text", default: "" },
  port: { kind: "number", default: 5432 },
  /** The directory of the Unix socket. Empty to connect over TCP. */
  socketDirectory: { kind: "text", default: "" },
  /**
   * The port number in the Unix socket's file name. It is set only if a container publishes the server on a different
   * port, and is 0 otherwise.
   */
  socketPort: { kind: "number", default: 0 },
  /**
   * The data directory. All paths in these settings are as the server sees them, which is inside its container if it
   * has one.
   */
  dataDirectory: { kind: "text", default: null },
  /** The path of postgresql.conf, which may be outside the data directory. Empty if unknown. */
  configFile: { kind: "text", default: "" },
  /** The directory that contains pg_ctl. */
  binDirectory: { kind: "text", default: null },
  /** The OS account that the server runs as. */
  account: { kind: "text", default: "postgres" },
  /**
   * The service that starts and stops the server, such as `systemd:postgresql@15-main.service`, or `pg_ctl` if there is
   * no service manager.
   */
  control: { kind: "text", default: pgCtlControlMethodName },
  /** The environment for starting the server with pg_ctl, as space-separated `NAME=value` pairs. */
  environment: { kind: "text", default: "" },
  /**
   * The names of the environment variables that the WAL archive tool uses. Their values are not stored, because they
   * may be credentials.
   */
  archiveVariables: { kind: "text", default: "" },
  /** The log file to use when pg_ctl starts the server. */
  logFile: { kind: "text", default: "" },
  user: { kind: "text", default: "postgres" },
  database: { kind: "text", default: "postgres" },
  /** The OS account that opens the socket for peer authentication. Empty to use the SSH account. */
  peerAccount: { kind: "text", default: "" },
  /** The OS account that reads the server's files through sudo. Empty to use the SSH account. */
  fileAccount: { kind: "text", default: "" },
  ...tlsSettings,
} as const satisfies SettingFields;

export type PostgresqlMemberConfig = MemberConfig<typeof postgresqlSettings>;

function chooseConnectionTarget(settings: PostgresqlMemberConfig["settings"]): PostgresLogin["target"] {
  const { socketDirectory, host, port, socketPort, peerAccount, dataDirectory } = settings;
  if (socketDirectory === "") return { kind: "tcp", host, port };
  const control = parseServiceControl(settings.control);
  const volume = findContainer(control) === null ? null : mapPathToHost(control, dataDirectory);
  return volume === null
    ? buildSocketTarget(socketDirectory, port, peerAccount)
    : buildContainerSocketTarget(socketDirectory, socketPort || port, volume);
}

export function buildPostgresLogin({ settings }: PostgresqlMemberConfig): PostgresLogin {
  const { user, database } = settings;
  const target = chooseConnectionTarget(settings);
  const tls = getTlsOptions(settings);
  return { target, user, database, ...(tls !== null && { tls }) };
}
