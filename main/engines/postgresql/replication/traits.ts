import { declareTraits, type TraitDeclarations } from "../../api/traits";
import { collectMetricTraits } from "../../shared/views/metric-table";
import { postgresqlMetrics } from "./views/metrics";

const own: TraitDeclarations = {
  "full-copies": ["postgresql/title"],
  replica: ["postgresql/role.standby"],
  history: ["postgresql/column.retainedBytes"],
  "retained-log": ["postgresql/column.retainedBytes"],
  "link-source": ["postgresql/column.upstream"],
  "link-state": ["postgresql/column.receiver"],
  "link-lag": ["postgresql/column.lagBytes"],
  "link-up": ["streaming"],
  "link-cut": ["postgresql/no-receiver"],
  featured: ["postgresql/column.retainedBytes"],
};

export const traits = declareTraits("postgresql", own, collectMetricTraits(postgresqlMetrics));
