import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { Move, Place, Placed } from "./board";

export const addedBy = ({ replicas, to }: Move): readonly number[] => to.filter((id) => !replicas.includes(id));

export const copiedBytes = (moves: readonly Move[]): number =>
  moves.reduce((sum, move) => sum + move.bytes * addedBy(move).length, 0);

/**
 * Builds the warnings shown before moves are approved: how much data is copied, how long that takes, and the resulting
 * distribution.
 */
export function previewOf(
  moves: readonly Move[],
  partitions: readonly Placed[],
  places: readonly Place[],
  bytesPerSecond: number,
): readonly Sentence[] {
  const moved = new Map(moves.map((move) => [`${move.topic}-${move.index}`, move.to]));
  const then = partitions.map((one) => ({ ...one, replicas: moved.get(`${one.topic}-${one.index}`) ?? one.replicas }));
  const count = moves.filter((move) => addedBy(move).length > 0).length;
  const bytes = copiedBytes(moves);
  const atLeastMs = 1000 * Math.max(1, Math.ceil(busiest(moves) / bytesPerSecond));
  const spread = (what: "replicas" | "leaders", countOf: Amount): Sentence => {
    const facts = { what: `kafka/balance.${what}`, ...ranges(partitions, then, places, countOf) };
    return sentence("kafka/warning.spread", facts);
  };
  return [
    count === 0
      ? sentence("kafka/warning.nothing-copied", { count: moves.length })
      : sentence("kafka/warning.copies", { count, bytes, bytesPerSecond, atLeastMs }),
    spread("replicas", () => 1),
    spread("leaders", (_partition, at) => (at === 0 ? 1 : 0)),
    ...(bytes === 0
      ? []
      : [
          sentence(
            "kafka/warning.spread-bytes",
            ranges(partitions, then, places, (one) => one.bytes),
          ),
        ]),
  ];
}

/** Returns the most bytes that any one broker sends or receives. The throttle applies per broker and per direction. */
function busiest(moves: readonly Move[]): number {
  const sent = new Map<string, number>();
  const add = (way: string, bytes: number): void => void sent.set(way, (sent.get(way) ?? 0) + bytes);
  for (const move of moves)
    for (const id of addedBy(move)) {
      add(`to ${id}`, move.bytes);
      add(`from ${move.replicas[0]}`, move.bytes);
    }
  return Math.max(0, ...sent.values());
}

type Amount = (partition: Placed, at: number) => number;

function ranges(now: readonly Placed[], then: readonly Placed[], places: readonly Place[], amountOf: Amount) {
  const range = (partitions: readonly Placed[]): readonly [number, number] => {
    const amounts = new Map(places.map(({ id }) => [id, 0]));
    for (const partition of partitions)
      partition.replicas.forEach((id, at) => amounts.set(id, (amounts.get(id) ?? 0) + amountOf(partition, at)));
    const all = places.map(({ id }) => amounts.get(id) ?? 0);
    return [Math.min(...all), Math.max(...all)];
  };
  const [[least, most], [leastThen, mostThen]] = [range(now), range(then)];
  return { least, most, leastThen, mostThen };
}

/**
 * Estimates how much `kafka-reassign-partitions --generate` would copy on average for these brokers. That tool
 * reassigns every partition from a random starting broker, ignoring its current placement.
 */
export function besideKafkasTool(partitions: readonly Placed[], brokers: readonly number[]): Sentence {
  const among = new Set(brokers);
  let [replicas, bytes] = [0, 0];
  for (const one of partitions) {
    const moved = one.replicas.length * (1 - one.replicas.filter((id) => among.has(id)).length / among.size);
    replicas += moved;
    bytes += moved * one.bytes;
  }
  return sentence("kafka/warning.own-tool", { replicas: Math.round(replicas), bytes: Math.round(bytes) });
}
