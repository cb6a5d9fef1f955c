import type { EvidenceId } from "../../../../contract/model/metric";
import type { Reading } from "../../../remote/probe/probe";
import type { MemberProbeResults } from "../../api/member";
import type { ConsumerAssignment, ConsumerGroupListing, PartitionOffsets } from "../reading/group-parsers";
import type { KafkaProbes } from "../reading/probes";
import type { kafkaSettings } from "../settings";

/** A consumer group, as reported by its coordinator. */
export interface ConsumerGroup {
  readonly name: string;
  readonly state: string;
  readonly coordinator: string;
  /** The committed offset of every partition that the group has ever committed to. */
  readonly committed: PartitionOffsets | null;
  readonly committedAtMs: number;
  /**
   * The group's total lag in messages, over every topic for which it has committed offsets. Null if an end offset or
   * committed offset is unknown, or if the group has never committed.
   */
  readonly waiting: number | null;
  /** The part of that lag which the brokers have deleted. Null if it is not known. */
  readonly deleted: DeletedMessages | null;
  /**
   * The group's progress on its assigned partitions since the previous poll. Null after the first poll, or if the
   * assignment is unknown.
   */
  readonly since: ProgressInterval | null;
  /**
   * True if the consumer group has no members. Its progress is then measured on every partition that it has ever
   * committed to.
   */
  readonly isEmpty: boolean;
  /** True if a consumer has left and one has joined since the previous reading of the group's members. */
  readonly hasReplacedConsumer: boolean;
  readonly evidence: EvidenceId;
}

export interface DeletedMessages {
  readonly count: number;
  readonly partitions: readonly string[];
}

interface ProgressInterval {
  readonly seconds: number;
  readonly partitions: readonly ConsumerPartitionProgress[];
}

/** A consumer group's progress on one partition. */
export interface ConsumerPartitionProgress {
  readonly partition: string;
  /** The committed offset. */
  readonly at: number;
  /**
   * How far the committed offset has advanced since the previous poll. Negative if the offsets were reset to an earlier
   * position.
   */
  readonly read: number;
  readonly waiting: number;
  readonly waitingBefore: number;
}

/** Kafka's state name for a group without members. */
const emptyGroupState = "Empty";

type Member = MemberProbeResults<typeof kafkaSettings, KafkaProbes>;
type ServerReadings = Member["readings"];

const getValue = <T>(reading: Reading<T> | undefined): T | null => (reading?.kind === "value" ? reading.value : null);

/** Lists all consumer groups, largest lag first. */
export function listConsumerGroups(members: readonly Member[]): readonly ConsumerGroup[] {
  const ends = mergeEndOffsets(members.map(({ readings }) => readings));
  const endsBefore = mergeEndOffsets(members.flatMap(({ previous }) => previous ?? []));
  const starts = mergeStartOffsets(members, Infinity);
  // Kafka Streams deletes what it has just committed, so the starts count only if they were read before the commits.
  const startsByTime = new Map<number, PartitionOffsets>();
  const getStartsBefore = ({ committed: { evidence } }: ServerReadings): PartitionOffsets => {
    const askedAtMs = evidence.takenAt - evidence.tookMs;
    const known = startsByTime.get(askedAtMs) ?? mergeStartOffsets(members, askedAtMs);
    startsByTime.set(askedAtMs, known);
    return known;
  };
  return members
    .flatMap(({ memberConfig, readings, previous }) =>
      (getValue(readings.groups) ?? []).map(({ name, state }): ConsumerGroup => ({
        name,
        state,
        coordinator: memberConfig.member,
        committed: getValue(readings.committed)?.get(name) ?? null,
        committedAtMs: readings.committed.evidence.takenAt,
        waiting: computeLag(getValue(readings.committed)?.get(name) ?? null, ends),
        deleted: findDeletedMessages(
          { name, state },
          readings,
          state === emptyGroupState ? starts : getStartsBefore(readings),
        ),
        since:
          previous === undefined
            ? null
            : computeProgressInterval({ name, state }, readings, previous, ends, endsBefore),
        isEmpty: state === emptyGroupState,
        hasReplacedConsumer: previous !== undefined && hasReplacedConsumer(name, readings, previous),
        evidence: readings.committed.evidence.id,
      })),
    )
    .sort((one, other) => getSortWeight(other) - getSortWeight(one) || one.name.localeCompare(other.name));
}

