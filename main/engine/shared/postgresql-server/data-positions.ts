import type { DataPosition } from "../../api/data-position";

/** WAL positions go on across a promotion, and begin again after a major upgrade. */
export function describeWalPosition(
  member: string,
  versionNumber: number,
  writtenBytes: number,
  waitsForReplica: boolean,
): DataPosition {
  const history = `PostgreSQL ${Math.floor(versionNumber / 10_000)}`;
  return { member, scope: "", history, position: writtenBytes, unit: "bytes", waitsForReplica };
}
