import { declareTraits, type TraitDeclarations } from "../api/traits";
import { collectMetricTraits } from "../shared/views/metric-table";
import { kafkaMetrics } from "./views/metrics";

const own: TraitDeclarations = {
  leads: ["kafka/role.combined-leader"],
  copies: ["kafka/table.partitions"],
  partitions: ["kafka/table.partitions"],
  topics: ["kafka/table.groups", "kafka/table.transactions"],
  "consumer-groups": ["kafka/table.groups"],
  history: ["kafka/column.waiting", "kafka/column.behind", "kafka/column.read"],
  "lag-chart": ["kafka/column.waiting"],
  "must-agree": ["kafka/claim.brokers", "kafka/claim.leader", "kafka/claim.epoch"],
  misdirects: ["kafka/claim.brokers"],
  featured: ["kafka/column.read"],
};

export const traits = declareTraits("kafka", own, collectMetricTraits(kafkaMetrics));
