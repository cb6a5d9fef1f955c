import type { HadoopLogin, HttpLogin } from "../../probe/probe";
import type { SettingFields, Site } from "../engine";
import { tlsOf, tlsSettings } from "../shared/tls";

/** The kinds of daemons that YARN consists of, by the main class of each. */
export const mainClasses = {
  resourcemanager: "org.apache.hadoop.yarn.server.resourcemanager.ResourceManager",
  nodemanager: "org.apache.hadoop.yarn.server.nodemanager.NodeManager",
} as const;
export type DaemonKind = keyof typeof mainClasses;

/** What people call them. */
export const serviceNames: Readonly<Record<DaemonKind, string>> = {
  resourcemanager: "ResourceManager",
  nodemanager: "NodeManager",
};

/** What is known of one daemon; discovery fills it in. */
export const yarnSettings = {
  /** `resourcemanager` or `nodemanager`. */
  kind: { kind: "text", default: null },
  /** Where it listens, as seen from its own host: a ResourceManager only at the address that its configuration names. */
  host: { kind: "text", default: "127.0.0.1" },
  /** Of a ResourceManager the one for administrators, of a NodeManager the one of its containers, which may be another after each start. */
  port: { kind: "number", default: null },
  httpPort: { kind: "number", default: null },
  ...tlsSettings,
  /** The address that the others know it by: of its web server, as `y1:8042`. */
  name: { kind: "text", default: "" },
  clusterId: { kind: "text", default: "" },
  /** The web servers of all ResourceManagers, as `y1:8088,y2:8088`. */
  resourceManagers: { kind: "text", default: "" },
  /** Where ResourceManagers take heartbeats. */
  trackerPort: { kind: "number", default: 8031 },
  /** Of ZooKeeper, where ResourceManagers elect the active one. */
  zooKeeperPort: { kind: "number", default: 2181 },
  /** Containers of a NodeManager live on while it restarts. */
  keepsContainers: { kind: "flag", default: false },
  /** The cluster wants Kerberos tickets. */
  kerberos: { kind: "flag", default: false },
  configurationDirectory: { kind: "text", default: "" },
  /** Where the NodeManagers stand that are to be emptied; empty where none is configured. */
  excludeFile: { kind: "text", default: "" },
  /** The command line of YARN, as `/usr/bin/yarn`. */
  tool: { kind: "text", default: "" },
  account: { kind: "text", default: "yarn" },
  /** What starts and stops it, such as `systemd:hadoop-yarn-nodemanager.service`. */
  control: { kind: "text", default: "" },
  logFile: { kind: "text", default: "" },
} as const satisfies SettingFields;

export type YarnSite = Site<typeof yarnSettings>;

export function kindOf({ settings: { kind } }: YarnSite): DaemonKind {
  return kind === "resourcemanager" ? kind : "nodemanager";
}

export function webLogin(site: YarnSite): HttpLogin {
  const { host, httpPort } = site.settings;
  return {
    service: serviceNames[kindOf(site)],
    target: { kind: "tcp", host, port: httpPort },
    tls: tlsOf(site.settings),
  };
}

export function rpcLogin(site: YarnSite): HadoopLogin {
  const { host, port, account } = site.settings;
  return { service: serviceNames[kindOf(site)], target: { kind: "tcp", host, port }, user: account };
}
