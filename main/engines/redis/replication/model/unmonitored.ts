import { formatAddress } from "../../server/model/address";
import { getReplicationInfo, getReplicaState } from "../../server/model/server";
import {
  type ReplicationSnapshot,
  listReplicas,
  isFenced,
  findReplicationSource,
  getReplicationSourceName,
  type ReplicationServer,
  findMemberByAddress,
  listDirectReplicas,
} from "../snapshot";

/** Lists the master addresses that replicas use and that match no monitored server. */
export function listUnmonitoredMasters(snapshot: ReplicationSnapshot): readonly string[] {
  const orphans = listReplicas(snapshot).filter(
    (one) => !isFenced(one) && findReplicationSource(snapshot, one) === null,
  );
  return [...new Set(orphans.map((replica) => getReplicationSourceName(snapshot, replica)))];
}

/**
 * Lists the addresses of replicas that are connected to `source` but that Evenkeel does not monitor. Behind NAT, a
 * monitored replica can appear under an unknown address, so nothing is listed unless the unknown addresses outnumber
 * the monitored replicas that they could be.
 */
export function listUnmonitoredReplicas(snapshot: ReplicationSnapshot, source: ReplicationServer): readonly string[] {
  const listed = getReplicationInfo(source)?.replicas ?? [];
  const matched = listed.map((replica) => findMemberByAddress(snapshot.servers, source.memberConfig, replica));
  const unmatched = listed.filter((_, index) => matched[index] === null);
  const unlisted = listDirectReplicas(snapshot, source).filter((follower) => {
    const state = getReplicaState(follower);
    return !matched.includes(follower) && (state?.isLinkUp === true || state?.isSyncing === true);
  });
  return unmatched.length > unlisted.length ? unmatched.map(formatAddress) : [];
}
