import { describeReplicaOffset, type DataPosition, type ReplicaPosition } from "../../../api/data-position";
import { describeWalPosition } from "../../server/model/data-positions";
import { findSolePrimary, isDelayedStandby, listStandbys, type PostgresClusterSnapshot } from "../snapshot";

export function listPostgresqlPositions(snapshot: PostgresClusterSnapshot): readonly DataPosition[] {
  const primary = findSolePrimary(snapshot);
  if (primary?.state.kind !== "value") return [];
  const { member, state, timelineSwitches, replication } = primary;
  const { versionNumber, writeBytes, timeline, walMarks, synchronousStandbyNames, commitsAlone } = state.value;
  if (writeBytes === null) return [];
  const confirmedBytes = (replication.kind === "value" ? replication.value : []).flatMap(
    ({ syncState, flushLagBytes }) =>
      ["sync", "quorum"].includes(syncState) && flushLagBytes !== null ? writeBytes - flushLagBytes : [],
  );
  const position = describeWalPosition({
    member,
    versionNumber,
    writtenBytes: writeBytes,
    timeline,
    forks: timelineSwitches.kind === "value" ? timelineSwitches.value : [],
    marks: walMarks,
    waitsForReplica: synchronousStandbyNames !== "" && !commitsAlone,
    confirmedBytes,
    requiredCount: Number(/(\d+)\s*\(/.exec(synchronousStandbyNames)?.[1] ?? 1),
  });
  return [position];
}

/** A delayed standby is left out. After a start it receives nothing until it has replayed the WAL that it has. */
export function listStandbyPositions(snapshot: PostgresClusterSnapshot): readonly ReplicaPosition[] {
  const primary = findSolePrimary(snapshot);
  const writeBytes = primary?.memberState.state.writeBytes ?? null;
  if (primary === null || writeBytes === null) return [];
  return listStandbys(snapshot)
    .filter((standby) => !isDelayedStandby(standby))
    .map(({ member, memberState }) =>
      describeReplicaOffset({ member, source: primary.member }, writeBytes, memberState.state.replayBytes),
    );
}
