import { declareTraits, type TraitDeclarations } from "../api/traits";
import { collectMetricTraits } from "../shared/views/metric-table";
import { dataNodeMetrics, nodeMetrics } from "./views/metrics";

const own: TraitDeclarations = {
  "no-verification": ["elasticsearch/title"],
  leads: ["elasticsearch/role.master"],
  replica: ["elasticsearch/role.eligible"],
  "main-objects": ["elasticsearch/table.indices", "elasticsearch/table.first-indices"],
  copies: ["elasticsearch/table.checkpoints"],
  "must-agree": ["elasticsearch/claim.master", "elasticsearch/claim.clusterId"],
};

export const traits = declareTraits("elasticsearch", own, collectMetricTraits(dataNodeMetrics, nodeMetrics));
