import { sentence, type Sentence } from "../../../contract/i18n/message";
import { infoOf } from "../shared/redis-server/server";
import { getReplicaState, isFenced, listReplicas, type ReplicationSnapshot, type Server } from "./snapshot";

/** Why a replica must not be promoted, whatever the other servers hold. */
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

/** The replica has had no link since it started, so it holds only what it loaded from disk. */
export function hasNeverSynced(replica: Server): boolean {
  const state = getReplicaState(replica);
  return state !== null && !state.isLinkUp && state.linkDownSeconds === null;
}

/** Promotable replicas, best first: those that received the master's stream, then by offset, then by `replica-priority`. */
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
