import { connect } from "node:net";
import { setTimeout as pause } from "node:timers/promises";
import { formatPartitionName } from "../../main/engine/kafka/answers";
import type { KafkaFields, KafkaRequest } from "../../main/probe/wire/kafka/codec";
import { openKafkaSession } from "../../main/probe/wire/kafka/session";

/** Leaves transactions open, which no client library does: each call is one step, and nothing happens by itself. */
export interface KafkaProducer {
  /** Begins a transaction under that name and writes to the partition within it. */
  openTransaction(name: string, topic: string, index: number, writtenAt: number): Promise<void>;
  /** What a message does that comes late, after its transaction has ended: the partition opens it anew, and no coordinator hears of it. */
  leaveHanging(name: string, topic: string, index: number, writtenAt: number): Promise<void>;
  /** Ends what was opened under that name. */
  abort(name: string): Promise<void>;
  /** Messages outside of any transaction. */
  write(topic: string, index: number, count: number, text?: string): Promise<void>;
}

interface Producer {
  readonly id: number;
  readonly epoch: number;
}

const nobody: Producer = { id: -1, epoch: -1 };
const listOf = (fields: KafkaFields, name: string): readonly KafkaFields[] => fields[name] as readonly KafkaFields[];

/** `addressOf`: where a broker is reached, by its name. */
export function kafkaProducer(first: string, addressOf: (broker: string) => string): KafkaProducer {
  const producers = new Map<string, Producer>();

  async function ask(broker: string, request: KafkaRequest, body: KafkaFields, newest = Infinity): Promise<KafkaFields> {
    const socket = connect({ host: addressOf(broker), port: 9092 });
    const session = await openKafkaSession(socket, { service: "Kafka", node: broker });
    return session.ask(request, body, { newest }).finally(() => session.drop());
  }

  /** A coordinator that is being elected or loads its log says so, and ends that by itself. */
  async function settled(
    asked: () => Promise<KafkaFields>,
    partOf: (answer: KafkaFields) => KafkaFields | undefined,
  ): Promise<KafkaFields> {
    for (let attempt = 0; ; attempt += 1) {
      const part = partOf(await asked());
      if (part?.["errorCode"] === 0) return part;
      if (attempt === 100) throw new Error(JSON.stringify(part));
      await pause(200);
    }
  }

  const coordinatorOf = async (name: string): Promise<string> => {
    const wanted = { keyType: 1, coordinatorKeys: [name] };
    const found = await settled(
      () => ask(first, "FindCoordinator", wanted),
      (answer) => listOf(answer, "coordinators")[0],
    );
    return String(found["host"]);
  };

  async function begin(name: string): Promise<{ readonly producer: Producer; readonly coordinator: string }> {
    const coordinator = await coordinatorOf(name);
    const begun = await settled(
      () => ask(coordinator, "InitProducerId", { transactionalId: name, transactionTimeoutMs: 900_000 }),
      (answer) => answer,
    );
    const producer = { id: Number(begun["producerId"]), epoch: Number(begun["producerEpoch"]) };
    producers.set(name, producer);
    return { producer, coordinator };
  }

  async function leaderOf(topic: string, index: number): Promise<string> {
    const told = await ask(first, "Metadata", { topics: [{ name: topic }], allowAutoTopicCreation: false });
    const partition = listOf(listOf(told, "topics")[0] ?? {}, "partitions").find(
      (one) => one["partitionIndex"] === index,
    );
    const leader = listOf(told, "brokers").find(({ nodeId }) => nodeId === partition?.["leaderId"]);
    if (leader === undefined) throw new Error(`nobody leads ${formatPartitionName({ topic, index })}`);
    return String(leader["host"]);
  }

  async function produce(topic: string, index: number, records: Buffer, transactionalId: string | null): Promise<void> {
    const body = {
      transactionalId,
      acks: -1,
      timeoutMs: 10_000,
      topicData: [{ name: topic, partitionData: [{ index, records: records.toString("base64") }] }],
    };
    const leader = await leaderOf(topic, index);
    // From 12 on what is written joins its transaction by itself; up to 11 only what was added before is in it.
    await settled(
      () => ask(leader, "Produce", body, 11),
      (answer) => listOf(listOf(answer, "responses")[0] ?? {}, "partitionResponses")[0],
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
      // From 4 on it is for brokers among themselves.
      await settled(
        () => ask(coordinator, "AddPartitionsToTxn", added, 3),
        (answer) =>
          listOf(listOf(answer, "resultsByTopicV3AndBelow")[0] ?? {}, "resultsByPartition").map((one) => ({
            errorCode: one["partitionErrorCode"],
          }))[0],
      );
      await produce(topic, index, batchOf(["open"], producer, writtenAt), name);
    },
    leaveHanging: async (name, topic, index, writtenAt) => {
      const { producer } = await begin(name);
      await produce(topic, index, batchOf(["late"], producer, writtenAt), name);
    },
    abort: async (name) => {
      const { id, epoch } = producers.get(name) ?? nobody;
      const coordinator = await coordinatorOf(name);
      const body = { transactionalId: name, producerId: id, producerEpoch: epoch, committed: false };
      await settled(
        () => ask(coordinator, "EndTxn", body, 3),
        (answer) => answer,
      );
    },
    write: (topic, index, count, text = "paid") =>
      produce(topic, index, batchOf(Array(count).fill(text), nobody, Date.now()), null),
  };
}

/** Kafka's record batch, format 2. */
function batchOf(values: readonly string[], { id, epoch }: Producer, writtenAt: number): Buffer {
  const records = values.map((value, at) => {
    const text = Buffer.from(value);
    const body = Buffer.concat([
      Buffer.from([0]),
      varint(0),
      varint(at),
      varint(-1),
      varint(text.length),
      text,
      varint(0),
    ]);
    return Buffer.concat([varint(body.length), body]);
  });
  const isTransactional = id >= 0;
  const about = Buffer.alloc(40);
  about.writeInt16BE(isTransactional ? 16 : 0, 0);
  about.writeInt32BE(values.length - 1, 2);
  about.writeBigInt64BE(BigInt(writtenAt), 6);
  about.writeBigInt64BE(BigInt(writtenAt), 14);
  about.writeBigInt64BE(BigInt(id), 22);
  about.writeInt16BE(epoch, 30);
  about.writeInt32BE(isTransactional ? 0 : -1, 32);
  about.writeInt32BE(values.length, 36);
  const checked = Buffer.concat([about, ...records]);
  const head = Buffer.alloc(21);
  head.writeInt32BE(9 + checked.length, 8);
  head.writeInt32BE(-1, 12);
  head.writeInt8(2, 16);
  head.writeUInt32BE(crc32c(checked), 17);
  return Buffer.concat([head, checked]);
}

function varint(value: number): Buffer {
  const bytes: number[] = [];
  let rest = value < 0 ? -2 * value - 1 : 2 * value;
  for (; rest > 127; rest = Math.floor(rest / 128)) bytes.push((rest % 128) + 128);
  return Buffer.from([...bytes, rest]);
}

function crc32c(bytes: Buffer): number {
  let crc = 0xffffffff;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit += 1) crc = (crc >>> 1) ^ ((crc & 1) === 1 ? 0x82f63b78 : 0);
  }
  return (crc ^ 0xffffffff) >>> 0;
}
