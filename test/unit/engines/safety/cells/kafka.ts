import type { Cells } from "../rules";
import { defineHosts, readSample } from "../server-files";

export const [properties, meta] = ["/srv/server.properties", "/srv/kafka/meta.properties"];
export const segment = "/srv/kafka/__cluster_metadata-0/00000000000000000000.log";
export const controllers = ["q1", "q2", "q3"];

export const planStart = defineHosts(
  "restart-server",
  { configFile: properties, dataDirectory: "/srv/kafka", logDirectories: "/srv/kafka" },
  () => ({
    [properties]: "log.dirs=/srv/kafka\n",
    [meta]: "cluster.id=ZXZlbmtlZWwta2Fma2EtMQ\n",
    [segment]: readSample("kafka-metadata.bin"),
    "/srv/kafka/replication-offset-checkpoint": "",
  }),
);

export const cells: Cells = {
  blockedFailover: { recording: "leader-killed", action: "rolling-restart", cause: "kafka/majority-at-risk" },
  otherCluster: {
    ...planStart("k1", { stopped: ["k1"], files: { k1: { [meta]: "cluster.id=other\n" } } }),
    cause: "kafka/directory-of-another",
  },
  proofOfDeath: { recording: "one-node-silent", action: "restart-server", target: "k3", cause: "kafka/not-read" },
  loss: { recording: "last-copy-killed", action: "elect-unclean", target: "*", cause: "kafka/warning.loses" },
  successorDiffers:
    "Topic settings and ACLs are cluster metadata, and Kafka chooses each leader from the in-sync replicas.",
  rightfulLeader: "The controller fences brokers by their epochs; Evenkeel kills only a hung server, on request.",
  twoLeaders: "Followers reject a leader with an old epoch, so it commits nothing.",
  startChecked: {
    ...planStart("k1", { files: { k1: { [properties]: "log.dirs=/srv/kafka\nnode.id=2\n" } } }),
    cause: "safety/start.setting-changed",
  },
  emptyStart: [
    { ...planStart("k1", { recording: "last-copy-killed" }), cause: "kafka/last-copy-emptied" },
    {
      ...planStart("q1", {
        stopped: [...controllers, "k1", "k2", "k3"],
        files: { q1: { [segment]: null }, q2: { [segment]: null } },
      }),
      cause: "safety/start.majority-without-data",
    },
  ],
  wrongRole: "Roles are elected after the start, and a controller that would be its only voter is not started.",
  hungServer: { recording: "member-hung", action: "restart-server", target: "k3" },
  independentReplicas: "The replicas learn their new leader from the controller.",
  rollingRestart: {
    ...planStart("all", { files: { k3: { [meta]: null } } }),
    action: "rolling-restart",
    cause: "kafka/directory-unformatted",
  },
  clientsServed: [
    { recording: "two-brokers-killed", cause: "kafka/PartitionsReadOnly" },
    { recording: "transaction-hanging", cause: "kafka/TransactionHangs" },
    { recording: "directory-failed", cause: "kafka/LogDirectoryFailed" },
  ],
};
