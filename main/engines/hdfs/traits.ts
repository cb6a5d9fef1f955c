import { declareTraits, type TraitDeclarations } from "../api/traits";
import { daemonTraits } from "../shared/daemons/traits";
import { collectMetricTraits } from "../shared/views/metric-table";
import { dataNodeMetrics, journalNodeMetrics, nameNodeMetrics } from "./views/metrics";

const own: TraitDeclarations = {
  copies: ["hdfs/table.transactions", "hdfs/table.lostFiles"],
  integrity: ["hdfs/table.lostFiles"],
  "must-agree": ["hdfs/claim.epoch", "hdfs/claim.lock"],
  leadership: ["hdfs/tolerance.nameNodes"],
};

export const traits = declareTraits(
  "hdfs",
  own,
  daemonTraits,
  collectMetricTraits(dataNodeMetrics, journalNodeMetrics, nameNodeMetrics),
);
