import { createRedisIdentityProbe, getRedisServerIdentity } from "../../../shared/client-routing/redis";
import type { ClientRoutingEngineAdapter } from "../../../shared/client-routing/with-client-routing";
import type { RedisSentinelProbes } from "../reading/probes";
import type { redisSentinelSettings } from "../settings";

/**
 * Client routing support for Sentinel deployments. It has no setting for a command that redirects clients, because the
 * sentinels choose the new master and run their own `client-reconfig-script`.
 */
export const sentinelClientRoutingAdapter: ClientRoutingEngineAdapter<
  typeof redisSentinelSettings,
  RedisSentinelProbes
> = {
  engine: "redis-sentinel",
  settings: {},
  leaderChanges: { "redis-sentinel/failover": "election", "redis-sentinel/failover-after-loss": "election" },
  locateServer: ({ settings: { kind, host, port } }) => (kind === "data" ? { host, port } : null),
  identifyServer: ({ info }) => getRedisServerIdentity(info),
  listenSetting: "bind",
  // With TLS, a server logs a connection that ends before the handshake.
  isTestLogged: ({ tls }) => tls,
  createProbe: createRedisIdentityProbe,
};
