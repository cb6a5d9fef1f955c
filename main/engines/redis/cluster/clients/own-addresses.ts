import type { AddressCheckAdapter } from "../../../shared/advertised-addresses/with-address-check";
import type { RedisClusterProbes } from "../reading/probes";
import type { redisClusterSettings } from "../settings";

export const redisClusterAddressCheck: AddressCheckAdapter<typeof redisClusterSettings, RedisClusterProbes> = {
  engine: "redis-cluster",
  listOwnAddresses: ({ nodes }) =>
    (nodes.kind === "value" ? nodes.value : [])
      .filter(({ isMyself }) => isMyself)
      .map(({ host, port }) => ({ host, port, setting: "cluster-announce-ip / cluster-announce-port" })),
};
