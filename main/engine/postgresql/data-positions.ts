import type { DataPosition } from "../api/data-position";
import { describeWalPosition } from "../shared/postgresql-server/data-positions";
import { findSolePrimary, type PostgresClusterSnapshot } from "./snapshot";

export function listPostgresqlPositions(snapshot: PostgresClusterSnapshot): readonly DataPosition[] {
  const primary = findSolePrimary(snapshot);
  if (primary?.state.kind !== "value") return [];
  const { versionNumber, writeBytes, synchronousStandbyNames, commitsAlone } = primary.state.value;
  if (writeBytes === null) return [];
  return [
    describeWalPosition(primary.member, versionNumber, writeBytes, synchronousStandbyNames !== "" && !commitsAlone),
  ];
}
