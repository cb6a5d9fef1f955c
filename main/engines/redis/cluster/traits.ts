import { declareTraits, type TraitDeclarations } from "../../api/traits";
import { collectMetricTraits } from "../../shared/views/metric-table";
import { redisServerTraits } from "../server/traits";
import { clusterNodeMetrics } from "./views/metrics";

const own: TraitDeclarations = {
  copies: ["redis-cluster/table.shards", "redis-cluster/table.openSlots"],
  "must-agree": ["redis-cluster/claim.currentEpoch", "redis-cluster/claim.knownNodes"],
};

export const traits = declareTraits("redis-cluster", own, redisServerTraits, collectMetricTraits(clusterNodeMetrics));
