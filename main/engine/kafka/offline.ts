import type { Reading } from "../../probe/probe";
import type { MemberReadings } from "../engine";
import { nameOfPartition, type Partition } from "./answers";
import type { Offsets } from "./group-answers";
import type { KafkaProbes } from "./probes";
import type { kafkaSettings } from "./settings";

/** A partition without a leader, with its candidates for a clean and for an unclean election. */
export interface Offline extends Partition {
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

type Member = MemberReadings<typeof kafkaSettings, KafkaProbes>;

const valuesOf = <T>(readings: readonly (Reading<T> | undefined)[]): readonly T[] =>
  readings.flatMap((one) => (one?.kind === "value" ? [one.value] : []));

/**
 * Lists the partitions without a leader. Eligibility is read only from active brokers, because fenced brokers may have
 * stale metadata.
 */
export function offlineIn(
  members: readonly Member[],
  partitions: readonly Partition[],
  inService: ReadonlySet<number>,
): readonly Offline[] {
  const offline = partitions.filter(({ leader }) => leader < 0);
  if (offline.length === 0) return [];
  const byId = new Map(members.map(({ site, readings }) => [site.settings.nodeId, readings]));
  const told = valuesOf([...inService].map((id) => byId.get(id)?.eligible));
  const ends = knownEnds(members, new Set(offline.map(nameOfPartition)));
  return offline.map((partition) => {
    const name = nameOfPartition(partition);
    const copies = partition.replicas
      .filter((id) => inService.has(id) && !hasLost(byId.get(id), partition))
      .map((id) => ({ id, end: valuesOf([byId.get(id)?.ownEnds])[0]?.get(name) ?? null }));
    // Fall back to the ISR: before Kafka 4.0, the last in-sync replica stays in the ISR after it goes down.
    return {
      ...partition,
      eligible: told.find((one) => one.has(name))?.get(name) ?? partition.inSync,
      copies,
      knownEnd: ends.get(name) ?? 0,
    };
  });
}

/** Returns true if the broker's replica of the partition was in a log directory that has failed. */
function hasLost(readings: Member["readings"] | undefined, { topic, index }: Partition): boolean {
  const [directories = []] = valuesOf([readings?.directories]);
  const isThere = directories.some(({ sizes }) => sizes.get(topic)?.has(index) === true);
  return !isThere && directories.some(({ hasFailed }) => hasFailed);
}

/**
 * Returns the highest known offset of each partition, from stopped brokers' checkpoint files, the leaders' last
 * reported end offsets and the consumers' committed offsets.
 */
function knownEnds(members: readonly Member[], wanted: ReadonlySet<string>): Offsets {
  const ends = new Map<string, number>();
  for (const { readings, previous } of members) {
    const read = valuesOf([readings.committed]).flatMap((groups) => [...groups.values()]);
    for (const offsets of [...valuesOf([readings.checkpoint, readings.ends, previous?.ends]), ...read])
      for (const [name, end] of offsets ?? []) if (wanted.has(name)) ends.set(name, Math.max(end, ends.get(name) ?? 0));
  }
  return ends;
}
