import type { KafkaList } from "../../probe";
import type { Fields, KafkaRequest } from "./codec";
import type { KafkaSession } from "./session";

const topicResource = 2;
/** The special ListOffsets timestamp that requests the log end offset. */
const atTheEnd = -1;

/** The Kafka states of a transaction that has not yet been fully committed or aborted. */
const unfinished = ["Ongoing", "PrepareCommit", "PrepareAbort", "PrepareEpochFence"];
const [uncommitted, committed] = [0, 1];

const names = { topics: { name: {} } };
const leaders = { topics: { name: {}, partitions: { partitionIndex: {}, leaderId: {} } } };

/**
 * Lists all items of a kind, then sends `request` for them, because some Kafka requests report only on items that are
 * named explicitly. Returns the response to `request`.
 */
export async function askOfEvery(
  session: KafkaSession,
  request: KafkaRequest,
  ofEvery: KafkaList,
  maxBytes: number,
): Promise<Fields> {
  const ask = (asked: KafkaRequest, body: Fields, newest?: number): Promise<Fields> =>
    session.ask(asked, body, { maxBytes, ...(newest !== undefined && { newest }) });
  if ("group" in ofEvery) return askOfGroups(ask, request, ofEvery.group);
  if ("transaction" in ofEvery) {
    const listed = await ask("ListTransactions", { stateFilters: unfinished });
    if (listed["errorCode"] !== 0) return listed;
    const transactionalIds = listOf(listed, "transactionStates").map(({ transactionalId }) => transactionalId);
    return transactionalIds.length === 0 ? { transactionStates: [] } : ask(request, { transactionalIds });
  }
  const metadata = await session.ask(
    "Metadata",
    { topics: null, allowAutoTopicCreation: false },
    { maxBytes, wanted: "topic" in ofEvery ? names : leaders },
  );
  const topics = listOf(metadata, "topics");
  if ("topic" in ofEvery) {
    const named = { resourceType: topicResource, configurationKeys: ofEvery.topic };
    return ask(request, { resources: topics.map(({ name }) => ({ ...named, resourceName: name })) });
  }
  if ("partition" in ofEvery) return askOfOffline(ask, request, topics);
  if ("partitionLedBy" in ofEvery) return ask(request, endsOf(topics, ofEvery.partitionLedBy, uncommitted));
  const [ends, readable] = await Promise.all(
    [uncommitted, committed].map((level) => ask("ListOffsets", endsOf(topics, ofEvery.partitionHeldBackOn, level))),
  );
  const heldBack = heldBackIn(ends ?? {}, readable ?? {});
  return heldBack.length === 0 ? { topics: [] } : ask(request, { topics: heldBack });
}

type AskOne = (asked: KafkaRequest, body: Fields, newest?: number) => Promise<Fields>;

const listOf = (fields: Fields, name: string): readonly Fields[] => (fields[name] ?? []) as readonly Fields[];

async function askOfGroups(ask: AskOne, request: KafkaRequest, kind: "all" | "classic" | "consumer"): Promise<Fields> {
  const groups = listOf(await ask("ListGroups", {}), "groups")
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
async function fetchOffsets(ask: AskOne, groups: readonly unknown[]): Promise<Fields> {
  // Use at most version 9, because later versions identify topics by ID and the rest of Evenkeel uses names.
  const all = await ask("OffsetFetch", { groups: groups.map((groupId) => ({ groupId, topics: null })) }, 9);
  if ("groups" in all) return all;
  const fetchOne = async (groupId: unknown): Promise<Fields> => ({
    groupId,
    ...(await ask("OffsetFetch", { groupId, topics: null }, 7)),
  });
  return { groups: await Promise.all(groups.map(fetchOne)) };
}

const nobody = -1;
/** The special replica ID that makes a follower respond too, with its own log end offset. */
const anyReplica = -2;
/** The maximum number of pages to fetch, at 2,000 partitions per page. */
const mostPages = 100;

async function askOfOffline(ask: AskOne, request: KafkaRequest, topics: readonly Fields[]): Promise<Fields> {
  const offline = endsOf(topics, nobody, uncommitted);
  const named = listOf(offline, "topics").map(({ name }) => ({ name: String(name) }));
  if (named.length === 0) return { topics: [] };
  if (request === "ListOffsets") return ask(request, { ...offline, replicaId: anyReplica });
  const told: Fields[] = [];
  let cursor: Fields | null = null;
  for (let page = 0; page < mostPages; page += 1) {
    const answer = await ask(request, { topics: named, cursor });
    for (const topic of listOf(answer, "topics"))
      told.push({ ...topic, partitions: listOf(topic, "partitions").filter(({ leaderId }) => leaderId === nobody) });
    cursor = answer["nextCursor"] as Fields | null;
    if (cursor === null) break;
  }
  return { topics: told };
}

/** Builds a `ListOffsets` request for the end offsets of all partitions led by `leader`. */
function endsOf(topics: readonly Fields[], leader: number, isolationLevel: number): Fields {
  const led = topics.map((topic) => ({
    name: topic["name"],
    partitions: listOf(topic, "partitions")
      .filter(({ leaderId }) => leaderId === leader)
      .map(({ partitionIndex }) => ({ partitionIndex, timestamp: atTheEnd })),
  }));
  return { replicaId: -1, isolationLevel, topics: led.filter(({ partitions }) => partitions.length > 0) };
}

/**
 * Returns the partitions whose last stable offset is behind the end offset, in the format that `DescribeProducers`
 * expects. The end offsets were fetched first, so ordinary writes do not cause a match. Partitions with an error
 * (offset -1) are excluded.
 */
function heldBackIn(ends: Fields, readable: Fields): readonly Fields[] {
  const offsets = new Map(
    listOf(readable, "topics").flatMap((topic) =>
      listOf(topic, "partitions").map((own) => [
        `${String(topic["name"])} ${String(own["partitionIndex"])}`,
        Number(own["offset"]),
      ]),
    ),
  );
  return listOf(ends, "topics").flatMap(({ name, ...topic }) => {
    const partitionIndexes = listOf(topic, "partitions")
      .filter(({ partitionIndex, offset }) => {
        const upTo = offsets.get(`${String(name)} ${String(partitionIndex)}`) ?? -1;
        return upTo >= 0 && upTo < Number(offset);
      })
      .map(({ partitionIndex }) => partitionIndex);
    return partitionIndexes.length === 0 ? [] : [{ name, partitionIndexes }];
  });
}
