// A master whose slots another node claims with a later epoch becomes that node's replica when it starts.
import type { PlanLookup } from "../../../../api/recovery";
import type { DiscardedWrites } from "../../../../api/safety";
import { describeOwnWrites } from "../../../server/recovery/next-start/own-writes";
import { readServerFiles } from "../../../server/recovery/next-start/server-files";
import { isServerDown } from "../../../server/model/server";
import { type ClusterNode, type ClusterSnapshot, findClusterNode, findNodeById } from "../../snapshot";

export function describeDiscardedWrites(
  snapshot: ClusterSnapshot,
  member: string,
  lookUp: PlanLookup,
): DiscardedWrites | null {
  const node = findClusterNode(snapshot, member);
  if (node === null || !isServerDown(node)) return null;
  const replacement = findReplacement(snapshot, node, lookUp);
  return replacement && describeOwnWrites("redis-cluster", node, replacement.successor, lookUp);
}

/** Returns null unless the node was a master and has been replaced. The successor is null if it is unknown or not monitored. */
function findReplacement(
  snapshot: ClusterSnapshot,
  node: ClusterNode,
  lookUp: PlanLookup,
): { readonly successor: ClusterNode | null } | null {
  const { shards, leading, nodes } = snapshot;
  const readFiles = (one: ClusterNode) => readServerFiles(one, lookUp)?.dataFiles ?? null;
  const files = readFiles(node);
  // The other nodes keep a replaced master as a master without slots.
  if (files?.clusterNode == null) {
    const isListedAsMaster = leading?.known.find(({ id }) => id === node.id)?.role === "master";
    return isListedAsMaster && shards.every(({ master }) => master.id !== node.id) ? { successor: null } : null;
  }
  if (files.slotClaim === undefined) return null;
  const { epoch, firstSlot } = files.slotClaim;
  const owner = shards.find(({ master }) => master.ranges.some(({ from, to }) => from <= firstSlot && firstSlot <= to));
  if (owner !== undefined && owner.master.id !== files.clusterNode.id && owner.master.configEpoch > epoch)
    return { successor: findNodeById(snapshot, owner.master.id) };
  // After an outage of the whole cluster, only the files tell.
  const successor = nodes.filter(isServerDown).find((other) => {
    const claim = readFiles(other)?.slotClaim;
    return claim?.firstSlot === firstSlot && claim.epoch > epoch;
  });
  return successor === undefined ? null : { successor };
}
