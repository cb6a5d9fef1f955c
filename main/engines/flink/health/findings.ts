import type { EngineFindings } from "../../api/findings";
import { checkpointFindings } from "./checkpoints";
import { clusterFindings } from "./cluster";
import { jobFindings } from "./jobs";
import { processFindings } from "./processes";
import type { FlinkSnapshot } from "../model/types";

export const findings: EngineFindings<"flink", FlinkSnapshot> = {
  ...clusterFindings,
  ...jobFindings,
  ...checkpointFindings,
  ...processFindings,
};
