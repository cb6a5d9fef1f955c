import { addKeys, answerLookups, hang, replaceIn, setMinReplicas } from "../../redis/support";
import type { Cells } from "../rules";

export const cells: Cells = {
  blockedFailover: [
    {
      recording: "healthy",
      cause: "redis-sentinel/warning.writes-will-fail",
      action: "failover",
      target: "s1:6379",
      alterMembers: setMinReplicas(3),
    },
    {
      recording: "healthy-acl",
      cause: "redis-sentinel/commands-renamed",
      action: "failover",
      target: "a1:6379",
      alter: replaceIn(/missingCommands/, '"config"', "null"),
    },
    {
      recording: "healthy-acl",
      cause: "redis-sentinel/commands-denied",
      action: "failover",
      target: "a1:6379",
      alter: replaceIn(/a2:6379 users/, "+slaveof", "+replicaof"),
    },
    {
      recording: "healthy-acl",
      cause: "redis-sentinel/local-clients-only",
      action: "failover",
      target: "a1:6379",
      alter: replaceIn(/a[23]:6379 runningSettings/, "* -::*", "127.0.0.1 -::1"),
    },
  ],
  otherCluster: "Redis data has no identity, and the sentinels repoint a replica of another master.",
  proofOfDeath: {
    recording: "master-unseen",
    cause: "redis-sentinel/not-proven-stopped",
    action: "failover-after-loss",
    target: "s1:6379",
  },
  loss: {
    recording: "healthy",
    cause: "redis-sentinel/warning.unsent-lost",
    action: "failover",
    target: "s1:6379",
    alter: replaceIn(/info/, "redis_version:7.0.15", "redis_version:6.0.16"),
  },
  successorDiffers: [
    {
      recording: "healthy-acl",
      cause: "redis-sentinel/differs.users",
      action: "failover",
      target: "a1:6379",
      alter: replaceIn(/a2:6379 users/, "user app on", "user app off"),
    },
    {
      recording: "healthy-acl",
      cause: "redis-sentinel/renames-unchecked",
      action: "failover",
      target: "a1:6379",
      alter: replaceIn(/missingCommands/, '"config"', "null"),
      alterMembers: (members) =>
        members.map((one) => ({
          ...one,
          readings: {
            ...one.readings,
            sentinelConfig: {
              ...one.readings.sentinelConfig,
              kind: "failed",
              reason: { code: "redis-sentinel/config-unreadable", facts: {} },
            },
          },
        })),
    },
  ],
  rightfulLeader: {
    recording: "master-outvoted",
    cause: "redis-sentinel/not-outvoted",
    action: "fence-master",
    target: "s3:6379",
  },
  twoLeaders: { recording: "split-view", cause: "redis-sentinel/SplitView" },
  startChecked: [
    { recording: "healthy", cause: "control/configuration-invalid", action: "restart-member", target: "s2" },
    {
      recording: "healthy-acl",
      cause: "redis-sentinel/next-start.access",
      action: "restart-member",
      target: "a2:6379",
      lookUp: answerLookups(["data"]),
    },
  ],
  emptyStart: [
    {
      recording: "master-killed",
      cause: "redis-sentinel/would-wipe",
      action: "start-member",
      target: "s1:6379",
      alter: addKeys,
    },
    {
      recording: "master-killed",
      cause: "redis-sentinel/would-wipe",
      action: "start-member",
      target: "s1:6379",
      alter: addKeys,
      lookUp: answerLookups(["data", "snapshot 600"]),
    },
  ],
  wrongRole: {
    recording: "healthy",
    cause: "redis-sentinel/holds.outvoted",
    action: "restart-member",
    target: "s2:6379",
    lookUp: answerLookups(["set replicaof s1 6379"]),
  },
  hungServer: {
    recording: "replica-stopped",
    action: "restart-member",
    target: "s1:6379",
    alterMembers: hang("s1:6379"),
  },
  independentReplicas: "The sentinels repoint the replicas.",
  rollingRestart: [
    {
      recording: "healthy",
      cause: "redis-sentinel/down-after-unchangeable",
      action: "rolling-restart",
      target: "all",
      alter: replaceIn(/ sentinels$/, '"flags","sentinel"', '"flags","s_down,sentinel"'),
    },
    {
      recording: "healthy",
      cause: "redis-sentinel/rolling-unsaved",
      action: "rolling-restart",
      target: "all",
      alter: replaceIn(/:6379 info/, /config_file:[^\\]*/, "config_file:"),
    },
    {
      recording: "healthy-acl",
      cause: "redis-sentinel/masterauth-missing",
      action: "rolling-restart",
      target: "all",
      alter: replaceIn(/a1:6379 runningSettings/, /"master-login","[^"]*"/, '"master-login",""'),
    },
    {
      recording: "healthy-acl",
      cause: "redis-sentinel/writable-replica",
      action: "rolling-restart",
      target: "all",
      alter: replaceIn(/a1:6379 runningSettings/, 'read-only","yes', 'read-only","no'),
    },
  ],
  clientsServed: {
    recording: "healthy-acl",
    cause: "redis-sentinel/RemoteClientsRefused",
    alter: replaceIn(/a1:6379 users/, "user default on", "$& nopass"),
  },
};
