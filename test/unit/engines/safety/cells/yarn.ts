import { yarn } from "../../../../../main/engines/yarn";
import { giveFiles, withQueues } from "../../../../support/hadoop-files";
import type { Cells } from "../rules";

const [active, standby] = ["y1:resourcemanager", "y2:resourcemanager"];
const failover = { recording: "healthy", action: "failover", target: active };
const onStandby = (files) => ({ ...failover, alterMembers: giveFiles(yarn, { [active]: {}, [standby]: files }) });
const overbooked = { ...onStandby(withQueues({ "root.reports.capacity": 60 })), cause: "yarn/queues.sum" };
const noData = "The applications are in the state store, of which no daemon holds a copy.";

export const cells: Cells = {
  blockedFailover: overbooked,
  otherCluster: noData,
  proofOfDeath: { recording: "one-node-silent", action: "restart-daemon", target: active, cause: "yarn/not-read" },
  loss: "A restart or failover that would lose running applications is refused.",
  successorDiffers: { ...onStandby({ "yarn-site.xml": { "yarn.admin.acl": "ann" } }), cause: "yarn/differs.setting" },
  rightfulLeader: "ZooKeeper fences a replaced ResourceManager; Evenkeel fences none.",
  twoLeaders: { recording: "split-view", cause: "yarn/TwoActiveResourceManagers" },
  startChecked: { ...overbooked, action: "restart-daemon", target: standby },
  emptyStart: noData,
  wrongRole: "With high availability, a ResourceManager always starts as a standby.",
  hungServer: { recording: "leader-hung", action: "restart-daemon", target: active },
  independentReplicas: "NodeManagers find the new ResourceManager by themselves.",
  rollingRestart: {
    ...failover,
    action: "rolling-restart",
    target: "all",
    alter: (raw) => raw.replace(/("ContainersRunning" :) \d+/, "$1 0"),
    alterMembers: giveFiles(yarn, { "y3:nodemanager": { "yarn-site.xml": "" } }),
    cause: "yarn/file.malformed",
  },
  clientsServed: {
    recording: "healthy",
    alter: (raw) => raw.replaceAll('\\"RUNNING\\"', '\\"UNHEALTHY\\"'),
    cause: "yarn/NoNodeManager",
  },
};
