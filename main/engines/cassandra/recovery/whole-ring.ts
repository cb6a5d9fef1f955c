import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../contract/model/warning";
import { isServingClients, parseGossipTopologyChange, type CassandraSnapshot, type CassandraNode } from "../snapshot";
import { memoizeByObject } from "../../shared/memoize";

/**
 * Lists the monitored nodes that are in the token ring. This excludes removed nodes that are still in the inventory,
 * which cluster-wide actions must not start.
 */
export function listRingNodes({ nodes, ringMembers }: CassandraSnapshot): readonly CassandraNode[] {
  const placed = new Set(ringMembers.map(({ node }) => node));
  return nodes.filter((node) => placed.has(node));
}

/** Warns about the nodes that a cluster-wide action skips. */
export function listSkippedNodeWarnings(snapshot: CassandraSnapshot): readonly Warning[] {
  const inRing = new Set(listRingNodes(snapshot));
  const members = [
    ...snapshot.nodes.filter((node) => !inRing.has(node)).map(({ member }) => member),
    ...snapshot.ringMembers.filter(({ node }) => node === null).map(({ name }) => name),
  ];
  return members.length === 0 ? [] : [createWarning("cassandra/warning.left-out", [], { members: members.join(", ") })];
}

interface TopologyChange {
  readonly member: string;
  /** The message code that describes the change, such as `cassandra/role.joining`. */
  readonly standing: string;
}

/**
 * Caches the ongoing topology change of each snapshot. Finding it scans every node's gossip state, and it is needed for
 * every node on every poll.
 */
/**
 * Returns a live node that is joining, leaving or moving. A joining node is visible only in gossip, because it accepts
 * no clients and is not listed as a peer until it has bootstrapped.
 */
export const getTopologyChange = memoizeByObject(({ nodes }: CassandraSnapshot) => findTopologyChange(nodes));

function findTopologyChange(nodes: readonly CassandraNode[]): TopologyChange | null {
  for (const { readings, views } of nodes.filter(isServingClients))
    for (const { address, status } of readings.gossip.kind === "value" ? readings.gossip.value : []) {
      const change = parseGossipTopologyChange(status);
      if (change === null || change === "left" || views.get(address) === "down") continue;
      const member = nodes.find((node) => node.address === address)?.member ?? address;
      return { member, standing: `cassandra/role.${change}` };
    }
  return null;
}

/** Returns a blocker while a node is joining, leaving or moving, and null otherwise. */
export function checkRingStable(snapshot: CassandraSnapshot): Message | null {
  const changing = getTopologyChange(snapshot);
  return changing === null ? null : createMessage("cassandra/ring-changes", { ...changing });
}
