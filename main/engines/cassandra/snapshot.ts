import type { Reachability } from "../../../contract/model/health";
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { Reading } from "../../remote/probe/probe";
import { canaryName } from "../api/clients";
import type { MemberProbeResults } from "../api/member";
import { classifyUnresponsiveMember, type UnresponsiveMemberState } from "../shared/process/member-process";
import { isCrashLooping } from "../shared/process/process-liveness";
import { findMostReportedValue } from "../shared/majority";
import { useJmxForUnreadTables } from "./reading/missing-tables";
import type { CassandraProbes } from "./reading/probes";
import type { Keyspace, CassandraNodeConfigValues, CassandraTable, RingNodeDetails } from "./reading/parsers";
import { computeReplicas, buildRing, type ReplicasByRange, type Ring } from "./model/ring";
import type { CassandraMemberConfig, cassandraSettings } from "./settings";
import { hasHeartbeatAdvanced, findGossipState, computePeerStatuses, type PeerStatus } from "./model/peer-status";

type NodeReadings = MemberProbeResults<typeof cassandraSettings, CassandraProbes>;

/**
 * The state that a responding node reports for itself. Only a `normal` node owns its full share of the ring. A
 * `withdrawn` node has stopped gossip.
 */
type RespondingState = "normal" | "joining" | "leaving" | "moving" | "left" | "withdrawn";

export type CassandraNodeState = { readonly kind: RespondingState } | UnresponsiveMemberState;

export interface CassandraNode {
  readonly memberConfig: CassandraMemberConfig;
  readonly member: string;
  readonly node: string;
  readonly reachability: Reachability;
  readonly memberState: CassandraNodeState;
  readonly readings: NodeReadings["readings"];
  readonly previous: NodeReadings["previous"];
  readonly liveness: NodeReadings["readings"]["liveness"];
  readonly local: NodeReadings["readings"]["local"];
  readonly serviceManager: NodeReadings["readings"]["serviceManager"];
  /** The `address:port` by which the other nodes identify this node. */
  readonly address: string;
  /** This node's view of each peer (up, down or unknown), keyed by the peer's address. */
  readonly views: ReadonlyMap<string, PeerStatus>;
  readonly keepsRestarting: boolean;
}

/** A member of the token ring, with its status combined from all nodes. */
export interface RingMember {
  readonly details: RingNodeDetails;
  /** The corresponding node that Evenkeel monitors; null if this node of the token ring is not monitored. */
  readonly node: CassandraNode | null;
  readonly name: string;
  /** The serving nodes that see this member as down. */
  readonly missedBy: readonly CassandraNode[];
  readonly seenAliveBy: readonly CassandraNode[];
  /**
   * Whether this node of the token ring is up or down. The process state on its own host decides if it is known;
   * otherwise the majority view of the serving nodes is used.
   */
  readonly state: PeerStatus;
}

/** A keyspace whose rows are distributed across the ring. */
export interface DistributedKeyspace extends Keyspace {
  /** The replicas of each token range. Empty if the placement cannot be computed. */
  readonly replicas: ReplicasByRange;
  /** True for a system keyspace, such as `system_traces`, and for the canary's. */
  readonly isOwn: boolean;
}

export interface CassandraSnapshot {
  readonly nodes: readonly CassandraNode[];
  /** The ring as most nodes report it. Null if no node could be queried or the partitioner is not Murmur3. */
  readonly ring: Ring | null;
  /** The status of each node in the token ring, in the same order as `ring.nodes`. */
  readonly ringMembers: readonly RingMember[];
  readonly keyspaces: readonly DistributedKeyspace[];
  readonly tables: readonly CassandraTable[];
  readonly options: CassandraNodeConfigValues | null;
}

/**
 * The replicated system keyspaces. They are listed explicitly rather than matched by prefix, because user keyspaces may
 * also start with `system_`.
 */
const replicatedSystemKeyspaces = ["system_auth", "system_distributed", "system_traces"];

