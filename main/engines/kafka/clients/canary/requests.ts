// The canary appends to a partition that all slots share. A write is read back at the offset that it was given.
import { encodeBatch, noProducer } from "../../../../remote/probe/parse/kafka-records";
import { parseJsonObject, type JsonFieldReader } from "../../../../remote/probe/parse/json";
import type { KafkaCall, KafkaLogin } from "../../../../remote/probe/probe";
import { canaryName, type CanaryReading, type CanarySender, type CanaryServer } from "../../../api/clients";
import { createDenial, createMissingObjectError, createRefusal } from "../../../shared/canary/answers";
import { splitBatches } from "../../verify/batches";

export interface WrittenRecord {
  readonly token: string;
  readonly offset: number;
  /** Counts the writes in the order in which they were sent. */
  readonly order: number;
}

export interface PartitionMemory {
  written: readonly WrittenRecord[];
  sentCount: number;
  lacksReplicas: boolean;
}

export interface CanaryPartition {
  readonly index: number;
  /** `min.insync.replicas`, if it is known. */
  readonly least: number | null;
  /** True if the cluster's metadata lacks the topic. Otherwise a broker that does not know it is merely behind. */
  readonly isMissing: boolean;
  readonly memory: PartitionMemory;
}

export interface CanaryBroker extends Pick<CanaryServer, "member" | "node" | "address"> {
  /** True if Evenkeel reads the broker's counters of requests. */
  readonly countsRequests: boolean;
  getLogin(send: CanarySender): KafkaLogin;
}

const maxWritten = 3_600;
/** From version 13, Produce and Fetch name a topic by its ID. */
const newestByName = 12;
const produceTimeoutMs = 4_000;
const codes = { none: 0, outOfRange: 1, unknownTopic: 3, notLeader: 6, lacksReplicas: 19, denied: 29 };
const errorNames: Readonly<Record<number, string>> = {
  3: "UNKNOWN_TOPIC_OR_PARTITION",
  5: "LEADER_NOT_AVAILABLE",
  6: "NOT_LEADER_OR_FOLLOWER",
  7: "REQUEST_TIMED_OUT",
  19: "NOT_ENOUGH_REPLICAS",
  20: "NOT_ENOUGH_REPLICAS_AFTER_APPEND",
  29: "TOPIC_AUTHORIZATION_FAILED",
  56: "KAFKA_STORAGE_ERROR",
  78: "OFFSET_NOT_AVAILABLE",
};

/** A log loses only its end, so the kept records come first. Usually one request shows that all are kept. */
export async function countKept(
  written: readonly WrittenRecord[],
  isKept: (record: WrittenRecord) => Promise<boolean>,
): Promise<number> {
  let [kept, lostFrom] = [0, written.length];
  for (let at = lostFrom - 1; kept < lostFrom; at = (kept + lostFrom) >> 1) {
    const record = written[at];
    if (record !== undefined && (await isKept(record))) kept = at + 1;
    else lostFrom = at;
  }
  return kept;
}

