import type { Cells } from "../rules";

const [active, backup] = ["hb1:master", "hb2:master"];
const failover = { recording: "healthy", action: "failover", target: active };
const replaceIn = (who: string, which: string, from: string | RegExp, to: string) => (raw, probe, member) =>
  member === who && probe === which ? raw.replace(from, to) : raw;
const withSiteFile =
  (output: string) =>
  (_node, { parse }) => ({ kind: "value", value: parse(`${output}\nend\n`) });

export const cells: Cells = {
  blockedFailover: {
    ...failover,
    alter: replaceIn(backup, "site", "hb1:8020", "hb1:9000"),
    cause: "hbase/other-cluster",
  },
  otherCluster: {
    recording: "server-stopped",
    action: "restart-daemon",
    target: "hb2:regionserver",
    lookUp: withSiteFile('<property name="hbase.rootdir" value="hdfs://other/hbase"/>'),
    cause: "hbase/other-cluster",
  },
  proofOfDeath: [
    { recording: "one-node-silent", action: "restart-daemon", target: "hb3:regionserver", cause: "hbase/not-read" },
    {
      recording: "healthy",
      action: "recover-unknown-servers",
      target: "all",
      alter: (raw, probe) =>
        probe === "status" ? raw.replace(/"live":(\[.*?\])(.*)"unknown":\[\]/, '"live":[]$2"unknown":$1') : raw,
      cause: "hbase/may-still-serve",
    },
  ],
  loss: {
    recording: "unknown-servers",
    action: "recover-unknown-servers",
    target: "all",
    cause: "hbase/warning.logs-may-be-gone",
  },
  successorDiffers: "A Master loads all of its state from HDFS and ZooKeeper.",
  rightfulLeader: "ZooKeeper holds the election, and a Master that loses its session aborts.",
  twoLeaders: {
    recording: "healthy",
    alterMembers: (members) =>
      members.map((one) => (one.memberConfig.member === backup ? { ...one, readings: members[0].readings } : one)),
    cause: "hbase/TwoActiveMasters",
  },
  startChecked: {
    ...failover,
    lookUp: withSiteFile("invalid 7 nesting /etc/hbase/conf/hbase-site.xml"),
    cause: "hbase/file.malformed",
  },
  emptyStart: "The data is in HDFS, and no daemon holds a copy.",
  wrongRole: "A Master becomes active only by winning the election in ZooKeeper.",
  hungServer: { recording: "server-hung", action: "restart-daemon", target: "hb2:regionserver" },
  independentReplicas: "The RegionServers find a new Master through ZooKeeper.",
  rollingRestart: {
    recording: "regions-closed",
    action: "rolling-restart",
    target: "all",
    cause: "hbase/not-all-open",
  },
  clientsServed: [
    { recording: "regions-closed", cause: "hbase/RegionsClosed" },
    { recording: "server-hung", cause: "hbase/RegionsRecovering" },
  ],
};
