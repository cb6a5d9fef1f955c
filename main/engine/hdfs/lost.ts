import { activeAmong, isAt, silentWatchMs, type DataNode, type HdfsSnapshot, type NameNode } from "./snapshot";

/** A NameNode that neither this desktop nor the DataNodes reach. That proves no more than that it serves nobody here. */
export interface Lost {
  readonly nameNode: NameNode;
  /** Since the last DataNode heard from it. */
  readonly silentMs: number;
  readonly witnesses: readonly DataNode[];
}

const lostAfterMs = 2 * silentWatchMs;

/** Null where a NameNode is seen to be active, a DataNode still hears from it, or too few tell. */
export function lostNameNode(snapshot: HdfsSnapshot): Lost | null {
  const { nameNodes, dataNodes } = snapshot;
  const read = ["standby", "observer", "starting", "stopped"];
  const [nameNode, ...others] = nameNodes.filter(({ standing }) => !read.includes(standing.kind));
  if (nameNode?.standing.kind !== "unseen" || nameNode.reachability.state === "reachable") return null;
  if (others.length > 0 || activeAmong(snapshot).length > 0) return null;
  const silentMs = Math.min(...dataNodes.map((one) => silenceOf(one, nameNode)));
  // One that hears from no NameNode may be cut off itself.
  const witnesses = dataNodes.filter(
    (one) =>
      Number.isFinite(silenceOf(one, nameNode)) && nameNodes.some((other) => silenceOf(one, other) < silentWatchMs),
  );
  const isMost = witnesses.length * 2 > dataNodes.filter(({ node }) => node !== nameNode.node).length;
  return isMost && silentMs >= lostAfterMs ? { nameNode, silentMs, witnesses } : null;
}

/** Infinity where it does not tell. */
function silenceOf({ answer }: DataNode, { site }: NameNode): number {
  const told = answer.kind === "value" ? answer.value.nameNodes : [];
  return told.find(({ address }) => isAt(site, address))?.silentMs ?? Infinity;
}
