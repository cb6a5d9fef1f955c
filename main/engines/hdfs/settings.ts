import type { HadoopLogin, HttpLogin } from "../../remote/probe/probe";
import type { SettingFields, MemberConfig } from "../api/member";
import { buildSpnegoOption, getDaemonAccount } from "../shared/hadoop/account";
import { getTlsOptions, tlsSettings } from "../shared/network/tls";

/** The Java main class of each kind of HDFS daemon. */
export const hdfsDaemonMainClasses = {
  namenode: "org.apache.hadoop.hdfs.server.namenode.NameNode",
  zkfc: "org.apache.hadoop.hdfs.tools.DFSZKFailoverController",
  journalnode: "org.apache.hadoop.hdfs.qjournal.server.JournalNode",
  datanode: "org.apache.hadoop.hdfs.server.datanode.DataNode",
  secondarynamenode: "org.apache.hadoop.hdfs.server.namenode.SecondaryNameNode",
} as const;
export type HdfsDaemonKind = keyof typeof hdfsDaemonMainClasses;

/** The display name of each kind of daemon. */
export const hdfsDaemonDisplayNames: Readonly<Record<HdfsDaemonKind, string>> = {
  namenode: "NameNode",
  zkfc: "ZKFC",
  journalnode: "JournalNode",
  datanode: "DataNode",
  secondarynamenode: "SecondaryNameNode",
};

/** The settings of one daemon, filled in by discovery. */
export const hdfsSettings = {
  /** `namenode`, `zkfc`, `journalnode`, `datanode` or `secondarynamenode`. */
  kind: { kind: "text", default: null },
  /** The address to connect to from the daemon's own host. A NameNode listens only on its configured address. */
  host: { kind: "text", default: "127.0.0.1" },
  /** The Hadoop RPC port. */
  port: { kind: "number", default: null },
  /** The web server port; 0 for a failover controller, which has no web server. */
  httpPort: { kind: "number", default: 0 },
  ...tlsSettings,
  /** The address by which other daemons refer to this one, such as `n1:8020`. */
  name: { kind: "text", default: "" },
  /** For a NameNode or its failover controller, the NameNode ID in the configuration, such as `nn1`. */
  nameNodeId: { kind: "text", default: "" },
  nameservice: { kind: "text", default: "" },
  /** The JournalNode addresses, such as `n1:8485,n2:8485,n3:8485`; empty if there is no shared journal. */
  journalNodes: { kind: "text", default: "" },
  /** This file system's journal ID on the JournalNodes; empty if it is the same as the nameservice. */
  journal: { kind: "text", default: "" },
  /** With federation, the NameNodes of the other nameservices, which share the DataNodes. */
  otherNameNodes: { kind: "text", default: "" },
  /** The default replication factor. */
  replication: { kind: "number", default: 3 },
  /** True if the cluster requires Kerberos authentication. */
  kerberos: { kind: "flag", default: false },
  /** A keytab for the web server's SPNEGO login. Discovery leaves it empty, because only the operator may lend one. */
  keytab: { kind: "text", default: "" },
  /** The ZooKeeper client port that the failover controllers connect to. */
  zooKeeperPort: { kind: "number", default: 2181 },
  /** The ZooKeeper servers, such as `z1:2181,z2:2181,z3:2181`. If empty, ZooKeeper is not queried. */
  zooKeepers: { kind: "text", default: "" },
  /** The parent znode of the failover controllers' election. */
  electionPath: { kind: "text", default: "/hadoop-ha" },
  /** The private key files that `sshfence` logs in with. */
  fencingKeys: { kind: "text", default: "" },
  /** The NameNode declares a DataNode dead after this long without a heartbeat. */
  deadAfterMs: { kind: "number", default: 630_000 },
  configurationDirectory: { kind: "text", default: "" },
  /**
   * The file that lists the DataNodes to decommission; empty if none is configured or it is not in the
   * one-host-per-line format.
   */
  excludeFile: { kind: "text", default: "" },
  /** Directories whose quotas are read in any case, such as `/user/etl,/data/logs`. */
  quotaDirectories: { kind: "text", default: "" },
  /** A NameNode's metadata directories, such as `/data/1/name,/data/2/name`. */
  nameDirectories: { kind: "text", default: "" },
  /** A NameNode enters safe mode if its free disk space falls below this value. */
  reservedBytes: { kind: "number", default: 104_857_600 },
  /** A DataNode's block storage directories. */
  dataDirectories: { kind: "text", default: "" },
  /** The path of the `hdfs` command, such as `/usr/bin/hdfs`. */
  tool: { kind: "text", default: "" },
  /** The account that starts and stops the daemon. It is root for a DataNode under jsvc. */
  account: { kind: "text", default: "hdfs" },
  /** For a DataNode under jsvc, the account that it switches to after it has opened its privileged ports. */
  jsvcUser: { kind: "text", default: "" },
  /** The service manager unit that starts and stops the daemon, such as `systemd:hadoop-hdfs-namenode.service`. */
  control: { kind: "text", default: "" },
  logFile: { kind: "text", default: "" },
} as const satisfies SettingFields;

export type HdfsMemberConfig = MemberConfig<typeof hdfsSettings>;

export function getDaemonKind({ settings: { kind } }: HdfsMemberConfig): HdfsDaemonKind {
  return kind === "namenode" || kind === "zkfc" || kind === "journalnode" || kind === "secondarynamenode"
    ? kind
    : "datanode";
}

export function getJournalId({ settings: { journal, nameservice } }: HdfsMemberConfig): string {
  return journal === "" ? nameservice : journal;
}

export function buildHdfsHttpLogin(memberConfig: HdfsMemberConfig): HttpLogin {
  const { host, httpPort, port } = memberConfig.settings;
  return {
    service: hdfsDaemonDisplayNames[getDaemonKind(memberConfig)],
    target: { kind: "tcp", host, port: httpPort === 0 ? port : httpPort },
    tls: getTlsOptions(memberConfig.settings),
    ...buildSpnegoOption(memberConfig.settings),
  };
}

export function buildHdfsRpcLogin(memberConfig: HdfsMemberConfig): HadoopLogin {
  const { host, port } = memberConfig.settings;
  return {
    service: hdfsDaemonDisplayNames[getDaemonKind(memberConfig)],
    target: { kind: "tcp", host, port },
    user: getDaemonAccount(memberConfig.settings),
  };
}
