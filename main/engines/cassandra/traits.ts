import { declareTraits, type TraitDeclarations } from "../api/traits";
import { collectMetricTraits } from "../shared/views/metric-table";
import { cassandraMetrics } from "./views/metrics";

const own: TraitDeclarations = {
  peer: ["cassandra/role.normal"],
  copies: ["cassandra/table.hints", "cassandra/table.repairs"],
  integrity: ["cassandra/table.repairs"],
  "must-agree": ["cassandra/claim.ring"],
  misdirects: ["cassandra/claim.ring"],
};

export const traits = declareTraits("cassandra", own, collectMetricTraits(cassandraMetrics));
