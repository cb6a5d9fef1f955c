import { canaryName } from "../../api/clients";
import { ParseError } from "../../../remote/probe/probe";
import { parseKafkaResponse, formatPartitionName } from "./parsers";
import type { JsonFieldReader } from "../../../remote/probe/parse/json";

export interface ConsumerGroupListing {
  readonly name: string;
  /** The group state as Kafka names it, such as `Stable`, `Empty` (no consumers) or `PreparingRebalance`. */
  readonly state: string;
}

/**
 * Parses the consumer group names and states from a `ListGroups` response:
 * `{"errorCode":0,"groups":[{"groupId":"billing","protocolType":"consumer","groupState":"Stable","groupType":"Classic"}]}`
 */
export function parseConsumerGroups(text: string): readonly ConsumerGroupListing[] {
  return parseKafkaResponse("the consumer groups", text)
    .objects("groups")
    .map((group) => ({ name: group.text("groupId"), state: group.textOrNull("groupState") ?? "Unknown" }));
}

/** One offset per partition, keyed by partition name such as `orders-0`. */
export type PartitionOffsets = ReadonlyMap<string, number>;

function parseOffsets(topics: readonly JsonFieldReader[], offsetName: string): PartitionOffsets {
  return new Map(
    topics.flatMap((topic) =>
      topic
        .objects("partitions")
        // Skip partitions that returned an error or have no offset (-1). The other partitions in the response are still
        // valid.
        .filter((partition) => partition.number("errorCode") === 0 && partition.number(offsetName) >= 0)
        .map((partition) => {
          const name = formatPartitionName({ topic: topic.text("name"), index: partition.count("partitionIndex") });
          return [name, partition.count(offsetName)] as const;
        }),
    ),
  );
}

/**
 * Maps each consumer group to its committed offsets. A group maps to null if the queried broker cannot report its
 * offsets at the moment.
 */
export interface CommittedOffsets extends ReadonlyMap<string, PartitionOffsets | null> {
  /** The consumer groups whose offsets the Kafka user is not authorized to read. */
  readonly denied: readonly string[];
}

/** Kafka's `GROUP_AUTHORIZATION_FAILED` error code. */
const groupDeniedErrorCode = 30;

/** Parses an `OffsetFetch` response in the version 8 format. Older versions are converted to that format first. */
export function parseCommittedOffsets(text: string): CommittedOffsets {
  const what = "the committed offsets";
  const response = parseKafkaResponse(what, text);
  if (!response.has("groups")) throw new ParseError(what, text);
  const groups = response.objects("groups");
  const offsets = new Map(
    groups.map((group) => [
      group.text("groupId"),
      group.number("errorCode") === 0 ? parseOffsets(group.objects("topics"), "committedOffset") : null,
    ]),
  );
  const denied = groups
    .filter((group) => group.number("errorCode") === groupDeniedErrorCode)
    .map((group) => group.text("groupId"));
  return Object.assign(offsets, { denied });
}

/** Parses a `ListOffsets` response: the end offset of each partition that the broker leads. */
export function parseEndOffsets(text: string): PartitionOffsets {
  return parseOffsets(parseKafkaResponse("the ends of the partitions", text).objects("topics"), "offset");
}

export interface ConsumerAssignment {
  /** Changes when the consumer leaves its group and joins again. */
  readonly membership: string;
  /** As `topic-index`. */
  readonly partitions: readonly string[];
}

/** The consumers of each group. Null for a group that this broker cannot currently report. */
export type ConsumerGroupAssignments = ReadonlyMap<string, readonly ConsumerAssignment[] | null>;

/**
 * Parses the partitions assigned to each consumer group from a `DescribeGroups` response:
 * `{"groups":[{"groupId":"billing","protocolType":"consumer","members":[{"memberAssignment":"AAAAAAABAAZvcmRlcnM…"}]}]}`
 */
export function parseConsumerAssignments(text: string): ConsumerGroupAssignments {
  return new Map(
    parseKafkaResponse("the consumer groups' assignments", text)
      .objects("groups")
      .filter((group) => group.text("protocolType") === "consumer")
      .map((group) => [
        group.text("groupId"),
        group.number("errorCode") === 0 ? group.objects("members").map(parseClassicMember) : null,
      ]),
  );
}

function parseClassicMember(member: JsonFieldReader): ConsumerAssignment {
  return { membership: member.text("memberId"), partitions: decodeAssignment(member.text("memberAssignment")) };
}

/** Decodes a consumer protocol assignment: a version, followed by each topic's name and partition numbers. */
export function decodeAssignment(base64: string): readonly string[] {
  const bytes = Buffer.from(base64, "base64");
  // A consumer that has just joined has no assignment yet.
  if (bytes.length === 0) return [];
  let at = 2;
  const next = (width: number): number => {
    at += width;
    return bytes.readIntBE(at - width, width);
  };
  try {
    const partitions: string[] = [];
    for (let topics = next(4); topics > 0; topics -= 1) {
      const length = next(2);
      const topic = bytes.toString("utf8", at, at + length);
      at += length;
      for (let left = next(4); left > 0; left -= 1) partitions.push(formatPartitionName({ topic, index: next(4) }));
    }
    return partitions;
  } catch {
    throw new ParseError("a consumer's assigned partitions", base64);
  }
}

/**
 * Parses `ConsumerGroupDescribe`, for groups that use server-side assignment:
 * `{"groups":[{"groupId":"…","members":[{"assignment":{"topicPartitions":[…]}}]}]}`
 */
export function parseServerSideAssignments(text: string): ConsumerGroupAssignments {
  return new Map(
    parseKafkaResponse("the consumer groups' assignments", text)
      .objects("groups")
      .map((group) => [
        group.text("groupId"),
        group.number("errorCode") === 0 ? group.objects("members").map(parseServerSideMember) : null,
      ]),
  );
}

/** In this protocol a consumer keeps its ID for as long as its process runs, and comes back with a higher epoch. */
function parseServerSideMember(member: JsonFieldReader): ConsumerAssignment {
  return {
    membership: `${member.text("memberId")} ${member.number("memberEpoch")}`,
    partitions: listServerSidePartitions(member),
  };
}

export function listServerSidePartitions(member: JsonFieldReader): readonly string[] {
  return member
    .object("assignment")
    .objects("topicPartitions")
    .flatMap((one) =>
      one.numbers("partitions").map((index) => formatPartitionName({ topic: one.text("topicName"), index })),
    );
}

/**
 * Counts the messages written to a broker between two polls, from the growth of its partitions' end offsets. Only
 * partitions that the broker led in both polls are counted, because another may have moved here with its messages.
 * Returns null if only such other partitions can have been written to.
 */
export function countWrittenMessages(before: PartitionOffsets, now: PartitionOffsets): number | null {
  let count = 0;
  let hasUncounted = false;
  for (const [partition, end] of now) {
    if (partition.startsWith(`${canaryName}-`)) continue;
    const earlier = before.get(partition);
    if (earlier === undefined) hasUncounted ||= end > 0;
    else count += Math.max(0, end - earlier);
  }
  return count === 0 && hasUncounted ? null : count;
}