/** Returns each group's state in this very poll. */
export function listCurrentGroupStates(members: readonly Member[]): ReadonlyMap<string, string> {
  return new Map(
    members.flatMap(({ readings }) => getValue(readings.groupStates) ?? []).map(({ name, state }) => [name, state]),
  );
}

/**
 * Returns the lag by which consumer groups are sorted. An unknown lag counts as infinite, because it may be the
 * largest.
 */
const getSortWeight = ({ waiting, committed }: ConsumerGroup): number =>
  waiting ?? (committed?.size === 0 ? 0 : Infinity);

/** Merges the end offsets that each partition's leader reports. */
function mergeEndOffsets(all: readonly ServerReadings[]): PartitionOffsets {
  const ends = new Map<string, number>();
  // Copy the offsets directly into the map, without building an array, because there can be tens of thousands of
  // partitions.
  for (const serverReadings of all)
    getValue(serverReadings.ends)?.forEach((end, partition) => ends.set(partition, end));
  return ends;
}

/** Merges the latest start offsets that each leader had reported by a certain time. */
function mergeStartOffsets(members: readonly Member[], untilMs: number): PartitionOffsets {
  const starts = new Map<string, number>();
  for (const { readings, previous } of members) {
    const reading = [readings.starts, previous?.starts].find(
      (one) => one?.kind === "value" && one.evidence.takenAt <= untilMs,
    );
    getValue(reading)?.forEach((start, partition) => starts.set(partition, start));
  }
  return starts;
}

/** A group keeps its offsets in topics that it no longer reads, so only a group without consumers is judged on all of them. */
function findDeletedMessages(
  { name, state }: ConsumerGroupListing,
  readings: ServerReadings,
  starts: PartitionOffsets,
): DeletedMessages | null {
  const committed = getValue(readings.committed)?.get(name) ?? null;
  if (committed === null || consoleConsumerPattern.test(name)) return null;
  const followed = state === emptyGroupState ? [...committed.keys()] : (getAssignedPartitions(name, readings) ?? []);
  const gaps = followed.map((partition) => ({
    partition,
    count: (starts.get(partition) ?? 0) - (committed.get(partition) ?? Infinity),
  }));
  // A gap of 1 may be a transaction marker, which is never consumed.
  const missed = gaps.filter(({ count }) => count > 1);
  const isComplete = followed.length > 0 && followed.every((partition) => starts.has(partition));
  if (missed.length === 0 && !isComplete) return null;
  return {
    count: missed.reduce((sum, { count }) => sum + count, 0),
    partitions: missed.map(({ partition }) => partition),
  };
}