function createRequests(broker: CanaryBroker, { index, isMissing }: CanaryPartition) {
  const topic = canaryName;

  function createError(code: number): Error {
    if (code === codes.unknownTopic && isMissing) return createMissingObjectError();
    return (code === codes.denied ? createDenial : createRefusal)(broker.address, errorNames[code] ?? `error ${code}`);
  }

  /** Returns the partition's part of the response. A broker that enforces a quota leaves it out. */
  async function ask(
    send: CanarySender,
    call: Pick<KafkaCall, "request" | "body">,
    [topics, partitions]: readonly [string, string],
    tolerated: number,
  ): Promise<JsonFieldReader> {
    const isCounted = broker.countsRequests && (call.request === "Produce" || call.request === "Fetch");
    const request = { kind: "kafka", login: broker.getLogin(send), newest: newestByName, ...call } as const;
    const response = parseJsonObject("the canary's partition", await send(request, isCounted ? [broker.member] : []));
    const parts = response.objects(topics)[0]?.objects(partitions) ?? [];
    const part = call.request === "Metadata" ? parts.find((one) => one.count("partitionIndex") === index) : parts[0];
    if (part === undefined) throw createRefusal(broker.address, `${call.request} without ${topic}-${index}`);
    const code = part.number("errorCode");
    if (code !== codes.none && code !== tolerated) throw createError(code);
    return part;
  }

  return {
    createError,
    /** To a consumer (-1), only the leader answers, and a new one not before its high watermark is current. */
    readEnd: async (send: CanarySender, replicaId: -1 | -2): Promise<number | null> => {
      const body = { replicaId, topics: [{ name: topic, partitions: [{ partitionIndex: index, timestamp: -1 }] }] };
      const part = await ask(send, { request: "ListOffsets", body }, ["topics", "partitions"], codes.notLeader);
      return part.number("errorCode") === codes.none ? part.count("offset") : null;
    },
    /** For an offset below the end. One that is out of range has been removed by the retention. */
    holds: async (send: CanarySender, { offset, token }: WrittenRecord): Promise<boolean> => {
      const body = {
        topics: [{ topic, partitions: [{ partition: index, fetchOffset: offset, partitionMaxBytes: 1 }] }],
      };
      const part = await ask(send, { request: "Fetch", body }, ["responses", "partitions"], codes.outOfRange);
      if (part.number("errorCode") === codes.outOfRange) return true;
      const [batch] = splitBatches(Buffer.from(part.textOrNull("records") ?? "", "base64"));
      if (batch === undefined) throw createRefusal(broker.address, `Fetch without offset ${offset}`);
      return batch.content.includes(token);
    },
    countInSync: async (send: CanarySender): Promise<number> => {
      const body = { topics: [{ name: topic }], allowAutoTopicCreation: false };
      return (await ask(send, { request: "Metadata", body }, ["topics", "partitions"], codes.none)).numbers("isrNodes")
        .length;
    },
    produce: (send: CanarySender, token: string): Promise<JsonFieldReader> => {
      const records = encodeBatch([token], noProducer, -1).toString("base64");
      const body = {
        acks: -1,
        timeoutMs: produceTimeoutMs,
        topicData: [{ name: topic, partitionData: [{ index, records }] }],
      };
      return ask(send, { request: "Produce", body }, ["responses", "partitionResponses"], codes.lacksReplicas);
    },
  };
}

export function createLeaderServer(broker: CanaryBroker, partition: CanaryPartition): CanaryServer {
  const { member, node, address } = broker;
  const { memory, least } = partition;
  const requests = createRequests(broker, partition);
  let lost: readonly WrittenRecord[] = [];
  return {
    member,
    node,
    address,
    read: async (send): Promise<CanaryReading> => {
      // A write that is acknowledged during the read may lie beyond the end that it returns.
      const { written } = memory;
      const end = await requests.readEnd(send, -1);
      if (end === null) return { token: null, acceptsWrites: false };
      const keptCount = await countKept(written, async (one) => one.offset < end && requests.holds(send, one));
      lost = written.slice(keptCount);
      return { token: written[keptCount - 1]?.token ?? null, acceptsWrites: true };
    },
    write: async (send, _slot, token) => {
      // A broker logs a stack trace for each write that lacks replicas, so the metadata is asked until they are back.
      if (memory.lacksReplicas && (await requests.countInSync(send)) < (least ?? 0))
        throw requests.createError(codes.lacksReplicas);
      const [order, replaced] = [(memory.sentCount += 1), new Set(lost)];
      const part = await requests.produce(send, token);
      memory.lacksReplicas = part.number("errorCode") === codes.lacksReplicas;
      if (memory.lacksReplicas) throw requests.createError(codes.lacksReplicas);
      const kept = memory.written.filter((one) => !replaced.has(one)).slice(1 - maxWritten);
      memory.written = [...kept, { token, offset: part.count("baseOffset"), order }].sort(
        (one, other) => one.order - other.order,
      );
    },
  };
}

/** A follower learns of the high watermark a moment later, so the end of its log is read. */
export function createFollowerServer(broker: CanaryBroker, partition: CanaryPartition): CanaryServer {
  const { readEnd } = createRequests(broker, partition);
  return {
    ...createLeaderServer(broker, partition),
    read: async (send) => {
      const end = (await readEnd(send, -2)) ?? 0;
      return {
        token: partition.memory.written.findLast(({ offset }) => offset < end)?.token ?? null,
        acceptsWrites: false,
      };
    },
  };
}
