/** An active broker that can host partitions. */
export interface BrokerCapacity {
  readonly id: number;
  readonly rack: string | null;
  /** The number of bytes that may still be placed on the broker's disks. */
  readonly roomBytes: number;
}

export interface PartitionPlacement {
  readonly topic: string;
  readonly index: number;
  /** The broker IDs of the replicas. The first is the preferred leader. */
  readonly replicas: readonly number[];
  /** The size of one replica. */
  readonly bytes: number;
}

export interface PartitionMove extends PartitionPlacement {
  readonly to: readonly number[];
}

/**
 * The maximum number of partitions moved in one run, so that an operator can review the plan. Further moves are left
 * for the next run.
 */
export const maxPartitionMovesPerRun = 500;

/** Brokers count as balanced if their replica or leader counts differ by less than this fraction of the mean. */
const imbalanceTolerance = 0.1;

export const computeAllowedPartitionCountSkew = (counts: readonly number[]): number =>
  Math.max(1, (imbalanceTolerance * counts.reduce((sum, count) => sum + count, 0)) / counts.length);

const replaceReplica = (replicas: readonly number[], source: number, destination: number): readonly number[] =>
  replicas.map((id) => (id === source ? destination : id));

/** A transfer of a partition's preferred leadership from one broker to another. */
interface LeaderTransfer {
  readonly partition: PartitionPlacement;
  readonly from: number;
  readonly to: number;
}

/** Tracks the placement of all replicas while a reassignment plan is being computed. */
export class ReplicaPlacementModel {
  private readonly held = new Map<number, Map<string, Set<PartitionPlacement>>>();
  private readonly counts = new Map<number, number>();
  private readonly led = new Map<number, number>();
  private readonly now = new Map<PartitionPlacement, readonly number[]>();
  private readonly freeBytes: Map<number, number>;
  private readonly racks: ReadonlyMap<number, string> | null;
  private readonly maxRacks: number;

  constructor(
    partitions: readonly PartitionPlacement[],
    private readonly brokers: readonly BrokerCapacity[],
  ) {
    this.freeBytes = new Map(brokers.map(({ id, roomBytes }) => [id, roomBytes]));
    // Placement is rack-aware only if every broker has a rack, as in Kafka itself.
    const racks = brokers.flatMap(({ id, rack }) => (rack === null ? [] : [[id, rack] as const]));
    this.racks = racks.length === brokers.length ? new Map(racks) : null;
    this.maxRacks = new Set(racks.map(([, rack]) => rack)).size;
    for (const partition of partitions) {
      for (const id of partition.replicas) this.count(partition, id, 1);
      this.lead(partition.replicas[0], 1);
    }
  }

  on(broker: number): readonly PartitionPlacement[] {
    return [...(this.held.get(broker)?.values() ?? [])].flatMap((partitions) => [...partitions]);
  }

  ofTopic(broker: number, topic: string): number {
    return this.held.get(broker)?.get(topic)?.size ?? 0;
  }

  fewer(one: BrokerCapacity, other: BrokerCapacity): number {
    return this.countOf(one.id) - this.countOf(other.id) || one.id - other.id;
  }

  movedCount(): number {
    return this.now.size;
  }

  isMoved(partition: PartitionPlacement): boolean {
    return this.now.has(partition);
  }

  moves(): readonly PartitionMove[] {
    return [...this.now]
      .map(([partition, to]) => ({ ...partition, to }))
      .filter(({ replicas, to }) => replicas.some((id, at) => id !== to[at]))
      .sort((one, other) => one.topic.localeCompare(other.topic) || one.index - other.index);
  }

  /**
   * Returns true if the partition's replica may move from the `source` broker to the `destination` broker. The
   * destination must have enough space and no replica of the partition, and the move must not worsen the spread over
   * racks. A dead broker's rack is unknown, so it counts as a separate rack.
   */
  mayTake(partition: PartitionPlacement, source: number, destination: number): boolean {
    const replicas = this.replicasOf(partition);
    if (replicas.includes(destination) || (this.freeBytes.get(destination) ?? 0) < partition.bytes) return false;
    const least = Math.min(this.rackCount(replicas), this.maxRacks);
    return this.racks === null || this.rackCount(replaceReplica(replicas, source, destination)) >= least;
  }

  give(partition: PartitionPlacement, source: number, destination: number): void {
    const replicas = this.replicasOf(partition);
    this.assign(partition, replaceReplica(replicas, source, destination));
    this.count(partition, source, -1);
    this.count(partition, destination, 1);
    this.freeBytes.set(destination, (this.freeBytes.get(destination) ?? 0) - partition.bytes);
  }

  /**
   * Spreads a partition's replicas over racks. If two replicas share a rack, the later one in the replica list moves to
   * a rack that the partition does not use yet, provided that a broker there has space.
   */
  spreadOverRacks(partition: PartitionPlacement): void {
    const { racks } = this;
    if (racks === null || this.rackCount(partition.replicas) >= Math.min(partition.replicas.length, this.maxRacks))
      return;
    partition.replicas.forEach((source, at) => {
      const used = this.replicasOf(partition).map((id) => racks.get(id));
      if (used.indexOf(used[at]) === at || this.movedCount() >= maxPartitionMovesPerRun) return;
      const [destination] = this.brokers
        .filter(({ id }) => !used.includes(racks.get(id)) && this.mayTake(partition, source, id))
        .sort((one, other) => this.fewer(one, other));
      if (destination !== undefined) this.give(partition, source, destination.id);
    });
  }

