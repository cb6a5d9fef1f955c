import type { ToldClient } from "../../probe/parse/redis-lists";
import type { Reading } from "../../probe/probe";
import type { MemberReadings } from "../engine";
import {
  hasHeardMasterSince,
  infoOf,
  isGone,
  isUndetermined,
  lookBefore,
  serverOf,
  type RedisServer,
} from "../shared/redis-server/server";
import { standardValidityFactor, type ClusterSettings, type ClusterState, type RedisClusterProbes } from "./probes";
import type { RedisClusterSite, redisClusterSettings } from "./settings";
import { allSlots, showRanges, without, type KnownNode, type SlotRange } from "./topology";
import { repairControl } from "../shared/redis-server/settings";

export interface ClusterNode extends RedisServer {
  readonly site: RedisClusterSite;
  readonly nodes: Reading<readonly KnownNode[]>;
  readonly state: Reading<ClusterState>;
  readonly settings: Reading<ClusterSettings>;
  readonly replicas: Reading<readonly ToldClient[]>;
  /** The node ID that the server reports, or else the one saved by discovery. */
  readonly id: string;
  /** The node's own (`myself`) entry in CLUSTER NODES. Null if the node does not respond. */
  readonly own: KnownNode | null;
}

export interface ClusterSnapshot {
  readonly nodes: readonly ClusterNode[];
  /** The reference view from which the cluster layout is taken; see `leadingView`. Null if no node responds. */
  readonly leading: {
    readonly node: ClusterNode;
    readonly known: readonly KnownNode[];
    readonly state: ClusterState;
  } | null;
  /** The slot-owning masters and their replicas, according to the reference view. */
  readonly shards: readonly Shard[];
}

export interface Shard {
  readonly master: KnownNode;
  readonly replicas: readonly KnownNode[];
}

type Readings = MemberReadings<typeof redisClusterSettings, RedisClusterProbes>;

export function snapshotCluster(members: readonly Readings[]): ClusterSnapshot {
  const nodes = members.map((one) => nodeOf(one, members));
  const leading = leadingView(nodes);
  return { nodes, leading, shards: leading === null ? [] : shardsOf(leading.known) };
}

function nodeOf(told: Readings, all: readonly Readings[]): ClusterNode {
  const { site, readings } = told;
  const own = readings.nodes.kind === "value" ? (readings.nodes.value.find(({ isMyself }) => isMyself) ?? null) : null;
  const id = own?.id ?? site.settings.nodeId;
  return {
    ...readings,
    ...serverOf("redis-cluster", told, hearersOf(id, lookBefore(told), all)),
    site: repairControl(site),
    id,
    own,
  };
}

/**
 * Lists the members that have been in contact with this node since the previous poll: peers that received a pong from
 * it, and replicas that received its data.
 */
function hearersOf(id: string, sinceMs: number | null, all: readonly Readings[]): readonly string[] {
  const heardAt = (nodes: Reading<readonly KnownNode[]> | undefined): number | null =>
    nodes?.kind === "value" ? (nodes.value.find((one) => one.id === id && !one.isMyself)?.heardAt ?? null) : null;
  return all
    .filter(({ readings, previous }) => {
      const [before, now] = [heardAt(previous?.nodes), heardAt(readings.nodes)];
      const isCopying =
        readings.nodes.kind === "value" && readings.nodes.value.some((one) => one.isMyself && one.masterId === id);
      return (
        (before !== null && now !== null && now > before) || (isCopying && hasHeardMasterSince(readings.info, sinceMs))
      );
    })
    .map(({ site }) => site.member);
}

type View = NonNullable<ClusterSnapshot["leading"]>;

/**
 * Chooses the view to trust, avoiding nodes that most peers flag as failed. A slot layout reported by more than half of
 * all members wins, even over a higher epoch or a healthier state. Otherwise prefer a node that reports
 * `cluster_state:ok`, because it is probably in the serving partition, and then the higher epoch, which is more recent.
 */
function leadingView(nodes: readonly ClusterNode[]): ClusterSnapshot["leading"] {
  const views = nodes.flatMap((node): readonly View[] =>
    node.nodes.kind === "value" && node.state.kind === "value"
      ? [{ node, known: node.nodes.value, state: node.state.value }]
      : [],
  );
  const backers = new Map<string, number>();
  for (const { known } of views) backers.set(ownersText(known), (backers.get(ownersText(known)) ?? 0) + 1);
  const isMajority = ({ known }: View): boolean => (backers.get(ownersText(known)) ?? 0) > nodes.length / 2;
  const better = (one: View, other: View): number =>
    Number(isAccused(one.node, views)) - Number(isAccused(other.node, views)) ||
    Number(isMajority(other)) - Number(isMajority(one)) ||
    Number(other.state.isOk) - Number(one.state.isOk) ||
    other.state.currentEpoch - one.state.currentEpoch ||
    other.state.okSlotCount - one.state.okSlotCount;
  return [...views].sort(better)[0] ?? null;
}

