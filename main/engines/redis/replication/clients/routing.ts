import { createRedisIdentityProbe, getRedisServerIdentity } from "../../../shared/client-routing/redis";
import { fenceSettings, promotionCommandSettings } from "../../../shared/client-routing/settings";
import type { ClientRoutingEngineAdapter } from "../../../shared/client-routing/with-client-routing";
import { parseAddress } from "../../server/model/address";
import type { ReplicationProbes } from "../reading/probes";
import type { replicationSettings } from "../settings";

export const redisClientRoutingAdapter: ClientRoutingEngineAdapter<typeof replicationSettings, ReplicationProbes> = {
  engine: "redis-replication",
  settings: { ...promotionCommandSettings, ...fenceSettings },
  leaderChanges: { "redis-replication/switchover": "promotion", "redis-replication/failover": "attested-promotion" },
  locateServer: ({ settings }) => parseAddress(settings.announced),
  identifyServer: ({ info }) => getRedisServerIdentity(info),
  listenSetting: "bind",
  // With TLS, a server logs a connection that ends before the handshake.
  isTestLogged: ({ tls }) => tls,
  createProbe: createRedisIdentityProbe,
};
