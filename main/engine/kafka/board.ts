/** An active broker that can host partitions. */
export interface Place {
  readonly id: number;
  readonly rack: string | null;
  /** The number of bytes that may still be placed on the broker's disks. */
  readonly roomBytes: number;
}

export interface Placed {
  readonly topic: string;
  readonly index: number;
  /** The broker IDs of the replicas. The first is the preferred leader. */
  readonly replicas: readonly number[];
  /** The size of one replica. */
  readonly bytes: number;
}

export interface Move extends Placed {
  readonly to: readonly number[];
}

/** Limits the moves in one run so that an operator can review the plan. Further moves are left for the next run. */
export const mostMoves = 500;

/**
 * Brokers that differ by less than this fraction of the mean count as balanced, because moving data would not be
 * worthwhile.
 */
const alike = 0.1;

export const mostApart = (counts: readonly number[]): number =>
  Math.max(1, (alike * counts.reduce((sum, count) => sum + count, 0)) / counts.length);

const replaced = (replicas: readonly number[], giver: number, taker: number): readonly number[] =>
  replicas.map((id) => (id === giver ? taker : id));

/** A transfer of a partition's preferred leadership from one broker to another. */
interface Handover {
  readonly placed: Placed;
  readonly from: number;
  readonly to: number;
}

/** Tracks the placement of all replicas while a reassignment plan is being computed. */
export class Board {
  private readonly held = new Map<number, Map<string, Set<Placed>>>();
  private readonly counts = new Map<number, number>();
  private readonly led = new Map<number, number>();
  private readonly now = new Map<Placed, readonly number[]>();
  private readonly room: Map<number, number>;
  private readonly racks: ReadonlyMap<number, string> | null;
  private readonly mostRacks: number;

  constructor(
    partitions: readonly Placed[],
    private readonly places: readonly Place[],
  ) {
    this.room = new Map(places.map(({ id, roomBytes }) => [id, roomBytes]));
    // Use racks only if every broker has one, as Kafka does.
    const racks = places.flatMap(({ id, rack }) => (rack === null ? [] : [[id, rack] as const]));
    this.racks = racks.length === places.length ? new Map(racks) : null;
    this.mostRacks = new Set(racks.map(([, rack]) => rack)).size;
    for (const placed of partitions) {
      for (const id of placed.replicas) this.count(placed, id, 1);
      this.lead(placed.replicas[0], 1);
    }
  }

  on(broker: number): readonly Placed[] {
    return [...(this.held.get(broker)?.values() ?? [])].flatMap((partitions) => [...partitions]);
  }

  ofTopic(broker: number, topic: string): number {
    return this.held.get(broker)?.get(topic)?.size ?? 0;
  }

  fewer(one: Place, other: Place): number {
    return this.countOf(one.id) - this.countOf(other.id) || one.id - other.id;
  }

  movedCount(): number {
    return this.now.size;
  }

  isMoved(placed: Placed): boolean {
    return this.now.has(placed);
  }

  moves(): readonly Move[] {
    return [...this.now]
      .map(([placed, to]) => ({ ...placed, to }))
      .filter(({ replicas, to }) => replicas.some((id, at) => id !== to[at]))
      .sort((one, other) => one.topic.localeCompare(other.topic) || one.index - other.index);
  }

  /**
   * Returns true if the destination has no replica of the partition, has enough space, and the partition would span as
   * many racks as before or all racks. A dead broker's rack is unknown and counts as an extra rack.
   */
  mayTake(placed: Placed, giver: number, taker: number): boolean {
    const replicas = this.replicasOf(placed);
    if (replicas.includes(taker) || (this.room.get(taker) ?? 0) < placed.bytes) return false;
    const least = Math.min(this.rackCount(replicas), this.mostRacks);
    return this.racks === null || this.rackCount(replaced(replicas, giver, taker)) >= least;
  }

  give(placed: Placed, giver: number, taker: number): void {
    const replicas = this.replicasOf(placed);
    this.place(placed, replaced(replicas, giver, taker));
    this.count(placed, giver, -1);
    this.count(placed, taker, 1);
    this.room.set(taker, (this.room.get(taker) ?? 0) - placed.bytes);
  }

