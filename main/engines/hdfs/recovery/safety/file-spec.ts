import type { StartFileSpec } from "../../../shared/hadoop/start-files/probes";
import { getDaemonKind, type HdfsDaemonKind, type HdfsMemberConfig } from "../../settings";

const keytabSettings: Readonly<Record<HdfsDaemonKind, string>> = {
  namenode: "dfs.namenode.keytab.file",
  zkfc: "dfs.namenode.keytab.file",
  journalnode: "dfs.journalnode.keytab.file",
  datanode: "dfs.datanode.keytab.file",
  secondarynamenode: "dfs.secondary.namenode.keytab.file",
};

const integers: Partial<Record<HdfsDaemonKind, readonly string[]>> = {
  namenode: ["dfs.replication", "dfs.namenode.handler.count", "dfs.namenode.heartbeat.recheck-interval"],
  zkfc: ["ha.zookeeper.session-timeout.ms"],
  datanode: [
    "dfs.datanode.handler.count",
    "dfs.datanode.max.transfer.threads",
    "dfs.datanode.failed.volumes.tolerated",
  ],
};

const patterns: Partial<Record<HdfsDaemonKind, readonly string[]>> = {
  namenode: [
    "dfs.namenode.name.dir*",
    "dfs.name.dir",
    "dfs.hosts",
    "dfs.hosts.exclude",
    "dfs.permissions.enabled",
    "dfs.permissions.superusergroup",
    "dfs.namenode.acls.enabled",
    "hadoop.proxyuser.*",
  ],
  journalnode: ["dfs.journalnode.edits.dir*"],
  datanode: ["dfs.datanode.data.dir", "dfs.data.dir"],
};

/** Lists a setting's names for one NameNode, for its nameservice and for all, in the order in which Hadoop tries them. */
export function listSettingNames({ settings }: HdfsMemberConfig, name: string): readonly string[] {
  return [`${name}.${settings.nameservice}.${settings.nameNodeId}`, `${name}.${settings.nameservice}`, name];
}

export function getHdfsFileSpec(memberConfig: HdfsMemberConfig): StartFileSpec {
  const kind = getDaemonKind(memberConfig);
  const { nameservice, nameNodeId } = memberConfig.settings;
  return {
    engine: "hdfs",
    patterns: patterns[kind] ?? [],
    required: nameNodeId === "" ? [] : [`dfs.ha.namenodes.${nameservice}`],
    integers: integers[kind] ?? [],
    keytabSettings: listSettingNames(memberConfig, keytabSettings[kind]),
    listOwnFiles: ({ setting }) => [
      { role: "include", path: setting("dfs.hosts") ?? "" },
      { role: "exclude", path: setting("dfs.hosts.exclude") ?? "" },
    ],
  };
}
