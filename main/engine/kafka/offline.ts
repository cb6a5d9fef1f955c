import type { Reading } from "../../probe/probe";
import type { MemberReadings } from "../engine";
import { nameOfPartition, type Partition } from "./answers";
import type { Offsets } from "./group-answers";
import type { KafkaProbes } from "./probes";
import type { kafkaSettings } from "./settings";

/** A partition without a leader, and the two ways to one. */
export interface Offline extends Partition {
  /** Brokers that have all that was acknowledged; empty where nobody tells. */
  readonly eligible: readonly number[];
  /** Its copies on brokers in service, in the order in which an unclean election takes them. `end`: null where it was not told. */
  readonly copies: readonly { readonly id: number; readonly end: number | null }[];
  /** It was acknowledged at least up to here; 0 where nothing tells. */
  readonly knownEnd: number;
}

type Member = MemberReadings<typeof kafkaSettings, KafkaProbes>;

const valuesOf = <T>(readings: readonly (Reading<T> | undefined)[]): readonly T[] =>
  readings.flatMap((one) => (one?.kind === "value" ? [one.value] : []));

/** Pure. What brokers out of service tell of who is eligible may be of the past. */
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
    // Before 4.0 the last replica in sync stays in the list, though it is gone.
    return {
      ...partition,
      eligible: told.find((one) => one.has(name))?.get(name) ?? partition.inSync,
      copies,
      knownEnd: ends.get(name) ?? 0,
    };
  });
}

/** Its copy lay in a log directory that has failed. */
function hasLost(readings: Member["readings"] | undefined, { topic, index }: Partition): boolean {
  const [directories = []] = valuesOf([readings?.directories]);
  const isThere = directories.some(({ sizes }) => sizes.get(topic)?.has(index) === true);
  return !isThere && directories.some(({ hasFailed }) => hasFailed);
}

/** The furthest of what a stopped broker left on its disk, what a leader told last, and what a consumer has read. */
function knownEnds(members: readonly Member[], wanted: ReadonlySet<string>): Offsets {
  const ends = new Map<string, number>();
  for (const { readings, previous } of members) {
    const read = valuesOf([readings.committed]).flatMap((groups) => [...groups.values()]);
    for (const offsets of [...valuesOf([readings.checkpoint, readings.ends, previous?.ends]), ...read])
      for (const [name, end] of offsets ?? []) if (wanted.has(name)) ends.set(name, Math.max(end, ends.get(name) ?? 0));
  }
  return ends;
}
