import { kafkaPartitionHealthStates, type KafkaPartitionHealthMap } from "../../../contract/model/consistency";
import { matchesSearch } from "../fleet/fleet-model";

const inSyncDigit = String(kafkaPartitionHealthStates.indexOf("in-sync"));

/** One line of the partition map. A topic with many partitions spans several lines. */
export interface PartitionMapLine {
  readonly topic: string;
  readonly firstIndex: number;
  readonly states: string;
  readonly inSyncCount: number;
  readonly partitionCount: number;
}

/**
 * Builds the rows of the Kafka partition map for the topics that match the search text. Each row holds up to `perLine`
 * partitions, and the least healthy topics come first.
 */
export function buildPartitionMapLines(
  { topics }: KafkaPartitionHealthMap,
  text: string,
  perLine: number,
): readonly PartitionMapLine[] {
  return topics
    .filter(({ topic }) => text === "" || matchesSearch(text, [topic]))
    .map((one) => ({
      ...one,
      worst: kafkaPartitionHealthStates.findIndex((_state, at) => one.states.includes(String(at))),
    }))
    .sort(
      (one, other) =>
        one.worst - other.worst ||
        // Kafka's internal topics come after user topics.
        Number(one.topic.startsWith("__")) - Number(other.topic.startsWith("__")) ||
        (one.topic < other.topic ? -1 : 1),
    )
    .flatMap(({ topic, states }) => {
      const inSyncCount = states.split(inSyncDigit).length - 1;
      return Array.from({ length: Math.ceil(states.length / perLine) }, (_, line) => ({
        topic,
        firstIndex: line * perLine,
        states: states.slice(line * perLine, (line + 1) * perLine),
        inSyncCount,
        partitionCount: states.length,
      }));
    });
}

export function readPartitionState(
  states: string,
  index: number,
): (typeof kafkaPartitionHealthStates)[number] | undefined {
  return kafkaPartitionHealthStates[Number(states[index] ?? NaN)];
}

/** Returns the first partition in the worst state, which is selected by default. */
export function findWorstPartition(
  lines: readonly PartitionMapLine[],
): { readonly topic: string; readonly index: number } | null {
  for (const state of kafkaPartitionHealthStates.keys()) {
    const line = lines.find(({ states }) => states.includes(String(state)));
    if (line !== undefined) return { topic: line.topic, index: line.firstIndex + line.states.indexOf(String(state)) };
  }
  return null;
}
