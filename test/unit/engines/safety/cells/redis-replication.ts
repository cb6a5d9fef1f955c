import { answerLookups, hang, replaceIn, setMinReplicas } from "../../redis/support";
import type { Cells } from "../rules";

export const cells: Cells = {
  blockedFailover: [
    {
      recording: "healthy",
      cause: "redis-replication/too-few-replicas",
      action: "switchover",
      target: "g2",
      alterMembers: setMinReplicas(3),
    },
    { recording: "risky-settings", cause: "redis-replication/priority-zero", action: "switchover", target: "g3" },
  ],
  otherCluster: {
    recording: "replica-astray",
    cause: "redis-replication/copies-other",
    action: "switchover",
    target: "g1",
  },
  proofOfDeath: {
    recording: "one-node-silent",
    cause: "redis-replication/source-alive",
    action: "failover",
    target: "g2",
  },
  loss: [
    {
      recording: "leader-killed",
      cause: "redis-replication/warning.rivals",
      action: "failover",
      target: "g2",
      alter: replaceIn(/g3 info/, /slave_repl_offset:(.*)slave_priority:100/, "slave_repl_offset:9$1slave_priority:0"),
    },
    {
      recording: "leader-killed",
      cause: "redis-replication/warning.unreplicated-snapshot",
      action: "failover",
      target: "g2",
      alter: replaceIn(/g1 config/, "data\n", `data\nsnapshot 0\noffset ${"c2ffffff00".padEnd(32, "0")}\n`),
    },
  ],
  successorDiffers: {
    recording: "healthy",
    cause: "redis-replication/differs.setting",
    action: "switchover",
    target: "g2",
    alter: replaceIn(/g1 info/, "aof_enabled:0", "aof_enabled:1"),
  },
  rightfulLeader: {
    recording: "split-view",
    cause: "redis-replication/warning.may-be-rightful",
    action: "fence",
    target: "g2",
  },
  twoLeaders: { recording: "split-view", cause: "redis-replication/SeveralMasters" },
  startChecked: {
    recording: "healthy",
    cause: "control/configuration-invalid",
    action: "restart-server",
    target: "g2",
  },
  emptyStart: [
    { recording: "leader-killed", cause: "redis-replication/would-wipe", action: "start-server", target: "g1" },
    {
      recording: "leader-killed",
      cause: "safety/start.unmounted",
      action: "start-server",
      target: "g1",
      lookUp: answerLookups(["unmounted /var/lib/redis"]),
    },
    {
      recording: "old-master-stopped",
      cause: "redis-replication/would-be-wiped",
      action: "start-server",
      target: "g1",
      alter: replaceIn(/ info/, /keys=\d+/, "keys=0"),
      lookUp: answerLookups(["data", "snapshot 86400"]),
    },
  ],
  wrongRole: {
    recording: "old-master-stopped",
    cause: "redis-replication/holds.master",
    action: "rejoin",
    target: "g1",
  },
  hungServer: { recording: "old-master-stopped", action: "restart-server", target: "g1", alterMembers: hang("g1") },
  independentReplicas: [
    { recording: "leader-killed", cause: "redis-replication/step.repoint", action: "failover", target: "g2" },
    { recording: "healthy", cause: "redis-replication/step.repoint", action: "switchover", target: "g2" },
  ],
  rollingRestart: {
    recording: "healthy",
    cause: "redis-replication/rolling-unsaved",
    action: "rolling-restart",
    target: "all",
    alter: replaceIn(/^g1 /, /^writable .*/m, ""),
  },
  clientsServed: {
    recording: "healthy",
    cause: "redis-replication/PersistenceFails",
    alter: replaceIn(/g1 info/, "rdb_last_bgsave_status:ok", "rdb_last_bgsave_status:err"),
  },
};
