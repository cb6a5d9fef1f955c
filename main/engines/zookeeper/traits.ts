import { declareTraits } from "../api/traits";

export const traits = declareTraits("zookeeper", {
  column: ["zookeeper/figure.latency"],
  "in-duration": ["zookeeper/figure.latency"],
  "in-count": ["zookeeper/figure.connections"],
  copies: ["zookeeper/table.transactions"],
  history: ["zookeeper/column.behind"],
  "lag-chart": ["zookeeper/column.behind"],
  "link-lag": ["zookeeper/column.behind"],
  "must-agree": ["zookeeper/claim.acceptedEpoch"],
  featured: [
    "zookeeper/column.behind",
    "zookeeper/figure.fsync",
    "zookeeper/figure.watches",
    "zookeeper/figure.nodes",
    "zookeeper/figure.data",
  ],
});
