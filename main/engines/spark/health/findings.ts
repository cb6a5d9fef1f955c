import type { EngineFindings } from "../../api/findings";
import { applicationFindings } from "./applications";
import { clusterFindings } from "./cluster";
import type { SparkSnapshot } from "../snapshot";

export const findings: EngineFindings<"spark", SparkSnapshot> = {
  ...clusterFindings,
  ...applicationFindings,
};
