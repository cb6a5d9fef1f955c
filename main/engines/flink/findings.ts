import type { EngineFindings } from "../api/findings";
import { checkpointFindings } from "./health/checkpoints";
import { clusterFindings } from "./health/cluster";
import { jobFindings } from "./health/jobs";
import { processFindings } from "./health/processes";
import type { FlinkSnapshot } from "./model";

export const findings: EngineFindings<"flink", FlinkSnapshot> = {
  ...clusterFindings,
  ...jobFindings,
  ...checkpointFindings,
  ...processFindings,
};
