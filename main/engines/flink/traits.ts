import { declareTraits } from "../api/traits";

export const traits = declareTraits("flink", {
  "no-data": ["flink/title"],
  replica: ["flink/role.standby"],
  plain: ["flink/role.running"],
  service: ["flink/figure.service"],
  copies: ["flink/table.checkpoints"],
  checkpoints: ["flink/table.checkpoints"],
  jobs: ["flink/table.jobs", "flink/table.rememberedJobs"],
  history: ["flink/column.checkpointAge", "flink/column.backpressure", "flink/column.pendingRecords"],
  leadership: ["flink/tolerance.jobManagers"],
  workload: ["flink/figure.records"],
  additive: ["flink/figure.records"],
  featured: ["flink/column.pendingRecords", "flink/figure.freeSlots", "flink/figure.taskManagers", "flink/figure.heap"],
});
