import { alterSettings } from "../../../../support/postgresql-settings";
import type { Cells } from "../rules";

export const cells: Cells = {
  blockedFailover: [
    {
      recording: "healthy-with-settings",
      action: "switchover",
      target: "p2",
      cause: "postgresql/successor.read-only",
      alter: alterSettings({ p1: {}, "*": { default_transaction_read_only: "on" } }),
    },
    {
      recording: "healthy-with-settings",
      action: "switchover",
      target: "p2",
      cause: "postgresql/successor.listens-locally",
      alter: alterSettings({ p1: {}, "*": { listen_addresses: "localhost" } }),
    },
  ],
  otherCluster: {
    recording: "primary-killed",
    action: "failover",
    target: "pg-2",
    cause: "postgresql/cluster-not-shown",
    alter: (raw, _probe, member) => (member === "pg-2" ? raw.replace('"system_identifier":"', "$&1") : raw),
  },
  proofOfDeath: {
    recording: "primary-host-gone",
    action: "failover",
    target: "p2",
    cause: "postgresql/primary-not-proven-gone",
  },
  loss: {
    recording: "primary-killed",
    action: "failover",
    target: "pg-2",
    cause: "postgresql/warning.slots-of-others",
    alter: (raw, probe, member) => (probe === "liveness" && member === "pg-1" ? `${raw}\nkeeps elsewhere` : raw),
  },
  successorDiffers: [
    { recording: "successors-differ", action: "switchover", target: "p2", cause: "postgresql/successor.no-archive" },
    {
      recording: "successors-differ",
      action: "switchover",
      target: "p2",
      cause: "postgresql/successor.refuses-clients",
    },
  ],
  rightfulLeader: {
    recording: "two-primaries",
    action: "fence-primary",
    target: "pg-2",
    cause: "postgresql/warning.fences-newer",
  },
  twoLeaders: { recording: "two-primaries", cause: "postgresql/TwoPrimaries" },
  startChecked: [
    {
      recording: "configuration-broken",
      action: "restart-server",
      target: "p2",
      cause: "postgresql/configuration-broken",
    },
    {
      recording: "healthy-with-settings",
      action: "restart-server",
      target: "p1",
      cause: "control/configuration-invalid",
    },
  ],
  emptyStart: [
    { recording: "primary-emptied", action: "start-primary", target: "p1", cause: "safety/start.would-overwrite" },
    {
      recording: "primary-emptied",
      action: "start-primary",
      target: "p1",
      cause: "safety/start.unmounted",
      alter: (raw, probe) => (probe === "dataFiles" ? `${raw}\nunmounted /var/lib/postgresql` : raw),
    },
  ],
  wrongRole: {
    recording: "healthy-with-settings",
    action: "switchover",
    target: "p2",
    cause: "postgresql/holds.primary",
  },
  hungServer: { recording: "server-hung", action: "restart-server", target: "pg-3" },
  independentReplicas: {
    recording: "primary-killed",
    action: "failover",
    target: "pg-2",
    cause: "postgresql/step.pointAt",
  },
  rollingRestart: {
    recording: "configuration-broken",
    action: "rolling-restart",
    target: "all",
    cause: "postgresql/configuration-broken",
  },
  clientsServed: [
    { recording: "lock-queue", cause: "postgresql/QueuedBehindLock" },
    { recording: "starts-read-only", cause: "postgresql/StartsReadOnly" },
  ],
};
