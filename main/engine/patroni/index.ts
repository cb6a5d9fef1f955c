import { defineEngine, checkBy } from "../engine";
import { patroniBalance } from "./balance";
import { patroniConsistency } from "./consistency";
import { patroniDiscovery } from "./discovery";
import { patroniHealth } from "./health";
import { patroniLogs } from "./logs";
import { patroniMembers } from "./members";
import { withClientRouting } from "../shared/client-routing/with-client-routing";
import { patroniRouting } from "./client-routing";
import { withSharedMessages } from "../shared/messages";
import { postgresqlServerMessages } from "../shared/postgresql-server/messages";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { patroniPreflight } from "./preflight";
import { patroniProbes } from "./probes";
import { failover } from "./recovery/failover";
import { fenceOldLeader } from "./recovery/fence";
import { patroniJudges } from "./recovery/judges";
import { pause, resume } from "./recovery/pause";
import { reinitializeReplica } from "./recovery/reinitialize";
import { endSecondPrimary, restartPatroni } from "./recovery/restart-patroni";
import { restartMember } from "./recovery/restart-server";
import { rollingRestart, rollingRestartOfPatroni } from "./recovery/rolling-restart";
import { synchronousOff, synchronousOn } from "./recovery/synchronous";
import { switchover } from "./recovery/switchover";
import { patroniSettings } from "./settings";
import { snapshotMembers } from "./snapshot";
import { patroniIfGone } from "./if-gone";
import { patroniVersions } from "./versions";
import { patroniTolerance } from "./tolerance";

/**
 * The engine for PostgreSQL clusters managed by Patroni. It uses Patroni's REST API and was tested with Patroni 3.0.
 */
export const patroni = defineEngine(
  withClientRouting(patroniRouting, {
    id: "patroni",
    settings: patroniSettings,
    messages: withSharedMessages("patroni", { en, "zh-CN": zhCN }, postgresqlServerMessages),
    discovery: patroniDiscovery,
    probes: patroniProbes,
    snapshot: snapshotMembers,
    members: patroniMembers,
    versions: patroniVersions,
    health: patroniHealth,
    balance: patroniBalance,
    consistency: patroniConsistency,
    tolerance: patroniTolerance,
    ifGone: patroniIfGone,
    logs: patroniLogs,
    recoveries: [
      switchover,
      failover,
      synchronousOn,
      synchronousOff,
      pause,
      resume,
      reinitializeReplica,
      restartMember,
      rollingRestart,
      rollingRestartOfPatroni,
      restartPatroni,
      fenceOldLeader,
      endSecondPrimary,
    ],
    preflight: patroniPreflight,
    judge: checkBy(patroniJudges),
  }),
);
