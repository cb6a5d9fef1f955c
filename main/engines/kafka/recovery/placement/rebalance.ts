import type { Partition } from "../../reading/parsers";
import {
  ReplicaPlacementModel,
  computeAllowedPartitionCountSkew,
  maxPartitionMovesPerRun,
  type PartitionMove,
  type BrokerCapacity,
  type PartitionPlacement,
} from "./placement-model";

export interface RebalanceResult {
  readonly moves: readonly PartitionMove[];
  /**
   * The partitions that should move but that no other broker can take. Partitions left for a later run because of
   * `maxPartitionMovesPerRun` are not included.
   */
  readonly stuck: readonly PartitionPlacement[];
}

/** Returns true if the brokers' replica counts or preferred leader counts differ by more than the tolerance. */
export function isPartitionDistributionUneven(
  partitions: readonly Pick<PartitionPlacement, "replicas">[],
  brokers: readonly BrokerCapacity[],
): boolean {
  const [held, led] = [new Map(brokers.map(({ id }) => [id, 0])), new Map(brokers.map(({ id }) => [id, 0]))];
  for (const { replicas } of partitions)
    replicas.forEach((id, at) => {
      held.set(id, (held.get(id) ?? 0) + 1);
      if (at === 0) led.set(id, (led.get(id) ?? 0) + 1);
    });
  return [held, led].some((counts) => {
    const all = brokers.map(({ id }) => counts.get(id) ?? 0);
    return Math.max(...all) - Math.min(...all) > computeAllowedPartitionCountSkew(all);
  });
}

/**
 * Plans moving all replicas off a broker, for example before maintenance. Each replica goes to the broker with the
 * fewest replicas of the same topic, with ties broken by total replica count. The drained broker's leaderships are
 * spread over the other brokers.
 */
export function planBrokerDrain(
  partitions: readonly PartitionPlacement[],
  brokers: readonly BrokerCapacity[],
  broker: number,
): RebalanceResult {
  const model = new ReplicaPlacementModel(partitions, brokers);
  const stuck: PartitionPlacement[] = [];
  for (const partition of model.on(broker)) {
    if (model.movedCount() >= maxPartitionMovesPerRun) break;
    const destinations = brokers
      .filter(({ id }) => id !== broker && model.mayTake(partition, broker, id))
      .sort(
        (one, other) =>
          model.ofTopic(one.id, partition.topic) - model.ofTopic(other.id, partition.topic) || model.fewer(one, other),
      );
    const [destination] = destinations;
    if (destination === undefined) stuck.push(partition);
    else model.give(partition, broker, destination.id);
  }
  model.evenLeaders((partition) => model.isMoved(partition));
  return { moves: model.moves(), stuck };
}

/**
 * Plans partition moves that first spread replicas over racks, then balance replica counts, then balance leaders.
 * Replicas move only from brokers with more to brokers with fewer, to keep the number of moves low.
 */
export function planPartitionRebalance(
  partitions: readonly PartitionPlacement[],
  brokers: readonly BrokerCapacity[],
  mayShareRacks = true,
): RebalanceResult {
  const model = new ReplicaPlacementModel(partitions, brokers);
  if (mayShareRacks) for (const partition of partitions) model.spreadOverRacks(partition);
  model.evenReplicas();
  model.evenLeaders(() => true);
  return { moves: model.moves(), stuck: [] };
}

/**
 * Plans moving all leaderships off a broker. In each partition where the broker is the current or preferred leader, it
 * moves to the end of the replica list. Another in-sync replica moves to the front, preferably on a broker that leads
 * few partitions.
 */
export function planBrokerDemotion(partitions: readonly Partition[], broker: number): readonly PartitionMove[] {
  const led = new Map<number, number>();
  const getLeaderCount = (id: number): number => led.get(id) ?? 0;
  for (const { leader } of partitions) led.set(leader, getLeaderCount(leader) + 1);
  return partitions.flatMap(({ topic, index, leader, replicas, inSync }) => {
    if (leader !== broker && replicas[0] !== broker) return [];
    const able = replicas.filter((id) => id !== broker && inSync.includes(id));
    const [candidate] =
      able[0] === replicas[0] ? able : able.sort((one, other) => getLeaderCount(one) - getLeaderCount(other));
    if (candidate === undefined) return [];
    led.set(candidate, getLeaderCount(candidate) + 1);
    const to = [candidate, ...replicas.filter((id) => id !== candidate && id !== broker), broker];
    return [{ topic, index, replicas, bytes: 0, to }];
  });
}

/** Rounds a size to a power of two, so that small changes between polls rarely change the plan. */
const roundToPowerOfTwo = (bytes: number): number => (bytes < 1 ? 0 : 2 ** Math.round(Math.log2(bytes)));

/** Plans moving a few large partitions from a broker with more than its share of data to brokers that hold less. */
export function planMovesOffOverloadedBroker(
  partitions: readonly PartitionPlacement[],
  brokers: readonly BrokerCapacity[],
  broker: number,
): RebalanceResult {
  const model = new ReplicaPlacementModel(partitions, brokers);
  const data = new Map(brokers.map(({ id }) => [id, 0]));
  for (const { replicas, bytes } of partitions) for (const id of replicas) data.set(id, (data.get(id) ?? 0) + bytes);
  const getBrokerBytes = (id: number): number => data.get(id) ?? 0;
  const mean = brokers.reduce((sum, { id }) => sum + getBrokerBytes(id), 0) / brokers.length;
  const taken = new Map<number, number>();
  const getReceivedBytes = ({ id }: BrokerCapacity): number => taken.get(id) ?? 0;
  let left = roundToPowerOfTwo(getBrokerBytes(broker) - mean);
  const largest = model
    .on(broker)
    .toSorted((one, other) => roundToPowerOfTwo(other.bytes) - roundToPowerOfTwo(one.bytes));
  for (const partition of largest) {
    const bytes = roundToPowerOfTwo(partition.bytes);
    if (bytes === 0 || bytes > left || model.movedCount() >= maxPartitionMovesPerRun) continue;
    // The destination must end up with less data than the source broker currently holds.
    const isLighter = ({ id }: BrokerCapacity): boolean =>
      getBrokerBytes(id) + partition.bytes < getBrokerBytes(broker);
    const [destination] = brokers
      .filter((target) => target.id !== broker && isLighter(target) && model.mayTake(partition, broker, target.id))
      .sort((one, other) => getReceivedBytes(one) - getReceivedBytes(other) || model.fewer(one, other));
    if (destination === undefined) continue;
    model.give(partition, broker, destination.id);
    taken.set(destination.id, getReceivedBytes(destination) + bytes);
    data.set(destination.id, getBrokerBytes(destination.id) + partition.bytes);
    data.set(broker, getBrokerBytes(broker) - partition.bytes);
    left -= bytes;
  }
  return { moves: model.moves(), stuck: [] };
}
