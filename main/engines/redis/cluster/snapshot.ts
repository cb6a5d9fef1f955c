import type { ClientListEntry } from "../../../remote/probe/parse/redis-lists";
import type { Reading } from "../../../remote/probe/probe";
import type { MemberProbeResults } from "../../api/member";
import {
  hasMasterContactSince,
  getServerInfo,
  isServerStateUnknown,
  getPreviousPollTime,
  buildRedisServerSnapshot,
  type RedisServer,
} from "../server/model/server";
import {
  defaultReplicaValidityFactor,
  type ClusterSettings,
  type ClusterState,
  type RedisClusterProbes,
} from "./reading/probes";
import type { RedisClusterMemberConfig, redisClusterSettings } from "./settings";
import {
  allHashSlotRanges,
  formatSlotRanges,
  subtractSlotRanges,
  type ClusterNodesEntry,
  type SlotRange,
} from "./model/topology";

export interface ClusterNode extends RedisServer {
  readonly memberConfig: RedisClusterMemberConfig;
  readonly nodes: Reading<readonly ClusterNodesEntry[]>;
  readonly state: Reading<ClusterState>;
  readonly settings: Reading<ClusterSettings>;
  readonly replicas: Reading<readonly ClientListEntry[]>;
  readonly requiresLogin: Reading<boolean>;
  /**
   * The cluster node ID that the server reports. If the server does not respond, this is the ID saved when it was
   * discovered.
   */
  readonly id: string;
  /** The node's own (`myself`) entry in CLUSTER NODES. Null if the node does not respond. */
  readonly own: ClusterNodesEntry | null;
}

export interface ClusterSnapshot {
  readonly nodes: readonly ClusterNode[];
  /**
   * The node whose view Evenkeel uses as the cluster layout, together with its CLUSTER NODES and CLUSTER INFO output.
   * Null if no node responds. See `chooseReferenceView` for how the node is selected.
   */
  readonly leading: {
    readonly node: ClusterNode;
    readonly known: readonly ClusterNodesEntry[];
    readonly state: ClusterState;
  } | null;
  /**
   * The masters that own slots, each with its replicas, according to the CLUSTER NODES output in the `leading` field.
   */
  readonly shards: readonly Shard[];
}

export interface Shard {
  readonly master: ClusterNodesEntry;
  readonly replicas: readonly ClusterNodesEntry[];
}

type Readings = MemberProbeResults<typeof redisClusterSettings, RedisClusterProbes>;

export function buildRedisClusterSnapshot(members: readonly Readings[]): ClusterSnapshot {
  const nodes = members.map((one) => buildClusterNode(one, members));
  const leading = chooseReferenceView(nodes);
  return { nodes, leading, shards: leading === null ? [] : buildShards(leading.known) };
}

function buildClusterNode(reported: Readings, all: readonly Readings[]): ClusterNode {
  const { memberConfig, readings } = reported;
  const own = readings.nodes.kind === "value" ? (readings.nodes.value.find(({ isMyself }) => isMyself) ?? null) : null;
  const id = own?.id ?? memberConfig.settings.nodeId;
  return {
    ...readings,
    ...buildRedisServerSnapshot("redis-cluster", reported, listPeersInContact(id, getPreviousPollTime(reported), all)),
    memberConfig,
    id,
    own,
  };
}

/**
 * Lists the servers that have heard from node `id` since the previous poll: peers that received a pong from it, and
 * replicas that received its data.
 */
function listPeersInContact(id: string, sinceMs: number | null, all: readonly Readings[]): readonly string[] {
  const getLastContactAt = (nodes: Reading<readonly ClusterNodesEntry[]> | undefined): number | null =>
    nodes?.kind === "value" ? (nodes.value.find((one) => one.id === id && !one.isMyself)?.lastContactAt ?? null) : null;
  return all
    .filter(({ readings, previous }) => {
      const [before, now] = [getLastContactAt(previous?.nodes), getLastContactAt(readings.nodes)];
      const isCopying =
        readings.nodes.kind === "value" && readings.nodes.value.some((one) => one.isMyself && one.masterId === id);
      return (
        (before !== null && now !== null && now > before) ||
        (isCopying && hasMasterContactSince(readings.info, sinceMs))
      );
    })
    .map(({ memberConfig }) => memberConfig.member);
}

