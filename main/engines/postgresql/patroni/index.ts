import { defineEngine } from "../../api/engine";
import { createConditionEvaluator } from "../../api/recovery";
import { patroniCanary } from "./clients/canary";
import { findings } from "./health/findings";
import { totals } from "./health/totals";
import { patroniBackups } from "./backups";
import { readPostgresqlLoad } from "../../shared/load/postgresql";
import { computePatroniBalance } from "./views/balance";
import { checkPatroniConsistency } from "./views/consistency";
import { patroniDiscovery } from "./discovery";
import { isSettledByOnePoll } from "./reading/settled";
import { patroniLogs } from "./health/logs";
import { listPatroniMembers } from "./views/members";
import { listPatroniPeerLinks } from "./model/peer-links";
import { clientRoutingMessages, withClientRouting } from "../../shared/client-routing/with-client-routing";
import { patroniClientRoutingAdapter } from "./clients/routing";
import { mergeWithSharedMessages } from "../../shared/messages";
import { postgresqlServerMessages } from "../server/messages";
import { addressCheckMessages, withAddressCheck } from "../../shared/advertised-addresses/with-address-check";
import { patroniAddressCheck } from "./clients/own-addresses";
import { patroniPreflight } from "./recovery/preflight";
import { createPatroniProbes } from "./reading/probes";
import { attestedFailoverAction, failoverAction } from "./recovery/failover";
import { patroniComparison } from "./verify";
import { startCluster } from "./recovery/start-cluster";
import { continueWithoutLost } from "./recovery/lost-majority";
import { fenceOldLeader } from "./recovery/fence";
import { patroniConditionChecks, conditions } from "./recovery/conditions";
import { pausePatroniAction, resumePatroniAction } from "./recovery/pause";
import { reinitializeReplica } from "./recovery/reinitialize";
import { demoteSecondPrimary, restartPatroni } from "./recovery/restart-patroni";
import { restartPostgresAction } from "./recovery/restart-server";
import { postgresRollingRestartAction, patroniRollingRestart } from "./recovery/rolling-restart";
import { disableSynchronousMode, enableSynchronousMode } from "./recovery/synchronous";
import { switchoverAction } from "./recovery/switchover";
import { patroniSettings, buildPostgresLogin } from "./settings";
import { buildPatroniSnapshot, type PatroniSnapshot } from "./snapshot";
import { stopCluster } from "./recovery/stop-cluster";
import { assessPatroniFailureImpact } from "./model/failure-impact";
import { patroniVersions } from "./reading/versions";
import { computePatroniTolerance } from "./model/tolerance";
import { patroniSafety } from "./recovery/safety";
import { listPatroniPositions, listPatroniReplicaPositions } from "./model/data-positions";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { createEndSessionAction } from "../server/recovery/end-session";
import { createResumeReplayAction } from "../server/recovery/resume-replay";
import { listPausedStandbys, patroniDiagnostics } from "./health/diagnostics";
import { traits } from "./traits";
import { inspectPatroniReboot } from "./model/reboot";
import { createPostgresqlSessions } from "../server/activity/live-sessions";
import { createCancelAction } from "../server/activity/cancel-statements";
import { listActivity, listKeyLimits } from "../server/activity/record";
import { describePsql } from "../server/clients/program";
import { keyMetrics } from "./views/metrics";

const messages = mergeWithSharedMessages(
  "patroni",
  { en, "zh-CN": zhCN },
  postgresqlServerMessages,
  addressCheckMessages,
  clientRoutingMessages,
);

/**
 * The engine for PostgreSQL clusters managed by Patroni. It uses Patroni's REST API and was tested with Patroni 3.0.
 */
export const patroni = defineEngine(
  withAddressCheck(
    patroniAddressCheck,
    withClientRouting(patroniClientRoutingAdapter, {
      id: "patroni",
      settings: patroniSettings,
      messages,
      traits,
      discovery: patroniDiscovery,
      reading: {
        probes: createPatroniProbes,
        snapshot: buildPatroniSnapshot,
        versions: patroniVersions,
        hasShapes: true,
        isSettledByOnePoll,
      },
      model: {
        tolerance: computePatroniTolerance,
        failureImpact: assessPatroniFailureImpact,
        peerLinks: listPatroniPeerLinks,
        listPositions: listPatroniPositions,
        listReplicaPositions: listPatroniReplicaPositions,
        inspectReboot: inspectPatroniReboot,
      },
      views: {
        members: listPatroniMembers,
        keyMetrics,
        balance: computePatroniBalance,
        consistency: checkPatroniConsistency,
      },
      health: { findings, totals, diagnostics: patroniDiagnostics, logs: patroniLogs },
      recovery: {
        actions: [
          startCluster,
          switchoverAction,
          failoverAction,
          attestedFailoverAction,
          enableSynchronousMode,
          disableSynchronousMode,
          pausePatroniAction,
          resumePatroniAction,
          reinitializeReplica,
          restartPostgresAction,
          postgresRollingRestartAction,
          patroniRollingRestart,
          restartPatroni,
          fenceOldLeader,
          continueWithoutLost,
          demoteSecondPrimary,
          createResumeReplayAction("patroni", listPausedStandbys, conditions.replayRuns),
          createCancelAction(
            "patroni",
            ({ members }: PatroniSnapshot) => members,
            ({ memberConfig }) => buildPostgresLogin(memberConfig),
            conditions.noLongStatement,
          ),
          createEndSessionAction(
            "patroni",
            ({ members }: PatroniSnapshot) => members,
            ({ memberConfig }) => buildPostgresLogin(memberConfig),
            conditions.blocksNobody,
          ),
          stopCluster,
        ],
        evaluateCondition: createConditionEvaluator(patroniConditionChecks),
        safety: patroniSafety,
        preflight: patroniPreflight,
      },
      clients: {
        canary: patroniCanary,
        describeProgram: (one) =>
          describePsql(buildPostgresLogin(one), one.settings.postgresPort, one.settings.control),
      },
      activity: {
        describeServers: ({ members }) => listActivity("patroni", members, (one) => one.server),
        limits: ({ members }) => members.flatMap((one) => listKeyLimits("patroni", one, one.server)),
        readLoad: (memberConfig, reader) => readPostgresqlLoad(buildPostgresLogin(memberConfig), reader),
        sessions: { ...createPostgresqlSessions(buildPostgresLogin), listServers: ({ members }) => members },
      },
      platform: {
        startRank: 60,
        dependencies: ({ settings: { storeKind, storeHost } }) => ({
          ...(storeKind === "zookeeper" && { zookeeper: "" }),
          ...(storeKind.startsWith("etcd") && { etcd: storeHost }),
        }),
        // In failsafe mode the leader stays as long as it reaches every other member.
        survivesWithout: (snapshot, _service, ended) => snapshot.settings?.isFailsafe === true && ended.size === 0,
        provides: "postgresql",
      },
      backups: patroniBackups,
      verify: patroniComparison,
    }),
  ),
);
