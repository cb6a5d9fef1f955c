import { declareTraits } from "../api/traits";

export const traits = declareTraits("cassandra", {
  peer: ["cassandra/role.normal"],
  "lag-chart": ["cassandra/figure.hintFiles"],
  additive: ["cassandra/figure.load"],
  column: ["cassandra/figure.requests", "cassandra/figure.compactionsWaiting"],
  "in-per-second": ["cassandra/figure.requests"],
  "in-bytes": ["cassandra/figure.load"],
  copies: ["cassandra/table.hints", "cassandra/table.repairs"],
  integrity: ["cassandra/table.repairs"],
  "must-agree": ["cassandra/claim.ring"],
  misdirects: ["cassandra/claim.ring"],
  featured: [
    "cassandra/figure.writeLatency",
    "cassandra/figure.readsWaiting",
    "cassandra/figure.writesWaiting",
    "cassandra/figure.load",
  ],
});
