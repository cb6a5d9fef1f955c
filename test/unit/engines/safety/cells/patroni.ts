import { alterSettings } from "../../../../support/postgresql-settings";
import type { Cells } from "../rules";

export const cells: Cells = {
  blockedFailover: {
    recording: "no-candidate",
    action: "switchover",
    target: "t2",
    cause: "patroni/tagged-nofailover",
  },
  otherCluster: {
    recording: "no-leader",
    action: "failover",
    target: "t2",
    cause: "patroni/cluster-not-shown",
    alter: (raw, _probe, member) => (member === "t2" ? raw.replace('system_identifier": "', "$&1") : raw),
  },
  proofOfDeath: { recording: "leader-hung", action: "failover", target: "t1", cause: "patroni/somebody-takes-writes" },
  loss: { recording: "no-leader", action: "failover", target: "t1", cause: "patroni/warning.unchecked" },
  successorDiffers: {
    recording: "healthy-with-settings",
    action: "switchover",
    target: "t2",
    cause: "patroni/successor.setting",
    alter: alterSettings({ t2: { fsync: "off" } }),
  },
  rightfulLeader: {
    recording: "split-view",
    action: "fence-old-leader",
    target: "t2",
    cause: "patroni/warning.timeline-unread",
  },
  twoLeaders: { recording: "split-view", cause: "patroni/TwoPrimaries" },
  startChecked: {
    recording: "healthy-with-settings",
    action: "restart-patroni",
    target: "t2",
    cause: "control/configuration-invalid",
  },
  emptyStart: {
    recording: "all-stopped",
    action: "restart-patroni",
    target: "t3",
    cause: "patroni/start-others-first",
  },
  wrongRole: "Patroni takes a server's role from the leader key before it starts the server.",
  hungServer: { recording: "split-view", action: "end-second-primary", target: "t2" },
  independentReplicas: "Each replica's own Patroni repoints it.",
  rollingRestart: {
    recording: "no-candidate",
    action: "rolling-restart-patroni",
    target: "all",
    cause: "patroni/tagged-nofailover",
  },
  clientsServed: { recording: "synchronous-missing", cause: "patroni/SynchronousMissing" },
};
