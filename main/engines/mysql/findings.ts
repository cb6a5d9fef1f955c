import type { EngineFindings } from "../api/findings";
import { checkBackupJob } from "../shared/investigate/check-backup";
import { checkClientErrors } from "../shared/investigate/check-client-errors";
import { checkNewLogErrors } from "../shared/investigate/check-new-errors";
import { checkStatistics } from "../shared/load/table-statistics";
import { readTableStatistics } from "./activity/statistics";
import { clusterFindings } from "./health/clusters";
import { lockQueueFindings } from "./health/lock-queue";
import { replicationFindings } from "./health/replication";
import { serverStateFindings } from "./health/servers";
import { settingFindings } from "./health/settings";
import { staleLoginFindings } from "./health/stale-login";
import { unmonitoredMemberFindings } from "./health/unmonitored";
import { writeFindings } from "./health/writes";
import { checkAccountLimits } from "./investigate/account-limits";
import { checkBlockedHosts } from "./investigate/blocked-hosts";
import { checkFullTable, damagedTableSign, oversizedPacketSign } from "./investigate/failing-tables";
import type { MysqlSnapshot } from "./snapshot";

export const findings: EngineFindings<"mysql", MysqlSnapshot> = {
  ...serverStateFindings,
  ...writeFindings,
  ...lockQueueFindings,
  ...replicationFindings,
  ...staleLoginFindings,
  ...clusterFindings,
  ...settingFindings,
  ...unmonitoredMemberFindings,

  // What differs here for the common findings.
  "assess/RequestsSlow": { checks: [checkStatistics(readTableStatistics)] },
  "assess/LoginsFailing": { checks: [checkClientErrors(), checkAccountLimits] },
  "access/LoginsRefused": { checks: [checkBlockedHosts] },
  "logs/NewError": { checks: [checkFullTable, checkNewLogErrors([damagedTableSign, oversizedPacketSign])] },
  "backup/Failed": { checks: [checkBackupJob] },
};
