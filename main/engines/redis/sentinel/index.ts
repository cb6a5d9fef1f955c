import { defineEngine } from "../../api/engine";
import { createConditionEvaluator } from "../../api/recovery";
import { clientRoutingMessages, withClientRouting } from "../../shared/client-routing/with-client-routing";
import { readRedisLoad } from "../server/activity/load";
import { mergeWithSharedMessages } from "../../shared/messages";
import { redisServerMessages } from "../server/messages";
import { addressCheckMessages, withAddressCheck } from "../../shared/advertised-addresses/with-address-check";
import { createReplicaAddressCheck } from "../server/clients/own-addresses";
import { createRedisVersionPolicy } from "../server/reading/versions";
import { findings } from "./health/findings";
import { totals } from "./health/totals";
import { assessSentinelBalance } from "./views/balance";
import { assessSentinelConsistency } from "./views/consistency";
import { redisSentinelDiscovery } from "./discovery";
import { redisSentinelLogs } from "./health/logs";
import { listSentinelMembers } from "./views/members";
import { listSentinelPeerLinks } from "./model/peer-links";
import { sentinelClientRoutingAdapter } from "./clients/routing";
import { redisSentinelPreflightChecks } from "./recovery/preflight";
import { sentinelComparison } from "./verify";
import { startCluster } from "./recovery/start-cluster";
import { createSentinelProbes } from "./reading/probes";
import { sentinelFailoverAction } from "./recovery/failover";
import { fenceMasterAction } from "./recovery/fence";
import { removeDeadMembersAction } from "./recovery/forget";
import { redisSentinelEvaluators } from "./recovery/conditions";
import { rebuildReplicaAction, repointReplicaAction } from "./recovery/replica";
import { restartMemberAction, startMemberAction } from "./recovery/restart";
import { sentinelRollingRestartAction } from "./recovery/rolling-restart";
import { redisSentinelSettings } from "./settings";
import { findSoleMaster, buildSentinelSnapshot, type SentinelSnapshot } from "./snapshot";
import { assessSentinelFailureImpact } from "./model/failure-impact";
import { assessSentinelTolerance } from "./model/tolerance";
import { emergencyFailoverAction } from "./recovery/emergency-failover";
import { sentinelSafety } from "./recovery/safety/facts";
import { listRedisPositions, listRedisReplicaPositions } from "../server/model/data-positions";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { listSentinelPorts } from "./clients/ports";
import { sentinelDiagnostics } from "./health/diagnostics";
import { traits } from "./traits";
import { inspectSentinelReboot } from "./model/reboot";
import { describeRedisActivity } from "../server/activity/record";
import { redisSessions } from "../server/activity/live-sessions";
import { createStopScriptAction } from "../server/activity/stop-script";
import { sentinelCanary } from "./clients/canary";
import { describeRedisCli } from "../server/clients/program";
import { keyMetrics } from "../server/views/metrics";

const messages = mergeWithSharedMessages(
  "redis-sentinel",
  { en, "zh-CN": zhCN },
  redisServerMessages,
  addressCheckMessages,
  clientRoutingMessages,
);

/** The engine for Redis replication managed by Sentinel. */
export const redisSentinelEngine = defineEngine(
  withAddressCheck(
    createReplicaAddressCheck("redis-sentinel"),
    withClientRouting(sentinelClientRoutingAdapter, {
      id: "redis-sentinel",
      settings: redisSentinelSettings,
      messages,
      traits,
      discovery: redisSentinelDiscovery,
      reading: {
        probes: createSentinelProbes,
        snapshot: buildSentinelSnapshot,
        versions: createRedisVersionPolicy<SentinelSnapshot>(
          ({ members }) => members,
          "redis-sentinel/start-member",
          "redis-sentinel/restart-member",
        ),
        hasShapes: true,
      },
      model: {
        tolerance: assessSentinelTolerance,
        failureImpact: assessSentinelFailureImpact,
        peerLinks: listSentinelPeerLinks,
        listPositions: (snapshot) => listRedisPositions(findSoleMaster(snapshot)),
        listReplicaPositions: ({ data }) => listRedisReplicaPositions(data),
        inspectReboot: inspectSentinelReboot,
      },
      views: {
        members: listSentinelMembers,
        keyMetrics,
        drawing: ({ sentinels }) => ({
          figures: ["redis-sentinel/figure.quorum"],
          parts: [
            { title: "redis-sentinel/drawn.sentinels", members: sentinels.map(({ member }) => member), links: [] },
          ],
        }),
        balance: assessSentinelBalance,
        consistency: assessSentinelConsistency,
      },
      health: { findings, totals, diagnostics: sentinelDiagnostics, logs: redisSentinelLogs },
      recovery: {
        actions: [
          startCluster,
          createStopScriptAction<SentinelSnapshot>("redis-sentinel", ({ members }) => members),
          sentinelFailoverAction,
          emergencyFailoverAction,
          fenceMasterAction,
          removeDeadMembersAction,
          repointReplicaAction,
          rebuildReplicaAction,
          startMemberAction,
          restartMemberAction,
          sentinelRollingRestartAction,
        ],
        evaluateCondition: createConditionEvaluator(redisSentinelEvaluators),
        safety: sentinelSafety,
        preflight: redisSentinelPreflightChecks,
      },
      clients: { listEndpoints: listSentinelPorts, canary: sentinelCanary, describeProgram: describeRedisCli },
      activity: {
        describeServers: ({ members }) => describeRedisActivity("redis-sentinel", members),
        readLoad: readRedisLoad,
        sessions: { ...redisSessions, listServers: ({ members }) => members },
      },
      backups: { tools: ["redis-snapshot"], describe: () => ({ parts: [] }) },
      verify: sentinelComparison,
    }),
  ),
);