function ownersText(known: readonly KnownNode[]): string {
  const owners = known.filter(({ role, ranges }) => role === "master" && ranges.length > 0);
  return owners
    .map(({ id, ranges }) => `${id} ${showRanges(ranges)}`)
    .sort()
    .join("; ");
}

/**
 * Returns true if most of the node's peers flag it as failed. Its own view may then date from before it hung or was
 * partitioned.
 */
function isAccused({ id }: ClusterNode, views: readonly View[]): boolean {
  const said = views.flatMap(({ known }) => known.filter((one) => one.id === id && !one.isMyself));
  const accusers = said.filter(({ failure }) => failure === "agreed").length;
  return accusers > said.length - accusers;
}

function shardsOf(known: readonly KnownNode[]): readonly Shard[] {
  return known
    .filter(({ role, ranges }) => role === "master" && ranges.length > 0)
    .map((master) => ({ master, replicas: known.filter(({ masterId }) => masterId === master.id) }))
    .sort((one, other) => (one.master.ranges[0]?.from ?? 0) - (other.master.ranges[0]?.from ?? 0));
}

/** Returns the member with this cluster node ID, or null if it is not in the inventory. */
export function nodeById({ nodes }: ClusterSnapshot, id: string): ClusterNode | null {
  return nodes.find((node) => node.id === id) ?? null;
}

export function nodeIn({ nodes }: ClusterSnapshot, member: string): ClusterNode | null {
  return nodes.find((node) => node.member === member) ?? null;
}

/** Returns true if the node responds but knows none of the cluster's other nodes. */
export function isOutside({ leading }: ClusterSnapshot, { nodes }: ClusterNode): boolean {
  if (leading === null || nodes.kind !== "value") return false;
  const own = new Set(nodes.value.filter(({ isMyself }) => !isMyself).map(({ id }) => id));
  return leading.known.length > 1 && !leading.known.some(({ id }) => own.has(id));
}

/** Returns the member name, or the node's address if it is not in the inventory. */
export function nameOf(snapshot: ClusterSnapshot, { id, host, port }: Pick<KnownNode, "id" | "host" | "port">): string {
  return nodeById(snapshot, id)?.member ?? placeOf({ id, host, port });
}

/** Formats the node's address. A node without an address (`noaddr`) is shown as the first 8 characters of its ID. */
function placeOf({ id, host, port }: Pick<KnownNode, "id" | "host" | "port">): string {
  return host === "" ? id.slice(0, 8) : `${host}:${port}`;
}

export function nameOfId(snapshot: ClusterSnapshot, id: string): string {
  const known = snapshot.leading?.known.find((one) => one.id === id);
  return nodeById(snapshot, id)?.member ?? placeOf(known ?? { id, host: "", port: 0 });
}

/**
 * Lists the nodes that report themselves as masters with slots. A node's own report is the strongest evidence of
 * ownership.
 */
export function claimants({ nodes }: ClusterSnapshot): readonly (ClusterNode & { readonly own: KnownNode })[] {
  return nodes.filter(
    (node): node is ClusterNode & { own: KnownNode } => node.own?.role === "master" && node.own.ranges.length > 0,
  );
}

export function isReplica(node: ClusterNode): boolean {
  return node.own?.role === "replica" && infoOf(node)?.replication?.role === "replica";
}

/** Finds the slots that two or more nodes claim. */
export function contested(snapshot: ClusterSnapshot): readonly {
  readonly range: SlotRange;
  readonly by: readonly ClusterNode[];
}[] {
  const all = claimants(snapshot);
  return all.flatMap((one, at) =>
    all.slice(at + 1).flatMap((other) => {
      const mineAlone = without(one.own.ranges, other.own.ranges);
      return without(one.own.ranges, mineAlone).map((range) => ({ range, by: [one, other] }));
    }),
  );
}

/**
 * Finds the slots that have no owner. A responding node's report of its own slots takes precedence over the reference
 * view.
 */
