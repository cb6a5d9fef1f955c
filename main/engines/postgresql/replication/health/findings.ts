import { type EngineFindings, prefixFindings } from "../../../api/findings";
import { checkStatistics } from "../../../shared/load/table-statistics";
import { readTableStatistics } from "../../server/activity/statistics";
import { declareWorkloadFindings } from "../../server/health/workload";
import { listBackupChecks } from "../../server/health/diagnostics/checks";
import { declareClientErrorChecks } from "../../server/health/diagnostics/client-errors";
import { topology } from "./diagnostics";
import { replicationFindings } from "./replication";
import { serverStateFindings } from "./servers";
import { replicationSlotFindings } from "./slots";
import { stalledReplicationFindings } from "./stalls";
import { listServersForHealthRules } from "./subjects";
import { repmgrFindings } from "../recovery/repmgr/health";
import type { PostgresClusterSnapshot } from "../snapshot";
import { unmonitoredStandbyFindings } from "../model/unmonitored";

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