type ClusterView = NonNullable<ClusterSnapshot["leading"]>;

/**
 * Chooses the node whose CLUSTER NODES output is used as the cluster layout. It first prefers a node that its peers list
 * and mostly do not flag as failed, and then one whose slot layout a majority shares. Ties go to a node with `cluster_state:ok`,
 * which is probably in the serving partition, and then to the highest epoch.
 */
function chooseReferenceView(nodes: readonly ClusterNode[]): ClusterSnapshot["leading"] {
  const views = nodes.flatMap((node): readonly ClusterView[] =>
    node.nodes.kind === "value" && node.state.kind === "value"
      ? [{ node, known: node.nodes.value, state: node.state.value }]
      : [],
  );
  const viewCounts = new Map<string, number>();
  for (const { known } of views)
    viewCounts.set(formatSlotOwners(known), (viewCounts.get(formatSlotOwners(known)) ?? 0) + 1);
  const isMajority = ({ known }: ClusterView): boolean =>
    (viewCounts.get(formatSlotOwners(known)) ?? 0) > nodes.length / 2;
  const compareViews = (one: ClusterView, other: ClusterView): number =>
    Number(isUnlisted(one.node, views)) - Number(isUnlisted(other.node, views)) ||
    Number(isFailedByMajority(one.node, views)) - Number(isFailedByMajority(other.node, views)) ||
    Number(isMajority(other)) - Number(isMajority(one)) ||
    Number(other.state.isOk) - Number(one.state.isOk) ||
    other.state.currentEpoch - one.state.currentEpoch ||
    other.state.okSlotCount - one.state.okSlotCount;
  return [...views].sort(compareViews)[0] ?? null;
}

function formatSlotOwners(known: readonly ClusterNodesEntry[]): string {
  const owners = known.filter(({ role, ranges }) => role === "master" && ranges.length > 0);
  return owners
    .map(({ id, ranges }) => `${id} ${formatSlotRanges(ranges)}`)
    .sort()
    .join("; ");
}

/**
 * Returns true if most of the node's peers flag it as failed. Such a node's CLUSTER NODES output may be stale, dating
 * from before a hang or partition.
 */
function isFailedByMajority({ id }: ClusterNode, views: readonly ClusterView[]): boolean {
  const reports = views.flatMap(({ known }) => known.filter((one) => one.id === id && !one.isMyself));
  const failReportCount = reports.filter(({ failure }) => failure === "agreed").length;
  return failReportCount > reports.length - failReportCount;
}

/** Returns true if no other node lists this one. A removed node still lists itself as a member of its old shard. */
function isUnlisted({ id }: ClusterNode, views: readonly ClusterView[]): boolean {
  return !views.some(({ known }) => known.some((one) => one.id === id && !one.isMyself));
}

/**
 * A node is flagged `noaddr` when another node ID answers at its address, as after CLUSTER RESET HARD. Redis stops pinging
 * it and so may never flag it as failed, although no client can be sent to it.
 */
export function hasLostAddress({ flags }: ClusterNodesEntry): boolean {
  return flags.includes("noaddr");
}

function buildShards(known: readonly ClusterNodesEntry[]): readonly Shard[] {
  return known
    .filter(({ role, ranges }) => role === "master" && ranges.length > 0)
    .map((master) => ({
      master: hasLostAddress(master) ? { ...master, failure: "agreed" as const } : master,
      replicas: known.filter(({ masterId }) => masterId === master.id),
    }))
    .sort((one, other) => (one.master.ranges[0]?.from ?? 0) - (other.master.ranges[0]?.from ?? 0));
}

/** Returns the monitored server with this cluster node ID, or null if there is none. */
export function findNodeById({ nodes }: ClusterSnapshot, id: string): ClusterNode | null {
  return nodes.find((node) => node.id === id) ?? null;
}

