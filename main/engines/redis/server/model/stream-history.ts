// A replication ID and an offset name a place in a master's stream of writes, so they show who has received what.
import { getReplicationInfo, type RedisServer } from "./server";

/** `*1\r\n$4\r\nping\r\n` */
const pingBytes = 14;
/** By default a master pings every 10 seconds, and stops after 60 when it has given its replicas up. */
const maxUnansweredPings = 7;

/** A promoted replica remembers its former master's replication ID, and how far it had come. */
export function findReceivedOffset(successor: RedisServer, replicationId: string | undefined): number | null {
  const replication = getReplicationInfo(successor);
  if (replication === null) return null;
  if (replication.replicationId === replicationId) return replication.offsetBytes;
  return replication.earlierReplicationId === replicationId ? replication.earlierOffsetBytes : null;
}

/** Returns true if a part of the stream with this length need not hold any write. */
export function mayBeOnlyPings(bytes: number): boolean {
  return bytes % pingBytes === 0 && bytes <= maxUnansweredPings * pingBytes;
}

/** Returns true only if the master is known to have received everything that the running server holds. */
export function hasReceivedAllOf(master: RedisServer, server: RedisServer): boolean {
  const own = getReplicationInfo(server);
  if (own === null) return false;
  // The two are read a moment apart, so a replica of the master can seem to be ahead of it.
  if (own.replicationId === getReplicationInfo(master)?.replicationId) return true;
  // A master that has loaded a snapshot begins a new ID, and is still at the snapshot's place until it is written to.
  const isAsLoaded = own.earlierOffsetBytes === own.offsetBytes;
  const histories = isAsLoaded ? [own.replicationId, own.earlierReplicationId] : [own.replicationId];
  return histories.some((id) => own.offsetBytes <= (findReceivedOffset(master, id) ?? -1));
}
