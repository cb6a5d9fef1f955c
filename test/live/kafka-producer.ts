import { connect } from "node:net";
import { setTimeout as pause } from "node:timers/promises";
import { formatPartitionName } from "../../main/engines/kafka/reading/parsers";
import type { KafkaMessageFields, KafkaRequestName } from "../../main/remote/probe/wire/kafka/codec";
import { openKafkaSession } from "../../main/remote/probe/wire/kafka/session";
import { encodeBatch, noProducer, type Producer } from "../../main/remote/probe/parse/kafka-records";

/**
 * A low-level producer that can leave transactions open, unlike client libraries. Each call performs one step, and
 * nothing happens automatically.
 */
export interface KafkaProducer {
  /** Begins a transaction with the given ID and writes to the partition inside that transaction. */
  openTransaction(name: string, topic: string, index: number, writtenAt: number): Promise<void>;
  /**
   * Simulates a message that arrives after its transaction has ended. The partition reopens the transaction, and no
   * coordinator knows about it.
   */
  leaveHanging(name: string, topic: string, index: number, writtenAt: number): Promise<void>;
  /** Aborts the transaction with the given ID. */
  abort(name: string): Promise<void>;
  /** Writes messages outside any transaction. */
  write(topic: string, index: number, count: number, text?: string): Promise<void>;
}

const getList = (fields: KafkaMessageFields, name: string): readonly KafkaMessageFields[] =>
  fields[name] as readonly KafkaMessageFields[];

/** `addressOf` maps a broker's name to its network address. */
export function createKafkaProducer(first: string, getAddress: (broker: string) => string): KafkaProducer {
  const producers = new Map<string, Producer>();

  async function ask(
    broker: string,
    request: KafkaRequestName,
    body: KafkaMessageFields,
    newest = Infinity,
  ): Promise<KafkaMessageFields> {
    const socket = connect({ host: getAddress(broker), port: 9092 });
    const session = await openKafkaSession(socket, { service: "Kafka", node: broker });
    return session.ask(request, body, { newest }).finally(() => session.drop());
  }

  /**
   * Retries a request until it succeeds, because a coordinator returns temporary errors while it is being elected or
   * loading its log.
   */
  async function retryUntilOk(
    asked: () => Promise<KafkaMessageFields>,
    partOf: (answer: KafkaMessageFields) => KafkaMessageFields | undefined,
  ): Promise<KafkaMessageFields> {
    for (let attempt = 0; ; attempt += 1) {
      const part = partOf(await asked());
      if (part?.["errorCode"] === 0) return part;
      if (attempt === 100) throw new Error(JSON.stringify(part));
      await pause(200);
    }
  }

  const findCoordinator = async (name: string): Promise<string> => {
    const wanted = { keyType: 1, coordinatorKeys: [name] };
    const found = await retryUntilOk(
      () => ask(first, "FindCoordinator", wanted),
      (answer) => getList(answer, "coordinators")[0],
    );
    return String(found["host"]);
  };

  async function begin(name: string): Promise<{ readonly producer: Producer; readonly coordinator: string }> {
    const coordinator = await findCoordinator(name);
    const started = await retryUntilOk(
      () => ask(coordinator, "InitProducerId", { transactionalId: name, transactionTimeoutMs: 900_000 }),
      (answer) => answer,
    );
    const producer = { id: Number(started["producerId"]), epoch: Number(started["producerEpoch"]) };
    producers.set(name, producer);
    return { producer, coordinator };
  }

  async function findLeaderHost(topic: string, index: number): Promise<string> {
    const reported = await ask(first, "Metadata", { topics: [{ name: topic }], allowAutoTopicCreation: false });
    const partition = getList(getList(reported, "topics")[0] ?? {}, "partitions").find(
      (one) => one["partitionIndex"] === index,
    );
    const leader = getList(reported, "brokers").find(({ nodeId }) => nodeId === partition?.["leaderId"]);
    if (leader === undefined) throw new Error(`no broker leads ${formatPartitionName({ topic, index })}`);
    return String(leader["host"]);
  }

  async function produce(topic: string, index: number, records: Buffer, transactionalId: string | null): Promise<void> {
    const body = {
      transactionalId,
      acks: -1,
      timeoutMs: 10_000,
      topicData: [{ name: topic, partitionData: [{ index, records: records.toString("base64") }] }],
    };
    const leader = await findLeaderHost(topic, index);
    // From Produce version 12, a write joins its transaction implicitly. Up to version 11, the partition must be added
    // to the transaction first.
    await retryUntilOk(
      () => ask(leader, "Produce", body, 11),
      (answer) => getList(getList(answer, "responses")[0] ?? {}, "partitionResponses")[0],
    );
  }

  return {
    openTransaction: async (name, topic, index, writtenAt) => {
      const { producer, coordinator } = await begin(name);
      const added = {
        v3AndBelowTransactionalId: name,
        v3AndBelowProducerId: producer.id,
        v3AndBelowProducerEpoch: producer.epoch,
        v3AndBelowTopics: [{ name: topic, partitions: [index] }],
      };
      // From version 4, this request is only for use between brokers.
      await retryUntilOk(
        () => ask(coordinator, "AddPartitionsToTxn", added, 3),
        (answer) =>
          getList(getList(answer, "resultsByTopicV3AndBelow")[0] ?? {}, "resultsByPartition").map((one) => ({
            errorCode: one["partitionErrorCode"],
          }))[0],
      );
      await produce(topic, index, encodeBatch(["open"], producer, writtenAt), name);
    },
    leaveHanging: async (name, topic, index, writtenAt) => {
      const { producer } = await begin(name);
      await produce(topic, index, encodeBatch(["late"], producer, writtenAt), name);
    },
    abort: async (name) => {
      const { id, epoch } = producers.get(name) ?? noProducer;
      const coordinator = await findCoordinator(name);
      const body = { transactionalId: name, producerId: id, producerEpoch: epoch, committed: false };
      await retryUntilOk(
        () => ask(coordinator, "EndTxn", body, 3),
        (answer) => answer,
      );
    },
    write: (topic, index, count, text = "paid") =>
      produce(topic, index, encodeBatch(Array(count).fill(text), noProducer, Date.now()), null),
  };
}
