import type { HadoopLogin, HttpLogin } from "../../remote/probe/probe";
import type { SettingFields, MemberConfig } from "../api/member";
import { buildSpnegoOption } from "../shared/hadoop/account";
import { resourceManagerMainClass } from "../shared/hadoop/yarn-layout";
import { getTlsOptions, tlsSettings } from "../shared/network/tls";

/** The Java main class of each kind of YARN daemon. */
export const yarnDaemonMainClasses = {
  resourcemanager: resourceManagerMainClass,
  nodemanager: "org.apache.hadoop.yarn.server.nodemanager.NodeManager",
} as const;
export type YarnDaemonKind = keyof typeof yarnDaemonMainClasses;

/** The display name of each kind of daemon. */
export const yarnDaemonDisplayNames: Readonly<Record<YarnDaemonKind, string>> = {
  resourcemanager: "ResourceManager",
  nodemanager: "NodeManager",
};

/** The settings of one daemon, filled in by discovery. */
export const yarnSettings = {
  /** `resourcemanager` or `nodemanager`. */
  kind: { kind: "text", default: null },
  /** The address to connect to from the daemon's own host. A ResourceManager listens only on its configured address. */
  host: { kind: "text", default: "127.0.0.1" },
  /** A ResourceManager's admin port, or a NodeManager's container manager port, which may change at each start. */
  port: { kind: "number", default: null },
  httpPort: { kind: "number", default: null },
  ...tlsSettings,
  /** The web address by which other daemons refer to this one, such as `y1:8042`. */
  name: { kind: "text", default: "" },
  clusterId: { kind: "text", default: "" },
  /** The web addresses of all ResourceManagers, such as `y1:8088,y2:8088`. */
  resourceManagers: { kind: "text", default: "" },
  /** The resource tracker port, on which ResourceManagers receive heartbeats. */
  trackerPort: { kind: "number", default: 8031 },
  /** The client port of the ZooKeeper ensemble used to elect the active ResourceManager. */
  zooKeeperPort: { kind: "number", default: 2181 },
  /** True if the NodeManager's containers keep running while it restarts. */
  keepsContainers: { kind: "flag", default: false },
  /** True if the cluster requires Kerberos authentication. */
  kerberos: { kind: "flag", default: false },
  /** A keytab for the web server's SPNEGO login. Discovery leaves it empty, because only the operator may lend one. */
  keytab: { kind: "text", default: "" },
  configurationDirectory: { kind: "text", default: "" },
  /** The file that lists the NodeManagers to decommission; empty if none is configured. */
  excludeFile: { kind: "text", default: "" },
  /** The path of the `yarn` command, such as `/usr/bin/yarn`. */
  tool: { kind: "text", default: "" },
  account: { kind: "text", default: "yarn" },
  /** The service manager unit that starts and stops the daemon, such as `systemd:hadoop-yarn-nodemanager.service`. */
  control: { kind: "text", default: "" },
  logFile: { kind: "text", default: "" },
} as const satisfies SettingFields;

export type YarnMemberConfig = MemberConfig<typeof yarnSettings>;

export function getDaemonKind({ settings: { kind } }: YarnMemberConfig): YarnDaemonKind {
  return kind === "resourcemanager" ? kind : "nodemanager";
}

export function buildYarnHttpLogin(memberConfig: YarnMemberConfig): HttpLogin {
  const { host, httpPort } = memberConfig.settings;
  return {
    service: yarnDaemonDisplayNames[getDaemonKind(memberConfig)],
    target: { kind: "tcp", host, port: httpPort },
    tls: getTlsOptions(memberConfig.settings),
    ...buildSpnegoOption(memberConfig.settings),
  };
}

export function buildYarnRpcLogin(memberConfig: YarnMemberConfig): HadoopLogin {
  const { host, port, account } = memberConfig.settings;
  return {
    service: yarnDaemonDisplayNames[getDaemonKind(memberConfig)],
    target: { kind: "tcp", host, port },
    user: account,
  };
}
