import { groupBy } from "../../../../../contract/logic/lists";
import type { DataPosition } from "../../../api/data-position";
import { listRedisPositions } from "../../server/model/data-positions";
import { listSlotOwningMasters, type ClusterSnapshot } from "../snapshot";

/** A shard is known by its first slot, which it keeps through a failover. */
export function listShardPositions(snapshot: ClusterSnapshot): readonly DataPosition[] {
  const masters = listSlotOwningMasters(snapshot).map((node) => ({ node, scope: String(node.own.ranges[0]?.from) }));
  return groupBy(masters, ({ scope }) => scope).flatMap(([{ node, scope }, ...rivals]) =>
    rivals.length > 0 ? [] : listRedisPositions(node, scope),
  );
}
