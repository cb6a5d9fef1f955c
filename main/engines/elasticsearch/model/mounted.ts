// A mounted snapshot has no replica by design: any node of its tier can open it again from the repository.
import { getDetailValue } from "../../shared/rest/details";
import type { ManagedLayout } from "../reading/probes";
import { type Shard, blockIds } from "../reading/layout";
import { type SearchNode, type SearchSnapshot, getTier, isInCluster } from "../snapshot";

export function isMounted({ blocks, mountedIndices }: ManagedLayout, { index }: Shard): boolean {
  if (blocks.get(index)?.includes(blockIds.remoteIndex) === true) return true;
  return mountedIndices !== null && getDetailValue(mountedIndices)?.has(index) === true;
}

/** Lists the nodes that serve a mounted shard or could open it. There are none for any other shard. */
export function listMountingNodes(snapshot: SearchSnapshot, shard: Shard): readonly SearchNode[] {
  const { layout, nodes, nodesById } = snapshot;
  if (layout === null || !isMounted(layout, shard)) return [];
  const tiers = shard.copies.flatMap(({ nodeId }) => nodesById.get(nodeId ?? "") ?? []).map(getTier);
  return nodes.filter((one) => isInCluster(one) && tiers.includes(getTier(one)));
}
