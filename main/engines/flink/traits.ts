import { declareTraits, type TraitDeclarations } from "../api/traits";
import { collectMetricTraits } from "../shared/views/metric-table";
import { applicationMetrics, jobManagerMetrics, taskManagerMetrics } from "./views/metrics";

const own: TraitDeclarations = {
  "no-data": ["flink/title"],
  replica: ["flink/role.standby"],
  plain: ["flink/role.running"],
  copies: ["flink/table.checkpoints"],
  checkpoints: ["flink/table.checkpoints"],
  jobs: ["flink/table.jobs", "flink/table.rememberedJobs"],
  history: ["flink/column.checkpointAge", "flink/column.backpressure", "flink/column.pendingRecords"],
  leadership: ["flink/tolerance.jobManagers"],
  featured: ["flink/column.pendingRecords"],
};

export const traits = declareTraits(
  "flink",
  own,
  collectMetricTraits(applicationMetrics, jobManagerMetrics, taskManagerMetrics),
);
