import type { Reading } from "../../../remote/probe/probe";
import type { MemberProbeResults } from "../../api/member";
import { formatPartitionName, type Partition } from "../reading/parsers";
import type { PartitionOffsets } from "../reading/group-parsers";
import type { KafkaProbes } from "../reading/probes";
import type { kafkaSettings } from "../settings";

/** A partition without a leader, with its candidates for a clean and for an unclean election. */
export interface OfflinePartition extends Partition {
  /** The brokers that have every acknowledged message. Empty if unknown. */
  readonly eligible: readonly number[];
  /**
   * The replicas on active brokers, in the order that an unclean election tries them. `end` is the replica's end
   * offset, or null if unknown.
   */
  readonly copies: readonly { readonly id: number; readonly end: number | null }[];
  /** A lower bound for the highest acknowledged offset, or 0 if unknown. */
  readonly knownEnd: number;
}

type Member = MemberProbeResults<typeof kafkaSettings, KafkaProbes>;

const collectValues = <T>(readings: readonly (Reading<T> | undefined)[]): readonly T[] =>
  readings.flatMap((one) => (one?.kind === "value" ? [one.value] : []));

/**
 * Lists the partitions without a leader. Eligibility is read only from active brokers, because fenced brokers may have
 * stale metadata.
 */
export function listLeaderlessPartitions(
  members: readonly Member[],
  partitions: readonly Partition[],
  inService: ReadonlySet<number>,
): readonly OfflinePartition[] {
  const offline = partitions.filter(({ leader }) => leader < 0);
  if (offline.length === 0) return [];
  const byId = new Map(members.map(({ memberConfig, readings }) => [memberConfig.settings.nodeId, readings]));
  const eligibleReports = collectValues([...inService].map((id) => byId.get(id)?.eligible));
  const ends = findKnownEndOffsets(members, new Set(offline.map(formatPartitionName)));
  return offline.map((partition) => {
    const name = formatPartitionName(partition);
    const copies = partition.replicas
      .filter((id) => inService.has(id) && !hasLostReplica(byId.get(id), partition))
      .map((id) => ({ id, end: collectValues([byId.get(id)?.ownEnds])[0]?.get(name) ?? null }));
    // If no broker reported which replicas are eligible to lead the partition, use its in-sync replica list instead.
    // Before Kafka 4.0, the last in-sync replica stays in that list even after its broker goes down.
    return {
      ...partition,
      eligible: eligibleReports.find((one) => one.has(name))?.get(name) ?? partition.inSync,
      copies,
      knownEnd: ends.get(name) ?? 0,
    };
  });
}

/** Returns true if the broker's replica of the partition was in a log directory that has failed. */
function hasLostReplica(readings: Member["readings"] | undefined, { topic, index }: Partition): boolean {
  const [directories = []] = collectValues([readings?.directories]);
  const exists = directories.some(({ sizes }) => sizes.get(topic)?.has(index) === true);
  return !exists && directories.some(({ hasFailed }) => hasFailed);
}

/**
 * Returns the highest known offset of each partition, from stopped brokers' checkpoint files, the leaders' last
 * reported end offsets and the consumers' committed offsets.
 */
function findKnownEndOffsets(members: readonly Member[], requested: ReadonlySet<string>): PartitionOffsets {
  const ends = new Map<string, number>();
  for (const { readings, previous } of members) {
    const read = collectValues([readings.committed]).flatMap((groups) => [...groups.values()]);
    for (const offsets of [...collectValues([readings.checkpoint, readings.ends, previous?.ends]), ...read])
      for (const [name, end] of offsets ?? [])
        if (requested.has(name)) ends.set(name, Math.max(end, ends.get(name) ?? 0));
  }
  return ends;
}
