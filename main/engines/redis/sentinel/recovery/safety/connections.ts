import type { ConnectionNeed, ConnectionOccasion } from "../../../../api/connections";
import { parseAddress, type Address } from "../../../server/model/address";
import { listRedisConnections } from "../../../server/recovery/takeover/connections";
import {
  findDataServerByAddress,
  getReplicationSource,
  isChainedReplica,
  type RedisDataServer,
  type SentinelSnapshot,
} from "../../snapshot";

export function listConnections(snapshot: SentinelSnapshot, occasion: ConnectionOccasion): readonly ConnectionNeed[] {
  return listRedisConnections(
    {
      engine: "redis-sentinel",
      servers: snapshot.data,
      findSource: (replica) => findDataServerByAddress(snapshot, getReplicationSource(replica) ?? ""),
      listFollowers: () => snapshot.data.filter((one) => !isChainedReplica(snapshot, one)),
      findAddress: (master) => findListedAddress(snapshot, master),
    },
    occasion,
  );
}

/** The sentinels point the others at the address under which they know a server. */
function findListedAddress(snapshot: SentinelSnapshot, server: RedisDataServer): Address | null {
  const entries = snapshot.sentinels.flatMap(({ replicas }) => (replicas.kind === "value" ? replicas.value : []));
  const listed = [snapshot.advertisedMaster ?? [], entries]
    .flat()
    .find(({ address }) => findDataServerByAddress(snapshot, address) === server);
  return listed === undefined ? null : parseAddress(listed.address);
}
