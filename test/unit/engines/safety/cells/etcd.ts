import type { Cells } from "../rules";
import { defineHosts, readSample } from "../server-files";

export const wal = "/srv/etcd/member/wal/0000000000000000-0000000000000000.wal";
const all = ["e1", "e2", "e3"];

/** Only e3, which wrote the sample, has data. */
export const planStart = defineHosts(
  "restart-member",
  { dataDirectory: "/srv/etcd", configuredBy: "arguments" },
  (node) => (node === "e3" ? { [wal]: readSample("etcd.bin") } : {}),
);

export const cells: Cells = {
  blockedFailover: {
    recording: "healthy",
    alter: (raw) => raw.replaceAll(/^(etcd_network_active_peers.*) 1$/gm, "$1 0"),
    action: "move-leader",
    target: "e2",
    cause: "etcd/reaches-too-few",
  },
  otherCluster: {
    ...planStart("e2", { stopped: ["e2"], files: { e2: { [wal]: readSample("etcd.bin") } } }),
    alter: (raw) => raw.replace(/("cluster_id":")\d\d/, "$110"),
    cause: "safety/start.other-cluster",
  },
  proofOfDeath: { ...planStart("e2", { stopped: ["e2"] }), action: "replace-member", cause: "etcd/link-up" },
  loss: {
    ...planStart("e1", { stopped: ["e1", "e3"], files: { e3: { [wal]: null } } }),
    alter: (raw) => raw.replace('"leader":', '"former":'),
    cause: "safety/start.all-empty",
  },
  successorDiffers: {
    recording: "healthy",
    alter: (raw, _probe, member) =>
      member === "e2" ? raw.replace(/^(etcd_server_quota_backend_bytes) 2/m, "$1 1") : raw,
    action: "move-leader",
    target: "e2",
    cause: "etcd/quota-lower",
  },
  rightfulLeader: "A leader without a quorum steps down automatically, so Evenkeel fences none.",
  twoLeaders: [
    { recording: "split-view", cause: "etcd/TwoLeaders" },
    { recording: "lone-member", cause: "etcd/ClusterIdDiffers" },
  ],
  startChecked: [
    planStart("e3", { args: ["--force-new-cluster", "--name", "e3"] }),
    planStart("e3", {
      args: ["--config-file", "/srv/etcd.yml"],
      files: { e3: { "/srv/etcd.yml": "force-new-cluster: true\n" } },
    }),
  ].map((one) => ({ ...one, cause: "etcd/forces-new-cluster" })),
  emptyStart: [
    { ...planStart("e1", { stopped: all }), cause: "etcd/empty-without-quorum" },
    { ...planStart("e2", { stopped: ["e2"] }), cause: "etcd/empty-needs-replacement" },
  ],
  wrongRole: { recording: "healthy", action: "restart-member", target: "e2", cause: "etcd/holds.standing" },
  hungServer: { recording: "leader-hung", action: "restart-member", target: "e1" },
  independentReplicas: "The followers find a new leader by themselves.",
  rollingRestart: { ...planStart("all", {}), action: "rolling-restart", cause: "etcd/empty-needs-replacement" },
  clientsServed: [
    { recording: "no-space", cause: "etcd/AlarmNoSpace" },
    { recording: "corrupt-alarm", cause: "etcd/AlarmCorrupt" },
    { recording: "member-added-no-majority", cause: "etcd/AddedVoterMissing" },
  ],
};
