import { declareTraits, type TraitDeclarations } from "../../api/traits";
import { collectMetricTraits } from "../../shared/views/metric-table";
import { patroniMetrics } from "./views/metrics";

const own: TraitDeclarations = {
  "full-copies": ["patroni/title"],
  leads: ["patroni/role.standby-leader"],
  copies: ["patroni/table.roles"],
  "link-lag": ["patroni/column.lag"],
  "must-agree": ["patroni/claim.members", "patroni/claim.paused"],
};

export const traits = declareTraits("patroni", own, collectMetricTraits(patroniMetrics));
