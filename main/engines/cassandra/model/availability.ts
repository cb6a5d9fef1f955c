import { isMemberStateUnknown } from "../../shared/process/member-process";
import {
  getReplicationFactor,
  computeRingFaultTolerance,
  type ReplicasByRange,
  type KeyspaceReplication,
  type RingFaultTolerance,
} from "./ring";
import {
  isServingClients,
  type CassandraSnapshot,
  type CassandraNode,
  type RingMember,
  type DistributedKeyspace,
} from "../snapshot";
import { memoizeByObject } from "../../shared/memoize";

/**
 * One side of a network partition: a group of serving nodes that all reach the same peers. A healthy cluster has
 * exactly one such group.
 */
export interface NetworkPartitionSide {
  readonly nodes: readonly CassandraNode[];
  /**
   * Element i is true if the nodes on this side of the network partition are confirmed to reach node i of the token
   * ring.
   */
  readonly reaches: readonly boolean[];
  /**
   * Element i is true if the nodes on this side of the network partition may be able to reach node i of the token ring.
   * It is false only if they are confirmed to have lost contact.
   */
  readonly mayReach: readonly boolean[];
}

/**
 * Caches the network partition sides of each snapshot. Computing them is expensive, and they are needed for every
 * keyspace and consistency level.
 */
/** Returns the sides of the network partition, starting with the side that reaches the most nodes. */
export const getNetworkPartitionSides = memoizeByObject(computeNetworkSides);

function computeNetworkSides({ nodes, ringMembers }: CassandraSnapshot): readonly NetworkPartitionSide[] {
  const sides = new Map<string, { nodes: CassandraNode[]; reaches: boolean[]; mayReach: boolean[] }>();
  for (const own of nodes.filter(isServingClients)) {
    const views = ringMembers.map(({ details, node, state }) => {
      if (node === own || state === "down") return node === own ? "up" : "down";
      const view = own.views.get(details.address) ?? "unknown";
      return view === "unknown" ? state : view;
    });
    const key = views.map((view) => view[0]).join("");
    const side = sides.get(key);
    if (side === undefined)
      sides.set(key, {
        nodes: [own],
        reaches: views.map((view) => view === "up"),
        mayReach: views.map((view) => view !== "down"),
      });
    else side.nodes.push(own);
  }
  const count = ({ reaches }: NetworkPartitionSide): number => reaches.filter(Boolean).length;
  return [...sides.values()].sort((one, other) => count(other) - count(one));
}

/** A consistency level and the number of replicas that must respond to satisfy it. */
export interface ConsistencyLevel {
  /** The name of the level in CQL. */
  readonly name: "ONE" | "QUORUM" | "LOCAL_QUORUM" | "ALL";
  /** The data centre whose replicas count towards the level, or null if all replicas count. */
  readonly dataCentre: string | null;
  readonly needs: number;
}

const computeMajority = (copies: number): number => Math.floor(copies / 2) + 1;

/**
 * Lists the consistency levels to evaluate. `LOCAL_QUORUM` is omitted for a single data centre, because it equals
 * `QUORUM` there.
 */
export function listConsistencyLevels(replication: KeyspaceReplication): readonly ConsistencyLevel[] {
  const copies = getReplicationFactor(replication);
  if (copies === 0) return [];
  const centres = replication.kind === "by-data-centre" ? [...replication.copies] : [];
  const local =
    centres.length < 2
      ? []
      : centres
          .filter(([, own]) => own > 0)
          .map(([dataCentre, own]) => ({ name: "LOCAL_QUORUM" as const, dataCentre, needs: computeMajority(own) }));
  return [
    { name: "ONE", dataCentre: null, needs: 1 },
    ...local,
    { name: "QUORUM", dataCentre: null, needs: computeMajority(copies) },
    { name: "ALL", dataCentre: null, needs: copies },
  ];
}

/**
 * Lists the quorum levels, which most clients use: `LOCAL_QUORUM` for each data centre if there are several, otherwise
 * `QUORUM`.
 */
export function listQuorumConsistencyLevels(replication: KeyspaceReplication): readonly ConsistencyLevel[] {
  const levels = listConsistencyLevels(replication);
  const local = levels.filter(({ name }) => name === "LOCAL_QUORUM");
  return local.length > 0 ? local : levels.filter(({ name }) => name === "QUORUM");
}

