import type { DataPosition } from "../../api/data-position";
import { listServersServingClients, type EnsembleSnapshot } from "../snapshot";

/** Every election raises the epoch, so a zxid falls only if the ensemble has lost its epoch files too. */
export function listZookeeperPositions(snapshot: EnsembleSnapshot): readonly DataPosition[] {
  const [leader, ...rivals] = listServersServingClients(snapshot).filter(({ memberState }) =>
    ["leader", "standalone"].includes(memberState.kind),
  );
  const served = leader?.memberState.served;
  if (leader === undefined || served == null || rivals.length > 0) return [];
  const position = served.epoch * 2 ** 32 + served.counter;
  return [{ member: leader.member, scope: "", history: "", position, unit: null, waitsForReplica: true }];
}
