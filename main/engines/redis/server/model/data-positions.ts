import { describeReplicaOffset, type DataPosition, type ReplicaPosition } from "../../../api/data-position";
import { getServerInfo, type RedisServer } from "./server";
import { countClientChanges } from "../clients/canary/footprint";

/**
 * A master begins a new replication ID at each start. Since Redis 7, one that has loaded a snapshot names the ID and the
 * offset at which that was taken, as a promoted replica does in every version.
 */
export function listRedisPositions(master: RedisServer | null, scope = ""): readonly DataPosition[] {
  const info = master && getServerInfo(master);
  if (master === null || info?.replication == null || info.persistence === null) return [];
  const { replication, persistence } = info;
  if (persistence.isLoading || isCache(master)) return [];

  const { earlierReplicationId, earlierOffsetBytes } = replication;
  const { canaryTally, canaryKeyCount } = master.work;
  const tally = canaryTally?.kind === "value" ? canaryTally.value : null;
  // Among very few keys, the canary's has been left out already.
  const ownKeyCount = tally !== null && canaryKeyCount?.kind !== "value" ? 1 : 0;
  const position: DataPosition = {
    member: master.member,
    scope,
    history: replication.replicationId,
    position: replication.offsetBytes,
    unit: "bytes",
    origin: earlierOffsetBytes === null ? undefined : { history: earlierReplicationId, position: earlierOffsetBytes },
    changeCount: countClientChanges(info, tally),
    savedAt: persistence.usesAppendOnlyFile ? undefined : describeSaving(master),
    keyCount: Math.max(0, info.keyCount - info.expiringKeyCount - ownKeyCount),
  };
  return [position];
}

/** A server that may evict any key has promised to keep none. */
export function isCache(server: RedisServer): boolean {
  const memory = (getServerInfo(server) ?? server.before?.info)?.memory;
  return memory != null && memory.mostBytes > 0 && memory.policy.startsWith("allkeys-");
}

function describeSaving({ saving }: RedisServer): DataPosition["savedAt"] {
  return saving?.kind === "value" && saving.value.isOff ? "never" : "snapshots-and-shutdown";
}

/** A replica has its master's replication ID, also at the end of a chain. */
export function listRedisReplicaPositions(servers: readonly RedisServer[]): readonly ReplicaPosition[] {
  const states = servers.flatMap((server) => {
    const replication = getServerInfo(server)?.replication ?? null;
    return replication === null ? [] : { ...replication, member: server.member };
  });
  return states
    .filter(({ role }) => role === "replica")
    .flatMap(({ member, replicationId, offsetBytes }) => {
      const master = states.find((one) => one.role !== "replica" && one.replicationId === replicationId);
      if (master === undefined) return [];
      return describeReplicaOffset({ member, source: master.member }, master.offsetBytes, offsetBytes);
    });
}
