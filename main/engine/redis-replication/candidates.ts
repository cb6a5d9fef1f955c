import { sentence, type Sentence } from "../../../contract/i18n/message";
import { infoOf } from "../shared/redis-server/server";
import { getReplicaState, isFenced, listReplicas, type ReplicationSnapshot, type Server } from "./snapshot";

/** Returns the reason why this replica must not be promoted, regardless of the other servers, or null. */
export function checkPromotable(replica: Server): Sentence | null {
  const { member } = replica;
  const state = getReplicaState(replica);
  if (state === null) return sentence("redis-replication/is-not-replica", { member });
  if (state.priority === 0) return sentence("redis-replication/priority-zero", { member });
  if (infoOf(replica)?.persistence?.isLoading === true) return sentence("redis-replication/still-loads", { member });
  return hasNeverSynced(replica) && infoOf(replica)?.keyCount === 0
    ? sentence("redis-replication/never-synced", { member })
    : null;
}

/**
 * Returns true if the replica has not connected to its master since it started, so it holds only the data loaded from
 * disk.
 */
export function hasNeverSynced(replica: Server): boolean {
  const state = getReplicaState(replica);
  return state !== null && !state.isLinkUp && state.linkDownSeconds === null;
}

/**
 * Lists promotable replicas, best first. Replicas that have received data from the master come first, ordered by offset
 * and then by `replica-priority`.
 */
export function rankCandidates(snapshot: ReplicationSnapshot): readonly Server[] {
  const isStale = (replica: Server): number => Number(isFenced(replica) || hasNeverSynced(replica));
  return listReplicas(snapshot)
    .filter((replica) => checkPromotable(replica) === null)
    .toSorted(
      (one, other) =>
        isStale(one) - isStale(other) || getOffset(other) - getOffset(one) || getPriority(one) - getPriority(other),
    );
}

/** Replicas that could take over from a running master. Offsets are left out of the order because they change with every write. */
export function listSuccessors(snapshot: ReplicationSnapshot): readonly Server[] {
  return listReplicas(snapshot)
    .filter((replica) => checkPromotable(replica) === null && getReplicaState(replica)?.isLinkUp === true)
    .toSorted((one, other) => getPriority(one) - getPriority(other));
}

export function getOffset(replica: Server): number {
  return getReplicaState(replica)?.offsetBytes ?? 0;
}

function getPriority(replica: Server): number {
  return getReplicaState(replica)?.priority ?? Infinity;
}

/** Offsets can be compared only within one replication history. */
export function sharesHistory(one: Server, other: Server): boolean {
  return getReplicaState(one)?.replicationId === getReplicaState(other)?.replicationId;
}
