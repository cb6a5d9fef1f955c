import type { HadoopLogin, HttpLogin } from "../../probe/probe";
import type { SettingFields, Site } from "../engine";
import { tlsOf, tlsSettings } from "../shared/tls";

/** The kinds of daemons that HDFS consists of, by the main class of each. */
export const mainClasses = {
  namenode: "org.apache.hadoop.hdfs.server.namenode.NameNode",
  zkfc: "org.apache.hadoop.hdfs.tools.DFSZKFailoverController",
  journalnode: "org.apache.hadoop.hdfs.qjournal.server.JournalNode",
  datanode: "org.apache.hadoop.hdfs.server.datanode.DataNode",
  secondarynamenode: "org.apache.hadoop.hdfs.server.namenode.SecondaryNameNode",
} as const;
export type DaemonKind = keyof typeof mainClasses;

/** What people call them. */
export const serviceNames: Readonly<Record<DaemonKind, string>> = {
  namenode: "NameNode",
  zkfc: "ZKFC",
  journalnode: "JournalNode",
  datanode: "DataNode",
  secondarynamenode: "SecondaryNameNode",
};

/** What is known of one daemon; discovery fills it in. */
export const hdfsSettings = {
  /** `namenode`, `zkfc`, `journalnode`, `datanode` or `secondarynamenode`. */
  kind: { kind: "text", default: null },
  /** Where it listens, as seen from its own host: a NameNode only at the address that its configuration names. */
  host: { kind: "text", default: "127.0.0.1" },
  /** Of Hadoop's own protocol. */
  port: { kind: "number", default: null },
  /** Of its web server; 0 for a failover controller, which has none. */
  httpPort: { kind: "number", default: 0 },
  ...tlsSettings,
  /** The address that the others know it by, as `n1:8020`. */
  name: { kind: "text", default: "" },
  /** Of a NameNode and its failover controller, the id in the configuration, as `nn1`. */
  nameNodeId: { kind: "text", default: "" },
  nameservice: { kind: "text", default: "" },
  /** Where the transactions are kept, as `n1:8485,n2:8485,n3:8485`; empty where there is no shared journal. */
  journalNodes: { kind: "text", default: "" },
  /** What the JournalNodes call the journal of this file system; empty where that is the nameservice. */
  journal: { kind: "text", default: "" },
  /** With federation, the NameNodes of the other nameservices, which share the DataNodes. */
  otherNameNodes: { kind: "text", default: "" },
  /** Replicas of a block where its file asks for no other number. */
  replication: { kind: "number", default: 3 },
  /** The cluster wants Kerberos tickets. */
  kerberos: { kind: "flag", default: false },
  /** Of ZooKeeper, which failover controllers are connected to. */
  zooKeeperPort: { kind: "number", default: 2181 },
  /** Its servers, as `z1:2181,z2:2181,z3:2181`; empty where they are not to be asked. */
  zooKeepers: { kind: "text", default: "" },
  /** The znode below which the failover controllers elect. */
  electionPath: { kind: "text", default: "/hadoop-ha" },
  /** The files with which `sshfence` logs in. */
  fencingKeys: { kind: "text", default: "" },
  /** A DataNode that was silent for so long is declared dead. */
  deadAfterMs: { kind: "number", default: 630_000 },
  configurationDirectory: { kind: "text", default: "" },
  /** Where the DataNodes stand that are to be emptied; empty where none is configured, or it is no list of lines. */
  excludeFile: { kind: "text", default: "" },
  /** Of a NameNode, where it keeps the names of all files, as `/data/1/name,/data/2/name`. */
  nameDirectories: { kind: "text", default: "" },
  /** A NameNode with less free space enters safe mode. */
  reservedBytes: { kind: "number", default: 104_857_600 },
  /** Of a DataNode, where it stores blocks. */
  dataDirectories: { kind: "text", default: "" },
  /** The command line of HDFS, as `/usr/bin/hdfs`. */
  tool: { kind: "text", default: "" },
  account: { kind: "text", default: "hdfs" },
  /** What starts and stops it, such as `systemd:hadoop-hdfs-namenode.service`. */
  control: { kind: "text", default: "" },
  logFile: { kind: "text", default: "" },
} as const satisfies SettingFields;

export type HdfsSite = Site<typeof hdfsSettings>;

export function kindOf({ settings: { kind } }: HdfsSite): DaemonKind {
  return kind === "namenode" || kind === "zkfc" || kind === "journalnode" || kind === "secondarynamenode"
    ? kind
    : "datanode";
}

export function journalOf({ settings: { journal, nameservice } }: HdfsSite): string {
  return journal === "" ? nameservice : journal;
}

export function webLogin(site: HdfsSite): HttpLogin {
  const { host, httpPort, port } = site.settings;
  return {
    service: serviceNames[kindOf(site)],
    target: { kind: "tcp", host, port: httpPort === 0 ? port : httpPort },
    tls: tlsOf(site.settings),
  };
}

export function rpcLogin(site: HdfsSite): HadoopLogin {
  const { host, port, account } = site.settings;
  return { service: serviceNames[kindOf(site)], target: { kind: "tcp", host, port }, user: account };
}
