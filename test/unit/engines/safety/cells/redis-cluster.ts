import { answerLookups, combine, hang, replaceIn, setMinReplicas } from "../../redis/support";
import type { Cells } from "../rules";

/** The cluster was recorded too soon after its creation for a failover. */
const settle = replaceIn(/ replicas$/, /age=\d+/, "age=600");

export const cells: Cells = {
  blockedFailover: {
    recording: "healthy",
    cause: "redis-cluster/too-few-replicas",
    action: "failover",
    target: "r5",
    alter: settle,
    alterMembers: setMinReplicas(2),
  },
  otherCluster: {
    recording: "replica-killed",
    cause: "redis-cluster/other-node",
    action: "start-node",
    target: "r5",
    lookUp: answerLookups(["data", `node ${"a".repeat(40)} -`]),
  },
  proofOfDeath: { recording: "refused", cause: "redis-cluster/not-proven-stopped", action: "takeover", target: "r4" },
  loss: {
    recording: "replica-stale",
    cause: "redis-cluster/warning.old-copy",
    action: "forced-failover",
    target: "r5",
  },
  successorDiffers: {
    recording: "healthy",
    cause: "redis-cluster/differs.setting",
    action: "failover",
    target: "r5",
    alter: combine(settle, replaceIn(/r5 info/, "maxmemory:0", "maxmemory:99000000")),
  },
  rightfulLeader: "Redis Cluster demotes the master with the lower epoch itself, so Evenkeel fences no running master.",
  twoLeaders: { recording: "split-view", cause: "redis-cluster/SplitView" },
  startChecked: { recording: "healthy", cause: "control/configuration-invalid", action: "restart-node", target: "r5" },
  emptyStart: [
    { recording: "master-killed", cause: "redis-cluster/would-wipe", action: "start-node", target: "r1" },
    {
      recording: "master-killed",
      cause: "redis-cluster/would-wipe",
      action: "start-node",
      target: "r1",
      lookUp: answerLookups(["data", "snapshot 0"], " --appendonly yes"),
    },
  ],
  wrongRole: "A restarted master waits before it serves, and the other nodes demote it in that time.",
  hungServer: { recording: "replica-killed", action: "restart-node", target: "r5", alterMembers: hang("r5") },
  independentReplicas: "The other replicas follow the new master by themselves.",
  rollingRestart: {
    recording: "healthy",
    cause: "redis-cluster/too-few-replicas",
    action: "rolling-restart",
    target: "all",
    alter: settle,
    alterMembers: setMinReplicas(2),
  },
  clientsServed: [
    { recording: "writes-refused", cause: "redis-cluster/WritesRefused" },
    { recording: "script-runs", cause: "redis-cluster/ScriptRuns" },
  ],
};
