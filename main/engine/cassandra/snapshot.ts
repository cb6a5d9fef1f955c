import type { Reachability } from "../../../contract/model/health";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { Reading } from "../../probe/probe";
import type { MemberReadings } from "../engine";
import { notServing, type NotServing } from "../shared/member-process";
import { keepsRestarting } from "../shared/process-liveness";
import { toldByMost } from "../shared/told-by-most";
import type { CassandraProbes } from "./probes";
import type { Keyspace, Options, Table, ToldNode } from "./answers";
import { replicasOf, ringOf, type Replicas, type Ring } from "./ring";
import type { CassandraSite, cassandraSettings } from "./settings";
import { hasBeaten, heardOf, viewsOf, type View } from "./views";

type Probed = MemberReadings<typeof cassandraSettings, CassandraProbes>;

/**
 * The state that a responding node reports for itself. Only a `normal` node owns its full share of the ring. A
 * `withdrawn` node has stopped gossip.
 */
type Answering = "normal" | "joining" | "leaving" | "moving" | "left" | "withdrawn";

export type Standing = { readonly kind: Answering } | NotServing;

export interface Node {
  readonly site: CassandraSite;
  readonly member: string;
  readonly node: string;
  readonly reachability: Reachability;
  readonly standing: Standing;
  readonly readings: Probed["readings"];
  readonly previous: Probed["previous"];
  readonly liveness: Probed["readings"]["liveness"];
  readonly local: Probed["readings"]["local"];
  readonly keeper: Probed["readings"]["keeper"];
  /** The `address:port` by which the other nodes identify this node. */
  readonly address: string;
  /** This node's view of each peer (up, down or unknown), keyed by the peer's address. */
  readonly views: ReadonlyMap<string, View>;
  readonly keepsRestarting: boolean;
}

/** A member of the token ring, with its status combined from all nodes. */
export interface Place {
  readonly told: ToldNode;
  /** The monitored node, or null if this ring member is not in the inventory. */
  readonly node: Node | null;
  readonly name: string;
  /** The serving nodes that see this member as down. */
  readonly missedBy: readonly Node[];
  readonly heardBy: readonly Node[];
  /** The member's status, derived from its own host and from the serving nodes. */
  readonly state: View;
}

/** A keyspace whose rows are distributed across the ring. */
export interface Spread extends Keyspace {
  /** The replicas of each token range. Empty if the placement cannot be computed. */
  readonly replicas: Replicas;
  /** True for a system keyspace, such as `system_traces`. */
  readonly isOwn: boolean;
}

export interface CassandraSnapshot {
  readonly nodes: readonly Node[];
  /** The ring as most nodes report it. Null if no node could be queried or the partitioner is not Murmur3. */
  readonly ring: Ring | null;
  /** The ring members, in the same order as `ring.nodes`. */
  readonly places: readonly Place[];
  readonly keyspaces: readonly Spread[];
  readonly tables: readonly Table[];
  readonly options: Options | null;
}

/** The replicated system keyspaces. They are listed by name because user keyspaces may also start with `system_`. */
const ownKeyspaces = ["system_auth", "system_distributed", "system_traces"];

export function snapshotCassandra(members: readonly Probed[]): CassandraSnapshot {
  const nodes = members.map((one) => nodeOf(one, members));
  const told = layoutOfMost(nodes);
  const ring = told === null ? null : ringOf(told);
  const sharers = schemaSharers(nodes);
  const byMost = nodes.toSorted((one, other) => (sharers.get(other) ?? 0) - (sharers.get(one) ?? 0));
  const keyspaces = firstValue(byMost, ({ keyspaces: reading }) => reading) ?? [];
  return {
    nodes,
    ring,
    places: (told ?? []).map((one) => placeOf(one, nodes)),
    keyspaces: keyspaces
      .filter(({ replication }) => replication.kind !== "local")
      .map((one) => ({
        ...one,
        isOwn: ownKeyspaces.includes(one.name),
        replicas: ring === null ? [] : replicasOf(ring, one.replication),
      })),
    tables: firstValue(byMost, ({ tables }) => tables) ?? [],
    options: optionsOf(nodes),
  };
}

/** For each responding node, counts the nodes that have the same schema version. */
export function schemaSharers(nodes: readonly Node[]): ReadonlyMap<Node, number> {
  const told = nodes.flatMap((node) =>
    node.local.kind === "value" ? [{ node, schema: node.local.value.schema }] : [],
  );
  return new Map(told.map(({ node, schema }) => [node, told.filter((one) => one.schema === schema).length]));
}

function firstValue<T>(nodes: readonly Node[], readingOf: (readings: Node["readings"]) => Reading<T>): T | null {
  for (const { readings } of nodes) {
    const reading = readingOf(readings);
    if (reading.kind === "value") return reading.value;
  }
  return null;
}

/**
 * Merges the options of all nodes, which are configured separately. If any node requires authentication, the replicas
 * of `system_auth` matter.
 */
function optionsOf(nodes: readonly Node[]): Options | null {
  const told = nodes.flatMap(({ readings: { options } }) => (options.kind === "value" ? [options.value] : []));
  const [first] = told;
  return first === undefined ? null : { ...first, hasLogins: told.some(({ hasLogins }) => hasLogins) };
}

