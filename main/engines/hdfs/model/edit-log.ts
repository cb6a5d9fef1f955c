import { type HdfsSnapshot, getActiveNameNodeStatus } from "../snapshot";

/**
 * Warn if this many transactions have been written since the last checkpoint. It is five times the default of
 * `dfs.namenode.checkpoint.txns`.
 */
export const maxUncheckpointedTransactions = 5_000_000;

/**
 * Returns the number of transactions that a starting NameNode must replay, if it is far above normal; otherwise null.
 */
export function findExcessiveEditLogBacklog(snapshot: HdfsSnapshot): number | null {
  const count = getActiveNameNodeStatus(snapshot)?.uncheckpointedTransactions ?? null;
  return count !== null && count >= maxUncheckpointedTransactions ? count : null;
}