  /** Moves each replica that shares a rack with an earlier replica to an unused rack, if a broker there has space. */
  spreadOverRacks(placed: Placed): void {
    const { racks } = this;
    if (racks === null || this.rackCount(placed.replicas) >= Math.min(placed.replicas.length, this.mostRacks)) return;
    placed.replicas.forEach((giver, at) => {
      const used = this.replicasOf(placed).map((id) => racks.get(id));
      if (used.indexOf(used[at]) === at || this.movedCount() >= mostMoves) return;
      const [taker] = this.places
        .filter(({ id }) => !used.includes(racks.get(id)) && this.mayTake(placed, giver, id))
        .sort((one, other) => this.fewer(one, other));
      if (taker !== undefined) this.give(placed, giver, taker.id);
    });
  }

  evenReplicas(): void {
    this.even(
      (id) => this.countOf(id),
      (giver, taker) => {
        const found = this.worstSpread(giver, taker);
        if (found !== null) this.give(found, giver, taker);
        return found !== null;
      },
    );
  }

  /**
   * Returns the first movable partition of the topic in which the source broker most exceeds the destination broker.
   */
  private worstSpread(giver: number, taker: number): Placed | null {
    let found: Placed | null = null;
    let greatest = -Infinity;
    for (const [topic, partitions] of this.held.get(giver) ?? []) {
      const excess = partitions.size - this.ofTopic(taker, topic);
      if (excess <= greatest) continue;
      for (const placed of partitions) {
        if (!this.mayTake(placed, giver, taker)) continue;
        found = placed;
        greatest = excess;
        break;
      }
    }
    return found;
  }

  /** Balances the preferred leaders by reordering replica lists, which moves no data. */
  evenLeaders(isAmong: (placed: Placed) => boolean): void {
    this.even(
      (id) => this.led.get(id) ?? 0,
      (giver, taker) => {
        const way = this.wayOfLead(giver, taker, isAmong);
        for (const { placed, from, to } of way) {
          const others = this.replicasOf(placed).slice(1);
          this.place(placed, [to, ...others.map((id) => (id === to ? from : id))]);
        }
        return way.length > 0;
      },
    );
  }

  /**
   * Finds a chain of leadership transfers between two brokers. If they share no partition, the chain passes through
   * other brokers, each of which gains and loses one leader.
   */
  private wayOfLead(giver: number, taker: number, isAmong: (placed: Placed) => boolean): readonly Handover[] {
    const reached = new Map<number, Handover | null>([[giver, null]]);
    for (const from of reached.keys()) {
      if (from === taker) break;
      for (const placed of this.on(from)) {
        const [leader, ...others] = this.replicasOf(placed);
        if (leader !== from || !isAmong(placed)) continue;
        for (const to of others) if (!reached.has(to)) reached.set(to, { placed, from, to });
      }
    }
    const way: Handover[] = [];
    for (let last = reached.get(taker) ?? null; last !== null; last = reached.get(last.from) ?? null) way.push(last);
    return way;
  }

  /**
   * Repeatedly transfers from the broker with the highest count to the broker with the lowest, until they are balanced
   * or nothing can move.
   */
  private even(countOf: (id: number) => number, give: (giver: number, taker: number) => boolean): void {
    const ids = this.places.map(({ id }) => id);
    const most = mostApart(ids.map(countOf));
    const exhausted = new Set<number>();
    while (this.movedCount() < mostMoves) {
      const ranked = ids.toSorted((one, other) => countOf(one) - countOf(other) || one - other);
      const giver = ranked.findLast((id) => !exhausted.has(id));
      if (giver === undefined) return;
      const takers = ranked.filter((taker) => countOf(giver) - countOf(taker) > most);
      if (!takers.some((taker) => give(giver, taker))) exhausted.add(giver);
    }
  }

  private place(placed: Placed, to: readonly number[]): void {
    this.lead(this.replicasOf(placed)[0], -1);
    this.lead(to[0], 1);
    this.now.set(placed, to);
  }

  private replicasOf(placed: Placed): readonly number[] {
    return this.now.get(placed) ?? placed.replicas;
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

  private count(placed: Placed, broker: number, change: 1 | -1): void {
    const topics = this.held.get(broker) ?? new Map<string, Set<Placed>>();
    const partitions = topics.get(placed.topic) ?? new Set<Placed>();
    if (topics.size === 0) this.held.set(broker, topics);
    if (partitions.size === 0) topics.set(placed.topic, partitions);
    if (change === 1) partitions.add(placed);
    else partitions.delete(placed);
    this.counts.set(broker, this.countOf(broker) + change);
  }
}
