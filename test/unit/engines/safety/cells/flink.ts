import type { Cells } from "../rules";

const [leader, standby] = ["f1:jobmanager", "f2:jobmanager"];
const restart = { recording: "healthy", action: "restart-daemon", target: leader };
const noData = "The jobs and their state are in ZooKeeper and the shared storage, of which no process holds a copy.";

const withStorage = (member, files) => (members) =>
  members.map((one) => {
    if (one.memberConfig.member !== member) return one;
    const value = { exists: true, jobGraphs: [], emptyResults: [], ...files };
    return { ...one, readings: { ...one.readings, recoveryFiles: { ...one.readings.configuration, value } } };
  });

export const cells: Cells = {
  blockedFailover: [
    { ...restart, alterMembers: withStorage(leader, {}), cause: "flink/storage.graph-missing" },
    {
      ...restart,
      alterMembers: withStorage(leader, { emptyResults: ["1_DIRTY.json"] }),
      cause: "flink/storage.empty-result",
    },
    { ...restart, alterMembers: withStorage(standby, { exists: false }), cause: "flink/storage.not-shared" },
  ],
  otherCluster: noData,
  proofOfDeath: { ...restart, recording: "one-node-silent", cause: "flink/not-read" },
  loss: {
    ...restart,
    // The configuration file no longer has any high availability option.
    lookUp: (_node, { ask, parse }) =>
      ask.command?.argv[2].includes("config.yaml") ? { kind: "value", value: parse("read\n") } : null,
    cause: "flink/high-availability-edited",
  },
  successorDiffers: {
    ...restart,
    alter: (raw, _probe, member) => (member === standby ? raw.replace("flink/savepoints", "other") : raw),
    cause: "flink/option-differs",
  },
  rightfulLeader: "ZooKeeper fences a replaced JobManager; Evenkeel fences none.",
  twoLeaders: "The leader is read from one znode, which names only one JobManager.",
  startChecked: { ...restart, cause: "flink/configuration-rejected" },
  emptyStart: noData,
  wrongRole: "A JobManager gets its role from the election, not from how it is started.",
  hungServer: { ...restart, recording: "leader-hung", target: "f2:jobmanager" },
  independentReplicas: "TaskManagers find the new leader by themselves.",
  rollingRestart:
    "Processes are restarted singly, because each turn would restart the jobs and use up their restart limits.",
  clientsServed: { recording: "restart-loop", cause: "flink/RestartLoop" },
};
