import { describeReplicaOffset, type DataPosition, type ReplicaPosition } from "../api/data-position";
import { describeWalPosition } from "../shared/postgresql-server/data-positions";
import { findSoleLeader, type PatroniSnapshot } from "./snapshot";

export function listPatroniPositions(snapshot: PatroniSnapshot): readonly DataPosition[] {
  const leader = findSoleLeader(snapshot);
  if (leader === null) return [];
  const { serverVersion, writtenBytes } = leader.memberState.status;
  if (serverVersion === null || writtenBytes === null) return [];
  return [describeWalPosition(leader.member, serverVersion, writtenBytes, snapshot.settings?.isSynchronous !== false)];
}

/** Patroni does not report `recovery_min_apply_delay`, but a delayed replica is tagged `nofailover`. */
export function listPatroniReplicaPositions(snapshot: PatroniSnapshot): readonly ReplicaPosition[] {
  const leader = findSoleLeader(snapshot);
  const writtenBytes = leader?.memberState.status.writtenBytes ?? null;
  if (leader === null || writtenBytes === null) return [];
  return snapshot.members.flatMap(({ member, memberState, listed }) => {
    if (memberState.kind !== "replica") return [];
    const { receivedBytes, replayedBytes } = memberState.status;
    const reachedBytes = listed?.isNoFailover ? Math.max(receivedBytes ?? 0, replayedBytes ?? 0) : replayedBytes;
    return describeReplicaOffset({ member, source: leader.member }, writtenBytes, reachedBytes);
  });
}
