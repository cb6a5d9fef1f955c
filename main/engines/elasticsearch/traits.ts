import { declareTraits } from "../api/traits";

export const traits = declareTraits("elasticsearch", {
  "no-verification": ["elasticsearch/title"],
  leads: ["elasticsearch/role.master"],
  replica: ["elasticsearch/role.eligible"],
  utilisation: ["elasticsearch/figure.heap", "elasticsearch/figure.cpu", "elasticsearch/figure.disk"],
  "data-disk": ["elasticsearch/figure.disk"],
  column: ["elasticsearch/figure.shards", "elasticsearch/figure.heap"],
  additive: ["elasticsearch/figure.indexing", "elasticsearch/figure.searches", "elasticsearch/figure.store"],
  "describes-server": ["elasticsearch/figure.roles"],
  featured: [
    "elasticsearch/figure.indexing",
    "elasticsearch/figure.searches",
    "elasticsearch/figure.cpu",
    "elasticsearch/figure.pendingTasks",
  ],
  "main-objects": ["elasticsearch/table.indices", "elasticsearch/table.first-indices"],
  copies: ["elasticsearch/table.checkpoints"],
  "must-agree": ["elasticsearch/claim.master", "elasticsearch/claim.clusterId"],
});
