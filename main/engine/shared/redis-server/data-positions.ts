import type { DataPosition } from "../../api/data-position";
import { getServerInfo, type RedisServer } from "./server";

/**
 * A master begins a new replication ID at each start. Since Redis 7, one that has loaded a snapshot names the ID and the
 * offset at which that was taken, as a promoted replica does in every version.
 */
export function listRedisPositions(master: RedisServer | null, scope = ""): readonly DataPosition[] {
  const info = master && getServerInfo(master);
  if (master === null || info?.replication == null || info.persistence === null) return [];
  const { replication, persistence, memory } = info;
  // A server that may evict any key is a cache, and has promised to keep none.
  const isCache = memory !== null && memory.mostBytes > 0 && memory.policy.startsWith("allkeys-");
  if (persistence.isLoading || isCache) return [];

  const { earlierReplicationId, earlierOffsetBytes } = replication;
  const position: DataPosition = {
    member: master.member,
    scope,
    history: replication.replicationId,
    position: replication.offsetBytes,
    unit: "bytes",
    origin: earlierOffsetBytes === null ? undefined : { history: earlierReplicationId, position: earlierOffsetBytes },
    changeCount: persistence.changesSinceSave,
    savedAt: persistence.usesAppendOnlyFile ? undefined : describeSaving(master),
    keyCount: info.keyCount - info.expiringKeyCount,
  };
  return [position];
}

function describeSaving({ saving }: RedisServer): DataPosition["savedAt"] {
  return saving?.kind === "value" && saving.value.isOff ? "never" : "snapshots-and-shutdown";
}
