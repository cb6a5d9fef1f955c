import { createRedisCanary } from "../../server/clients/canary";
import type { CanaryShard } from "../../server/clients/canary/shards";
import { findCanaryKey, listEarlyKeys } from "./canary-keys";
import { findNodeById, findSlotConflicts, type ClusterSnapshot, type Shard } from "../snapshot";

/** Only a master's own entry shows the slots that it is moving. A node that has lost its address is tried at its SSH name. */
function describeShard(snapshot: ClusterSnapshot, shard: Shard): CanaryShard | null {
  const master = findNodeById(snapshot, shard.master.id);
  const owner = { ranges: shard.master.ranges, openSlots: master?.own?.openSlots ?? [] };
  const key = findCanaryKey(owner);
  if (key === null) return null;
  const members = [shard.master, ...shard.replicas].flatMap(({ id, host, port }) => {
    const server = findNodeById(snapshot, id);
    if (server === null) return [];
    return {
      server,
      address: host === "" ? { host: server.node, port: server.memberConfig.settings.port } : { host, port },
    };
  });
  return { key, possibleKeys: [...new Set([key, ...listEarlyKeys(owner)])], master, members };
}

export const clusterCanary = createRedisCanary<ClusterSnapshot>("redis-cluster", (snapshot) =>
  findSlotConflicts(snapshot).length > 0
    ? "two-masters"
    : snapshot.shards.flatMap((shard) => describeShard(snapshot, shard) ?? []),
);
