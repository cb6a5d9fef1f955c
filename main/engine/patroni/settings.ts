import type { HttpCall, HttpLogin, PostgresLogin, Tls } from "../../probe/probe";
import type { SettingFields, Site } from "../engine";
import { findContainer, hostPath } from "../shared/control/container";
import { buildContainerSocketTarget, buildSocketTarget } from "../shared/postgresql-server/socket";
import { controlOf } from "../shared/service-control";
import { tlsOf, tlsSettings } from "../shared/tls";

/** What is known of one member: a Patroni process and the PostgreSQL it keeps. Discovery fills it in. */
export const patroniSettings = {
  /** Where its REST API listens, as seen from its own host. */
  host: { kind: "text", default: "127.0.0.1" },
  port: { kind: "number", default: 8008 },
  ...tlsSettings,
  /** Its REST API takes changes only with a user and a password. */
  changesNeedLogin: { kind: "flag", default: false },
  /** Who changes something over its REST API; empty where that is not known. */
  restUser: { kind: "text", default: "" },
  scope: { kind: "text", default: null },
  /** Its own name in the cluster, which need not be its host's. */
  name: { kind: "text", default: null },
  /** The address other members reach its PostgreSQL at. */
  postgresHost: { kind: "text", default: null },
  postgresPort: { kind: "number", default: 5432 },
  /** Where PostgreSQL's Unix socket is; empty when it is asked over TCP. */
  socketDirectory: { kind: "text", default: "" },
  dataDirectory: { kind: "text", default: "" },
  user: { kind: "text", default: "postgres" },
  database: { kind: "text", default: "postgres" },
  /** The account that opens PostgreSQL's socket, for peer authentication; empty for the login's own. */
  peerAccount: { kind: "text", default: "" },
  /** The account that reads the data directory and the process table, through sudo; empty for the login's own. */
  fileAccount: { kind: "text", default: "" },
  /** PostgreSQL is asked over TLS. */
  postgresTls: { kind: "flag", default: false },
  /** The account Patroni and PostgreSQL run as. */
  account: { kind: "text", default: "postgres" },
  /** What starts and stops Patroni, such as `systemd:patroni.service`. */
  control: { kind: "text", default: "" },
  /** As in /proc/<pid>/comm; `python3` where Patroni is run as a module. */
  processName: { kind: "text", default: "patroni" },
  logFile: { kind: "text", default: "" },
  /** Where Patroni keeps the leader key: `etcd`, `etcd3`, `consul`, `zookeeper`, `kubernetes`; empty when it could not be read. */
  storeKind: { kind: "text", default: "" },
  /** The one of its addresses that is asked from this host; empty when it is not asked. */
  storeHost: { kind: "text", default: "" },
  storePort: { kind: "number", default: 0 },
} as const satisfies SettingFields;

const noFiles: Tls = { serverName: "", caFile: "", certFile: "", keyFile: "" };

export type PatroniSite = Site<typeof patroniSettings>;

export function restOf({ settings }: PatroniSite): HttpLogin {
  const { host, port } = settings;
  return { service: "Patroni", target: { kind: "tcp", host, port }, tls: tlsOf(settings) };
}

/** A request to a member's REST API. */
export function rest(
  site: PatroniSite,
  method: HttpCall["method"],
  path: string,
  body?: Readonly<Record<string, unknown>>,
): HttpCall {
  const { changesNeedLogin, restUser } = site.settings;
  // Reading is free to everybody; who changes something says who it is.
  const isNamed = method !== "GET" && changesNeedLogin && restUser !== "";
  const login = isNamed ? { ...restOf(site), account: { user: restUser, by: "basic" } as const } : restOf(site);
  const call = { kind: "http", login, method, path } as const;
  return body === undefined ? call : { ...call, body: JSON.stringify(body) };
}

export function serverLoginOf({ settings }: PatroniSite): PostgresLogin {
  const { socketDirectory, postgresHost, postgresPort, user, database, postgresTls, peerAccount } = settings;
  const control = controlOf(settings.control);
  const volume = findContainer(control) === null ? null : hostPath(control, settings.dataDirectory);
  const target =
    socketDirectory === ""
      ? ({ kind: "tcp", host: postgresHost, port: postgresPort } as const)
      : volume === null
        ? buildSocketTarget(socketDirectory, postgresPort, peerAccount)
        : buildContainerSocketTarget(socketDirectory, postgresPort, volume);
  return { target, user, database, ...(postgresTls && { tls: noFiles }) };
}
