import { sentence, type Sentence } from "../../../../contract/i18n/message";
import { isServing, ringChangeOf, type CassandraSnapshot, type Node } from "../snapshot";

/**
 * Lists the nodes that cluster-wide actions apply to. A removed node may still be in the inventory and must not be
 * started with the others.
 */
export function nodesInRing({ nodes, places }: CassandraSnapshot): readonly Node[] {
  const placed = new Set(places.map(({ node }) => node));
  return nodes.filter((node) => placed.has(node));
}

/** Warns about the nodes that a cluster-wide action skips. */
export function leftOut(snapshot: CassandraSnapshot): readonly Sentence[] {
  const inRing = new Set(nodesInRing(snapshot));
  const members = [
    ...snapshot.nodes.filter((node) => !inRing.has(node)).map(({ member }) => member),
    ...snapshot.places.filter(({ node }) => node === null).map(({ name }) => name),
  ];
  return members.length === 0 ? [] : [sentence("cassandra/warning.left-out", { members: members.join(", ") })];
}

interface Changing {
  readonly member: string;
  /** The message code of the node's role. */
  readonly standing: string;
}

/**
 * Caches the result per snapshot, because it is needed for every node on every poll and scans every node's gossip
 * state.
 */
const known = new WeakMap<CassandraSnapshot, Changing | null>();

/**
 * Returns a live node that is joining, leaving or moving. A joining node is visible only in gossip, because it accepts
 * no clients and is not listed as a peer until it has bootstrapped.
 */
export function changingPlace(snapshot: CassandraSnapshot): Changing | null {
  if (!known.has(snapshot)) known.set(snapshot, changingAmong(snapshot.nodes));
  return known.get(snapshot) ?? null;
}

function changingAmong(nodes: readonly Node[]): Changing | null {
  for (const { readings, views } of nodes.filter(isServing))
    for (const { address, status } of readings.gossip.kind === "value" ? readings.gossip.value : []) {
      const change = ringChangeOf(status);
      if (change === null || change === "left" || views.get(address) === "down") continue;
      const member = nodes.find((node) => node.address === address)?.member ?? address;
      return { member, standing: `cassandra/role.${change}` };
    }
  return null;
}

/** Returns a blocker while a node is joining, leaving or moving, and null otherwise. */
export function whileRingChanges(snapshot: CassandraSnapshot): Sentence | null {
  const changing = changingPlace(snapshot);
  return changing === null ? null : sentence("cassandra/ring-changes", { ...changing });
}
