import { createConditionEvaluator } from "../../api/recovery";
import { defineEngine } from "../../api/engine";
import { readRedisLoad } from "../server/load";
import { mergeWithSharedMessages } from "../../shared/messages";
import { redisServerMessages } from "../server/messages";
import { addressCheckMessages, withAddressCheck } from "../../shared/advertised-addresses/with-address-check";
import { createReplicaAddressCheck } from "../server/own-addresses";
import { createRedisVersionPolicy } from "../server/version";
import { clientRoutingMessages, withClientRouting } from "../../shared/client-routing/with-client-routing";
import { findings } from "./findings";
import { totals } from "./totals";
import { replicationDiscovery } from "./discovery";
import { redisLogSourcesAndPatterns } from "./logs";
import { assessReplicationLoadBalance } from "./balance";
import { assessReplicationConsistency } from "./consistency";
import { listRedisReplicationMembers } from "./members";
import { createRedisReplicationProbes } from "./probes";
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
import { assessReplicationFaultTolerance, predictFailureImpact } from "./tolerance";
import { redisClientRoutingAdapter } from "./client-routing";
import { redisReplicationPreflightChecks } from "./preflight";
import { replicationRollingRestartAction } from "./recovery/rolling-restart";
import { replicationSafety } from "./safety";
import { startServerAction } from "./recovery/start";
import { listRedisPositions, listRedisReplicaPositions } from "../server/data-positions";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { rememberMaster } from "./leadership";
import { replicationDiagnostics } from "./diagnostics";
import { traits } from "./traits";
import { inspectReplicationReboot } from "./reboot";
import { describeRedisActivity } from "../server/activity/record";
import { redisSessions } from "../server/activity/live-sessions";
import { createStopScriptAction } from "../server/activity/stop-script";
import { replicationCanary } from "./canary";
import { describeRedisCli } from "../server/client-program";
import { keyMetrics } from "../server/metrics";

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
      findings,
      totals,
      versions: createRedisVersionPolicy<ReplicationSnapshot>(
        ({ servers }) => servers,
        "redis-replication/start-server",
        "redis-replication/restart-server",
      ),
      discovery: replicationDiscovery,
      keyMetrics,
      probes: createRedisReplicationProbes,
      snapshot: buildRedisReplicationSnapshot,
      remember: rememberMaster,
      members: listRedisReplicationMembers,
      peerLinks: listReplicationLinks,
      hasShapes: true,
      canary: replicationCanary,
      listPositions: (snapshot) => listRedisPositions(findSoleMaster(snapshot)),
      listReplicaPositions: ({ servers }) => listRedisReplicaPositions(servers),
      activity: ({ servers }) => describeRedisActivity("redis-replication", servers),
      diagnostics: replicationDiagnostics,
      sessions: { ...redisSessions, listServers: ({ servers }) => servers },
      readLoad: readRedisLoad,
      balance: assessReplicationLoadBalance,
      consistency: assessReplicationConsistency,
      comparison: () => replicationComparison,
      tolerance: assessReplicationFaultTolerance,
      inspectReboot: inspectReplicationReboot,
      failureImpact: predictFailureImpact,
      logs: redisLogSourcesAndPatterns,
      client: describeRedisCli,
      backups: { tools: ["redis-snapshot"], describe: () => ({ parts: [] }) },
      safety: replicationSafety,
      preflight: redisReplicationPreflightChecks,
      evaluateCondition: createConditionEvaluator(judges),
      recoveries: [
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
    }),
  ),
);
