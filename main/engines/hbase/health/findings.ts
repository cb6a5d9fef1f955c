import type { EngineFindings } from "../../api/findings";
import { daemonFindings } from "./daemons";
import { loadFindings, balanceFindings } from "./load";
import { regionFindings } from "./regions";
import { replicationFindings } from "./replication";
import type { HbaseSnapshot } from "../snapshot";

export const findings: EngineFindings<"hbase", HbaseSnapshot> = {
  ...daemonFindings,
  ...regionFindings,
  ...loadFindings,
  ...balanceFindings,
  ...replicationFindings,
};
