// Reads one consumer group afresh. The polls read all groups only once a minute.
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { groupBy } from "../../../../../contract/logic/lists";
import type { GroupLag, PartitionLag } from "../../../../../contract/model/consumers";
import type { JsonFieldReader } from "../../../../remote/probe/parse/json";
import { ValueUnavailableError, type Reading } from "../../../../remote/probe/probe";
import type { PlanLookup } from "../../../api/recovery";
import { parseConsumerGroups } from "../../reading/group-parsers";
import { formatPartitionName, parseKafkaResponse, throwOnErrorCode } from "../../reading/parsers";
import { buildKafkaRequest, type KafkaMemberConfig } from "../../settings";

export type Commit = Pick<PartitionLag, "topic" | "index" | "committed">;

export interface FoundGroup {
  readonly coordinator: KafkaMemberConfig;
  /** The brokers that have answered. The others would only delay each further request. */
  readonly brokers: readonly KafkaMemberConfig[];
  readonly state: string;
  readonly commits: readonly Commit[];
}

/** The times for which `ListOffsets` returns a partition's end and its start. */
export const [latestTime, earliestTime] = [-1, -2];

function ask<T>(
  lookUp: PlanLookup,
  broker: KafkaMemberConfig,
  request: Parameters<typeof buildKafkaRequest>[1],
  parse: (text: string) => T,
): Reading<T> | null {
  return lookUp(broker.node, { ask: buildKafkaRequest(broker, request), parse, deadlineMs: 5_000, maxBytes: 32 << 20 });
}

const explain = (reading: Reading<unknown> | null): Message =>
  reading === null || reading.kind === "value" ? createMessage("consumers/unread") : reading.reason;

/** Only its coordinator lists a group. `FindCoordinator` would also name a broker for a group that does not exist. */
export function findGroup(
  members: readonly KafkaMemberConfig[],
  group: string,
  lookUp: PlanLookup,
): FoundGroup | Message {
  const lists = members
    .filter(({ settings }) => settings.isBroker)
    .map((broker) => ({ broker, list: ask(lookUp, broker, { request: "ListGroups", body: {} }, parseConsumerGroups) }));
  const [found] = lists.flatMap(({ broker, list }) =>
    (list?.kind === "value" ? list.value : []).flatMap(({ name, state }) => (name === group ? { broker, state } : [])),
  );
  const silent = lists.filter(({ list }) => list?.kind !== "value");
  if (found === undefined)
    return silent[0] === undefined ? createMessage("consumers/unknown-group", { group }) : explain(silent[0].list);

  const { broker: coordinator } = found;
  // One body serves the versions up to 7, which take one group, and the later ones. Version 10 names topics by ID.
  const body = { groupId: group, topics: null, groups: [{ groupId: group, topics: null }] };
  const commits = ask(lookUp, coordinator, { request: "OffsetFetch", body, newest: 9 }, parseCommits);
  const state = found.state === "Unknown" ? readOldState(coordinator, group, lookUp) : found.state;
  if (commits?.kind !== "value") return explain(commits);
  if (typeof state !== "string") return state;
  const brokers = lists.filter((one) => !silent.includes(one)).map(({ broker }) => broker);
  return { coordinator, brokers, state, commits: commits.value };
}

/** Before Kafka 2.6, the list has no states. */
function readOldState(coordinator: KafkaMemberConfig, group: string, lookUp: PlanLookup): string | Message {
  const state = ask(lookUp, coordinator, { request: "DescribeGroups", body: { groups: [group] } }, (text) => {
    const groups = parseKafkaResponse("the consumer group", text).objects("groups");
    groups.forEach(throwOnErrorCode);
    return groups[0]?.text("groupState") ?? "Unknown";
  });
  return state?.kind === "value" ? state.value : explain(state);
}

function listPartitions(response: JsonFieldReader) {
  return response
    .objects("topics")
    .flatMap((one) =>
      one.objects("partitions").map((own) => ({ topic: one.text("name"), index: own.count("partitionIndex"), own })),
    );
}

/** `{"groups":[{"groupId":"billing","errorCode":0,"topics":[{"name":"orders","partitions":[{"partitionIndex":0,"committedOffset":120,…` */
function parseCommits(text: string): readonly Commit[] {
  const response = parseKafkaResponse("the committed offsets", text);
  const [group] = response.has("groups") ? response.objects("groups") : [response];
  if (group === undefined) throw new ValueUnavailableError(createMessage("kafka/offsets-untold"));
  throwOnErrorCode(group);
  return listPartitions(group)
    .map(({ topic, index, own }) => {
      throwOnErrorCode(own);
      return { topic, index, committed: own.number("committedOffset") };
    })
    .filter(({ committed }) => committed >= 0)
    .toSorted((one, other) => one.topic.localeCompare(other.topic, "en") || one.index - other.index);
}

/**
 * Returns, by partition name, the offset of the first message at or after a time, or -1 if there is none. Every broker
 * gets all partitions, and answers for those that it leads.
 */
export function readOffsets(
  { brokers, commits }: Pick<FoundGroup, "brokers" | "commits">,
  timestamp: number,
  lookUp: PlanLookup,
): ReadonlyMap<string, number> {
  if (commits.length === 0) return new Map();
  const topics = groupBy(commits, ({ topic }) => topic).map((same) => ({
    name: same[0].topic,
    partitions: same.map(({ index }) => ({ partitionIndex: index, timestamp })),
  }));
  const parse = (text: string) =>
    listPartitions(parseKafkaResponse("the offsets of the partitions", text))
      .filter(({ own }) => own.number("errorCode") === 0)
      .map((one) => [formatPartitionName(one), one.own.number("offset")] as const);
  const readings = brokers.map((broker) =>
    ask(lookUp, broker, { request: "ListOffsets", body: { replicaId: -1, topics } }, parse),
  );
  return new Map(readings.flatMap((one) => (one?.kind === "value" ? one.value : [])));
}

export function measureLag(
  found: Pick<FoundGroup, "brokers" | "commits">,
  lookUp: PlanLookup,
): readonly PartitionLag[] {
  const starts = readOffsets(found, earliestTime, lookUp);
  const ends = readOffsets(found, latestTime, lookUp);
  return found.commits.map((commit) => {
    const name = formatPartitionName(commit);
    const end = ends.get(name) ?? null;
    return {
      ...commit,
      start: starts.get(name) ?? null,
      end,
      lag: end === null ? null : Math.max(0, end - commit.committed),
    };
  });
}

export function isActive({ state }: Pick<FoundGroup, "state">): boolean {
  return state !== "Empty";
}

export function readGroup(
  members: readonly KafkaMemberConfig[],
  group: string,
  lookUp: PlanLookup,
): GroupLag | Message {
  const found = findGroup(members, group, lookUp);
  if ("code" in found) return found;
  const weigh = ({ lag }: PartitionLag): number => lag ?? Number.MAX_SAFE_INTEGER;
  const partitions = measureLag(found, lookUp).toSorted((one, other) => weigh(other) - weigh(one));
  return { group, state: found.state, isActive: isActive(found), partitions };
}
