import type { EngineFindings } from "../api/findings";
import { daemonFindings } from "./health/daemons";
import { loadFindings, balanceFindings } from "./health/load";
import { regionFindings } from "./health/regions";
import { replicationFindings } from "./health/replication";
import type { HbaseSnapshot } from "./snapshot";

export const findings: EngineFindings<"hbase", HbaseSnapshot> = {
  ...daemonFindings,
  ...regionFindings,
  ...loadFindings,
  ...balanceFindings,
  ...replicationFindings,
};
