import type { SettingFields, Site } from "../engine";
import type { PostgresLogin } from "../../probe/probe";
import { findContainer, hostPath } from "../shared/control/container";
import { buildContainerSocketTarget, buildSocketTarget } from "../shared/postgresql-server/socket";
import { controlOf } from "../shared/service-control";
import { tlsOf, tlsSettings } from "../shared/tls";

/** The control of a server that nobody keeps: it is started and stopped by its own pg_ctl. */
export const byHand = "pg_ctl";

/** What is known of one server; discovery fills it in. */
export const postgresqlSettings = {
  /** The address other servers reach it at. */
  host: { kind: "text", default: null },
  /** What else its host is reached at, parted by commas. */
  otherAddresses: { kind: "text", default: "" },
  port: { kind: "number", default: 5432 },
  /** Where its Unix socket is; empty when it is reached over TCP. */
  socketDirectory: { kind: "text", default: "" },
  /** The port in the socket's name, if a container publishes the server under another one; 0 otherwise. */
  socketPort: { kind: "number", default: 0 },
  /** As the server sees it, like all paths here. */
  dataDirectory: { kind: "text", default: null },
  /** Where its postgresql.conf is, when not in the data directory; empty where that is not known. */
  configFile: { kind: "text", default: "" },
  /** Where pg_ctl is. */
  binDirectory: { kind: "text", default: null },
  /** The account the server runs as. */
  account: { kind: "text", default: "postgres" },
  /** What starts and stops it, such as `systemd:postgresql@15-main.service`; `pg_ctl` where nobody keeps it. */
  control: { kind: "text", default: byHand },
  /** `NAME=value` pairs, separated by spaces, with which pg_ctl starts it. */
  environment: { kind: "text", default: "" },
  /** Names of variables that its archive tool reads and that are not stored, because they may hold credentials. */
  archiveVariables: { kind: "text", default: "" },
  /** Where its output goes when pg_ctl starts it. */
  logFile: { kind: "text", default: "" },
  user: { kind: "text", default: "postgres" },
  database: { kind: "text", default: "postgres" },
  /** The account that opens the socket, for peer authentication; empty for the login's own. */
  peerAccount: { kind: "text", default: "" },
  /** The account that reads the server's files, through sudo; empty for the login's own. */
  fileAccount: { kind: "text", default: "" },
  ...tlsSettings,
} as const satisfies SettingFields;

export type PostgresqlSite = Site<typeof postgresqlSettings>;

function chooseTarget(settings: PostgresqlSite["settings"]): PostgresLogin["target"] {
  const { socketDirectory, host, port, socketPort, peerAccount, dataDirectory } = settings;
  if (socketDirectory === "") return { kind: "tcp", host, port };
  const control = controlOf(settings.control);
  const volume = findContainer(control) === null ? null : hostPath(control, dataDirectory);
  return volume === null
    ? buildSocketTarget(socketDirectory, port, peerAccount)
    : buildContainerSocketTarget(socketDirectory, socketPort || port, volume);
}

export function loginOf({ settings }: PostgresqlSite): PostgresLogin {
  const { user, database } = settings;
  const target = chooseTarget(settings);
  const tls = tlsOf(settings);
  return { target, user, database, ...(tls !== null && { tls }) };
}

/** Earlier versions kept the bare name of a systemd unit. */
export function inCommonForm(site: PostgresqlSite): PostgresqlSite {
  const { control } = site.settings;
  if (control === byHand || controlOf(control) !== null) return site;
  return { ...site, settings: { ...site.settings, control: `systemd:${control}` } };
}
