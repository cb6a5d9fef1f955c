import { declareTraits, type TraitDeclarations } from "../../api/traits";
import { collectMetricTraits } from "../../shared/views/metric-table";
import { redisServerTraits } from "../server/traits";
import { replicationMetrics } from "./views/metrics";

const own: TraitDeclarations = {
  "full-copies": ["redis-replication/title"],
  leadership: ["redis-replication/tolerance.servers"],
};

export const traits = declareTraits(
  "redis-replication",
  own,
  redisServerTraits,
  collectMetricTraits(replicationMetrics),
);
