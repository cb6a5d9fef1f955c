import type { EngineFindings } from "../api/findings";
import { applicationFindings } from "./health/applications";
import { clusterFindings } from "./health/cluster";
import type { SparkSnapshot } from "./snapshot";

export const findings: EngineFindings<"spark", SparkSnapshot> = {
  ...clusterFindings,
  ...applicationFindings,
};