export function findClusterNode({ nodes }: ClusterSnapshot, member: string): ClusterNode | null {
  return nodes.find((node) => node.member === member) ?? null;
}

/** Returns true if the node responds but knows none of the cluster's other nodes. */
export function isOutsideCluster({ leading }: ClusterSnapshot, { nodes }: ClusterNode): boolean {
  if (leading === null || nodes.kind !== "value") return false;
  const own = new Set(nodes.value.filter(({ isMyself }) => !isMyself).map(({ id }) => id));
  return leading.known.length > 1 && !leading.known.some(({ id }) => own.has(id));
}

/** Returns true if other nodes respond and none of them lists this node, as after CLUSTER FORGET. */
export function isUnknownToPeers({ nodes }: ClusterSnapshot, node: ClusterNode): boolean {
  const views = nodes.flatMap((other) => (other !== node && other.nodes.kind === "value" ? [other.nodes.value] : []));
  const shared = views.filter((known) => known.length > 1);
  return node.id !== "" && shared.length > 0 && !shared.some((known) => known.some(({ id }) => id === node.id));
}

/** Returns true if the node responds and still lists the cluster's nodes, but they have removed it. */
export function isForgottenNode(snapshot: ClusterSnapshot, node: ClusterNode): boolean {
  return node.own !== null && !isOutsideCluster(snapshot, node) && isUnknownToPeers(snapshot, node);
}

/** Returns Evenkeel's name for a cluster node, or the node's address if Evenkeel does not monitor it. */
export function getNodeName(
  snapshot: ClusterSnapshot,
  { id, host, port }: Pick<ClusterNodesEntry, "id" | "host" | "port">,
): string {
  return findNodeById(snapshot, id)?.member ?? formatNodeAddress({ id, host, port });
}

/** Formats the node's address. A node without an address (`noaddr`) is shown as the first 8 characters of its ID. */
function formatNodeAddress({ id, host, port }: Pick<ClusterNodesEntry, "id" | "host" | "port">): string {
  return host === "" ? id.slice(0, 8) : `${host}:${port}`;
}

export function getNodeNameById(snapshot: ClusterSnapshot, id: string): string {
  const known = snapshot.leading?.known.find((one) => one.id === id);
  return findNodeById(snapshot, id)?.member ?? formatNodeAddress(known ?? { id, host: "", port: 0 });
}

/**
 * Lists the nodes that report themselves as masters with slots. A node's own report is the strongest evidence of
 * ownership.
 */
export function listSlotOwningMasters({
  nodes,
}: ClusterSnapshot): readonly (ClusterNode & { readonly own: ClusterNodesEntry })[] {
  return nodes.filter(
    (node): node is ClusterNode & { own: ClusterNodesEntry } =>
      node.own?.role === "master" && node.own.ranges.length > 0,
  );
}

/** Returns true if the cluster layout shows the member as a replica. The member itself need not respond. */
export function isListedAsReplica(snapshot: ClusterSnapshot, member: string): boolean {
  const id = findClusterNode(snapshot, member)?.id;
  return snapshot.shards.some(({ replicas }) => replicas.some((replica) => replica.id === id));
}

export function isClusterReplica(node: ClusterNode): boolean {
  return node.own?.role === "replica" && getServerInfo(node)?.replication?.role === "replica";
}

/** Finds the slots that two or more nodes claim. */
export function findSlotConflicts(snapshot: ClusterSnapshot): readonly {
  readonly range: SlotRange;
  readonly by: readonly ClusterNode[];
}[] {
  const all = listSlotOwningMasters(snapshot);
  return all.flatMap((one, at) =>
    all.slice(at + 1).flatMap((other) => {
      const exclusiveRanges = subtractSlotRanges(one.own.ranges, other.own.ranges);
      return subtractSlotRanges(one.own.ranges, exclusiveRanges).map((range) => ({ range, by: [one, other] }));
    }),
  );
}

/**
 * Finds the slots that no master owns. Each master's own report of its slots is used if available; otherwise another
 * node's report is used.
 */
