import { defineEngine, checkBy } from "../engine";
import { postgresqlBalance } from "./balance";
import { postgresqlConsistency } from "./consistency";
import { postgresqlDiscovery } from "./discovery";
import { postgresqlHealth } from "./health";
import { postgresqlLogs } from "./logs";
import { postgresqlMembers } from "./members";
import { withClientRouting } from "../shared/client-routing/with-client-routing";
import { postgresqlRouting } from "./client-routing";
import { withSharedMessages } from "../shared/messages";
import { postgresqlServerMessages } from "../shared/postgresql-server/messages";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { postgresqlPreflight } from "./preflight";
import { postgresqlProbes } from "./probes";
import { dropSlot } from "./recovery/drop-slot";
import { failover, failoverOnAttestation } from "./recovery/failover";
import { fencePrimary } from "./recovery/fence-primary";
import { postgresqlJudges } from "./recovery/judges";
import { notUnderPatroni } from "./recovery/not-under-patroni";
import { rejoin } from "./recovery/rejoin";
import { repoint } from "./recovery/repoint";
import { restart } from "./recovery/restart";
import { rollingRestart } from "./recovery/rolling-restart";
import { rebuild, rewind } from "./recovery/rewind";
import { commitPrepared, rollBackPrepared } from "./recovery/settle-prepared";
import { startPrimary } from "./recovery/start-primary";
import { startStandby } from "./recovery/start-standby";
import { switchover } from "./recovery/switchover";
import { postgresqlSettings } from "./settings";
import { snapshotServers } from "./snapshot";
import { postgresqlIfGone } from "./if-gone";
import { postgresqlVersions } from "./versions";
import { postgresqlTolerance } from "./tolerance";

/** The engine for PostgreSQL with streaming replication. */
export const postgresql = defineEngine(
  withClientRouting(postgresqlRouting, {
    id: "postgresql",
    settings: postgresqlSettings,
    messages: withSharedMessages("postgresql", { en, "zh-CN": zhCN }, postgresqlServerMessages),
    discovery: postgresqlDiscovery,
    probes: postgresqlProbes,
    snapshot: snapshotServers,
    members: postgresqlMembers,
    versions: postgresqlVersions,
    health: postgresqlHealth,
    balance: postgresqlBalance,
    consistency: postgresqlConsistency,
    tolerance: postgresqlTolerance,
    ifGone: postgresqlIfGone,
    logs: postgresqlLogs,
    recoveries: [
      switchover,
      // Listed before failover, because restarting the primary loses no data and a failover may.
      startPrimary,
      startStandby,
      failover,
      failoverOnAttestation,
      fencePrimary,
      rejoin,
      rewind,
      rebuild,
      repoint,
      restart,
      rollingRestart,
      dropSlot,
      commitPrepared,
      rollBackPrepared,
    ].map(notUnderPatroni),
    preflight: postgresqlPreflight,
    judge: checkBy(postgresqlJudges),
  }),
);
