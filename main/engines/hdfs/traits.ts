import { declareTraits, type TraitDeclarations } from "../api/traits";
import { daemonTraits } from "../shared/daemons/traits";

const own: TraitDeclarations = {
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
