import { declareTraits, type TraitDeclarations } from "../api/traits";
import { collectMetricTraits } from "../shared/views/metric-table";
import { mysqlMetrics } from "./views/metrics";

const own: TraitDeclarations = {
  "full-copies": ["mysql/title"],
  peer: ["mysql/role.synced"],
  copies: ["mysql/table.roles"],
  "link-source": ["mysql/column.upstream"],
  "link-state": ["mysql/column.link"],
  "link-lag": ["mysql/column.lagBytes"],
  "link-up": ["mysql/link.up"],
};

export const traits = declareTraits("mysql", own, collectMetricTraits(mysqlMetrics));
