import { describeReplicaOffset, type DataPosition, type ReplicaPosition } from "../../../api/data-position";
import { describeWalPosition } from "../../server/model/data-positions";
import { findSoleLeader, getTimeline, isDelayed, type PatroniSnapshot } from "../snapshot";

export function listPatroniPositions(snapshot: PatroniSnapshot): readonly DataPosition[] {
  const leader = findSoleLeader(snapshot);
  if (leader === null) return [];
  const { member, memberState, server, history } = leader;
  const { serverVersion, writtenBytes, replication } = memberState.status;
  const state = server.kind === "value" ? server.value : null;
  // The server may have been read a moment before its promotion, and Patroni after it.
  if (serverVersion === null || writtenBytes === null || state?.isInRecovery === true) return [];
  const synchronous = replication.filter(({ syncState }) => ["sync", "quorum"].includes(syncState));
  const position = describeWalPosition({
    member,
    versionNumber: serverVersion,
    writtenBytes,
    timeline: getTimeline(leader),
    forks: (history.kind === "value" ? history.value : []).flatMap(({ timeline, endBytes }) =>
      endBytes === null ? [] : { timeline, endBytes },
    ),
    marks: state?.walMarks,
    waitsForReplica: snapshot.settings?.isSynchronous !== false,
    confirmedBytes: synchronous.flatMap(({ name }) => state?.acknowledgedBytes.get(name) ?? []),
    requiredCount: synchronous.length,
  });
  return [position];
}

/** A delayed replica is left out. If its server does not tell, one that is tagged `nofailover` may be delayed. */
export function listPatroniReplicaPositions(snapshot: PatroniSnapshot): readonly ReplicaPosition[] {
  const leader = findSoleLeader(snapshot);
  const writtenBytes = leader?.memberState.status.writtenBytes ?? null;
  if (leader === null || writtenBytes === null) return [];
  return snapshot.members.flatMap((replica) => {
    const { member, memberState, listed } = replica;
    if (memberState.kind !== "replica" || isDelayed(replica) === true) return [];
    const mayBeDelayed = isDelayed(replica) === null && listed?.isNoFailover === true;
    const { receivedBytes, replayedBytes } = memberState.status;
    const reachedBytes = mayBeDelayed ? Math.max(receivedBytes ?? 0, replayedBytes ?? 0) : replayedBytes;
    return describeReplicaOffset({ member, source: leader.member }, writtenBytes, reachedBytes);
  });
}
