import { sentence, type Sentence } from "../../../../contract/i18n/message";
import { isServing, ringChangeOf, type CassandraSnapshot, type Node } from "../snapshot";

/** Those that work on all nodes is done to. One that was removed may still be in the inventory, and must not be started with the others. */
export function nodesInRing({ nodes, places }: CassandraSnapshot): readonly Node[] {
  const placed = new Set(places.map(({ node }) => node));
  return nodes.filter((node) => placed.has(node));
}

/** A warning of those whom such work passes over. */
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
  /** The code of its role. */
  readonly standing: string;
}

/** It is asked for every node in every cycle, and goes over what each has heard of each. */
const known = new WeakMap<CassandraSnapshot, Changing | null>();

/** A living node that joins, leaves or moves. Only gossip tells of one that joins: it takes no clients and is nobody's peer until it has its rows. */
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

/** Why all nodes have to stay as they are for now. */
export function whileRingChanges(snapshot: CassandraSnapshot): Sentence | null {
  const changing = changingPlace(snapshot);
  return changing === null ? null : sentence("cassandra/ring-changes", { ...changing });
}
