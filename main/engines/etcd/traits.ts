import { declareTraits, type TraitDeclarations } from "../api/traits";
import { collectMetricTraits } from "../shared/views/metric-table";
import { etcdMetrics } from "./views/metrics";

const own: TraitDeclarations = {
  "full-copies": ["etcd/title"],
  copies: ["etcd/table.raft"],
  history: ["etcd/column.behind", "etcd/column.unapplied"],
  "lag-chart": ["etcd/column.behind"],
  "link-lag": ["etcd/column.behind"],
  "must-agree": ["etcd/claim.term", "etcd/claim.members"],
};

export const traits = declareTraits("etcd", own, collectMetricTraits(etcdMetrics));
