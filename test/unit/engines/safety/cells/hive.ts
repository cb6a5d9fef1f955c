import type { Cells } from "../rules";

const noLeader = "No server leads; any one of each kind can serve.";
const noData = "The data is in HDFS and in the metastore's database, and no server holds a copy.";

export const cells: Cells = {
  blockedFailover: noLeader,
  otherCluster: noData,
  proofOfDeath: {
    recording: "one-node-silent",
    action: "restart-daemon",
    target: "hv2:metastore",
    cause: "hive/not-read",
  },
  loss: noData,
  successorDiffers: noLeader,
  rightfulLeader: noLeader,
  twoLeaders: {
    recording: "healthy",
    alter: (raw, probe, member) => (probe === "request" && member === "hv2:metastore" ? '{"databaseId":"other"}' : raw),
    cause: "hive/DatabasesDiffer",
  },
  startChecked: {
    recording: "healthy",
    action: "restart-daemon",
    target: "hv2:metastore",
    lookUp: (_node, { parse }) => ({
      kind: "value",
      value: parse("invalid 7 nesting /etc/hive/conf/hive-site.xml\nend\n"),
    }),
    cause: "hive/file.malformed",
  },
  emptyStart: noData,
  wrongRole: noLeader,
  hungServer: { recording: "server-hung", action: "restart-daemon", target: "hv2:metastore" },
  independentReplicas: noLeader,
  rollingRestart: { recording: "safe-mode", action: "rolling-restart", target: "all", cause: "hive/not-serving" },
  clientsServed: [
    { recording: "safe-mode", cause: "hive/NoHiveServer" },
    { recording: "database-down", cause: "hive/NoMetastore" },
  ],
};
