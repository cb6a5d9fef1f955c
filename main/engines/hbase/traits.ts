import { declareTraits, type TraitDeclarations } from "../api/traits";
import { daemonTraits } from "../shared/daemons/traits";
import { collectMetricTraits } from "../shared/views/metric-table";
import { masterMetrics, regionServerMetrics } from "./views/metrics";

const own: TraitDeclarations = {
  "no-data": ["hbase/title"],
  "needs-backup": ["hbase/title"],
  integrity: ["hbase/table.report"],
  copies: ["hbase/table.report"],
  history: ["hbase/column.queuedWals"],
  "must-agree": ["hbase/claim.clusterId"],
  leadership: ["hbase/tolerance.masters"],
};

export const traits = declareTraits(
  "hbase",
  own,
  daemonTraits,
  collectMetricTraits(masterMetrics, regionServerMetrics),
);
