import type { HttpCall, HttpLogin } from "../../remote/probe/probe";
import type { SettingFields, MemberConfig } from "../api/member";
import { mapPathToHost } from "../shared/control/container";
import { parseServiceControl } from "../shared/control/service-control";
import { getTlsOptions, tlsSettings } from "../shared/network/tls";

/** The settings of one member, filled in by discovery. */
export const etcdSettings = {
  /** The client listen address, as seen from the member's own host. */
  host: { kind: "text", default: "127.0.0.1" },
  port: { kind: "number", default: 2379 },
  ...tlsSettings,
  /** The etcd user for monitoring; empty if authentication is disabled. */
  user: { kind: "text", default: "" },
  /** A port that serves /metrics without a client certificate (`--listen-metrics-urls`); 0 for none. */
  metricsPort: { kind: "number", default: 0 },
  name: { kind: "text", default: null },
  /** The URL at which the other members reach this one. */
  peerUrl: { kind: "text", default: "" },
  dataDirectory: { kind: "text", default: "" },
  /** The WAL directory (`--wal-dir`); empty if the WAL is in the data directory. */
  walDirectory: { kind: "text", default: "" },
  /** The account the server runs as. */
  account: { kind: "text", default: "etcd" },
  /** How the process is started and stopped, such as `systemd:etcd.service`. */
  control: { kind: "text", default: "" },
  /** The source of the member's configuration: `arguments`, `environment` or `file`. */
  configuredBy: { kind: "text", default: "environment" },
  /**
   * True if the command line has `--initial-cluster` or `--initial-cluster-state`, which the environment cannot
   * override.
   */
  hasClusterArguments: { kind: "flag", default: false },
  logFile: { kind: "text", default: "" },
} as const satisfies SettingFields;

export type EtcdMemberConfig = MemberConfig<typeof etcdSettings>;

/**
 * Returns the data directory's path on the host, without a trailing slash. Empty if it is unknown, or inside a
 * container and not on a volume.
 */
export function getEtcdDataDirectory({ settings }: EtcdMemberConfig): string {
  const directory = settings.dataDirectory.replace(/\/+$/, "");
  return directory === "" ? "" : (mapPathToHost(parseServiceControl(settings.control), directory) ?? "");
}

/**
 * Returns the WAL directory if it is outside the data directory. Returns null if it is inside and would be renamed
 * along with it.
 */
export function findExternalWalDirectory(memberConfig: EtcdMemberConfig): string | null {
  const wal = memberConfig.settings.walDirectory.replace(/\/+$/, "");
  const data = memberConfig.settings.dataDirectory.replace(/\/+$/, "");
  const isInside = wal === data || (wal.startsWith(`${data}/`) && !wal.includes("/.."));
  return wal === "" || isInside ? null : wal;
}

export function getEtcdLogin({ settings }: EtcdMemberConfig): HttpLogin {
  const { host, port, user } = settings;
  return {
    service: "etcd",
    target: { kind: "tcp", host, port },
    tls: getTlsOptions(settings),
    // Log in only if an etcd user is set. `user` can be empty, or undefined for members saved before this setting
    // existed.
    ...(user && { account: { user, by: "etcd-token" } }),
  };
}

export function getMetricsLogin(memberConfig: EtcdMemberConfig): HttpLogin {
  const { host, metricsPort } = memberConfig.settings;
  return metricsPort === 0
    ? getEtcdLogin(memberConfig)
    : { service: "etcd", target: { kind: "tcp", host, port: metricsPort }, tls: null };
}

/** Builds a request to etcd's JSON gateway. */
export function buildEtcdJsonGatewayRequest(
  login: HttpLogin,
  path: string,
  body: Readonly<Record<string, unknown>> = {},
): HttpCall {
  return { kind: "http", login, method: "POST", path, body: JSON.stringify(body) };
}
