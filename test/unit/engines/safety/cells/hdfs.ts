import { hdfs } from "../../../../../main/engines/hdfs";
import { giveFiles } from "../../../../support/hadoop-files";
import type { Cells } from "../rules";

const [active, standby] = ["h1:namenode", "h2:namenode"];
const failover = { recording: "healthy", action: "failover", target: standby };
const restart = { ...failover, action: "restart-daemon" };
const onStandby = (pattern, text) => (raw, _probe, member) => (member === standby ? raw.replace(pattern, text) : raw);
const broken = (member) => ({
  alterMembers: giveFiles(hdfs, { [member]: { "hdfs-site.xml": "<configuration>" } }),
  cause: "hdfs/file.malformed",
});
const excluding = (hosts) => ({ "hdfs-site.xml": { "dfs.hosts.exclude": "DIR/hosts" }, hosts });

export const cells: Cells = {
  blockedFailover: {
    ...failover,
    alter: onStandby('"Safemode" : ""', '"Safemode" : "Safe mode is ON."'),
    cause: "hdfs/in-safe-mode",
  },
  otherCluster: { ...failover, alter: onStandby(/CID-/g, "CID-other-"), cause: "hdfs/of-another-cluster" },
  proofOfDeath: [
    { recording: "one-node-silent", action: "take-over", target: active, cause: "hdfs/none-lost" },
    { recording: "one-node-silent", action: "restart-daemon", target: "h1:zkfc", cause: "hdfs/not-all-seen" },
  ],
  loss: { recording: "host-lost", action: "take-over", target: standby, cause: "hdfs/warning.unfenced" },
  successorDiffers: [
    { ...failover, ...broken(standby) },
    {
      ...failover,
      alterMembers: giveFiles(hdfs, { [active]: excluding(""), [standby]: excluding("h3") }),
      cause: "hdfs/differs.exclude",
    },
  ],
  rightfulLeader: "The failover controllers and JournalNodes fence a replaced NameNode; Evenkeel fences none.",
  twoLeaders: { recording: "split-view", cause: "hdfs/TwoActiveNameNodes" },
  startChecked: { ...restart, ...broken(standby) },
  emptyStart: {
    recording: "namenode-killed-hadoop-2",
    action: "restart-daemon",
    target: "ho1:namenode",
    alter: (raw, probe) => (probe === "image" ? "empty\n" : raw),
    cause: "hdfs/start.no-image",
  },
  wrongRole: "With high availability, a NameNode never starts as the active one.",
  hungServer: { ...restart, recording: "standby-hung", target: "h1:namenode" },
  independentReplicas: "DataNodes report to every NameNode, so a failover repoints nothing.",
  rollingRestart: { ...failover, action: "rolling-restart", target: "all", ...broken(active) },
  clientsServed: [
    { recording: "safe-mode", cause: "hdfs/SafeModeOn" },
    {
      recording: "healthy-single",
      alter: (raw) => raw.replace('"MaxObjects" : 0', '"MaxObjects" : 1'),
      cause: "hdfs/ObjectLimitReached",
    },
  ],
};
