import type { Cells } from "../rules";
import { defineHosts, readSample } from "../server-files";

export const all = ["z1", "z2", "z3"];
export const zooCfg = "tickTime=2000\ndataDir=/srv/data\ndataLogDir=/srv/log\n";
export const [log, snapshot, epoch] = [
  "/srv/log/version-2/log.100000001",
  "/srv/data/version-2/snapshot.0",
  "/srv/data/version-2/currentEpoch",
];
export const emptied = { [log]: null, [snapshot]: null, [epoch]: null };
export const restored = { [log]: readSample("zookeeper-older.bin") };
const foreign = { [log]: shiftTimes(readSample("zookeeper.bin")) };

/** Another ensemble uses the same zxids, at other times. */
function shiftTimes(file: Buffer): Buffer {
  for (let at = 16; file.readUInt32BE(at + 8) > 0; at += file.readUInt32BE(at + 8) + 13)
    file.writeBigUInt64BE(file.readBigUInt64BE(at + 32) + 1_000n, at + 32);
  return file;
}

export const planStart = defineHosts(
  "restart-server",
  { configFile: "/srv/zoo.cfg", dataDirectory: "/srv/data", dataLogDirectory: "/srv/log" },
  (node) => ({
    "/srv/zoo.cfg": zooCfg,
    "/srv/data/myid": node.slice(1),
    [log]: readSample("zookeeper.bin"),
    [snapshot]: "ZKSN",
    [epoch]: "1",
  }),
);

/** Makes the members report that they wait for a quorum. */
export const makeWait =
  (...members: readonly string[]) =>
  (raw: string, probe: string, member: string) =>
    members.includes(member) && ["mntr", "srvr", "monitor"].includes(probe)
      ? "This ZooKeeper instance is not currently serving requests"
      : raw;

const digestDiffers = {
  recording: "healthy",
  alter: (raw, _probe, member) => (member === "z1" ? raw.replace(/(digest_mismatches_count\t)0/, "$13") : raw),
  action: "rolling-restart",
  target: "all",
  cause: "zookeeper/digest-differs",
};

export const cells: Cells = {
  blockedFailover: { recording: "leader-killed", action: "move-leadership", cause: "zookeeper/majority-at-risk" },
  otherCluster: [
    planStart("z1", { stopped: ["z1"], files: { z1: foreign } }),
    planStart("z1", { stopped: all, files: { z1: foreign } }),
    planStart("z1", { stopped: ["z1"], files: { z2: foreign, z3: foreign } }),
  ].map((one) => ({ ...one, cause: "safety/start.other-history" })),
  proofOfDeath: {
    recording: "one-node-silent",
    action: "resync-server",
    target: "z2",
    cause: "zookeeper/not-read",
  },
  loss: [
    digestDiffers,
    {
      ...planStart("z1", { stopped: all.slice(0, 2), files: { z1: emptied, z3: emptied, z2: emptied } }),
      alter: makeWait("z3"),
      cause: "safety/start.all-empty",
    },
  ],
  successorDiffers: digestDiffers,
  rightfulLeader: "A leader without a quorum steps down automatically, so Evenkeel fences none.",
  twoLeaders: [
    { recording: "split-view", cause: "zookeeper/TwoLeaders" },
    { recording: "serves-alone", cause: "zookeeper/ServesAlone" },
  ],
  startChecked: {
    ...planStart("z1", { files: { z1: { "/srv/data/myid": null } } }),
    cause: "safety/start.file-missing",
  },
  emptyStart: [emptied, restored, { [log]: null }].map((damage) => ({
    ...planStart("z2", { stopped: ["z2", "z3"], files: { z1: damage, z2: damage } }),
    alter: makeWait("z1"),
    cause: "safety/start.majority-without-data",
  })),
  wrongRole: { recording: "healthy", action: "restart-server", target: "z1", cause: "zookeeper/holds.standing" },
  hungServer: { recording: "leader-hung", action: "restart-server", target: "z3" },
  independentReplicas: "The followers find a new leader by themselves.",
  rollingRestart: {
    ...planStart("all", { files: { z3: { "/srv/zoo.cfg": `${zooCfg}syncLimit=5 # ticks\n` } } }),
    action: "rolling-restart",
    cause: "safety/start.setting-invalid",
  },
  clientsServed: [
    { recording: "quorum-lost", cause: "zookeeper/QuorumLost" },
    {
      recording: "healthy",
      alter: (raw) => raw.replace(/(large_requests_rejected\t)0/, "$14"),
      cause: "zookeeper/RequestsRejected",
    },
  ],
};
