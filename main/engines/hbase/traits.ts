import { declareTraits, type TraitDeclarations } from "../api/traits";
import { daemonTraits } from "../shared/daemons/traits";

const own: TraitDeclarations = {
  "no-data": ["hbase/title"],
  "needs-backup": ["hbase/title"],
  column: ["hbase/figure.regions"],
  additive: ["hbase/figure.regions", "hbase/figure.storeBytes"],
  utilisation: ["hbase/figure.heap"],
  integrity: ["hbase/table.report"],
  copies: ["hbase/table.report"],
  history: ["hbase/column.queuedWals"],
  "must-agree": ["hbase/claim.clusterId"],
  leadership: ["hbase/tolerance.masters"],
  featured: [
    "hbase/figure.regions",
    "hbase/figure.memStore",
    "hbase/figure.locality",
    "hbase/figure.waiting",
    "hbase/figure.oldWals",
  ],
};

export const traits = declareTraits("hbase", own, daemonTraits);
