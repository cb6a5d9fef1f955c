import type { DataPosition } from "../../api/data-position";
import { findEtcdLeader, listRespondingMembers, type EtcdSnapshot } from "../snapshot";

/** A restore from a snapshot gives the cluster a new ID, but keeps the snapshot's revision. A new leader may lag in applying. */
export function listEtcdPositions(snapshot: EtcdSnapshot): readonly DataPosition[] {
  const leader = findEtcdLeader(snapshot);
  if (leader === null) return [];
  const position = Math.max(...listRespondingMembers(snapshot).map(({ memberState }) => memberState.status.revision));
  return [{ member: leader.member, scope: "", history: "", position, unit: "transactions", waitsForReplica: true }];
}
