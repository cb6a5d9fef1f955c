import type { EngineFindings } from "../../api/findings";
import { checkStatistics } from "../../shared/load/table-statistics";
import { readTableStatistics } from "../server/activity/statistics";
import { listBackupChecks } from "../server/investigate/checks";
import { declareClientErrorChecks } from "../server/investigate/client-errors";
import { topology } from "./diagnostics";
import { clusterFindings } from "./health/cluster";
import { leadershipFindings } from "./health/leadership";
import { memberFindings } from "./health/members";
import { postgresServerFindings } from "./health/servers";
import { stalledReplicationFindings } from "./health/stalls";
import type { PatroniSnapshot } from "./snapshot";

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
