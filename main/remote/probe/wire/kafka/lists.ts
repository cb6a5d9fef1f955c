import type { KafkaResourceSelector } from "../../probe";
import type { KafkaMessageFields, KafkaRequestName } from "./codec";
import type { KafkaSession } from "./session";

const topicResource = 2;
/** The special ListOffsets timestamps that request the log end offset and the log start offset. */
const [latestOffsetTimestamp, earliestOffsetTimestamp] = [-1, -2];

/** The Kafka states of a transaction that has not yet been fully committed or aborted. */
const unfinishedTransactionStates = ["Ongoing", "PrepareCommit", "PrepareAbort", "PrepareEpochFence"];
const [uncommitted, committed] = [0, 1];

const topicNameFields = { topics: { name: {} } };
const partitionLeaderFields = { topics: { name: {}, partitions: { partitionIndex: {}, leaderId: {} } } };

/**
 * Sends a Kafka request for every topic, group, partition or transaction that the selector matches. The items are
 * listed first, because these requests report only on items that are named explicitly.
 */
export async function queryAllKafkaResources(
  session: KafkaSession,
  request: KafkaRequestName,
  ofEvery: KafkaResourceSelector,
  maxBytes: number,
): Promise<KafkaMessageFields> {
  const sendRequest = (
    requestName: KafkaRequestName,
    body: KafkaMessageFields,
    newest?: number,
  ): Promise<KafkaMessageFields> =>
    session.ask(requestName, body, { maxBytes, ...(newest !== undefined && { newest }) });
  if ("group" in ofEvery) return queryAllGroups(sendRequest, request, ofEvery.group);
  if ("transaction" in ofEvery) {
    const listed = await sendRequest("ListTransactions", { stateFilters: unfinishedTransactionStates });
    if (listed["errorCode"] !== 0) return listed;
    const transactionalIds = getListField(listed, "transactionStates").map(({ transactionalId }) => transactionalId);
    return transactionalIds.length === 0 ? { transactionStates: [] } : sendRequest(request, { transactionalIds });
  }
  const metadata = await session.ask(
    "Metadata",
    { topics: null, allowAutoTopicCreation: false },
    { maxBytes, wanted: "topic" in ofEvery ? topicNameFields : partitionLeaderFields },
  );
  const topics = getListField(metadata, "topics");
  if ("topic" in ofEvery) {
    const named = { resourceType: topicResource, configurationKeys: ofEvery.topic };
    return sendRequest(request, { resources: topics.map(({ name }) => ({ ...named, resourceName: name })) });
  }
  if ("partition" in ofEvery) return queryOfflinePartitions(sendRequest, request, topics);
  if ("partitionLedBy" in ofEvery) {
    const timestamp = ofEvery.isStart ? earliestOffsetTimestamp : latestOffsetTimestamp;
    return sendRequest(request, buildOffsetsRequest(topics, ofEvery.partitionLedBy, uncommitted, timestamp));
  }
  const [ends, readable] = await Promise.all(
    [uncommitted, committed].map((level) =>
      sendRequest("ListOffsets", buildOffsetsRequest(topics, ofEvery.partitionHeldBackOn, level)),
    ),
  );
  const heldBack = findBlockedPartitions(ends ?? {}, readable ?? {});
  return heldBack.length === 0 ? { topics: [] } : sendRequest(request, { topics: heldBack });
}

type SendRequest = (
  requestName: KafkaRequestName,
  body: KafkaMessageFields,
  newest?: number,
) => Promise<KafkaMessageFields>;

const getListField = (fields: KafkaMessageFields, name: string): readonly KafkaMessageFields[] =>
  (fields[name] ?? []) as readonly KafkaMessageFields[];

async function queryAllGroups(
  sendRequest: SendRequest,
  request: KafkaRequestName,
  kind: "all" | "classic" | "consumer",
): Promise<KafkaMessageFields> {
  const groups = getListField(await sendRequest("ListGroups", {}), "groups")
    // Filter the consumer groups by type. Older brokers report no type, so their groups count as classic.
    .filter(
      ({ groupType }) => kind === "all" || ((groupType as string | undefined) ?? "classic").toLowerCase() === kind,
    )
    .map(({ groupId }) => groupId);
  // Skip the request if no group matched, because an older broker may not support ConsumerGroupDescribe.
  if (groups.length === 0) return { groups: [] };
  if (request === "OffsetFetch") return fetchOffsets(sendRequest, groups);
  return sendRequest(request, request === "DescribeGroups" ? { groups } : { groupIds: groups });
}

