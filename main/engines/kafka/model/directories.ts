import { formatPartitionName, type LogDirectory } from "../reading/parsers";
import type { KafkaSnapshot, KafkaServer } from "../snapshot";

export function listFailedLogDirectories({ directories }: KafkaServer): readonly LogDirectory[] {
  return directories.kind === "value" ? directories.value.filter(({ hasFailed }) => hasFailed) : [];
}

/**
 * Lists the replicas lost in a broker's failed log directories: those assigned to the broker but absent from its
 * working directories. Returns null if the partition metadata or directories could not be read.
 */
export function listLostReplicas({ layout, partitions }: KafkaSnapshot, server: KafkaServer): readonly string[] | null {
  if (layout === null || server.directories.kind !== "value") return null;
  const working = server.directories.value.filter(({ hasFailed }) => !hasFailed);
  return partitions
    .filter(({ replicas }) => replicas.includes(server.nodeId))
    .filter(({ topic, index }) => !working.some(({ sizes }) => sizes.get(topic)?.has(index) === true))
    .map(formatPartitionName);
}