export function findUnassignedSlots(snapshot: ClusterSnapshot): readonly SlotRange[] {
  const owners = [
    ...snapshot.shards.map(({ master }) => findNodeById(snapshot, master.id)?.own ?? master),
    ...listSlotOwningMasters(snapshot).map(({ own }) => own),
  ];
  return subtractSlotRanges(
    allHashSlotRanges,
    owners.flatMap(({ ranges }) => ranges),
  );
}

/** How up to date a replica's copy of its master's data is. */
export type ReplicaDataFreshness =
  | { readonly kind: "current" }
  | { readonly kind: "old"; readonly ageMs: number }
  /**
   * The replica has not connected to its master since it started, so it has only the data loaded from disk, which may
   * be of any age.
   */
  | { readonly kind: "never-linked"; readonly keyCount: number };

/**
 * The default of `repl-ping-replica-period`. Redis adds this period when it computes how old a replica's data may be
 * for an automatic failover.
 */
const pingPeriodMs = 10_000;

/**
 * Determines whether a replica's data is recent enough for an automatic failover, or returns null if the node is not a
 * responding replica. As in Redis's clusterHandleSlaveFailover, the link to the master may have been down for at most
 * (validity factor + 1) × node timeout + ping period. Redis skips this check for CLUSTER FAILOVER FORCE and TAKEOVER.
 */
export function assessReplicaDataFreshness(snapshot: ClusterSnapshot, node: ClusterNode): ReplicaDataFreshness | null {
  const info = getServerInfo(node);
  if (info?.replication?.role !== "replica") return null;
  const { isLinkUp, linkDownSeconds } = info.replication;
  if (isLinkUp) return { kind: "current" };
  if (linkDownSeconds === null) return { kind: "never-linked", keyCount: info.keyCount };
  const factor = node.settings.kind === "value" ? node.settings.value.validityFactor : defaultReplicaValidityFactor;
  const ageMs = linkDownSeconds * 1000;
  const maxAgeMs = getNodeTimeoutMs(snapshot) * (factor + 1) + pingPeriodMs;
  return factor > 0 && ageMs > maxAgeMs ? { kind: "old", ageMs } : { kind: "current" };
}

/** Returns true if the replica started without data and has never connected to its master. */
export function isReplicaEmpty(copy: ReplicaDataFreshness | null): boolean {
  return copy?.kind === "never-linked" && copy.keyCount === 0;
}

/**
 * Returns true if automatic failover is disabled on the replica (`cluster-replica-no-failover`). An operator can still
 * promote it manually.
 */
export function hasNoFailoverFlag({ flags }: ClusterNodesEntry): boolean {
  return flags.includes("nofailover");
}

/** Returns true if Evenkeel has no information about the replica and the cluster has not flagged it as failed. */
export function isReplicaStateUnknown(snapshot: ClusterSnapshot, { id, failure }: ClusterNodesEntry): boolean {
  const node = findNodeById(snapshot, id);
  return failure !== "agreed" && (node === null || isServerStateUnknown(node));
}

/** Lists the nodes that a majority of masters have flagged as failed. */
export function listFailedNodes({ leading }: ClusterSnapshot): readonly ClusterNodesEntry[] {
  return (leading?.known ?? []).filter(({ failure }) => failure === "agreed");
}

/**
 * Returns true if the cluster layout is unknown or unreliable: no node responded, or the layout comes from a node with
 * `cluster_state:fail` while other nodes are unreachable.
 */
export function isClusterLayoutUnreliable({ leading, nodes }: ClusterSnapshot): boolean {
  return leading === null || (!leading.state.isOk && nodes.some(isServerStateUnknown));
}

/** Returns the highest node timeout that any node reports, or the Redis default if none could be read. */
export function getNodeTimeoutMs({ nodes }: ClusterSnapshot): number {
  const reported = nodes.map(({ settings }) => (settings.kind === "value" ? settings.value.nodeTimeoutMs : 0));
  const maxTimeoutMs = Math.max(0, ...reported);
  return maxTimeoutMs === 0 ? 15_000 : maxTimeoutMs;
}
