import type { HttpLogin, WordCall } from "../../probe/probe";
import type { SettingFields, Site } from "../engine";
import { tlsOf, tlsSettings } from "../shared/tls";

/** What is known of one server; discovery fills it in. */
export const zookeeperSettings = {
  /** Where it listens for clients, as seen from its own host. */
  host: { kind: "text", default: "127.0.0.1" },
  port: { kind: "number", default: 2181 },
  ...tlsSettings,
  /** Where its AdminServer listens; port 0 when it is switched off. */
  adminHost: { kind: "text", default: "127.0.0.1" },
  adminPort: { kind: "number", default: 8080 },
  /** The number in its `myid`; 0 for a standalone server. */
  serverId: { kind: "number", default: 0 },
  /** The address the other servers reach it at. */
  quorumAddress: { kind: "text", default: "" },
  /** The file it was started with; empty when it was given a port and a directory instead. */
  configFile: { kind: "text", default: "" },
  /** The same file as its command line names it, if that is a relative path. */
  configArgument: { kind: "text", default: "" },
  dataDirectory: { kind: "text", default: null },
  dataLogDirectory: { kind: "text", default: "" },
  account: { kind: "text", default: "zookeeper" },
  /** What starts and stops it, such as `systemd:zookeeper.service`. */
  control: { kind: "text", default: "" },
  logFile: { kind: "text", default: "" },
} as const satisfies SettingFields;

export type ZookeeperSite = Site<typeof zookeeperSettings>;

export function wordCall({ settings }: ZookeeperSite, word: string): WordCall {
  const { host, port } = settings;
  const tls = tlsOf(settings);
  return {
    kind: "words",
    service: "ZooKeeper",
    target: { kind: "tcp", host, port },
    ...(tls !== null && { tls }),
    word,
  };
}

/** Null when the AdminServer is switched off. */
export function adminLogin({ settings: { adminHost, adminPort } }: ZookeeperSite): HttpLogin | null {
  if (adminPort === 0) return null;
  return { service: "AdminServer", target: { kind: "tcp", host: adminHost, port: adminPort }, tls: null };
}
