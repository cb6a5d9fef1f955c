import { createMessage, type Message } from "../../../contract/i18n/message";
import { rankPromotionCandidates } from "../shared/safety/candidate-ranking";
import { getServerInfo } from "../shared/redis-server/server";
import { getReplicaState, isFenced, listReplicas, type ReplicationSnapshot, type ReplicationServer } from "./snapshot";

/**
 * Returns the reason why a server cannot be promoted: it is not a replica, has `replica-priority` 0, is still loading,
 * or is empty and has never synced. Returns null if it can be promoted.
 */
export function findPromotionBlocker(replica: ReplicationServer): Message | null {
  const { member } = replica;
  const state = getReplicaState(replica);
  if (state === null) return createMessage("redis-replication/is-not-replica", { member });
  if (state.priority === 0) return createMessage("redis-replication/priority-zero", { member });
  if (getServerInfo(replica)?.persistence?.isLoading === true)
    return createMessage("redis-replication/still-loads", { member });
  return hasNeverSynced(replica) && getServerInfo(replica)?.keyCount === 0
    ? createMessage("redis-replication/never-synced", { member })
    : null;
}

/**
 * Returns true if the replica has not connected to its master since it started, so it holds only the data loaded from
 * disk.
 */
export function hasNeverSynced(replica: ReplicationServer): boolean {
  const state = getReplicaState(replica);
  return state !== null && !state.isLinkUp && state.linkDownSeconds === null;
}

/**
 * Lists promotable replicas, best first. Replicas that have received data from the master come first, ordered by offset
 * and then by `replica-priority`.
 */
export function rankFailoverCandidates(snapshot: ReplicationSnapshot): readonly ReplicationServer[] {
  return rankPromotionCandidates(
    listReplicas(snapshot).filter((replica) => findPromotionBlocker(replica) === null),
    {
      isPromotable: (replica) => !isFenced(replica) && !hasNeverSynced(replica),
      compareData: (one, other) => getReplicaOffsetBytes(one) - getReplicaOffsetBytes(other),
      listPenalties: (replica) => [getPriority(replica)],
    },
  );
}

/**
 * Lists the connected replicas that could take over from a running master, ordered by `replica-priority`. Replication
 * offsets are ignored because they change with every write.
 */
export function listSwitchoverCandidates(snapshot: ReplicationSnapshot): readonly ReplicationServer[] {
  return listReplicas(snapshot)
    .filter((replica) => findPromotionBlocker(replica) === null && getReplicaState(replica)?.isLinkUp === true)
    .toSorted((one, other) => getPriority(one) - getPriority(other));
}

export function getReplicaOffsetBytes(replica: ReplicationServer): number {
  return getReplicaState(replica)?.offsetBytes ?? 0;
}

function getPriority(replica: ReplicationServer): number {
  return getReplicaState(replica)?.priority ?? Infinity;
}

/** Returns true if both replicas have the same replication ID. Only then can their offsets be compared. */
export function hasSameReplicationId(one: ReplicationServer, other: ReplicationServer): boolean {
  return getReplicaState(one)?.replicationId === getReplicaState(other)?.replicationId;
}
