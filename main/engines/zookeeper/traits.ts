import { declareTraits, type TraitDeclarations } from "../api/traits";
import { collectMetricTraits } from "../shared/views/metric-table";
import { zookeeperMetrics } from "./views/metrics";

const own: TraitDeclarations = {
  copies: ["zookeeper/table.transactions"],
  history: ["zookeeper/column.behind"],
  "lag-chart": ["zookeeper/column.behind"],
  "link-lag": ["zookeeper/column.behind"],
  "must-agree": ["zookeeper/claim.acceptedEpoch"],
  featured: ["zookeeper/column.behind"],
};

export const traits = declareTraits("zookeeper", own, collectMetricTraits(zookeeperMetrics));
