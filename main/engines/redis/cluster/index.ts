import { defineEngine } from "../../api/engine";
import { createConditionEvaluator } from "../../api/recovery";
import { readRedisClusterLoad } from "../server/activity/load";
import { mergeWithSharedMessages } from "../../shared/messages";
import { redisServerMessages } from "../server/messages";
import { addressCheckMessages, withAddressCheck } from "../../shared/advertised-addresses/with-address-check";
import { createRedisVersionPolicy } from "../server/reading/versions";
import { findings } from "./health/findings";
import { totals } from "./health/totals";
import { assessRedisClusterBalance } from "./views/balance";
import { assessRedisClusterConsistency } from "./views/consistency";
import { redisClusterDiscovery } from "./discovery";
import { redisClusterLogs } from "./health/logs";
import { listRedisClusterMembers } from "./views/members";
import { listClusterPeerLinks } from "./model/peer-links";
import { redisClusterAddressCheck } from "./clients/own-addresses";
import { redisClusterPreflight } from "./recovery/preflight";
import { createRedisClusterProbes } from "./reading/probes";
import { clusterFailoverAction, forcedFailoverAction, clusterTakeoverAction } from "./recovery/failover";
import { clusterComparison } from "./verify";
import { continueWithoutLost } from "./recovery/lost-majority";
import { startCluster } from "./recovery/start-cluster";
import { forgetNodeAction } from "./recovery/forget";
import { meetNodeAction } from "./recovery/meet";
import { abandonLostSlotsAction } from "./recovery/abandon-slots";
import { redisClusterEvaluators } from "./recovery/conditions";
import { rebuildReplicaAction } from "./recovery/rebuild";
import { moveReplicaAction } from "./recovery/replica";
import { restartNodeAction, startNodeAction } from "./recovery/restart";
import { clusterRollingRestartAction } from "./recovery/rolling-restart";
import {
  assignSlotsAction,
  finishSlotMigrationAction,
  rebalanceByBytesAction,
  rebalanceBySlotsAction,
} from "./recovery/slots";
import { redisClusterSettings } from "./settings";
import { buildRedisClusterSnapshot, type ClusterSnapshot, findClusterNode, getNodeName } from "./snapshot";
import { assessRedisClusterFailureImpact } from "./model/failure-impact";
import { assessRedisClusterTolerance } from "./model/tolerance";
import { clusterSafety } from "./recovery/safety";
import { listRedisReplicaPositions } from "../server/model/data-positions";
import { listShardPositions } from "./model/data-positions";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { listClusterPorts } from "./clients/ports";
import { clusterDiagnostics } from "./health/diagnostics";
import { traits } from "./traits";
import { inspectRedisReboot } from "../server/recovery/next-start/reboot";
import { describeRedisActivity } from "../server/activity/record";
import { redisSessions } from "../server/activity/live-sessions";
import { createStopScriptAction } from "../server/activity/stop-script";
import { clusterCanary } from "./clients/canary";
import { describeRedisCli } from "../server/clients/program";
import { keyMetrics } from "../server/views/metrics";

const messages = mergeWithSharedMessages(
  "redis-cluster",
  { en, "zh-CN": zhCN },
  redisServerMessages,
  addressCheckMessages,
);

/** The engine for Redis Cluster and Valkey Cluster. */
export const redisClusterEngine = defineEngine(
  withAddressCheck(redisClusterAddressCheck, {
    id: "redis-cluster",
    settings: redisClusterSettings,
    messages,
    traits,
    discovery: redisClusterDiscovery,
    reading: {
      probes: createRedisClusterProbes,
      snapshot: buildRedisClusterSnapshot,
      versions: createRedisVersionPolicy<ClusterSnapshot>(
        ({ nodes }) => nodes,
        "redis-cluster/start-node",
        "redis-cluster/restart-node",
      ),
      hasShapes: true,
    },
    model: {
      tolerance: assessRedisClusterTolerance,
      failureImpact: assessRedisClusterFailureImpact,
      peerLinks: listClusterPeerLinks,
      listPositions: listShardPositions,
      listReplicaPositions: ({ nodes }) => listRedisReplicaPositions(nodes),
      inspectReboot: (snapshot, member, lookUp) =>
        inspectRedisReboot("redis-cluster", findClusterNode(snapshot, member), lookUp),
    },
    views: {
      members: listRedisClusterMembers,
      keyMetrics,
      drawing: () => ({ figures: ["redis-cluster/figure.slots"], parts: [] }),
      balance: assessRedisClusterBalance,
      consistency: assessRedisClusterConsistency,
    },
    health: { findings, totals, diagnostics: clusterDiagnostics, logs: redisClusterLogs },
    recovery: {
      actions: [
        startCluster,
        createStopScriptAction<ClusterSnapshot>("redis-cluster", ({ nodes }) => nodes),
        clusterFailoverAction,
        startNodeAction,
        forcedFailoverAction,
        clusterTakeoverAction,
        continueWithoutLost,
        moveReplicaAction,
        rebuildReplicaAction,
        assignSlotsAction,
        finishSlotMigrationAction,
        abandonLostSlotsAction,
        rebalanceBySlotsAction,
        rebalanceByBytesAction,
        forgetNodeAction,
        meetNodeAction,
        restartNodeAction,
        clusterRollingRestartAction,
      ],
      evaluateCondition: createConditionEvaluator(redisClusterEvaluators),
      safety: clusterSafety,
      preflight: redisClusterPreflight,
    },
    clients: { listEndpoints: listClusterPorts, canary: clusterCanary, describeProgram: describeRedisCli },
    activity: {
      describeServers: ({ nodes }) => describeRedisActivity("redis-cluster", nodes),
      readLoad: readRedisClusterLoad,
      sessions: { ...redisSessions, listServers: ({ nodes }) => nodes },
    },
    backups: {
      tools: ["redis-snapshot"],
      describe: (snapshot) => ({
        parts: snapshot.shards.map(({ master }) => ({ name: getNodeName(snapshot, master) })),
      }),
    },
    verify: clusterComparison,
  }),
);
