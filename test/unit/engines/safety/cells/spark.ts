import type { Cells } from "../rules";

const [active, standby] = ["sp2:master", "sp1:master"];
const failover = { recording: "healthy", action: "failover", target: active };
const replaceIn = (who: string, which: string, from: string | RegExp, to: string) => (raw, probe, member) =>
  member === who && probe === which ? raw.replace(from, to) : raw;
const singleMaster = { recording: "healthy-by-hand", action: "restart-daemon", target: "sp1:master" };

export const cells: Cells = {
  blockedFailover: {
    ...failover,
    alter: replaceIn(standby, "store", /"_c_[^"]+",/g, ""),
    cause: "spark/not-in-election",
  },
  otherCluster: [
    {
      ...failover,
      alter: replaceIn(standby, "configuration", "complete", "file spark.deploy.zookeeper.dir /other\ncomplete"),
      cause: "spark/no-common-election",
    },
    { recording: "standby-stopped", action: "restart-daemon", target: standby, cause: "spark/no-common-election" },
  ],
  proofOfDeath: { recording: "one-node-silent", action: "restart-daemon", target: standby, cause: "spark/not-read" },
  loss: [
    { ...singleMaster, alter: (raw) => raw.replaceAll("FILESYSTEM", "NONE"), cause: "spark/warning.not-stored" },
    // The recovery mode was set after the master started, so the directory is empty.
    {
      ...singleMaster,
      lookUp: (_node, { parse }) => ({ kind: "value", value: parse("listed\n") }),
      cause: "spark/warning.not-stored",
    },
  ],
  successorDiffers: {
    ...failover,
    alter: replaceIn(standby, "configuration", "timeout 30", "timeout 5"),
    cause: "spark/option-differs",
  },
  rightfulLeader: {
    recording: "split-view",
    action: "restart-daemon",
    target: active,
    cause: "spark/no-common-election",
  },
  twoLeaders: { recording: "split-view", cause: "spark/TwoActiveMasters" },
  startChecked: { ...failover, cause: "control/configuration-invalid" },
  emptyStart: "The applications are in the state store, of which no daemon holds a copy.",
  wrongRole: { ...failover, cause: "spark/holds.several-active" },
  hungServer: { recording: "leader-hung", action: "restart-daemon", target: "sp1:master" },
  independentReplicas: "A new master contacts the workers automatically.",
  rollingRestart: {
    ...failover,
    action: "rolling-restart",
    target: "all",
    alter: replaceIn("sp3:worker", "configuration", /,sp2:7077/g, ""),
    cause: "spark/would-not-register",
  },
  clientsServed: { recording: "application-faults", cause: "spark/ApplicationDoesNotFit" },
};
