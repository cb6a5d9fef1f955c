// The NameNode does not count the files that were written with one replica. What the DataNodes store can prove them.
import type { NameNodeStatus } from "../reading/name-node";
import type { StorageUsage } from "../views/utilization";

/** The space that a DataNode reports lags behind deletions, so only a large difference counts. */
const minExcessBytes = 16 * 1024 * 1024;

/** Lists the DataNodes that store more than all others together, and thus blocks that no other has. */
export function listSoleHolders(stores: readonly StorageUsage[], { blocks }: NameNodeStatus): readonly string[] {
  const allBlocks = stores.reduce((sum, one) => sum + one.blocks, 0);
  const allBytes = stores.reduce((sum, one) => sum + one.usedBytes, 0);
  const hasMoreBlocks = (one: StorageUsage): boolean => one.blocks > allBlocks - one.blocks + (blocks.open ?? 0);
  const hasMoreBytes = (one: StorageUsage): boolean =>
    one.blocks > 0 && one.usedBytes > 2 * (allBytes - one.usedBytes) + minExcessBytes;
  return stores.filter((one) => hasMoreBlocks(one) || hasMoreBytes(one)).map(({ member }) => member);
}

/** Returns true if the DataNodes hold too few replicas for every block to have two. */
export function hasTooFewReplicasForTwo({ blocks: { total, open }, dataNodes }: NameNodeStatus): boolean {
  if (open === null || dataNodes.some(({ isDead, blocks }) => isDead || blocks === null)) return false;
  return dataNodes.reduce((sum, { blocks }) => sum + (blocks ?? 0), 0) < 2 * (total - open);
}
