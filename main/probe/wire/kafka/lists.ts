import type { KafkaList } from "../../probe";
import type { Fields, KafkaRequest } from "./codec";
import type { KafkaSession } from "./session";

const topicResource = 2;
/** Instead of a time: behind the last message. */
const atTheEnd = -1;

/** Kafka's word for a transaction whose end is not written everywhere yet. */
const unfinished = ["Ongoing", "PrepareCommit", "PrepareAbort", "PrepareEpochFence"];
const [uncommitted, committed] = [0, 1];

const names = { topics: { name: {} } };
const leaders = { topics: { name: {}, partitions: { partitionIndex: {}, leaderId: {} } } };

/** Kafka tells some things only of what is named to it: names all there is, and asks. The answer's fields are those of the request. */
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
    // Servers that know one kind only do not tell it.
    .filter(
      ({ groupType }) => kind === "all" || ((groupType as string | undefined) ?? "classic").toLowerCase() === kind,
    )
    .map(({ groupId }) => groupId);
  // A server without groups of the newer kind may not know the request.
  if (groups.length === 0) return { groups: [] };
  if (request === "OffsetFetch") return fetchOffsets(ask, groups);
  return ask(request, request === "DescribeGroups" ? { groups } : { groupIds: groups });
}

/** Before version 8 (Kafka 3.0) a request names one group and the list is dropped, so each group is then fetched separately. */
async function fetchOffsets(ask: AskOne, groups: readonly unknown[]): Promise<Fields> {
  // From version 10 on, topics are reported by IDs that nothing else here knows.
  const all = await ask("OffsetFetch", { groups: groups.map((groupId) => ({ groupId, topics: null })) }, 9);
  if ("groups" in all) return all;
  const fetchOne = async (groupId: unknown): Promise<Fields> => ({
    groupId,
    ...(await ask("OffsetFetch", { groupId, topics: null }, 7)),
  });
  return { groups: await Promise.all(groups.map(fetchOne)) };
}

const nobody = -1;
/** In the place of a broker's number: a replica that does not lead answers too, with the end of its own log. */
const anyReplica = -2;
/** Of 2,000 partitions each. */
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

/** What `ListOffsets` wants to be told to answer with the ends of all partitions that this broker leads. */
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
 * As `DescribeProducers` wants them named, the partitions that may not be read to their end. The end was asked first, so one that is merely written
 * to is not among them; nor is one with an error, whose offset is -1.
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
