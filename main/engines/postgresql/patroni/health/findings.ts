import type { EngineFindings } from "../../../api/findings";
import { checkStatistics } from "../../../shared/load/table-statistics";
import { readTableStatistics } from "../../server/activity/statistics";
import { listBackupChecks } from "../../server/health/diagnostics/checks";
import { declareClientErrorChecks } from "../../server/health/diagnostics/client-errors";
import { topology } from "./diagnostics";
import { clusterFindings } from "./cluster";
import { leadershipFindings } from "./leadership";
import { memberFindings } from "./members";
import { postgresServerFindings } from "./servers";
import { stalledReplicationFindings } from "./stalls";
import type { PatroniSnapshot } from "../snapshot";

export const findings: EngineFindings<"patroni", PatroniSnapshot> = {
  ...leadershipFindings,
  ...memberFindings,
  ...stalledReplicationFindings,
  ...clusterFindings,
  ...postgresServerFindings,

  // What differs here for the common findings.
  ...declareClientErrorChecks(topology),
  "assess/RequestsSlow": { checks: [checkStatistics(readTableStatistics(topology))] },
  "backup/Failed": { checks: listBackupChecks(topology) },
};