/**
 * Fetches the committed offsets of consumer groups. Brokers before Kafka 3.0 (OffsetFetch version 8) accept only one
 * group per request, so they are queried once per group.
 */
async function fetchOffsets(sendRequest: SendRequest, groups: readonly unknown[]): Promise<KafkaMessageFields> {
  // Use at most version 9, because later versions identify topics by ID and the rest of Evenkeel uses names.
  const all = await sendRequest("OffsetFetch", { groups: groups.map((groupId) => ({ groupId, topics: null })) }, 9);
  if ("groups" in all) return all;
  const fetchOne = async (groupId: unknown): Promise<KafkaMessageFields> => ({
    groupId,
    ...(await sendRequest("OffsetFetch", { groupId, topics: null }, 7)),
  });
  return { groups: await Promise.all(groups.map(fetchOne)) };
}

const noLeaderId = -1;
/**
 * The special ListOffsets replica ID that lets a follower return its own log end offset. Normally only the leader
 * responds.
 */
const debuggingReplicaId = -2;
/** The maximum number of DescribeTopicPartitions pages to fetch, at 2,000 partitions per page. */
const maxPages = 100;

async function queryOfflinePartitions(
  sendRequest: SendRequest,
  request: KafkaRequestName,
  topics: readonly KafkaMessageFields[],
): Promise<KafkaMessageFields> {
  const offline = buildOffsetsRequest(topics, noLeaderId, uncommitted);
  const named = getListField(offline, "topics").map(({ name }) => ({ name: String(name) }));
  if (named.length === 0) return { topics: [] };
  if (request === "ListOffsets") return sendRequest(request, { ...offline, replicaId: debuggingReplicaId });
  const results: KafkaMessageFields[] = [];
  let cursor: KafkaMessageFields | null = null;
  for (let page = 0; page < maxPages; page += 1) {
    const response = await sendRequest(request, { topics: named, cursor });
    for (const topic of getListField(response, "topics"))
      results.push({
        ...topic,
        partitions: getListField(topic, "partitions").filter(({ leaderId }) => leaderId === noLeaderId),
      });
    cursor = response["nextCursor"] as KafkaMessageFields | null;
    if (cursor === null) break;
  }
  return { topics: results };
}

/** Builds a `ListOffsets` request for one offset of all partitions led by `leader`. */
function buildOffsetsRequest(
  topics: readonly KafkaMessageFields[],
  leader: number,
  isolationLevel: number,
  timestamp = latestOffsetTimestamp,
): KafkaMessageFields {
  const led = topics.map((topic) => ({
    name: topic["name"],
    partitions: getListField(topic, "partitions")
      .filter(({ leaderId }) => leaderId === leader)
      .map(({ partitionIndex }) => ({ partitionIndex, timestamp })),
  }));
  return { replicaId: -1, isolationLevel, topics: led.filter(({ partitions }) => partitions.length > 0) };
}

/**
 * Returns the partitions in which an open transaction blocks read_committed consumers: those whose last stable offset
 * is behind the end offset. Partitions that returned an error are excluded. The result is the topic list for a
 * `DescribeProducers` request.
 */
function findBlockedPartitions(ends: KafkaMessageFields, readable: KafkaMessageFields): readonly KafkaMessageFields[] {
  const offsets = new Map(
    getListField(readable, "topics").flatMap((topic) =>
      getListField(topic, "partitions").map((own) => [
        `${String(topic["name"])} ${String(own["partitionIndex"])}`,
        Number(own["offset"]),
      ]),
    ),
  );
  return getListField(ends, "topics").flatMap(({ name, ...topic }) => {
    const partitionIndexes = getListField(topic, "partitions")
      .filter(({ partitionIndex, offset }) => {
        const upTo = offsets.get(`${String(name)} ${String(partitionIndex)}`) ?? -1;
        return upTo >= 0 && upTo < Number(offset);
      })
      .map(({ partitionIndex }) => partitionIndex);
    return partitionIndexes.length === 0 ? [] : [{ name, partitionIndexes }];
  });
}