export function buildCassandraSnapshot(polled: readonly NodeReadings[]): CassandraSnapshot {
  const members = polled.map(({ readings, previous, ...member }) => ({
    ...member,
    readings: useJmxForUnreadTables(readings),
    ...(previous !== undefined && { previous: useJmxForUnreadTables(previous) }),
  }));
  const nodes = members.map((one) => buildNode(one, members));
  const layout = findMajorityLayout(nodes);
  const ring = layout === null ? null : buildRing(layout);
  const sharers = countNodesWithSameSchema(nodes);
  const bySchemaAgreement = nodes.toSorted((one, other) => (sharers.get(other) ?? 0) - (sharers.get(one) ?? 0));
  const keyspaces = findFirstValue(bySchemaAgreement, ({ keyspaces: reading }) => reading) ?? [];
  return {
    nodes,
    ring,
    ringMembers: (layout ?? []).map((one) => buildRingMember(one, nodes)),
    keyspaces: keyspaces
      .filter(({ replication }) => replication.kind !== "local")
      .map((one) => ({
        ...one,
        isOwn: replicatedSystemKeyspaces.includes(one.name) || one.name === canaryName,
        replicas: ring === null ? [] : computeReplicas(ring, one.replication),
      })),
    tables: findFirstValue(bySchemaAgreement, ({ tables }) => tables) ?? [],
    options: mergeNodeOptions(nodes),
  };
}

/** For each responding node, counts the nodes that have the same schema version. */
export function countNodesWithSameSchema(nodes: readonly CassandraNode[]): ReadonlyMap<CassandraNode, number> {
  const reported = nodes.flatMap((node) =>
    node.local.kind === "value" ? [{ node, schema: node.local.value.schema }] : [],
  );
  return new Map(reported.map(({ node, schema }) => [node, reported.filter((one) => one.schema === schema).length]));
}

function findFirstValue<T>(
  nodes: readonly CassandraNode[],
  getReading: (readings: CassandraNode["readings"]) => Reading<T>,
): T | null {
  for (const { readings } of nodes) {
    const reading = getReading(readings);
    if (reading.kind === "value") return reading.value;
  }
  return null;
}

/**
 * Returns the cluster's options, taken from the first node that reports them. Authentication counts as enabled if any
 * node requires it.
 */
function mergeNodeOptions(nodes: readonly CassandraNode[]): CassandraNodeConfigValues | null {
  const reported = nodes.flatMap(({ readings: { options } }) => (options.kind === "value" ? [options.value] : []));
  const [first] = reported;
  return first === undefined ? null : { ...first, hasLogins: reported.some(({ hasLogins }) => hasLogins) };
}

function buildNode(
  { memberConfig, reachability, readings, previous }: NodeReadings,
  members: readonly NodeReadings[],
): CassandraNode {
  const address = readings.local.kind === "value" ? readings.local.value.address : memberConfig.settings.address;
  return {
    memberConfig,
    member: memberConfig.member,
    node: memberConfig.node,
    reachability,
    readings,
    previous,
    liveness: readings.liveness,
    local: readings.local,
    serviceManager: readings.serviceManager,
    address,
    memberState: computeNodeState(memberConfig.member, address, readings, previous, members),
    views: computePeerStatuses(address, readings, previous),
    keepsRestarting: isCrashLooping(previous?.liveness, readings.liveness),
  };
}

const stateByGossipStatus: ReadonlyMap<string, RespondingState> = new Map([
  ["BOOT", "joining"],
  ["BOOT_REPLACE", "joining"],
  ["LEAVING", "leaving"],
  ["LEFT", "left"],
  ["MOVING", "moving"],
]);

/**
 * Converts a gossip status such as `BOOT` to `joining`, `leaving`, `left` or `moving`. Returns null for any other
 * status.
 */
export const parseGossipTopologyChange = (status: string): RespondingState | null =>
  stateByGossipStatus.get(status) ?? null;

