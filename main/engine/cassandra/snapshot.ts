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

/** What a node that answers says of itself. Only a `normal` one has its full part of the ring; a `withdrawn` one has stopped its gossip. */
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
  /** `address:port` at which the others know it. */
  readonly address: string;
  /** By the others' addresses. */
  readonly views: ReadonlyMap<string, View>;
  readonly keepsRestarting: boolean;
}

/** A node of the ring, with what is known of it from everybody. */
export interface Place {
  readonly told: ToldNode;
  /** Null where it is not in the inventory. */
  readonly node: Node | null;
  readonly name: string;
  /** Members that serve and do not hear it. */
  readonly missedBy: readonly Node[];
  readonly heardBy: readonly Node[];
  /** As its own host and the nodes that serve tell it. */
  readonly state: View;
}

/** A keyspace whose rows are shared out over the ring. */
export interface Spread extends Keyspace {
  /** Of each range of the ring; empty where the placement is not known here. */
  readonly replicas: Replicas;
  /** Cassandra's own, such as `system_traces`. */
  readonly isOwn: boolean;
}

export interface CassandraSnapshot {
  readonly nodes: readonly Node[];
  /** As most nodes tell it; null where nobody could be asked, or its tokens are not Murmur3's. */
  readonly ring: Ring | null;
  /** In the order of the ring's nodes. */
  readonly places: readonly Place[];
  readonly keyspaces: readonly Spread[];
  readonly tables: readonly Table[];
  readonly options: Options | null;
}

/** Those that have copies; people may give theirs a name that begins the same. */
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

/** Of each node that answers, how many have its schema. */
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

/** Each node has a configuration of its own; where one of them wants logins, their copies matter. */
function optionsOf(nodes: readonly Node[]): Options | null {
  const told = nodes.flatMap(({ readings: { options } }) => (options.kind === "value" ? [options.value] : []));
  const [first] = told;
  return first === undefined ? null : { ...first, hasLogins: told.some(({ hasLogins }) => hasLogins) };
}

function nodeOf({ site, reachability, readings: told, previous }: Probed, members: readonly Probed[]): Node {
  // The files tell more, where this login may look at them.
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

/** By a status of the gossip. */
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

/** The ring as most nodes tell it: each tells of itself and of its peers. */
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
  // The identity first: another node may have taken an address since.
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

/** Its own host and its own answer tell more than others do; one that cannot be read is what most of those tell that can. */
function stateOf(node: Node | null, missed: number, heard: number): View {
  if (node !== null && isServing(node)) return "up";
  if (isProvenAway(node)) return "down";
  if (missed === 0 && heard === 0) return "unknown";
  return heard >= missed ? "up" : "down";
}

export function isServing({ standing }: Pick<Node, "standing">): boolean {
  return ["normal", "joining", "leaving", "moving"].includes(standing.kind);
}

/** By its own host, or by its own word. */
export function isProvenAway(node: Node | null): boolean {
  return node !== null && ["stopped", "hung", "withdrawn"].includes(node.standing.kind);
}

export function nodeIn({ nodes }: CassandraSnapshot, member: string): Node | null {
  return nodes.find((one) => one.member === member) ?? null;
}

export function placeIn({ places }: CassandraSnapshot, member: string): Place | null {
  return places.find(({ node }) => node?.member === member) ?? null;
}

/** Keyspaces whose loss a client would notice: those of people, and the logins where there are any. */
export function servedKeyspaces({ keyspaces, options }: CassandraSnapshot): readonly Spread[] {
  return keyspaces.filter(({ name, isOwn }) => !isOwn || (name === "system_auth" && options?.hasLogins === true));
}

/** Why a figure of the ring cannot be told. */
export const noRing: Sentence = sentence("cassandra/no-ring");
