import type { FindingRule } from "../../api/rules";
import type { FlinkSnapshot } from "../model";
import { checkpointRules } from "./checkpoints";
import { clusterRules } from "./cluster";
import { jobRules } from "./jobs";
import { processRules } from "./processes";

export const flinkHealthRules: readonly FindingRule<FlinkSnapshot>[] = [
  ...clusterRules,
  ...jobRules,
  ...checkpointRules,
  ...processRules,
];
