import { defineEngine } from "../../api/engine";
import { createConditionEvaluator } from "../../api/recovery";
import { postgresqlCanary } from "./clients/canary";
import { findings } from "./health/findings";
import { totals } from "./health/totals";
import { postgresqlBackups } from "./backups";
import { readPostgresqlLoad } from "../../shared/load/postgresql";
import { createSlotAction } from "./recovery/create-slot";
import { saveLostCommits } from "./recovery/save-writes";
import { computePostgresqlBalance } from "./views/balance";
import { checkPostgresqlConsistency } from "./views/consistency";
import { postgresqlDiscovery } from "./discovery";
import { postgresqlLogs } from "./health/logs";
import { listPostgresqlMembers } from "./views/members";
import { clientRoutingMessages, withClientRouting } from "../../shared/client-routing/with-client-routing";
import { postgresqlClientRoutingAdapter } from "./clients/routing";
import { listHaManagers } from "../../shared/safety/other-managers";
import { mergeWithSharedMessages } from "../../shared/messages";
import { postgresqlServerMessages } from "../server/messages";
import { postgresqlPreflight } from "./recovery/preflight";
import { createPostgresqlProbes } from "./reading/probes";
import { dropSlotAction } from "./recovery/drop-slot";
import { failoverAction, operatorAttestedFailoverAction } from "./recovery/failover";
import { fencePrimary } from "./recovery/fencing/fence-primary";
import { postgresqlConditionChecks, conditions } from "./recovery/conditions";
import { blockIfPatroniManaged } from "./recovery/patroni-guard";
import { postgresqlComparison } from "./verify";
import { startCluster } from "./recovery/start-cluster";
import { requireRefill } from "./recovery/rejoining/refill";
import { rejoinAsStandby } from "./recovery/rejoining/rejoin";
import { repointStandby } from "./recovery/rejoining/repoint";
import { restartServerAction } from "./recovery/restart";
import { rollingRestart } from "./recovery/rolling-restart";
import { rebuildStandbyAction, rewindAction } from "./recovery/rejoining/rewind";
import { commitPreparedAction, rollbackPreparedAction } from "./recovery/resolve-prepared";
import { startPrimary } from "./recovery/start-primary";
import { startStandby } from "./recovery/start-standby";
import { switchoverAction } from "./recovery/switchover";
import { postgresqlSettings, buildPostgresLogin } from "./settings";
import { buildPostgresClusterSnapshot, listReplicationLinks, type PostgresClusterSnapshot } from "./snapshot";
import { assessPostgresqlFailureImpact } from "./model/failure-impact";
import { postgresqlVersions } from "./reading/versions";
import { computePostgresqlTolerance } from "./model/tolerance";
import { postgresqlSafety } from "./recovery/safety";
import { listPostgresqlPositions, listStandbyPositions } from "./model/data-positions";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { createEndSessionAction } from "../server/recovery/end-session";
import { startCheckActions } from "./recovery/fencing/start-check";
import { rememberPrimary } from "./recovery/safety/rivals";
import { warnOfUnlimitedSlots } from "./recovery/slot-limit";
import { cooperateWithRepmgr, repairRepmgr } from "./recovery/repmgr/recovery";
import { createResumeReplayAction } from "../server/recovery/resume-replay";
import { listPausedStandbys, postgresqlDiagnostics } from "./health/diagnostics";
import { traits } from "./traits";
import { inspectPostgresqlReboot } from "./model/reboot";
import { createPostgresqlSessions } from "../server/activity/live-sessions";
import { createCancelAction } from "../server/activity/cancel-statements";
import { listActivity, listKeyLimits } from "../server/activity/record";
import { describePsql } from "../server/clients/program";
import { keyMetrics } from "./views/metrics";

const messages = mergeWithSharedMessages(
  "postgresql",
  { en, "zh-CN": zhCN },
  postgresqlServerMessages,
  clientRoutingMessages,
);

/** The engine for PostgreSQL with streaming replication. */
export const postgresql = defineEngine(
  withClientRouting(postgresqlClientRoutingAdapter, {
    id: "postgresql",
    settings: postgresqlSettings,
    messages,
    traits,
    discovery: postgresqlDiscovery,
    reading: {
      probes: createPostgresqlProbes,
      snapshot: buildPostgresClusterSnapshot,
      remember: rememberPrimary,
      versions: postgresqlVersions,
      hasShapes: true,
    },
    model: {
      tolerance: computePostgresqlTolerance,
      failureImpact: assessPostgresqlFailureImpact,
      peerLinks: listReplicationLinks,
      listPositions: listPostgresqlPositions,
      listReplicaPositions: listStandbyPositions,
      inspectReboot: inspectPostgresqlReboot,
      listFailoverTools: ({ servers }) => listHaManagers(servers),
    },
    views: {
      members: listPostgresqlMembers,
      keyMetrics,
      balance: computePostgresqlBalance,
      consistency: checkPostgresqlConsistency,
    },
    health: { findings, totals, diagnostics: postgresqlDiagnostics, logs: postgresqlLogs },
    recovery: {
      actions: [
        startCluster,
        switchoverAction,
        // Starting the primary again is listed before the failover actions, because it loses no data, whereas a failover
        // can.
        startPrimary,
        startStandby,
        failoverAction,
        operatorAttestedFailoverAction,
        fencePrimary,
        rejoinAsStandby,
        rewindAction,
        requireRefill(rebuildStandbyAction),
        repointStandby,
        restartServerAction,
        rollingRestart,
        saveLostCommits,
        createSlotAction,
        dropSlotAction,
        commitPreparedAction,
        rollbackPreparedAction,
        createResumeReplayAction("postgresql", listPausedStandbys, conditions.replayRuns),
        createCancelAction(
          "postgresql",
          ({ servers }: PostgresClusterSnapshot) => servers,
          ({ memberConfig }) => buildPostgresLogin(memberConfig),
          conditions.noLongStatement,
        ),
        createEndSessionAction(
          "postgresql",
          ({ servers }: PostgresClusterSnapshot) => servers,
          ({ memberConfig }) => buildPostgresLogin(memberConfig),
          conditions.blocksNobody,
        ),
        repairRepmgr,
        ...startCheckActions,
      ]
        .map(cooperateWithRepmgr)
        .map(warnOfUnlimitedSlots)
        .map(blockIfPatroniManaged),
      evaluateCondition: createConditionEvaluator(postgresqlConditionChecks),
      safety: postgresqlSafety,
      preflight: postgresqlPreflight,
    },
    clients: {
      canary: postgresqlCanary,
      describeProgram: (one) =>
        describePsql(buildPostgresLogin(one), one.settings.port, one.settings.control, one.settings.binDirectory),
    },
    activity: {
      describeServers: ({ servers }) => listActivity("postgresql", servers, (one) => one.state),
      limits: ({ servers }) => servers.flatMap((one) => listKeyLimits("postgresql", one, one.state)),
      readLoad: (memberConfig, reader) => readPostgresqlLoad(buildPostgresLogin(memberConfig), reader),
      sessions: { ...createPostgresqlSessions(buildPostgresLogin), listServers: ({ servers }) => servers },
    },
    backups: postgresqlBackups,
    verify: postgresqlComparison,
  }),
);
