import { createWarning, type Warning } from "../../../../../contract/model/warning";
import type { PartitionMove, BrokerCapacity, PartitionPlacement } from "./placement-model";

export const listAddedReplicas = ({ replicas, to }: PartitionMove): readonly number[] =>
  to.filter((id) => !replicas.includes(id));

export const sumBytesToCopy = (moves: readonly PartitionMove[]): number =>
  moves.reduce((sum, move) => sum + move.bytes * listAddedReplicas(move).length, 0);

/**
 * Builds the warnings shown before moves are approved: how much data is copied, how long that takes, and the resulting
 * distribution.
 */
export function describePartitionMoves(
  moves: readonly PartitionMove[],
  partitions: readonly PartitionPlacement[],
  brokers: readonly BrokerCapacity[],
  bytesPerSecond: number,
): readonly Warning[] {
  const moved = new Map(moves.map((move) => [`${move.topic}-${move.index}`, move.to]));
  const after = partitions.map((one) => ({ ...one, replicas: moved.get(`${one.topic}-${one.index}`) ?? one.replicas }));
  const count = moves.filter((move) => listAddedReplicas(move).length > 0).length;
  const bytes = sumBytesToCopy(moves);
  const atLeastMs = 1000 * Math.max(1, Math.ceil(computeMaxTransferBytes(moves) / bytesPerSecond));
  const describeSpread = (what: "replicas" | "leaders", getAmount: AmountGetter): Warning => {
    const params = { what: `kafka/balance.${what}`, ...computeRanges(partitions, after, brokers, getAmount) };
    return createWarning("kafka/warning.spread", [], params);
  };
  return [
    count === 0
      ? createWarning("kafka/warning.nothing-copied", [], { count: moves.length })
      : createWarning("kafka/warning.copies", [], { count, bytes, bytesPerSecond, atLeastMs }),
    describeSpread("replicas", () => 1),
    describeSpread("leaders", (_partition, at) => (at === 0 ? 1 : 0)),
    ...(bytes === 0
      ? []
      : [
          createWarning(
            "kafka/warning.spread-bytes",
            [],
            computeRanges(partitions, after, brokers, (one) => one.bytes),
          ),
        ]),
  ];
}

/** Returns the most bytes that any one broker sends or receives. The throttle applies per broker and per direction. */
function computeMaxTransferBytes(moves: readonly PartitionMove[]): number {
  const sent = new Map<string, number>();
  const add = (direction: string, bytes: number): void => void sent.set(direction, (sent.get(direction) ?? 0) + bytes);
  for (const move of moves)
    for (const id of listAddedReplicas(move)) {
      add(`to ${id}`, move.bytes);
      add(`from ${move.replicas[0]}`, move.bytes);
    }
  return Math.max(0, ...sent.values());
}

type AmountGetter = (partition: PartitionPlacement, at: number) => number;

function computeRanges(
  now: readonly PartitionPlacement[],
  after: readonly PartitionPlacement[],
  brokers: readonly BrokerCapacity[],
  getAmount: AmountGetter,
) {
  const range = (partitions: readonly PartitionPlacement[]): readonly [number, number] => {
    const amounts = new Map(brokers.map(({ id }) => [id, 0]));
    for (const partition of partitions)
      partition.replicas.forEach((id, at) => amounts.set(id, (amounts.get(id) ?? 0) + getAmount(partition, at)));
    const all = brokers.map(({ id }) => amounts.get(id) ?? 0);
    return [Math.min(...all), Math.max(...all)];
  };
  const [[min, max], [minAfter, maxAfter]] = [range(now), range(after)];
  return { least: min, most: max, leastThen: minAfter, mostThen: maxAfter };
}

/**
 * Estimates how much data a plan from Kafka's own `kafka-reassign-partitions --generate` would copy on average, for
 * comparison with Evenkeel's plan. Kafka's tool ignores where partitions are now and reassigns all of them, starting
 * from a random broker.
 */
export function describeStockReassignmentCost(
  partitions: readonly PartitionPlacement[],
  brokers: readonly number[],
): Warning {
  const among = new Set(brokers);
  let [replicas, bytes] = [0, 0];
  for (const one of partitions) {
    const moved = one.replicas.length * (1 - one.replicas.filter((id) => among.has(id)).length / among.size);
    replicas += moved;
    bytes += moved * one.bytes;
  }
  return createWarning("kafka/warning.own-tool", [], { replicas: Math.round(replicas), bytes: Math.round(bytes) });
}
