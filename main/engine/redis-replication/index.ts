import { checkBy, defineEngine } from "../engine";
import { withSharedMessages } from "../shared/messages";
import { redisServerMessages } from "../shared/redis-server/messages";
import { replicationDiscovery } from "./discovery";
import { replicationHealth } from "./health";
import { replicationLogs } from "./logs";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { compareServers, describeMembers, measureBalance } from "./overview";
import { buildProbes } from "./probes";
import { judges } from "./recovery/conditions";
import { failover } from "./recovery/failover";
import { fence, rejoin } from "./recovery/rejoin";
import { restartServer, rollingRestart, startServer } from "./recovery/restart";
import { switchover } from "./recovery/switchover";
import { replicationSettings } from "./settings";
import { buildSnapshot, type ReplicationSnapshot } from "./snapshot";
import { measureTolerance, predictFailureImpact } from "./tolerance";
import { declareVersions } from "../shared/redis-server/version";
import { withClientRouting } from "../shared/client-routing/with-client-routing";
import { replicationRouting } from "./client-routing";
import { replicationPreflight } from "./preflight";

/** Redis or Valkey without Sentinel and without cluster mode: a master with replicas, or a single server. */
export const redisReplication = defineEngine(
  withClientRouting(replicationRouting, {
    id: "redis-replication",
    settings: replicationSettings,
    messages: withSharedMessages("redis-replication", { en, "zh-CN": zhCN }, redisServerMessages),
    versions: declareVersions<ReplicationSnapshot>(({ servers }) => servers, "redis-replication/start-server"),
    discovery: replicationDiscovery,
    probes: buildProbes,
    snapshot: buildSnapshot,
    members: describeMembers,
    health: replicationHealth,
    balance: measureBalance,
    consistency: compareServers,
    tolerance: measureTolerance,
    ifGone: predictFailureImpact,
    logs: replicationLogs,
    preflight: replicationPreflight,
    judge: checkBy(judges),
    recoveries: [switchover, failover, fence, rejoin, startServer, restartServer, rollingRestart],
  }),
);
