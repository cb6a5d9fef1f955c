/** A node and the tokens that it owns in the Murmur3 ring. No two nodes share a token. */
export interface RingNode {
  readonly hostId: string;
  /** The `address:port` by which the other nodes identify this node. */
  readonly address: string;
  readonly dataCentre: string;
  readonly rack: string;
  /** The tokens as decimal strings, as Cassandra reports them. */
  readonly tokens: readonly string[];
}

/** The range from the previous token (exclusive) to `token` (inclusive). `owner` is an index into the ring's nodes. */
export interface TokenRange {
  readonly token: bigint;
  readonly owner: number;
  /** The range's fraction of the whole ring, from 0 to 1. */
  readonly share: number;
}

export interface Ring {
  readonly nodes: readonly RingNode[];
  /** The token ranges, sorted by token. */
  readonly ranges: readonly TokenRange[];
}

const minToken = -(2n ** 63n);
const tokenSpaceSize = 2n ** 64n;

export function buildRing(nodes: readonly RingNode[]): Ring {
  const tokens = nodes
    .flatMap(({ tokens: own }, owner) => own.map((token) => ({ token: BigInt(token), owner })))
    .sort((one, other) => (one.token < other.token ? -1 : one.token > other.token ? 1 : 0));
  const last = tokens.at(-1)?.token ?? minToken;
  return {
    nodes,
    ranges: tokens.map(({ token, owner }, at) => {
      const before = tokens[at - 1]?.token ?? last - tokenSpaceSize;
      return { token, owner, share: Number(token - before) / Number(tokenSpaceSize) };
    }),
  };
}

/** A keyspace's replication strategy and replication factors. */
export type KeyspaceReplication =
  | { readonly kind: "simple"; readonly copies: number }
  | { readonly kind: "by-data-centre"; readonly copies: ReadonlyMap<string, number> }
  /** LocalStrategy: each node stores its own data, without replication. */
  | { readonly kind: "local" }
  | { readonly kind: "other"; readonly name: string };

export function getReplicationFactor(replication: KeyspaceReplication): number {
  if (replication.kind === "simple") return replication.copies;
  if (replication.kind !== "by-data-centre") return 0;
  return [...replication.copies.values()].reduce((sum, copies) => sum + copies, 0);
}

/**
 * For each token range, the indexes of its replica nodes, with the primary owner first. Empty if the placement cannot
 * be computed.
 */
export type ReplicasByRange = readonly (readonly number[])[];

export function computeReplicas(ring: Ring, replication: KeyspaceReplication): ReplicasByRange {
  if (replication.kind === "simple") return ring.ranges.map((_, at) => findNextNodes(ring, at, replication.copies));
  if (replication.kind === "by-data-centre") return placeByRacks(ring, replication.copies);
  return [];
}

/** Implements SimpleStrategy: picks the next nodes around the ring, ignoring racks. */
function findNextNodes({ nodes, ranges }: Ring, from: number, copies: number): readonly number[] {
  const found = new Set<number>();
  const copyCount = Math.min(copies, nodes.length);
  for (let step = 0; step < ranges.length && found.size < copyCount; step += 1)
    found.add(ranges[(from + step) % ranges.length]?.owner ?? 0);
  return [...found];
}

/**
 * Implements NetworkTopologyStrategy (4.1, 5.0): walks the ring and picks the first node of each rack in each data
 * centre. A rack gets a second replica only if there are more replicas than racks.
 */
function placeByRacks({ nodes, ranges }: Ring, copies: ReadonlyMap<string, number>): ReplicasByRange {
  const centres = [...copies].map(([name, copyCount]) => {
    const own = nodes.filter(({ dataCentre }) => dataCentre === name);
    const racks = new Set(own.map(({ rack }) => rack)).size;
    return { name, wanted: Math.min(copyCount, own.length), repeats: Math.max(0, copyCount - racks) };
  });
  return ranges.map((_, from) => {
    const found = new Set<number>();
    const open = new Map(centres.map(({ name, wanted, repeats }) => [name, { left: wanted, repeats }]));
    const racks = new Set<string>();
    let left = centres.reduce((sum, { wanted }) => sum + wanted, 0);
    for (let step = 0; step < ranges.length && left > 0; step += 1) {
      const owner = ranges[(from + step) % ranges.length]?.owner ?? 0;
      const node = nodes[owner];
      const centre = open.get(node?.dataCentre ?? "");
      if (node === undefined || centre === undefined || centre.left === 0 || found.has(owner)) continue;
      const rack = `${node.dataCentre} ${node.rack}`;
      if (racks.has(rack)) {
        if (centre.repeats === 0) continue;
        centre.repeats -= 1;
      }
      racks.add(rack);
      found.add(owner);
      centre.left -= 1;
      left -= 1;
    }
    return [...found];
  });
}

/** How many failures the ring tolerates before some reads or writes become unavailable. */
export interface RingFaultTolerance {
  /** The lowest number of live replicas that any token range has. */
  readonly has: number;
  /**
   * How many more nodes, hosts or racks can fail in the worst case. It is -1 if some range already has too few live
   * replicas.
   */
  readonly tolerates: number;
}

/**
 * Computes how many failure domains (nodes, hosts or racks) can fail before some token range has fewer than `needs`
 * live replicas. Assumes the worst case: the domains with the most replicas fail first.
 */
export function computeRingFaultTolerance(
  replicas: ReplicasByRange,
  needs: number,
  isLive: (node: number) => boolean,
  getDomain: (node: number) => string,
): RingFaultTolerance {
  let spare: RingFaultTolerance = { has: Infinity, tolerates: Infinity };
  for (const nodes of replicas) {
    const counts = new Map<string, number>();
    let live = 0;
    for (const node of nodes) {
      if (!isLive(node)) continue;
      live += 1;
      counts.set(getDomain(node), (counts.get(getDomain(node)) ?? 0) + 1);
    }
    let left = live;
    let tolerates = left < needs ? -1 : 0;
    if (left >= needs)
      for (const count of [...counts.values()].sort((one, other) => other - one)) {
        left -= count;
        if (left < needs) break;
        tolerates += 1;
      }
    spare = { has: Math.min(spare.has, live), tolerates: Math.min(spare.tolerates, tolerates) };
  }
  return replicas.length === 0 ? { has: 0, tolerates: -1 } : spare;
}

/**
 * Finds the nodes whose failure, in addition to `downNodes`, would leave a token range with fewer than `needs` live
 * replicas. Ranges that already have too few are ignored.
 */
export function findNodesNeededForAvailability(
  replicas: ReplicasByRange,
  needs: number,
  isLive: (node: number) => boolean,
  downNodes: ReadonlySet<number>,
): ReadonlySet<number> {
  const needed = new Set<number>();
  for (const nodes of replicas) {
    const live = nodes.filter(isLive);
    if (live.length < needs) continue;
    const left = live.filter((node) => !downNodes.has(node)).length;
    for (const node of live) if (left - Number(!downNodes.has(node)) < needs) needed.add(node);
  }
  return needed;
}

/**
 * Returns the fraction of the ring that each node holds a replica of: "Owns (effective)" in `nodetool status KEYSPACE`.
 */
export function computeEffectiveOwnership(ring: Ring, replicas: ReplicasByRange): readonly number[] {
  const shares = ring.nodes.map(() => 0);
  ring.ranges.forEach(({ share }, at) => {
    for (const node of replicas[at] ?? []) shares[node] = (shares[node] ?? 0) + share;
  });
  return shares;
}
