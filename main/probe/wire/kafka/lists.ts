import type { KafkaItemSelector } from "../../probe";
import type { KafkaFields, KafkaRequest } from "./codec";
import type { KafkaSession } from "./session";

const topicResource = 2;
/** The special ListOffsets timestamp that requests the log end offset. */
const latestOffsetTimestamp = -1;

/** The Kafka states of a transaction that has not yet been fully committed or aborted. */
const unfinishedTransactionStates = ["Ongoing", "PrepareCommit", "PrepareAbort", "PrepareEpochFence"];
const [uncommitted, committed] = [0, 1];

const topicNameFields = { topics: { name: {} } };
const partitionLeaderFields = { topics: { name: {}, partitions: { partitionIndex: {}, leaderId: {} } } };

/**
 * Lists all items of a kind, then sends `request` for them, because some Kafka requests report only on items that are
 * named explicitly. Returns the response to `request`.
 */
export async function queryAllItems(
  session: KafkaSession,
  request: KafkaRequest,
  ofEvery: KafkaItemSelector,
  maxBytes: number,
): Promise<KafkaFields> {
  const ask = (asked: KafkaRequest, body: KafkaFields, newest?: number): Promise<KafkaFields> =>
    session.ask(asked, body, { maxBytes, ...(newest !== undefined && { newest }) });
  if ("group" in ofEvery) return queryAllGroups(ask, request, ofEvery.group);
  if ("transaction" in ofEvery) {
    const listed = await ask("ListTransactions", { stateFilters: unfinishedTransactionStates });
    if (listed["errorCode"] !== 0) return listed;
    const transactionalIds = getListField(listed, "transactionStates").map(({ transactionalId }) => transactionalId);
    return transactionalIds.length === 0 ? { transactionStates: [] } : ask(request, { transactionalIds });
  }
  const metadata = await session.ask(
    "Metadata",
    { topics: null, allowAutoTopicCreation: false },
    { maxBytes, wanted: "topic" in ofEvery ? topicNameFields : partitionLeaderFields },
  );
  const topics = getListField(metadata, "topics");
  if ("topic" in ofEvery) {
    const named = { resourceType: topicResource, configurationKeys: ofEvery.topic };
    return ask(request, { resources: topics.map(({ name }) => ({ ...named, resourceName: name })) });
  }
  if ("partition" in ofEvery) return queryOfflinePartitions(ask, request, topics);
  if ("partitionLedBy" in ofEvery)
    return ask(request, buildEndOffsetsRequest(topics, ofEvery.partitionLedBy, uncommitted));
  const [ends, readable] = await Promise.all(
    [uncommitted, committed].map((level) =>
      ask("ListOffsets", buildEndOffsetsRequest(topics, ofEvery.partitionHeldBackOn, level)),
    ),
  );
  const heldBack = findBlockedPartitions(ends ?? {}, readable ?? {});
  return heldBack.length === 0 ? { topics: [] } : ask(request, { topics: heldBack });
}

type SendRequest = (asked: KafkaRequest, body: KafkaFields, newest?: number) => Promise<KafkaFields>;

const getListField = (fields: KafkaFields, name: string): readonly KafkaFields[] =>
  (fields[name] ?? []) as readonly KafkaFields[];

async function queryAllGroups(
  ask: SendRequest,
  request: KafkaRequest,
  kind: "all" | "classic" | "consumer",
): Promise<KafkaFields> {
  const groups = getListField(await ask("ListGroups", {}), "groups")
    // Brokers that support only classic groups do not report a group type.
    .filter(
      ({ groupType }) => kind === "all" || ((groupType as string | undefined) ?? "classic").toLowerCase() === kind,
    )
    .map(({ groupId }) => groupId);
  // Skip the request if there are no groups, because a broker without groups of the newer type may not support it.
  if (groups.length === 0) return { groups: [] };
  if (request === "OffsetFetch") return fetchOffsets(ask, groups);
  return ask(request, request === "DescribeGroups" ? { groups } : { groupIds: groups });
}

/**
 * Fetches the committed offsets of the groups. Before version 8 (Kafka 3.0), OffsetFetch takes a single group and the
 * list is dropped, so each group is then fetched separately.
 */
async function fetchOffsets(ask: SendRequest, groups: readonly unknown[]): Promise<KafkaFields> {
  // Use at most version 9, because later versions identify topics by ID and the rest of Evenkeel uses names.
  const all = await ask("OffsetFetch", { groups: groups.map((groupId) => ({ groupId, topics: null })) }, 9);
  if ("groups" in all) return all;
  const fetchOne = async (groupId: unknown): Promise<KafkaFields> => ({
    groupId,
    ...(await ask("OffsetFetch", { groupId, topics: null }, 7)),
  });
  return { groups: await Promise.all(groups.map(fetchOne)) };
}

const noLeaderId = -1;
/** The special replica ID that makes a follower respond too, with its own log end offset. */
const debuggingReplicaId = -2;
/** The maximum number of pages to fetch, at 2,000 partitions per page. */
const maxPages = 100;

async function queryOfflinePartitions(
  ask: SendRequest,
  request: KafkaRequest,
  topics: readonly KafkaFields[],
): Promise<KafkaFields> {
  const offline = buildEndOffsetsRequest(topics, noLeaderId, uncommitted);
  const named = getListField(offline, "topics").map(({ name }) => ({ name: String(name) }));
  if (named.length === 0) return { topics: [] };
  if (request === "ListOffsets") return ask(request, { ...offline, replicaId: debuggingReplicaId });
  const results: KafkaFields[] = [];
  let cursor: KafkaFields | null = null;
  for (let page = 0; page < maxPages; page += 1) {
    const answer = await ask(request, { topics: named, cursor });
    for (const topic of getListField(answer, "topics"))
      results.push({
        ...topic,
        partitions: getListField(topic, "partitions").filter(({ leaderId }) => leaderId === noLeaderId),
      });
    cursor = answer["nextCursor"] as KafkaFields | null;
    if (cursor === null) break;
  }
  return { topics: results };
}

/** Builds a `ListOffsets` request for the end offsets of all partitions led by `leader`. */
function buildEndOffsetsRequest(topics: readonly KafkaFields[], leader: number, isolationLevel: number): KafkaFields {
  const led = topics.map((topic) => ({
    name: topic["name"],
    partitions: getListField(topic, "partitions")
      .filter(({ leaderId }) => leaderId === leader)
      .map(({ partitionIndex }) => ({ partitionIndex, timestamp: latestOffsetTimestamp })),
  }));
  return { replicaId: -1, isolationLevel, topics: led.filter(({ partitions }) => partitions.length > 0) };
}

/**
 * Returns the partitions whose last stable offset is behind the end offset, in the format that `DescribeProducers`
 * expects. The end offsets were fetched first, so ordinary writes do not cause a match. Partitions with an error
 * (offset -1) are excluded.
 */
function findBlockedPartitions(ends: KafkaFields, readable: KafkaFields): readonly KafkaFields[] {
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
