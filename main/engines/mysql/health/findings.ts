import type { EngineFindings } from "../../api/findings";
import { checkBackupJob } from "../../shared/investigate/check-backup";
import { checkClientErrors } from "../../shared/investigate/check-client-errors";
import { checkNewLogErrors } from "../../shared/investigate/check-new-errors";
import { checkStatistics } from "../../shared/load/table-statistics";
import { readTableStatistics } from "../activity/statistics";
import { clusterFindings } from "./clusters";
import { lockQueueFindings } from "./lock-queue";
import { replicationFindings } from "./replication";
import { serverStateFindings } from "./servers";
import { settingFindings } from "./settings";
import { staleLoginFindings } from "./stale-login";
import { unmonitoredMemberFindings } from "./unmonitored";
import { writeFindings } from "./writes";
import { checkAccountLimits } from "./diagnostics/account-limits";
import { checkBlockedHosts } from "./diagnostics/blocked-hosts";
import { checkFullTable, damagedTableSign, oversizedPacketSign } from "./diagnostics/failing-tables";
import type { MysqlSnapshot } from "../snapshot";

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