export function unowned(snapshot: ClusterSnapshot): readonly SlotRange[] {
  const owners = [
    ...snapshot.shards.map(({ master }) => nodeById(snapshot, master.id)?.own ?? master),
    ...claimants(snapshot).map(({ own }) => own),
  ];
  return without(
    allSlots,
    owners.flatMap(({ ranges }) => ranges),
  );
}

/** How up to date a replica's copy of its master's data is. */
export type HeldCopy =
  | { readonly kind: "current" }
  | { readonly kind: "old"; readonly ageMs: number }
  /**
   * The replica has not connected to its master since it started, so it has only the data loaded from disk, which may
   * be of any age.
   */
  | { readonly kind: "never-linked"; readonly keyCount: number };

/** The default of `repl-ping-replica-period`, which Redis adds to the maximum data age. */
const pingPeriodMs = 10_000;

/**
 * Applies the data age check of Redis's clusterHandleSlaveFailover, which FORCE and TAKEOVER skip. The data is too old
 * if the link has been down for longer than the validity factor allows, plus the node timeout needed to detect the
 * master's failure. Returns null if the node is not a responding replica.
 */
export function heldCopy(snapshot: ClusterSnapshot, node: ClusterNode): HeldCopy | null {
  const info = infoOf(node);
  if (info?.replication?.role !== "replica") return null;
  const { isLinkUp, linkDownSeconds } = info.replication;
  if (isLinkUp) return { kind: "current" };
  if (linkDownSeconds === null) return { kind: "never-linked", keyCount: info.keyCount };
  const factor = node.settings.kind === "value" ? node.settings.value.validityFactor : standardValidityFactor;
  const ageMs = linkDownSeconds * 1000;
  const mostMs = nodeTimeoutMs(snapshot) * (factor + 1) + pingPeriodMs;
  return factor > 0 && ageMs > mostMs ? { kind: "old", ageMs } : { kind: "current" };
}

/** Returns true if the replica started without data and has never connected to its master. */
export function holdsNothing(copy: HeldCopy | null): boolean {
  return copy?.kind === "never-linked" && copy.keyCount === 0;
}

/** Returns true if the replica could take over automatically. */
export function isEligible(snapshot: ClusterSnapshot, replica: KnownNode): boolean {
  return isFit(snapshot, replica) && !isHeldOff(replica);
}

/**
 * Returns true if automatic failover is disabled on the replica (`cluster-replica-no-failover`). An operator can still
 * promote it manually.
 */
export function isHeldOff({ flags }: KnownNode): boolean {
  return flags.includes("nofailover");
}

/**
 * Returns true if the replica is serving and is connected to its master, or was connected until the master went down.
 */
export function isFit(snapshot: ClusterSnapshot, replica: KnownNode): boolean {
  const node = nodeById(snapshot, replica.id);
  const info = node === null ? null : infoOf(node);
  const master = replica.masterId === null ? null : nodeById(snapshot, replica.masterId);
  const copy = node === null ? null : heldCopy(snapshot, node);
  return (
    info?.replication?.role === "replica" &&
    (info.replication.isLinkUp || (master !== null && isGone(master) && copy?.kind === "current")) &&
    info.persistence?.isLoading !== true &&
    replica.failure === "none"
  );
}

/** Returns true if Evenkeel has no information about the replica and the cluster has not flagged it as failed. */
export function isUnknown(snapshot: ClusterSnapshot, { id, failure }: KnownNode): boolean {
  const node = nodeById(snapshot, id);
  return failure !== "agreed" && (node === null || isUndetermined(node));
}

/** Lists the nodes that a majority of masters have flagged as failed. */
export function agreedGone({ leading }: ClusterSnapshot): readonly KnownNode[] {
  return (leading?.known ?? []).filter(({ failure }) => failure === "agreed");
}

/**
 * Returns true if there is no reference view, or it comes from a partitioned node while other nodes are unreachable.
 * Such a view does not describe the whole cluster.
 */
export function isBlind({ leading, nodes }: ClusterSnapshot): boolean {
  return leading === null || (!leading.state.isOk && nodes.some(isUndetermined));
}

/** Returns the highest node timeout that any node reports, or the Redis default if none could be read. */
export function nodeTimeoutMs({ nodes }: ClusterSnapshot): number {
  const told = nodes.map(({ settings }) => (settings.kind === "value" ? settings.value.nodeTimeoutMs : 0));
  const most = Math.max(0, ...told);
  return most === 0 ? 15_000 : most;
}
