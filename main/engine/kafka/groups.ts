import type { EvidenceId } from "../../../contract/model/figure";
import type { Reading } from "../../probe/probe";
import type { MemberReadings } from "../engine";
import type { ListedGroup, Offsets } from "./group-answers";
import type { KafkaProbes } from "./probes";
import type { kafkaSettings } from "./settings";

/** A consumer group, as the broker tells that keeps it. */
export interface Group {
  readonly name: string;
  readonly state: string;
  readonly keptBy: string;
  /** Partitions that it ever committed to, with how far. */
  readonly committed: Offsets | null;
  /** Messages that it has not read yet, of every topic it ever committed to; null where an end or a commit is not known, or it never committed. */
  readonly waiting: number | null;
  /** What its consumers read now, since the reading before; null until there are two, and where nobody tells what they read. */
  readonly since: Since | null;
  /** Nobody is in it. `since` then tells of all that it ever committed to. */
  readonly isEmpty: boolean;
  readonly evidence: EvidenceId;
}

interface Since {
  readonly seconds: number;
  readonly partitions: readonly Read[];
}

/** One partition that a consumer reads. */
export interface Read {
  readonly partition: string;
  /** Up to where it has read. */
  readonly at: number;
  /** Messages committed since the reading before; less than nothing where somebody set the group back. */
  readonly read: number;
  readonly waiting: number;
  readonly waitingBefore: number;
}

/** Kafka's word for a group that nobody is in. */
const empty = "Empty";

type Member = MemberReadings<typeof kafkaSettings, KafkaProbes>;
type Told = Member["readings"];

const valueOf = <T>(reading: Reading<T> | undefined): T | null => (reading?.kind === "value" ? reading.value : null);

/** Pure. All groups, those that have most to read first. */
export function groupsIn(members: readonly Member[]): readonly Group[] {
  const ends = endsIn(members.map(({ readings }) => readings));
  const endsBefore = endsIn(members.flatMap(({ previous }) => previous ?? []));
  return members
    .flatMap(({ site, readings, previous }) =>
      (valueOf(readings.groups) ?? []).map(({ name, state }): Group => ({
        name,
        state,
        keptBy: site.member,
        committed: valueOf(readings.committed)?.get(name) ?? null,
        waiting: waitingOf(valueOf(readings.committed)?.get(name) ?? null, ends),
        since: previous === undefined ? null : sinceOf({ name, state }, readings, previous, ends, endsBefore),
        isEmpty: state === empty,
        evidence: readings.committed.evidence.id,
      })),
    )
    .sort((one, other) => weightOf(other) - weightOf(one) || one.name.localeCompare(other.name));
}

/** What is not known may be the most. */
const weightOf = ({ waiting, committed }: Group): number => waiting ?? (committed?.size === 0 ? 0 : Infinity);

/** Every partition's end, as the broker tells that leads it. */
function endsIn(all: readonly Told[]): Offsets {
  const ends = new Map<string, number>();
  // Without a list in between: there are tens of thousands.
  for (const told of all) valueOf(told.ends)?.forEach((end, partition) => ends.set(partition, end));
  return ends;
}

function waitingOf(read: Offsets | null, ends: Offsets): number | null {
  if (read === null || read.size === 0) return null;
  let waiting = 0;
  for (const [partition, offset] of read) {
    const end = ends.get(partition);
    if (end === undefined) return null;
    // The two are read a moment apart.
    waiting += Math.max(0, end - offset);
  }
  return waiting;
}

function sinceOf(
  { name, state }: ListedGroup,
  now: Told,
  before: Told,
  ends: Offsets,
  endsBefore: Offsets,
): Since | null {
  const offsets = valueOf(now.committed)?.get(name);
  const offsetsBefore = valueOf(before.committed)?.get(name);
  // While its partitions are shared out anew nobody has any; where that lasts, nobody reads what it read before.
  const isUnread = state === empty || [now, before].every((told) => assignedTo(name, told)?.length === 0);
  const assigned = isUnread ? [...(offsets?.keys() ?? [])] : assignedTo(name, now);
  const seconds = (now.committed.evidence.takenAt - before.committed.evidence.takenAt) / 1000;
  if (assigned === null || seconds <= 0) return null;
  const partitions = assigned.flatMap((partition): readonly Read[] => {
    const [at, end] = [offsets?.get(partition), ends.get(partition)];
    const [atBefore, endBefore] = [offsetsBefore?.get(partition), endsBefore.get(partition)];
    if (at === undefined || end === undefined || atBefore === undefined || endBefore === undefined) return [];
    const waitingBefore = Math.max(0, endBefore - atBefore);
    return [{ partition, at, read: at - atBefore, waiting: Math.max(0, end - at), waitingBefore }];
  });
  return partitions.length === 0 ? null : { seconds, partitions };
}

const assignedTo = (name: string, { assigned, assignedByBroker }: Told): readonly string[] | null =>
  valueOf(assigned)?.get(name) ?? valueOf(assignedByBroker)?.get(name) ?? null;

const sumOf = (reads: readonly Read[], pick: (one: Read) => number): number =>
  reads.reduce((sum, one) => sum + pick(one), 0);

/** Of all partitions that its consumers read, together. */
export interface Progress extends Pick<Read, "read" | "waiting" | "waitingBefore">, Pick<Since, "seconds"> {}

/** How it gets on; null until that is known. */
export function progressOf({ since }: Group): Progress | null {
  if (since === null) return null;
  const { partitions, seconds } = since;
  return {
    seconds,
    read: sumOf(partitions, ({ read }) => read),
    waiting: sumOf(partitions, ({ waiting }) => waiting),
    waitingBefore: sumOf(partitions, ({ waitingBefore }) => waitingBefore),
  };
}

/** How long ago the message was written that it reads next, by how fast messages came lately; null where that cannot be told. */
export function behindMs(group: Group): number | null {
  const progress = progressOf(group);
  if (progress === null) return null;
  const { read, waiting, waitingBefore, seconds } = progress;
  if (waiting === 0) return 0;
  const written = read + waiting - waitingBefore;
  return written <= 0 ? null : (waiting / written) * seconds * 1000;
}

/** Of what its consumers read, the partitions with more to read than before in which nothing was committed. */
export function standingStill({ since, isEmpty }: Group): readonly Read[] {
  if (isEmpty) return [];
  // The last message of a partition may be the mark of a transaction, which nobody reads.
  return (since?.partitions ?? []).filter(
    ({ read, waiting, waitingBefore }) => read === 0 && waiting > 1 && waitingBefore > 1,
  );
}

/** The command line's own consumer makes up such a name each time it is started, and never reads under it again. */
const madeUpName = /^console-consumer-\d+$/;

/** Nobody is in it, nothing was committed, and more was written. Consumers that choose their partitions themselves commit without being in it. */
export function isLeftAlone(group: Group): boolean {
  const progress = progressOf(group);
  if (!group.isEmpty || progress === null || madeUpName.test(group.name)) return false;
  return progress.read === 0 && progress.waiting > progress.waitingBefore;
}
