import type { HttpCall, HttpLogin } from "../../probe/probe";
import type { SettingFields, Site } from "../engine";
import { hostPath } from "../shared/control/container";
import { controlOf } from "../shared/service-control";
import { tlsOf, tlsSettings } from "../shared/tls";

/** What is known of one member; discovery fills it in. */
export const etcdSettings = {
  /** Where it listens for clients, as seen from its own host. */
  host: { kind: "text", default: "127.0.0.1" },
  port: { kind: "number", default: 2379 },
  ...tlsSettings,
  /** Who reads, where its accounts are switched on; empty where they are not. */
  user: { kind: "text", default: "" },
  /** A port that serves /metrics without a client certificate (`--listen-metrics-urls`); 0 for none. */
  metricsPort: { kind: "number", default: 0 },
  name: { kind: "text", default: null },
  /** Where the other members reach it. */
  peerUrl: { kind: "text", default: "" },
  dataDirectory: { kind: "text", default: "" },
  /** Where its write-ahead log lies when not in the data directory (`--wal-dir`); empty where it lies there. */
  walDirectory: { kind: "text", default: "" },
  /** The account the server runs as. */
  account: { kind: "text", default: "etcd" },
  /** What starts and stops it, such as `systemd:etcd.service`. */
  control: { kind: "text", default: "" },
  /** How it is told its settings: `arguments`, `environment` or `file`. */
  configuredBy: { kind: "text", default: "environment" },
  /** Its command line has `--initial-cluster` or `--initial-cluster-state`, which the environment cannot override. */
  hasClusterArguments: { kind: "flag", default: false },
  logFile: { kind: "text", default: "" },
} as const satisfies SettingFields;

export type EtcdSite = Site<typeof etcdSettings>;

/** The path on the host, without a trailing slash. Empty if it is not known, or inside a container and on no volume. */
export function dataDirectoryOf({ settings }: EtcdSite): string {
  const directory = settings.dataDirectory.replace(/\/+$/, "");
  return directory === "" ? "" : (hostPath(controlOf(settings.control), directory) ?? "");
}

/** Null where it lies in the data directory, and gets another name with that. */
export function walDirectoryElsewhere(site: EtcdSite): string | null {
  const wal = site.settings.walDirectory.replace(/\/+$/, "");
  const data = site.settings.dataDirectory.replace(/\/+$/, "");
  const isInside = wal === data || (wal.startsWith(`${data}/`) && !wal.includes("/.."));
  return wal === "" || isInside ? null : wal;
}

export function loginOf({ settings }: EtcdSite): HttpLogin {
  const { host, port, user } = settings;
  return {
    service: "etcd",
    target: { kind: "tcp", host, port },
    tls: tlsOf(settings),
    // Undefined for a member that was kept before there was such a setting.
    ...(user && { account: { user, by: "etcd-token" } }),
  };
}

export function metricsLoginOf(site: EtcdSite): HttpLogin {
  const { host, metricsPort } = site.settings;
  return metricsPort === 0
    ? loginOf(site)
    : { service: "etcd", target: { kind: "tcp", host, port: metricsPort }, tls: null };
}

/** A request to the JSON gateway. */
export function gateway(login: HttpLogin, path: string, body: Readonly<Record<string, unknown>> = {}): HttpCall {
  return { kind: "http", login, method: "POST", path, body: JSON.stringify(body) };
}
