import { listConsistencyLevels, formatConsistencyLevel, computeFaultToleranceForLevel } from "./availability";
import { computeReplicas, buildRing } from "./ring";
import { listKeyspacesUsedByClients, type CassandraSnapshot, type RingMember } from "../snapshot";

/** Returns a copy of the cluster snapshot as it would be after the given node left the token ring. */
export function simulateNodeRemoval(snapshot: CassandraSnapshot, ringMember: RingMember): CassandraSnapshot {
  const ring =
    snapshot.ring === null ? null : buildRing(snapshot.ring.nodes.filter((node) => node !== ringMember.details));
  return {
    ...snapshot,
    nodes: snapshot.nodes.filter((node) => node !== ringMember.node),
    ring,
    ringMembers: snapshot.ringMembers.filter((one) => one !== ringMember),
    keyspaces: snapshot.keyspaces.map((keyspace) => ({
      ...keyspace,
      replicas: ring === null ? [] : computeReplicas(ring, keyspace.replication),
    })),
  };
}

/** An estimate of the data that is streamed when a node leaves the ring. */
export interface StreamingEstimate {
  /** The number of token ranges that get a new replica, counted once per keyspace. */
  readonly rangeCount: number;
  /**
   * The bytes that each remaining node receives, largest first. `bytes` is null if the data size of the leaving node is
   * unknown.
   */
  readonly receivers: readonly { readonly name: string; readonly bytes: number | null }[];
  /** The total bytes streamed to all receivers. */
  readonly bytes: number | null;
}

/**
 * Estimates how much data is streamed when a node leaves the ring. Each token range that the node replicated moves to
 * the next node that has no replica of that range yet. `after` is the cluster without the leaving node.
 */
export function estimateStreaming(
  snapshot: CassandraSnapshot,
  ringMember: RingMember,
  after: CassandraSnapshot,
): StreamingEstimate {
  const leaving = snapshot.ringMembers.indexOf(ringMember);
  const gained = after.ringMembers.map(() => 0);
  let [rangeCount, ownedShare] = [0, 0];
  snapshot.keyspaces.forEach(({ replicas }, index) => {
    const later = after.keyspaces[index]?.replicas ?? [];
    let next = 0;
    snapshot.ring?.ranges.forEach(({ token, share }, at) => {
      // Find the token range that covers this token once the node has left. After the last token, the search wraps
      // around to the first range.
      while (next < later.length && (after.ring?.ranges[next]?.token ?? token) < token) next += 1;
      const before = replicas[at] ?? [];
      if (!before.includes(leaving)) return;
      ownedShare += share;
      const holders = later[next === later.length ? 0 : next] ?? [];
      const fresh = holders.filter((node) => !before.includes(node < leaving ? node : node + 1));
      if (fresh.length > 0) rangeCount += 1;
      for (const node of fresh) gained[node] = (gained[node] ?? 0) + share;
    });
  });
  const loadBytes = findGossipDataSizeBytes(snapshot, ringMember);
  const estimateBytes = (share: number): number | null =>
    loadBytes === null || ownedShare === 0 ? null : Math.round((loadBytes * share) / ownedShare);
  const receivers = after.ringMembers
    .map(({ name }, at) => ({ name, share: gained[at] ?? 0 }))
    .filter(({ share }) => share > 0)
    .sort((one, other) => other.share - one.share);
  return {
    rangeCount,
    receivers: receivers.map(({ name, share }) => ({ name, bytes: estimateBytes(share) })),
    bytes: estimateBytes(receivers.reduce((sum, { share }) => sum + share, 0)),
  };
}

/** Returns the node's data size as last reported through gossip. This also works for a dead node. */
export function findGossipDataSizeBytes({ nodes }: CassandraSnapshot, { details }: RingMember): number | null {
  for (const { gossip } of nodes.map(({ readings }) => readings)) {
    const gossipState =
      gossip.kind === "value" ? gossip.value.find(({ address }) => address === details.address) : undefined;
    if (gossipState?.loadBytes != null) return gossipState.loadBytes;
  }
  return null;
}

/**
 * Lists the keyspaces and consistency levels that tolerate fewer node failures after the ring change, for example `shop
 * QUORUM: 1 → 0`.
 */
export function listKeyspacesLosingFaultTolerance(
  before: CassandraSnapshot,
  after: CassandraSnapshot,
): readonly string[] {
  const later = new Map(after.keyspaces.map((keyspace) => [keyspace.name, keyspace]));
  return listKeyspacesUsedByClients(before).flatMap((keyspace) => {
    const changed = later.get(keyspace.name);
    if (changed === undefined || keyspace.replicas.length === 0) return [];
    return listConsistencyLevels(keyspace.replication).flatMap((level) => {
      const [now, afterRemoval] = [
        computeFaultToleranceForLevel(before, keyspace, level, "node").tolerates,
        computeFaultToleranceForLevel(after, changed, level, "node").tolerates,
      ];
      const formatTolerance = (count: number): string => (count < 0 ? "✗" : String(count));
      return afterRemoval < now
        ? [
            `${keyspace.name} ${formatConsistencyLevel(level)}: ${formatTolerance(now)} → ${formatTolerance(afterRemoval)}`,
          ]
        : [];
    });
  });
}