function computeLag(read: PartitionOffsets | null, ends: PartitionOffsets): number | null {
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

function computeProgressInterval(
  { name, state }: ConsumerGroupListing,
  now: ServerReadings,
  before: ServerReadings,
  ends: PartitionOffsets,
  endsBefore: PartitionOffsets,
): ProgressInterval | null {
  const offsets = getValue(now.committed)?.get(name);
  const offsetsBefore = getValue(before.committed)?.get(name);
  // True if no consumer in this group is reading: the group is empty, or had no assigned partitions in two consecutive
  // polls. (A single poll without assignments is normal during a rebalance.) For such a group, progress is measured on
  // every partition that has a committed offset.
  const isUnknown =
    state === emptyGroupState ||
    [now, before].every((serverReadings) => getAssignedPartitions(name, serverReadings)?.length === 0);
  const assigned = isUnknown ? [...(offsets?.keys() ?? [])] : getAssignedPartitions(name, now);
  const seconds = (now.committed.evidence.takenAt - before.committed.evidence.takenAt) / 1000;
  if (assigned === null || seconds <= 0) return null;
  const partitions = assigned.flatMap((partition): readonly ConsumerPartitionProgress[] => {
    const [at, end] = [offsets?.get(partition), ends.get(partition)];
    const [atBefore, endBefore] = [offsetsBefore?.get(partition), endsBefore.get(partition)];
    if (at === undefined || end === undefined || atBefore === undefined || endBefore === undefined) return [];
    const waitingBefore = Math.max(0, endBefore - atBefore);
    return [{ partition, at, read: at - atBefore, waiting: Math.max(0, end - at), waitingBefore }];
  });
  return partitions.length === 0 ? null : { seconds, partitions };
}

function findConsumers(
  name: string,
  { assigned, assignedByBroker }: ServerReadings,
): readonly ConsumerAssignment[] | null {
  return getValue(assigned)?.get(name) ?? getValue(assignedByBroker)?.get(name) ?? null;
}

function getAssignedPartitions(name: string, readings: ServerReadings): readonly string[] | null {
  return findConsumers(name, readings)?.flatMap(({ partitions }) => partitions) ?? null;
}

function hasReplacedConsumer(name: string, now: ServerReadings, before: ServerReadings): boolean {
  const earlier = new Set(findConsumers(name, before)?.map(({ membership }) => membership));
  const current = findConsumers(name, now) ?? [];
  const stayedCount = current.filter(({ membership }) => earlier.has(membership)).length;
  return stayedCount < earlier.size && stayedCount < current.length;
}

const sumBy = (reads: readonly ConsumerPartitionProgress[], pick: (one: ConsumerPartitionProgress) => number): number =>
  reads.reduce((sum, one) => sum + pick(one), 0);

/** Returns how many messages the partition got between the last two polls. */
export function countWritten({ read, waiting, waitingBefore }: ConsumerPartitionProgress): number {
  return Math.max(0, read + waiting - waitingBefore);
}

/** A consumer group's progress, summed over all its assigned partitions. */
export interface ConsumerGroupProgress
  extends Pick<ConsumerPartitionProgress, "read" | "waiting" | "waitingBefore">, Pick<ProgressInterval, "seconds"> {}

/** Returns the group's progress between the last two polls, or null if it is not known yet. */
export function computeConsumerGroupProgress({ since }: ConsumerGroup): ConsumerGroupProgress | null {
  if (since === null) return null;
  const { partitions, seconds } = since;
  return {
    seconds,
    read: sumBy(partitions, ({ read }) => read),
    waiting: sumBy(partitions, ({ waiting }) => waiting),
    waitingBefore: sumBy(partitions, ({ waitingBefore }) => waitingBefore),
  };
}

/**
 * Estimates the age of the group's next unread message from the recent write rate. Returns null if no estimate is
 * possible.
 */
export function estimateConsumerLagMs(group: ConsumerGroup): number | null {
  const progress = computeConsumerGroupProgress(group);
  if (progress === null) return null;
  const { read, waiting, waitingBefore, seconds } = progress;
  if (waiting === 0) return 0;
  const written = read + waiting - waitingBefore;
  return written <= 0 ? null : (waiting / written) * seconds * 1000;
}

/** Lists the group's assigned partitions that had lag in each of the last two polls, with no commit in between. */
export function listStalledPartitions({ since, isEmpty }: ConsumerGroup): readonly ConsumerPartitionProgress[] {
  if (isEmpty) return [];
  // A lag of 1 does not count as stalled, because the last record may be a transaction marker, which is never consumed.
  return (since?.partitions ?? []).filter(
    ({ read, waiting, waitingBefore }) => read === 0 && waiting > 1 && waitingBefore > 1,
  );
}

/** Matches the group names that the console consumer generates on each start and never reuses. */
const consoleConsumerPattern = /^console-consumer-\d+$/;

/**
 * Returns true if a consumer group has no members, has committed nothing since the last poll, and has growing lag.
 * Having no members is not enough, because consumers that assign their partitions manually commit offsets without
 * joining the group.
 */
export function isGroupAbandoned(group: ConsumerGroup): boolean {
  const progress = computeConsumerGroupProgress(group);
  if (!group.isEmpty || progress === null || consoleConsumerPattern.test(group.name)) return false;
  return progress.read === 0 && progress.waiting > progress.waitingBefore;
}
