import { declareTraits, type TraitDeclarations } from "../../api/traits";
import { collectMetricTraits } from "../../shared/views/metric-table";
import { redisServerTraits } from "../server/traits";
import { dataServerMetrics, sentinelMetrics } from "./views/metrics";

const own: TraitDeclarations = {
  "full-copies": ["redis-sentinel/title"],
  leadership: ["redis-sentinel/tolerance.replicas"],
  "must-agree": ["redis-sentinel/claim.configEpoch", "redis-sentinel/claim.replicas", "redis-sentinel/claim.sentinels"],
};

export const traits = declareTraits(
  "redis-sentinel",
  own,
  redisServerTraits,
  collectMetricTraits(dataServerMetrics, sentinelMetrics),
);
