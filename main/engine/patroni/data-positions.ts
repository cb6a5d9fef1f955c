import type { DataPosition } from "../api/data-position";
import { describeWalPosition } from "../shared/postgresql-server/data-positions";
import { findSoleLeader, type PatroniSnapshot } from "./snapshot";

export function listPatroniPositions(snapshot: PatroniSnapshot): readonly DataPosition[] {
  const leader = findSoleLeader(snapshot);
  if (leader === null) return [];
  const { serverVersion, writtenBytes } = leader.memberState.status;
  if (serverVersion === null || writtenBytes === null) return [];
  return [describeWalPosition(leader.member, serverVersion, writtenBytes, snapshot.settings?.isSynchronous !== false)];
}
