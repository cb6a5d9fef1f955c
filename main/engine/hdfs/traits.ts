import { declareTraits, type TraitDeclarations } from "../api/traits";
import { daemonTraits } from "../shared/daemons/traits";

const own: TraitDeclarations = {
  "split-brain": ["hdfs/TwoActiveNameNodes"],
  "absence-effect": [
    "hdfs/JournalNodesSkipped",
    "hdfs/BlocksUnderReplicated",
    "hdfs/LastReplicas",
    "hdfs/StandbyLacksDataNodes",
  ],
  interruption: [
    "hdfs/NoActiveNameNode",
    "hdfs/NobodyTookOver",
    "hdfs/NoDataNode",
    "hdfs/JournalQuorumLost",
    "hdfs/SafeModeOn",
  ],
  handover: ["hdfs/NoActiveNameNode"],
  "run-effect": [
    "hdfs/StillStarting",
    "hdfs/StandbyNotReady",
    "hdfs/StandbyLacksDataNodes",
    "hdfs/StandbyBehind",
    "hdfs/JournalNodesSkipped",
    "hdfs/DataNodeSilent",
    "hdfs/DataNodeNotRegistered",
    "hdfs/DataNodeInMaintenance",
    "hdfs/DataNodeEmptying",
    "hdfs/BlocksUnderReplicated",
    // The exclude files are edited one after the other.
    "safety/SuccessorDiffers",
  ],
  lag: ["hdfs/figure.lag"],
  "lag-title": ["hdfs/figure.lag"],
  "cluster-wide": ["hdfs/figure.used"],
  "first-column": ["hdfs/figure.stored", "hdfs/figure.free"],
  column: ["hdfs/figure.lag"],
  "in-ratio": ["hdfs/figure.used"],
  copies: ["hdfs/table.transactions", "hdfs/table.lostFiles"],
  integrity: ["hdfs/table.lostFiles"],
  "must-agree": ["hdfs/claim.epoch", "hdfs/claim.lock"],
  leadership: ["hdfs/tolerance.nameNodes"],
  workload: ["hdfs/figure.traffic"],
  additive: ["hdfs/figure.traffic"],
  featured: [
    "hdfs/figure.callTime",
    "hdfs/figure.queueTime",
    "hdfs/figure.heap",
    "hdfs/figure.stored",
    "hdfs/figure.lag",
  ],
};

export const traits = declareTraits("hdfs", own, daemonTraits);