  evenReplicas(): void {
    this.even(
      (id) => this.countOf(id),
      (source, destination) => {
        const found = this.worstSpread(source, destination);
        if (found !== null) this.give(found, source, destination);
        return found !== null;
      },
    );
  }

  /**
   * Picks a partition to move from the source broker to the destination broker. Prefers the topic whose replicas are
   * most unevenly split between the two.
   */
  private worstSpread(source: number, destination: number): PartitionPlacement | null {
    let found: PartitionPlacement | null = null;
    let greatest = -Infinity;
    for (const [topic, partitions] of this.held.get(source) ?? []) {
      const excess = partitions.size - this.ofTopic(destination, topic);
      if (excess <= greatest) continue;
      for (const partition of partitions) {
        if (!this.mayTake(partition, source, destination)) continue;
        found = partition;
        greatest = excess;
        break;
      }
    }
    return found;
  }

  /** Balances the preferred leaders by reordering replica lists, which moves no data. */
  evenLeaders(isAmong: (partition: PartitionPlacement) => boolean): void {
    this.even(
      (id) => this.led.get(id) ?? 0,
      (source, destination) => {
        const transferPath = this.wayOfLead(source, destination, isAmong);
        for (const { partition, from, to } of transferPath) {
          const others = this.replicasOf(partition).slice(1);
          this.assign(partition, [to, ...others.map((id) => (id === to ? from : id))]);
        }
        return transferPath.length > 0;
      },
    );
  }

  /**
   * Finds a chain of leadership transfers whose net effect is to move one leadership from the source broker to the
   * destination broker. If the two brokers share no partition, the chain passes through other brokers, whose leader
   * counts stay the same.
   */
  private wayOfLead(
    source: number,
    destination: number,
    isAmong: (partition: PartitionPlacement) => boolean,
  ): readonly LeaderTransfer[] {
    const reached = new Map<number, LeaderTransfer | null>([[source, null]]);
    for (const from of reached.keys()) {
      if (from === destination) break;
      for (const partition of this.on(from)) {
        const [leader, ...others] = this.replicasOf(partition);
        if (leader !== from || !isAmong(partition)) continue;
        for (const to of others) if (!reached.has(to)) reached.set(to, { partition, from, to });
      }
    }
    const transferPath: LeaderTransfer[] = [];
    for (let last = reached.get(destination) ?? null; last !== null; last = reached.get(last.from) ?? null)
      transferPath.push(last);
    return transferPath;
  }

  /**
   * Balances the replica or leader counts by repeatedly moving one replica or leadership from the broker with the most
   * to the broker with the fewest. Stops when the brokers are balanced or nothing can move.
   */
  private even(getCount: (id: number) => number, give: (source: number, destination: number) => boolean): void {
    const ids = this.brokers.map(({ id }) => id);
    const maxSkew = computeAllowedPartitionCountSkew(ids.map(getCount));
    const exhausted = new Set<number>();
    while (this.movedCount() < maxPartitionMovesPerRun) {
      const ranked = ids.toSorted((one, other) => getCount(one) - getCount(other) || one - other);
      const source = ranked.findLast((id) => !exhausted.has(id));
      if (source === undefined) return;
      const destinations = ranked.filter((destination) => getCount(source) - getCount(destination) > maxSkew);
      if (!destinations.some((destination) => give(source, destination))) exhausted.add(source);
    }
  }

  private assign(partition: PartitionPlacement, to: readonly number[]): void {
    this.lead(this.replicasOf(partition)[0], -1);
    this.lead(to[0], 1);
    this.now.set(partition, to);
  }

  private replicasOf(partition: PartitionPlacement): readonly number[] {
    return this.now.get(partition) ?? partition.replicas;
  }

  private countOf(broker: number): number {
    return this.counts.get(broker) ?? 0;
  }

  private rackCount(replicas: readonly number[]): number {
    return new Set(replicas.map((id) => this.racks?.get(id))).size;
  }

  private lead(broker: number | undefined, change: number): void {
    if (broker !== undefined) this.led.set(broker, (this.led.get(broker) ?? 0) + change);
  }

  private count(partition: PartitionPlacement, broker: number, change: 1 | -1): void {
    const topics = this.held.get(broker) ?? new Map<string, Set<PartitionPlacement>>();
    const partitions = topics.get(partition.topic) ?? new Set<PartitionPlacement>();
    if (topics.size === 0) this.held.set(broker, topics);
    if (partitions.size === 0) topics.set(partition.topic, partitions);
    if (change === 1) partitions.add(partition);
    else partitions.delete(partition);
    this.counts.set(broker, this.countOf(broker) + change);
  }
}
