import type { EvidenceId } from "../../../contract/model/figure";
import type { Reading } from "../../probe/probe";
import type { MemberReadings } from "../engine";
import type { ListedGroup, Offsets } from "./group-answers";
import type { KafkaProbes } from "./probes";
import type { kafkaSettings } from "./settings";

/** A consumer group, as reported by its coordinator. */
export interface Group {
  readonly name: string;
  readonly state: string;
  readonly keptBy: string;
  /** The committed offset of every partition that the group has ever committed to. */
  readonly committed: Offsets | null;
  /**
   * The group's total lag in messages, over every topic that it has committed to. Null if an end offset or committed
   * offset is unknown, or the group has never committed.
   */
  readonly waiting: number | null;
  /**
   * The progress on the assigned partitions since the previous reading. Null until there are two readings, or if the
   * assignment is unknown.
   */
  readonly since: Since | null;
  /**
   * True if the group has no members. In that case `since` covers every partition that the group has ever committed to.
   */
  readonly isEmpty: boolean;
  readonly evidence: EvidenceId;
}

interface Since {
  readonly seconds: number;
  readonly partitions: readonly Read[];
}

/** A consumer group's progress on one partition. */
export interface Read {
  readonly partition: string;
  /** The committed offset. */
  readonly at: number;
  /**
   * The number of messages committed since the previous reading. Negative if the offsets were reset to an earlier
   * position.
   */
  readonly read: number;
  readonly waiting: number;
  readonly waitingBefore: number;
}

/** Kafka's state name for a group without members. */
const empty = "Empty";

type Member = MemberReadings<typeof kafkaSettings, KafkaProbes>;
type Told = Member["readings"];

const valueOf = <T>(reading: Reading<T> | undefined): T | null => (reading?.kind === "value" ? reading.value : null);

/** Lists all consumer groups, largest lag first. */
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

/** An unknown lag sorts first, because it may be the largest. */
const weightOf = ({ waiting, committed }: Group): number => waiting ?? (committed?.size === 0 ? 0 : Infinity);

/** Merges the end offsets that each partition's leader reports. */
function endsIn(all: readonly Told[]): Offsets {
  const ends = new Map<string, number>();
  // Avoid an intermediate array, because there can be tens of thousands of partitions.
  for (const told of all) valueOf(told.ends)?.forEach((end, partition) => ends.set(partition, end));
  return ends;
}

function waitingOf(read: Offsets | null, ends: Offsets): number | null {
  if (read === null || read.size === 0) return null;
  let waiting = 0;
  for (const [partition, offset] of read) {
    const end = ends.get(partition);
    if (end === undefined) return null;
    // Clamp to zero, because the end offset and the committed offset are read at slightly different times.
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
  // No partitions are assigned during a rebalance. If that lasts for two readings, treat all previously committed
  // partitions as not being consumed.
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

/** A consumer group's progress, summed over all its assigned partitions. */
export interface Progress extends Pick<Read, "read" | "waiting" | "waitingBefore">, Pick<Since, "seconds"> {}

/** Returns the group's progress between the last two readings, or null if it is not known yet. */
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

/**
 * Estimates the age of the group's next unread message from the recent write rate. Returns null if no estimate is
 * possible.
 */
export function behindMs(group: Group): number | null {
  const progress = progressOf(group);
  if (progress === null) return null;
  const { read, waiting, waitingBefore, seconds } = progress;
  if (waiting === 0) return 0;
  const written = read + waiting - waitingBefore;
  return written <= 0 ? null : (waiting / written) * seconds * 1000;
}

/** Lists the assigned partitions that had lag in both readings and no new commits. */
export function standingStill({ since, isEmpty }: Group): readonly Read[] {
  if (isEmpty) return [];
  // Ignore a lag of 1, because the last record may be a transaction marker, which is never consumed.
  return (since?.partitions ?? []).filter(
    ({ read, waiting, waitingBefore }) => read === 0 && waiting > 1 && waitingBefore > 1,
  );
}

/** Matches the group names that the console consumer generates on each start and never reuses. */
const madeUpName = /^console-consumer-\d+$/;

/**
 * Returns true if the group has no members, committed nothing, and its lag grew. Commits are checked because consumers
 * with manually assigned partitions commit without being members.
 */
export function isLeftAlone(group: Group): boolean {
  const progress = progressOf(group);
  if (!group.isEmpty || progress === null || madeUpName.test(group.name)) return false;
  return progress.read === 0 && progress.waiting > progress.waitingBefore;
}
