import type { HttpCall, HttpLogin, PostgresLogin, TlsOptions } from "../../../remote/probe/probe";
import type { SettingFields, MemberConfig } from "../../api/member";
import { findContainer, mapPathToHost } from "../../shared/control/container";
import { buildContainerSocketTarget, buildSocketTarget } from "../server/reading/socket";
import { parseServiceControl } from "../../shared/control/service-control";
import { getTlsOptions, tlsSettings } from "../../shared/network/tls";

/**
 * The settings of one member, which is a Patroni process and the PostgreSQL server that it manages. Discovery fills
 * them in.
 */
export const patroniSettings = {
  /** The address of the REST API, as reached from the member's own host. */
  host: { kind: "text", default: "127.0.0.1" },
  port: { kind: "number", default: 8008 },
  ...tlsSettings,
  /** True if the REST API requires a username and password for changes. */
  changesNeedLogin: { kind: "flag", default: false },
  /** The REST API username for changes. Empty if unknown. */
  restUser: { kind: "text", default: "" },
  scope: { kind: "text", default: null },
  /** The member's name in Patroni, which may differ from its hostname. */
  name: { kind: "text", default: null },
  /** The address at which other members connect to this member's PostgreSQL. */
  postgresHost: { kind: "text", default: null },
  postgresPort: { kind: "number", default: 5432 },
  /** The directory of PostgreSQL's Unix socket. Empty to connect over TCP. */
  socketDirectory: { kind: "text", default: "" },
  dataDirectory: { kind: "text", default: "" },
  user: { kind: "text", default: "postgres" },
  database: { kind: "text", default: "postgres" },
  /** The OS account that opens PostgreSQL's socket for peer authentication. Empty to use the SSH account. */
  peerAccount: { kind: "text", default: "" },
  /** The OS account that reads the data directory and the process list through sudo. Empty to use the SSH account. */
  fileAccount: { kind: "text", default: "" },
  /** True to connect to PostgreSQL over TLS. */
  postgresTls: { kind: "flag", default: false },
  /** The OS account that Patroni and PostgreSQL run as. */
  account: { kind: "text", default: "postgres" },
  /** The service that starts and stops Patroni, such as `systemd:patroni.service`. */
  control: { kind: "text", default: "" },
  /** The process name in /proc/<pid>/comm. It is `python3` if Patroni runs as a module. */
  processName: { kind: "text", default: "patroni" },
  /** The path of Patroni's configuration, as Patroni sees it. Empty if it is unknown or relative. */
  configFile: { kind: "text", default: "" },
  logFile: { kind: "text", default: "" },
  /** The DCS type: `etcd`, `etcd3`, `consul`, `zookeeper` or `kubernetes`. Empty if it could not be read. */
  storeKind: { kind: "text", default: "" },
  /** The DCS address to query from this host. Empty to skip the DCS health check. */
  storeHost: { kind: "text", default: "" },
  storePort: { kind: "number", default: 0 },
} as const satisfies SettingFields;

const tlsWithoutCertificates: TlsOptions = { serverName: "", caFile: "", certFile: "", keyFile: "" };

export type PatroniMemberConfig = MemberConfig<typeof patroniSettings>;

function buildRestLogin({ settings }: PatroniMemberConfig): HttpLogin {
  const { host, port } = settings;
  return { service: "Patroni", target: { kind: "tcp", host, port }, tls: getTlsOptions(settings) };
}

/** Builds a request to a member's REST API. */
export function buildRestRequest(
  memberConfig: PatroniMemberConfig,
  method: HttpCall["method"],
  path: string,
  body?: Readonly<Record<string, unknown>>,
): HttpCall {
  const { changesNeedLogin, restUser } = memberConfig.settings;
  // Only requests that change something need authentication.
  const needsAuthentication = method !== "GET" && changesNeedLogin && restUser !== "";
  const login = needsAuthentication
    ? { ...buildRestLogin(memberConfig), account: { user: restUser, by: "basic" } as const }
    : buildRestLogin(memberConfig);
  const call = { kind: "http", login, method, path } as const;
  return body === undefined ? call : { ...call, body: JSON.stringify(body) };
}

export function buildPostgresLogin({ settings }: PatroniMemberConfig): PostgresLogin {
  const { socketDirectory, postgresHost, postgresPort, user, database, postgresTls, peerAccount } = settings;
  const control = parseServiceControl(settings.control);
  const volume = findContainer(control) === null ? null : mapPathToHost(control, settings.dataDirectory);
  const target =
    socketDirectory === ""
      ? ({ kind: "tcp", host: postgresHost, port: postgresPort } as const)
      : volume === null
        ? buildSocketTarget(socketDirectory, postgresPort, peerAccount)
        : buildContainerSocketTarget(socketDirectory, postgresPort, volume);
  return { target, user, database, ...(postgresTls && { tls: tlsWithoutCertificates }) };
}
