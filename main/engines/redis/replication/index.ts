import { createConditionEvaluator } from "../../api/recovery";
import { defineEngine } from "../../api/engine";
import { readRedisLoad } from "../server/activity/load";
import { mergeWithSharedMessages } from "../../shared/messages";
import { redisServerMessages } from "../server/messages";
import { addressCheckMessages, withAddressCheck } from "../../shared/advertised-addresses/with-address-check";
import { createReplicaAddressCheck } from "../server/clients/own-addresses";
import { createRedisVersionPolicy } from "../server/reading/versions";
import { clientRoutingMessages, withClientRouting } from "../../shared/client-routing/with-client-routing";
import { findings } from "./health/findings";
import { totals } from "./health/totals";
import { replicationDiscovery } from "./discovery";
import { redisLogSourcesAndPatterns } from "./health/logs";
import { assessReplicationLoadBalance } from "./views/balance";
import { assessReplicationConsistency } from "./views/consistency";
import { listRedisReplicationMembers } from "./views/members";
import { createRedisReplicationProbes } from "./reading/probes";
import { judges } from "./recovery/conditions";
import { replicationFailoverAction } from "./recovery/failover";
import { replicationComparison } from "./verify";
import { startCheckActions } from "./recovery/start-check";
import { startCluster } from "./recovery/start-cluster";
import { fenceMasterAction, rejoinAsReplicaAction } from "./recovery/rejoin";
import { restartServerAction } from "./recovery/restart";
import { rebuildReplicaAction } from "./recovery/rebuild";
import { saveLostWrites } from "./recovery/save-writes";
import { switchoverAction } from "./recovery/switchover";
import { replicationSettings } from "./settings";
import {
  findSoleMaster,
  buildRedisReplicationSnapshot,
  listReplicationLinks,
  type ReplicationSnapshot,
} from "./snapshot";
import { assessReplicationFaultTolerance, predictFailureImpact } from "./model/tolerance";
import { redisClientRoutingAdapter } from "./clients/routing";
import { redisReplicationPreflightChecks } from "./recovery/preflight";
import { replicationRollingRestartAction } from "./recovery/rolling-restart";
import { replicationSafety } from "./recovery/safety";
import { startServerAction } from "./recovery/start";
import { listRedisPositions, listRedisReplicaPositions } from "../server/model/data-positions";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { rememberMaster } from "./model/leadership";
import { replicationDiagnostics } from "./health/diagnostics";
import { traits } from "./traits";
import { inspectReplicationReboot } from "./model/reboot";
import { describeRedisActivity } from "../server/activity/record";
import { redisSessions } from "../server/activity/live-sessions";
import { createStopScriptAction } from "../server/activity/stop-script";
import { replicationCanary } from "./clients/canary";
import { describeRedisCli } from "../server/clients/program";
import { keyMetrics } from "../server/views/metrics";

const messages = mergeWithSharedMessages(
  "redis-replication",
  { en, "zh-CN": zhCN },
  redisServerMessages,
  addressCheckMessages,
  clientRoutingMessages,
);

/** Redis or Valkey without Sentinel and without cluster mode: a master with replicas, or a single server. */
export const redisReplicationEngine = defineEngine(
  withAddressCheck(
    createReplicaAddressCheck("redis-replication"),
    withClientRouting(redisClientRoutingAdapter, {
      id: "redis-replication",
      settings: replicationSettings,
      messages,
      traits,
      discovery: replicationDiscovery,
      reading: {
        probes: createRedisReplicationProbes,
        snapshot: buildRedisReplicationSnapshot,
        remember: rememberMaster,
        versions: createRedisVersionPolicy<ReplicationSnapshot>(
          ({ servers }) => servers,
          "redis-replication/start-server",
          "redis-replication/restart-server",
        ),
        hasShapes: true,
      },
      model: {
        tolerance: assessReplicationFaultTolerance,
        failureImpact: predictFailureImpact,
        peerLinks: listReplicationLinks,
        listPositions: (snapshot) => listRedisPositions(findSoleMaster(snapshot)),
        listReplicaPositions: ({ servers }) => listRedisReplicaPositions(servers),
        inspectReboot: inspectReplicationReboot,
      },
      views: {
        members: listRedisReplicationMembers,
        keyMetrics,
        balance: assessReplicationLoadBalance,
        consistency: assessReplicationConsistency,
      },
      health: { findings, totals, diagnostics: replicationDiagnostics, logs: redisLogSourcesAndPatterns },
      recovery: {
        actions: [
          startCluster,
          createStopScriptAction<ReplicationSnapshot>("redis-replication", ({ servers }) => servers),
          switchoverAction,
          replicationFailoverAction,
          fenceMasterAction,
          saveLostWrites,
          rejoinAsReplicaAction,
          rebuildReplicaAction,
          startServerAction,
          restartServerAction,
          replicationRollingRestartAction,
          ...startCheckActions,
        ],
        evaluateCondition: createConditionEvaluator(judges),
        safety: replicationSafety,
        preflight: redisReplicationPreflightChecks,
      },
      clients: { canary: replicationCanary, describeProgram: describeRedisCli },
      activity: {
        describeServers: ({ servers }) => describeRedisActivity("redis-replication", servers),
        readLoad: readRedisLoad,
        sessions: { ...redisSessions, listServers: ({ servers }) => servers },
      },
      backups: { tools: ["redis-snapshot"], describe: () => ({ parts: [] }) },
      verify: replicationComparison,
    }),
  ),
);
