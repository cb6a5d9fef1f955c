import { declareTraits, type TraitDeclarations } from "../api/traits";
import { daemonTraits } from "../shared/daemons/traits";

const own: TraitDeclarations = {
  "no-data": ["yarn/title"],
  workload: ["yarn/figure.allocations"],
  "first-column": ["yarn/figure.containers", "yarn/figure.heap"],
  "in-bytes": ["yarn/figure.memoryUsed"],
  jobs: ["yarn/table.running", "yarn/table.waiting"],
  queues: ["yarn/table.queues"],
  "queue-used": ["yarn/column.used"],
  "queue-share": ["yarn/column.share"],
  history: ["yarn/column.wanted"],
  "must-agree": ["yarn/claim.active"],
  leadership: ["yarn/tolerance.resourceManagers"],
  additive: ["yarn/figure.allocations", "yarn/figure.containers"],
  featured: [
    "yarn/figure.containers",
    "yarn/figure.memoryWanted",
    "yarn/figure.nodeManagers",
    "yarn/figure.heap",
    "yarn/figure.callTime",
  ],
};

export const traits = declareTraits("yarn", own, daemonTraits);
