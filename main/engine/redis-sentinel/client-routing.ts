import { createRedisProbe, identifyRedis } from "../shared/client-routing/redis";
import type { RoutingAdapter } from "../shared/client-routing/with-client-routing";
import type { RedisSentinelProbes } from "./probes";
import type { redisSentinelSettings } from "./settings";

/** The sentinels choose the new master, so commands that redirect clients belong in their `client-reconfig-script`. */
export const redisSentinelRouting: RoutingAdapter<typeof redisSentinelSettings, RedisSentinelProbes> = {
  engine: "redis-sentinel",
  settings: {},
  leaderChanges: { "redis-sentinel/failover": "election", "redis-sentinel/failover-after-loss": "election" },
  locateServer: ({ settings: { kind, host, port } }) => (kind === "data" ? { host, port } : null),
  identifyServer: ({ info }) => identifyRedis(info),
  createProbe: createRedisProbe,
};
