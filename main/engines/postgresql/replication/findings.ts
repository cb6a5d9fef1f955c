import { type EngineFindings, prefixFindings } from "../../api/findings";
import { checkStatistics } from "../../shared/load/table-statistics";
import { readTableStatistics } from "../server/activity/statistics";
import { declareWorkloadFindings } from "../server/health/workload";
import { listBackupChecks } from "../server/investigate/checks";
import { declareClientErrorChecks } from "../server/investigate/client-errors";
import { topology } from "./diagnostics";
import { replicationFindings } from "./health/replication";
import { serverStateFindings } from "./health/servers";
import { replicationSlotFindings } from "./health/slots";
import { stalledReplicationFindings } from "./health/stalls";
import { listServersForHealthRules } from "./health/subjects";
import { repmgrFindings } from "./repmgr/health";
import type { PostgresClusterSnapshot } from "./snapshot";
import { unmonitoredStandbyFindings } from "./unmonitored";

export const findings: EngineFindings<"postgresql", PostgresClusterSnapshot> = {
  ...serverStateFindings,
  ...replicationFindings,
  ...stalledReplicationFindings,
  ...unmonitoredStandbyFindings,
  ...replicationSlotFindings,
  ...repmgrFindings,
  ...prefixFindings("postgresql", declareWorkloadFindings(topology, listServersForHealthRules)),

  // What differs here for the common findings.
  ...declareClientErrorChecks(topology),
  "assess/RequestsSlow": { checks: [checkStatistics(readTableStatistics(topology))] },
  "backup/Failed": { checks: listBackupChecks(topology) },
};