/** Returns how many replicas count towards a level. For `LOCAL_QUORUM` those are only the data centre's own. */
export function countReplicasForLevel(replication: KeyspaceReplication, { dataCentre }: ConsistencyLevel): number {
  return dataCentre !== null && replication.kind === "by-data-centre"
    ? (replication.copies.get(dataCentre) ?? 0)
    : getReplicationFactor(replication);
}

/** Formats a consistency level, for example `LOCAL_QUORUM (dc1)`. */
export function formatConsistencyLevel({ name, dataCentre }: ConsistencyLevel): string {
  return dataCentre === null ? name : `${name} (${dataCentre})`;
}

/** Returns the replicas that count towards the given consistency level. */
export function getReplicasForConsistencyLevel(
  { ringMembers }: CassandraSnapshot,
  { replicas }: DistributedKeyspace,
  { dataCentre }: ConsistencyLevel,
): ReplicasByRange {
  if (dataCentre === null) return replicas;
  return replicas.map((nodes) => nodes.filter((node) => ringMembers[node]?.details.dataCentre === dataCentre));
}

export type FailureDomain = "node" | "host" | "rack";

/**
 * Computes how many more nodes, hosts or racks can fail before some rows become unavailable at this consistency level.
 * The member named by `without` is treated as down.
 */
export function computeFaultToleranceForLevel(
  snapshot: CassandraSnapshot,
  keyspace: DistributedKeyspace,
  level: ConsistencyLevel,
  domain: FailureDomain,
  without: string | null = null,
): RingFaultTolerance {
  const { ringMembers } = snapshot;
  const [side] = getNetworkPartitionSides(snapshot);
  const getDomainName = (at: number): string => {
    const ringMember = ringMembers[at];
    if (domain === "rack") return `${ringMember?.details.dataCentre ?? ""} ${ringMember?.details.rack ?? ""}`;
    return domain === "host" ? (ringMember?.node?.node ?? ringMember?.details.address ?? "") : String(at);
  };
  const isLive = (at: number): boolean =>
    side?.reaches[at] === true && (without === null || ringMembers[at]?.node?.member !== without);
  return computeRingFaultTolerance(
    getReplicasForConsistencyLevel(snapshot, keyspace, level),
    level.needs,
    isLive,
    getDomainName,
  );
}

/**
 * Returns the fraction of the token ring (0 to 1) for which too many replicas are confirmed down to satisfy this
 * consistency level.
 */
export function computeRingFractionLackingReplicas(
  snapshot: CassandraSnapshot,
  keyspace: DistributedKeyspace,
  level: ConsistencyLevel,
): number {
  return computeUnservedShare(getNetworkPartitionSides(snapshot), snapshot, keyspace, level);
}

/**
 * Returns the fraction of the token ring that is certainly unavailable to every client. Unreachable nodes count as
 * available unless they are confirmed stopped, because they may be serving behind a network partition.
 */
export function computeDefinitelyUnavailableRingFraction(
  snapshot: CassandraSnapshot,
  keyspace: DistributedKeyspace,
  level: ConsistencyLevel,
): number {
  const farSide = { mayReach: snapshot.ringMembers.map(isPossiblyPartitioned) };
  return computeUnservedShare([...getNetworkPartitionSides(snapshot), farSide], snapshot, keyspace, level);
}

export function isPossiblyPartitioned({ node, state }: RingMember): boolean {
  return state !== "up" && (node === null || isMemberStateUnknown(node.memberState));
}

function computeUnservedShare(
  sides: readonly Pick<NetworkPartitionSide, "mayReach">[],
  snapshot: CassandraSnapshot,
  keyspace: DistributedKeyspace,
  level: ConsistencyLevel,
): number {
  const counted = getReplicasForConsistencyLevel(snapshot, keyspace, level);
  const isRefused = (nodes: readonly number[]): boolean =>
    !sides.some(({ mayReach }) => nodes.filter((node) => mayReach[node] === true).length >= level.needs);
  return (snapshot.ring?.ranges ?? []).reduce(
    (sum, { share }, at) => (isRefused(counted[at] ?? []) ? sum + share : sum),
    0,
  );
}
