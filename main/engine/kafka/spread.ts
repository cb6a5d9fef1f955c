import type { Partition } from "./answers";
import { Board, mostApart, mostMoves, type Move, type Place, type Placed } from "./board";

export interface Spread {
  readonly moves: readonly Move[];
  /** The partitions that no other broker can take. Partitions deferred by the per-run move limit are not included. */
  readonly stuck: readonly Placed[];
}

/** Returns true if the brokers' replica counts or preferred leader counts differ by more than the tolerance. */
export function isUneven(partitions: readonly Pick<Placed, "replicas">[], places: readonly Place[]): boolean {
  const [held, led] = [new Map(places.map(({ id }) => [id, 0])), new Map(places.map(({ id }) => [id, 0]))];
  for (const { replicas } of partitions)
    replicas.forEach((id, at) => {
      held.set(id, (held.get(id) ?? 0) + 1);
      if (at === 0) led.set(id, (led.get(id) ?? 0) + 1);
    });
  return [held, led].some((counts) => {
    const all = places.map(({ id }) => counts.get(id) ?? 0);
    return Math.max(...all) - Math.min(...all) > mostApart(all);
  });
}

/**
 * Plans moving all replicas off a broker, for example before maintenance. Each replica goes to the broker with the
 * fewest replicas of its topic, then the fewest overall. It keeps its position in the replica list, so that the drained
 * broker's leaderships are spread over the other brokers.
 */
export function emptied(partitions: readonly Placed[], places: readonly Place[], broker: number): Spread {
  const board = new Board(partitions, places);
  const stuck: Placed[] = [];
  for (const placed of board.on(broker)) {
    if (board.movedCount() >= mostMoves) break;
    const takers = places
      .filter(({ id }) => id !== broker && board.mayTake(placed, broker, id))
      .sort(
        (one, other) =>
          board.ofTopic(one.id, placed.topic) - board.ofTopic(other.id, placed.topic) || board.fewer(one, other),
      );
    const [taker] = takers;
    if (taker === undefined) stuck.push(placed);
    else board.give(placed, broker, taker.id);
  }
  board.evenLeaders((placed) => board.isMoved(placed));
  return { moves: board.moves(), stuck };
}

/**
 * Plans a rebalance: fixes rack placement first, then balances replica counts (including new brokers), then leaders. To
 * keep moves few, replicas move only from heavier to lighter brokers, from the most unevenly spread topic.
 */
export function evened(partitions: readonly Placed[], places: readonly Place[], mayShareRacks = true): Spread {
  const board = new Board(partitions, places);
  if (mayShareRacks) for (const placed of partitions) board.spreadOverRacks(placed);
  board.evenReplicas();
  board.evenLeaders(() => true);
  return { moves: board.moves(), stuck: [] };
}

/**
 * Plans moving a broker to the end of the replica list of every partition that it leads or is the preferred leader of.
 * The other in-sync replica with the fewest leaderships goes first.
 */
export function demoted(partitions: readonly Partition[], broker: number): readonly Move[] {
  const led = new Map<number, number>();
  const ledBy = (id: number): number => led.get(id) ?? 0;
  for (const { leader } of partitions) led.set(leader, ledBy(leader) + 1);
  return partitions.flatMap(({ topic, index, leader, replicas, inSync }) => {
    if (leader !== broker && replicas[0] !== broker) return [];
    const able = replicas.filter((id) => id !== broker && inSync.includes(id));
    const [heir] = able[0] === replicas[0] ? able : able.sort((one, other) => ledBy(one) - ledBy(other));
    if (heir === undefined) return [];
    led.set(heir, ledBy(heir) + 1);
    const to = [heir, ...replicas.filter((id) => id !== heir && id !== broker), broker];
    return [{ topic, index, replicas, bytes: 0, to }];
  });
}

/** Rounds a size to a power of two, so that small changes between polls rarely change the plan. */
const rough = (bytes: number): number => (bytes < 1 ? 0 : 2 ** Math.round(Math.log2(bytes)));

/** Plans moving a few large partitions from a broker with more than its share of data to brokers that hold less. */
export function relieved(partitions: readonly Placed[], places: readonly Place[], broker: number): Spread {
  const board = new Board(partitions, places);
  const data = new Map(places.map(({ id }) => [id, 0]));
  for (const { replicas, bytes } of partitions) for (const id of replicas) data.set(id, (data.get(id) ?? 0) + bytes);
  const dataOn = (id: number): number => data.get(id) ?? 0;
  const mean = places.reduce((sum, { id }) => sum + dataOn(id), 0) / places.length;
  const taken = new Map<number, number>();
  const takenBy = ({ id }: Place): number => taken.get(id) ?? 0;
  let left = rough(dataOn(broker) - mean);
  const largest = board.on(broker).toSorted((one, other) => rough(other.bytes) - rough(one.bytes));
  for (const placed of largest) {
    const bytes = rough(placed.bytes);
    if (bytes === 0 || bytes > left || board.movedCount() >= mostMoves) continue;
    // The destination must end up with less data than the source broker currently holds.
    const isLighter = ({ id }: Place): boolean => dataOn(id) + placed.bytes < dataOn(broker);
    const [taker] = places
      .filter((place) => place.id !== broker && isLighter(place) && board.mayTake(placed, broker, place.id))
      .sort((one, other) => takenBy(one) - takenBy(other) || board.fewer(one, other));
    if (taker === undefined) continue;
    board.give(placed, broker, taker.id);
    taken.set(taker.id, takenBy(taker) + bytes);
    data.set(taker.id, dataOn(taker.id) + placed.bytes);
    data.set(broker, dataOn(broker) - placed.bytes);
    left -= bytes;
  }
  return { moves: board.moves(), stuck: [] };
}
