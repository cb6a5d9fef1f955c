import { defineEngine, checkBy } from "../engine";
import { redisSentinelBalance } from "./balance";
import { redisSentinelConsistency } from "./consistency";
import { redisSentinelDiscovery } from "./discovery";
import { redisSentinelHealth } from "./health";
import { redisSentinelLogs } from "./logs";
import { redisSentinelMembers } from "./members";
import { withClientRouting } from "../shared/client-routing/with-client-routing";
import { redisSentinelRouting } from "./client-routing";
import { withSharedMessages } from "../shared/messages";
import { redisServerMessages } from "../shared/redis-server/messages";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { redisSentinelPreflight } from "./preflight";
import { redisSentinelProbes } from "./probes";
import { failover, failoverAfterLoss } from "./recovery/failover";
import { forgetGhosts } from "./recovery/forget";
import { redisSentinelJudges } from "./recovery/judges";
import { repointReplica } from "./recovery/replica";
import { restartMember, startMember } from "./recovery/restart";
import { rollingRestart } from "./recovery/rolling-restart";
import { redisSentinelSettings } from "./settings";
import { snapshotSentinels, type SentinelSnapshot } from "./snapshot";
import { redisSentinelIfGone } from "./if-gone";
import { redisSentinelTolerance } from "./tolerance";
import { declareVersions } from "../shared/redis-server/version";

/** The engine for Redis replication managed by Sentinel. */
export const redisSentinel = defineEngine(
  withClientRouting(redisSentinelRouting, {
    id: "redis-sentinel",
    settings: redisSentinelSettings,
    messages: withSharedMessages("redis-sentinel", { en, "zh-CN": zhCN }, redisServerMessages),
    versions: declareVersions<SentinelSnapshot>(({ members }) => members, "redis-sentinel/start-member"),
    discovery: redisSentinelDiscovery,
    probes: redisSentinelProbes,
    snapshot: snapshotSentinels,
    members: redisSentinelMembers,
    health: redisSentinelHealth,
    balance: redisSentinelBalance,
    consistency: redisSentinelConsistency,
    tolerance: redisSentinelTolerance,
    ifGone: redisSentinelIfGone,
    logs: redisSentinelLogs,
    preflight: redisSentinelPreflight,
    judge: checkBy(redisSentinelJudges),
    recoveries: [failover, failoverAfterLoss, forgetGhosts, repointReplica, startMember, restartMember, rollingRestart],
  }),
);
