import type { Cells } from "../rules";
import { defineHosts } from "../server-files";

export const [file, joined] = ["/srv/conf/cassandra.yaml", "/srv/data/system_auth/roles"];
export const yaml = `cluster_name: lab
partitioner: org.apache.cassandra.dht.Murmur3Partitioner
endpoint_snitch: SimpleSnitch
commitlog_sync: batch
seed_provider: []
data_file_directories: [/srv/data]
`;

export const planStart = defineHosts("restart-node", { configFile: file, dataDirectory: "/srv/data" }, () => ({
  [file]: yaml,
  [joined]: "",
}));

const noLeader = "Cassandra has no leader.";

export const cells: Cells = {
  blockedFailover: noLeader,
  otherCluster: {
    ...planStart("cs3", { files: { cs3: { [file]: yaml.replace("lab", "other") } } }),
    cause: "safety/start.setting-changed",
  },
  proofOfDeath: {
    recording: "node-hung",
    action: "remove-node",
    target: "cs2",
    cause: "cassandra/not-proven-down",
  },
  loss: {
    recording: "node-killed",
    alter: (raw) => raw.replace('"dc1": "3"', '"dc1": "1"'),
    action: "remove-node",
    target: "cs3",
    cause: "cassandra/warning.rows-lost",
  },
  successorDiffers: noLeader,
  rightfulLeader: noLeader,
  twoLeaders: noLeader,
  startChecked: {
    ...planStart("cs3", {
      files: { cs3: { "/srv/conf/cassandra-env.sh": 'JVM_OPTS="$JVM_OPTS -Dcassandra.replace_address=10.0.0.9"\n' } },
    }),
    cause: "cassandra/replace-address-left",
  },
  emptyStart: [["cs3"], ["cs1", "cs2", "cs3"]].map((stopped) => ({
    ...planStart("cs3", { stopped, files: { cs3: { [joined]: null } } }),
    cause: "cassandra/empty-needs-replacement",
  })),
  wrongRole: "All nodes have the same role.",
  hungServer: { recording: "node-hung", action: "restart-node", target: "cs2" },
  independentReplicas: noLeader,
  rollingRestart: {
    ...planStart("QUORUM", { files: { cs3: { [file]: `${yaml} num_tokens: 2\n` } } }),
    action: "rolling-restart",
    cause: "safety/start.file-invalid",
  },
  clientsServed: [
    { recording: "gossip-stopped", cause: "cassandra/GossipStopped" },
    { recording: "rows-refused", cause: "cassandra/RowsRefused" },
  ],
};
