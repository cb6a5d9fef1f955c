import { declareTraits, type TraitDeclarations } from "../api/traits";
import { daemonTraits } from "../shared/daemons/traits";

const own: TraitDeclarations = {
  "no-data": ["spark/title"],
  column: ["spark/figure.usedMemory"],
  jobs: ["spark/table.applications", "spark/table.streams", "spark/table.stages"],
  history: ["spark/column.inputRate", "spark/column.processingRate"],
  "must-agree": ["spark/claim.leader"],
  leadership: ["spark/tolerance.masters"],
  workload: ["spark/figure.tasks"],
  additive: ["spark/figure.tasks"],
  featured: [
    "spark/figure.freeMemory",
    "spark/figure.usedCores",
    "spark/figure.usedMemory",
    "spark/figure.workers",
    "spark/column.inputRate",
  ],
};

export const traits = declareTraits("spark", own, daemonTraits);