function nodeOf({ site, reachability, readings: told, previous }: Probed, members: readonly Probed[]): Node {
  // Prefer the hint files if this login can read them, because they are more complete than the virtual table.
  const readings = { ...told, hints: told.hintFiles.kind === "value" ? told.hintFiles : told.hints };
  const address = readings.local.kind === "value" ? readings.local.value.address : site.settings.address;
  return {
    site,
    member: site.member,
    node: site.node,
    reachability,
    readings,
    previous,
    liveness: readings.liveness,
    local: readings.local,
    keeper: readings.keeper,
    address,
    standing: standingOf(site.member, address, readings, previous, members),
    views: viewsOf(address, readings, previous),
    keepsRestarting: keepsRestarting(previous?.liveness, readings.liveness),
  };
}

const kinds: ReadonlyMap<string, Answering> = new Map([
  ["BOOT", "joining"],
  ["BOOT_REPLACE", "joining"],
  ["LEAVING", "leaving"],
  ["LEFT", "left"],
  ["MOVING", "moving"],
]);

/** Maps a gossip status to a topology change, or returns null if the status is not one. */
export const ringChangeOf = (status: string): Answering | null => kinds.get(status) ?? null;

function standingOf(
  member: string,
  address: string,
  { local, gossip, liveness, activity }: Probed["readings"],
  previous: Probed["previous"],
  members: readonly Probed[],
): Standing {
  if (local.kind === "value") {
    const status = heardOf(address, gossip)?.status ?? "";
    const hasPeers = gossip.kind === "value" && gossip.value.length > 1;
    return { kind: status === "shutdown" && hasPeers ? "withdrawn" : (ringChangeOf(status) ?? "normal") };
  }
  const receivers = members.filter(({ site, readings, previous: before }) => {
    const [now, then] = [heardOf(address, readings.gossip), heardOf(address, before?.gossip)];
    return site.member !== member && now !== null && then !== null && hasBeaten(then, now);
  });
  return notServing("cassandra", member, local.reason, {
    liveness,
    activity,
    activityBefore: previous?.activity,
    receivers: receivers.map(({ site }) => site.member),
  });
}

/** Returns the ring layout that most nodes report. Each node's layout consists of itself and its peers. */
function layoutOfMost(nodes: readonly Node[]): readonly ToldNode[] | null {
  const accounts = nodes.flatMap(({ readings: { local, peers } }) => {
    if (local.kind !== "value" || peers.kind !== "value" || local.value.partitioner !== "Murmur3Partitioner") return [];
    const all = [local.value, ...peers.value]
      .filter(({ tokens }) => tokens.length > 0)
      .sort((one, other) => (one.hostId < other.hostId ? -1 : 1));
    const text = all.map(({ hostId, tokens }) => `${hostId} ${tokens.length} ${tokens[0] ?? ""}`).join("\n");
    return [{ says: all, text, epoch: 0 }];
  });
  return toldByMost(accounts);
}

function placeOf(told: ToldNode, nodes: readonly Node[]): Place {
  // Match by host ID first, because another node may have taken over the address.
  const node =
    nodes.find(({ local }) => local.kind === "value" && local.value.hostId === told.hostId) ??
    nodes.find(({ local, address }) => local.kind !== "value" && address === told.address) ??
    null;
  const witnesses = nodes.filter((one) => one !== node && isServing(one));
  const missedBy = witnesses.filter(({ views }) => views.get(told.address) === "down");
  const heardBy = witnesses.filter(({ views }) => views.get(told.address) === "up");
  return {
    told,
    node,
    name: node?.member ?? told.address,
    missedBy,
    heardBy,
    state: stateOf(node, missedBy.length, heardBy.length),
  };
}

/**
 * Determines whether a ring member is up. Evidence from the node or its host takes precedence; otherwise the majority
 * view of the other nodes decides.
 */
function stateOf(node: Node | null, missed: number, heard: number): View {
  if (node !== null && isServing(node)) return "up";
  if (isProvenAway(node)) return "down";
  if (missed === 0 && heard === 0) return "unknown";
  return heard >= missed ? "up" : "down";
}

export function isServing({ standing }: Pick<Node, "standing">): boolean {
  return ["normal", "joining", "leaving", "moving"].includes(standing.kind);
}

/** Returns true if the node's host shows it stopped or hung, or the node itself reports that gossip is stopped. */
export function isProvenAway(node: Node | null): boolean {
  return node !== null && ["stopped", "hung", "withdrawn"].includes(node.standing.kind);
}

export function nodeIn({ nodes }: CassandraSnapshot, member: string): Node | null {
  return nodes.find((one) => one.member === member) ?? null;
}

export function placeIn({ places }: CassandraSnapshot, member: string): Place | null {
  return places.find(({ node }) => node?.member === member) ?? null;
}

/** Lists the keyspaces that clients depend on: user keyspaces, plus `system_auth` if authentication is enabled. */
export function servedKeyspaces({ keyspaces, options }: CassandraSnapshot): readonly Spread[] {
  return keyspaces.filter(({ name, isOwn }) => !isOwn || (name === "system_auth" && options?.hasLogins === true));
}

/** The reason shown for a ring metric if the ring is unknown. */
export const noRing: Sentence = sentence("cassandra/no-ring");
