import { declareTraits, type TraitDeclarations } from "../api/traits";
import { collectMetricTraits } from "../shared/views/metric-table";
import { hiveMetrics } from "./views/metrics";

const own: TraitDeclarations = {
  "no-data": ["hive/title"],
  peer: ["hive/role.running", "hive/role.starting", "hive/role.failing"],
  plain: ["hive/role.running"],
  "must-agree": ["hive/claim.database"],
};

export const traits = declareTraits("hive", own, collectMetricTraits(hiveMetrics));
