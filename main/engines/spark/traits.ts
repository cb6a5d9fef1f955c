import { declareTraits, type TraitDeclarations } from "../api/traits";
import { daemonTraits } from "../shared/daemons/traits";
import { collectMetricTraits } from "../shared/views/metric-table";
import { sparkMetrics } from "./views/metrics";

const own: TraitDeclarations = {
  "no-data": ["spark/title"],
  jobs: ["spark/table.applications", "spark/table.streams", "spark/table.stages"],
  history: ["spark/column.inputRate", "spark/column.processingRate"],
  "must-agree": ["spark/claim.leader"],
  leadership: ["spark/tolerance.masters"],
  featured: ["spark/column.inputRate"],
};

export const traits = declareTraits("spark", own, daemonTraits, collectMetricTraits(sparkMetrics));
