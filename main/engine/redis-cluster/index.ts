import { defineEngine, checkBy } from "../engine";
import { redisClusterBalance } from "./balance";
import { redisClusterConsistency } from "./consistency";
import { redisClusterDiscovery } from "./discovery";
import { redisClusterHealth } from "./health";
import { redisClusterLogs } from "./logs";
import { redisClusterMembers } from "./members";
import { withSharedMessages } from "../shared/messages";
import { redisServerMessages } from "../shared/redis-server/messages";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { redisClusterPreflight } from "./preflight";
import { redisClusterProbes } from "./probes";
import { failover, forcedFailover, takeover } from "./recovery/failover";
import { forgetNode } from "./recovery/forget";
import { giveUpLostSlots } from "./recovery/give-up";
import { redisClusterJudges } from "./recovery/judges";
import { moveReplica } from "./recovery/replica";
import { restartNode, startNode } from "./recovery/restart";
import { rollingRestart } from "./recovery/rolling-restart";
import { assignSlots, finishOpenSlots, rebalanceByBytes, rebalanceBySlots } from "./recovery/slots";
import { redisClusterSettings } from "./settings";
import { snapshotCluster, type ClusterSnapshot } from "./snapshot";
import { redisClusterIfGone } from "./if-gone";
import { redisClusterTolerance } from "./tolerance";
import { declareVersions } from "../shared/redis-server/version";

/** The engine for Redis Cluster and Valkey Cluster. */
export const redisCluster = defineEngine({
  id: "redis-cluster",
  settings: redisClusterSettings,
  messages: withSharedMessages("redis-cluster", { en, "zh-CN": zhCN }, redisServerMessages),
  versions: declareVersions<ClusterSnapshot>(({ nodes }) => nodes, "redis-cluster/start-node"),
  discovery: redisClusterDiscovery,
  probes: redisClusterProbes,
  snapshot: snapshotCluster,
  members: redisClusterMembers,
  drawing: () => ({ figures: ["redis-cluster/figure.slots"], parts: [] }),
  health: redisClusterHealth,
  balance: redisClusterBalance,
  consistency: redisClusterConsistency,
  tolerance: redisClusterTolerance,
  ifGone: redisClusterIfGone,
  logs: redisClusterLogs,
  preflight: redisClusterPreflight,
  judge: checkBy(redisClusterJudges),
  recoveries: [
    failover,
    startNode,
    forcedFailover,
    takeover,
    moveReplica,
    assignSlots,
    finishOpenSlots,
    giveUpLostSlots,
    rebalanceBySlots,
    rebalanceByBytes,
    forgetNode,
    restartNode,
    rollingRestart,
  ],
});