function computeNodeState(
  member: string,
  address: string,
  { local, gossip, liveness, activity }: NodeReadings["readings"],
  previous: NodeReadings["previous"],
  members: readonly NodeReadings[],
): CassandraNodeState {
  if (local.kind === "value") {
    const status = findGossipState(address, gossip)?.status ?? "";
    const hasPeers = gossip.kind === "value" && gossip.value.length > 1;
    return { kind: status === "shutdown" && hasPeers ? "withdrawn" : (parseGossipTopologyChange(status) ?? "normal") };
  }
  const receivers = members.filter(({ memberConfig, readings, previous: before }) => {
    const [now, earlier] = [findGossipState(address, readings.gossip), findGossipState(address, before?.gossip)];
    return memberConfig.member !== member && now !== null && earlier !== null && hasHeartbeatAdvanced(earlier, now);
  });
  return classifyUnresponsiveMember("cassandra", member, local.reason, {
    liveness,
    activity,
    activityBefore: previous?.activity,
    receivers: receivers.map(({ memberConfig }) => memberConfig.member),
  });
}

/**
 * Returns the list of ring nodes on which most nodes agree. Each node's version of the list consists of the node itself
 * and its peers.
 */
function findMajorityLayout(nodes: readonly CassandraNode[]): readonly RingNodeDetails[] | null {
  const accounts = nodes.flatMap(({ readings: { local, peers } }) => {
    if (local.kind !== "value" || peers.kind !== "value" || local.value.partitioner !== "Murmur3Partitioner") return [];
    const all = [local.value, ...peers.value]
      .filter(({ tokens }) => tokens.length > 0)
      .sort((one, other) => (one.hostId < other.hostId ? -1 : 1));
    const text = all.map(({ hostId, tokens }) => `${hostId} ${tokens.length} ${tokens[0] ?? ""}`).join("\n");
    return [{ says: all, text, epoch: 0 }];
  });
  return findMostReportedValue(accounts);
}

function buildRingMember(details: RingNodeDetails, nodes: readonly CassandraNode[]): RingMember {
  // Find the monitored node for this ring entry. Match by host ID first, because another node may have taken over the
  // address.
  const node =
    nodes.find(({ local }) => local.kind === "value" && local.value.hostId === details.hostId) ??
    nodes.find(({ local, address }) => local.kind !== "value" && address === details.address) ??
    null;
  const servingPeers = nodes.filter((one) => one !== node && isServingClients(one));
  const missedBy = servingPeers.filter(({ views }) => views.get(details.address) === "down");
  const seenAliveBy = servingPeers.filter(({ views }) => views.get(details.address) === "up");
  return {
    details,
    node,
    name: node?.member ?? details.address,
    missedBy,
    seenAliveBy,
    state: computePeerStatus(node, missedBy.length, seenAliveBy.length),
  };
}

/**
 * Determines whether a ring member is up. Evidence from the node or its host takes precedence; otherwise the majority
 * view of the other nodes decides.
 */
function computePeerStatus(node: CassandraNode | null, missed: number, heard: number): PeerStatus {
  if (node !== null && isServingClients(node)) return "up";
  if (isConfirmedDown(node)) return "down";
  if (missed === 0 && heard === 0) return "unknown";
  return heard >= missed ? "up" : "down";
}

export function isServingClients({ memberState }: Pick<CassandraNode, "memberState">): boolean {
  return ["normal", "joining", "leaving", "moving"].includes(memberState.kind);
}

/** Returns true if the node's host shows it stopped or hung, or the node itself reports that gossip is stopped. */
export function isConfirmedDown(node: CassandraNode | null): boolean {
  return node !== null && ["stopped", "hung", "withdrawn"].includes(node.memberState.kind);
}

export function findNode({ nodes }: CassandraSnapshot, member: string): CassandraNode | null {
  return nodes.find((one) => one.member === member) ?? null;
}

export function findRingMember({ ringMembers }: CassandraSnapshot, member: string): RingMember | null {
  return ringMembers.find(({ node }) => node?.member === member) ?? null;
}

/** Lists the keyspaces that clients depend on: user keyspaces, plus `system_auth` if authentication is enabled. */
export function listKeyspacesUsedByClients({ keyspaces, options }: CassandraSnapshot): readonly DistributedKeyspace[] {
  return keyspaces.filter(({ name, isOwn }) => !isOwn || (name === "system_auth" && options?.hasLogins === true));
}

/** The message shown in place of a metric when token ownership is unknown. */
export const unknownTokenOwnershipMessage: Message = createMessage("cassandra/no-ring");
