import { declareTraits, type TraitDeclarations } from "../api/traits";
import { daemonTraits } from "../shared/daemons/traits";
import { collectMetricTraits } from "../shared/views/metric-table";
import { nodeManagerMetrics, resourceManagerMetrics } from "./views/metrics";

const own: TraitDeclarations = {
  "no-data": ["yarn/title"],
  jobs: ["yarn/table.running", "yarn/table.waiting"],
  queues: ["yarn/table.queues"],
  "queue-used": ["yarn/column.used"],
  "queue-share": ["yarn/column.share"],
  history: ["yarn/column.wanted"],
  "must-agree": ["yarn/claim.active"],
  leadership: ["yarn/tolerance.resourceManagers"],
};

export const traits = declareTraits(
  "yarn",
  own,
  daemonTraits,
  collectMetricTraits(nodeManagerMetrics, resourceManagerMetrics),
);
