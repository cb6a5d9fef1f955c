import {
  kafkaPartitionHealthStates,
  type PartitionOrBlockCounts,
  type KafkaPartitionHealthMap,
} from "../../../../contract/model/consistency";
import { createMessage } from "../../../../contract/i18n/message";
import { createMetricWithValue, createMissingMetric } from "../../shared/views/metric-values";
import type { PartitionWithIsrStatus } from "../model/partitions";
import { getServerName, type KafkaSnapshot } from "../snapshot";

type PartitionHealthState = (typeof kafkaPartitionHealthStates)[number];

/**
 * The partition map (the UI's overview of all partitions) includes details for at most this many partitions, because it
 * is sent on every poll. In a larger cluster, only unhealthy partitions get details.
 */
const maxDetails = 1_000;

/**
 * Determines a partition's state. Replicas on stopped brokers are ignored, because Kafka keeps listing a stopped broker
 * as leader or in sync for a few seconds.
 */
function classifyPartition(
  { leader, inSync, lacking, least }: PartitionWithIsrStatus,
  downIds: ReadonlySet<number>,
): PartitionHealthState {
  if (leader < 0 || downIds.has(leader)) return "offline";
  const liveCount = downIds.size === 0 ? inSync.length : inSync.filter((id) => !downIds.has(id)).length;
  const lacksReplicas = lacking.length > 0 || liveCount < inSync.length;
  if (!lacksReplicas) return "in-sync";
  return least !== null && liveCount < least ? "below-min-isr" : "under-replicated";
}

const levelByState = {
  offline: "critical",
  "below-min-isr": "critical",
  "under-replicated": "degraded",
  "in-sync": "ok",
} as const;

/** A partition counts with its largest replica. A topic has no size unless every partition has one. */
function createTopicDescriber({ servers, layout }: KafkaSnapshot) {
  const largest = new Map<string, Map<number, number>>();
  const directories = servers.flatMap((one) => (one.directories.kind === "value" ? one.directories.value : []));
  for (const [topic, sizes] of directories.flatMap((one) => [...one.sizes])) {
    const own = largest.get(topic) ?? new Map<number, number>();
    sizes.forEach((bytes, index) => own.set(index, Math.max(bytes, own.get(index) ?? 0)));
    largest.set(topic, own);
  }
  const configs = layout?.from.configs;
  return (topic: string, partitionCount: number) => {
    const sizes = [...(largest.get(topic)?.values() ?? [])];
    const retention = configs?.kind === "value" ? configs.value.retentions.get(topic) : undefined;
    const bytes = sizes.reduce((sum, one) => sum + one, 0);
    return { ...(sizes.length >= partitionCount && { bytes }), ...(retention !== undefined && { retention }) };
  };
}

/** Returns the state of every partition, as counts and as a map by topic. */
export function summarizePartitionHealth(snapshot: KafkaSnapshot): {
  readonly states: PartitionOrBlockCounts[];
  readonly partitions?: KafkaPartitionHealthMap;
} {
  const { layout, partitions, gone } = snapshot;
  const all = partitions.map((partition) => ({ partition, state: classifyPartition(partition, gone) }));
  const evidence = layout?.from.layout.evidence.id ?? null;
  const counts = kafkaPartitionHealthStates.map((state) => ({
    state,
    level: levelByState[state],
    count:
      evidence === null
        ? createMissingMetric(createMessage("kafka/partitions-untold"), null)
        : createMetricWithValue(all.filter((one) => one.state === state).length, "count", evidence),
  }));
  const states: PartitionOrBlockCounts[] = [{ of: "partitions", counts }];
  if (evidence === null) return { states };

  const topics = new Map<string, (number | undefined)[]>();
  for (const { partition, state } of all) {
    const own = topics.get(partition.topic) ?? [];
    own[partition.index] = kafkaPartitionHealthStates.indexOf(state);
    topics.set(partition.topic, own);
  }
  const describeTopic = createTopicDescriber(snapshot);
  const names = new Map<number, string>();
  const name = (id: number): string => names.get(id) ?? (names.set(id, getServerName(snapshot, id)).get(id) as string);
  const detailed = (all.length <= maxDetails ? all : all.filter(({ state }) => state !== "in-sync"))
    .toSorted(
      (one, other) => kafkaPartitionHealthStates.indexOf(one.state) - kafkaPartitionHealthStates.indexOf(other.state),
    )
    .slice(0, maxDetails);
  return {
    states,
    partitions: {
      topics: [...topics].map(([topic, own]) => ({
        topic,
        states: Array.from(own, (at) => at ?? "-").join(""),
        ...describeTopic(topic, own.length),
      })),
      details: detailed.map(({ partition: { topic, index, leader, replicas, inSync, least } }) => ({
        topic,
        index,
        leader: leader < 0 || gone.has(leader) ? null : name(leader),
        replicas: replicas.map(name),
        // Show an empty ISR for an offline partition, although Kafka keeps its last leader in the ISR.
        inSync: leader < 0 ? [] : inSync.filter((id) => !gone.has(id)).map(name),
        minInSync: least,
      })),
      evidence,
    },
  };
}
