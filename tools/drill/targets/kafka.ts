import { connect } from "node:net";
import type { KafkaMessageFields } from "../../../main/remote/probe/wire/kafka/codec";
import { openKafkaSession, type KafkaSession } from "../../../main/remote/probe/wire/kafka/session";
import { encodeBatch, noProducer } from "../../../main/remote/probe/parse/kafka-records";
import type { Lab } from "../../lab/start-lab";
import type { DrillClient, DrillTarget } from "../drill-target";

export const topic = "payments";
export const partitions = [0, 1, 2];
export const timeoutMs = 8_000;

const list = (fields: KafkaMessageFields | undefined, name: string) =>
  (fields?.[name] ?? []) as readonly KafkaMessageFields[];

/** Sends one request, and rejects if any part of the response has an error. */
export async function ask(host: string, ...request: Parameters<KafkaSession["ask"]>): Promise<KafkaMessageFields> {
  const socket = connect({ host, port: 9092, signal: AbortSignal.timeout(timeoutMs) });
  const session = await openKafkaSession(socket, { service: "Kafka", node: host });
  const response = await session.ask(...request).finally(() => session.drop());
  if (/"errorCode":(?!0)/.test(JSON.stringify(response))) throw new Error(JSON.stringify(response));
  return response;
}

async function readPartition(address: string, partition: number): Promise<ReadonlySet<number>> {
  const topics = [{ topic, partitions: [{ partition, fetchOffset: 0, partitionMaxBytes: 1 << 20 }] }];
  // Later versions name a topic by its ID.
  const response = await ask(address, "Fetch", { maxWaitMs: 0, minBytes: 0, topics }, { newest: 12 });
  const records = list(list(response, "responses")[0], "partitions")[0]?.["records"] as string;
  return new Set(
    Buffer.from(records, "base64")
      .toString("latin1")
      .match(/(?<=<row )\d+(?=>)/g)
      ?.map(Number),
  );
}

/** A row goes to every partition with acks=all, so that the client notices the loss of any. */
function connectToKafka(address: string, lab: Lab): Promise<DrillClient> {
  const findLeaders = async () => {
    const metadata = await ask(address, "Metadata", { topics: [{ name: topic }], allowAutoTopicCreation: false });
    const described = list(list(metadata, "topics")[0], "partitions");
    return partitions.map((index) => {
      const leaderId = Number(described.find((one) => one["partitionIndex"] === index)?.["leaderId"]);
      return lab.host(`m${leaderId}`).address;
    });
  };
  return Promise.resolve({
    close: () => undefined,
    write: async (id) => {
      const records = encodeBatch([`<row ${id}>`], noProducer, Date.now()).toString("base64");
      for (const [index, leader] of (await findLeaders()).entries()) {
        const topicData = [{ name: topic, partitionData: [{ index, records }] }];
        await ask(leader, "Produce", { transactionalId: null, acks: -1, timeoutMs, topicData }, { newest: 11 });
      }
      return true;
    },
    read: async () => {
      const leaders = await findLeaders();
      const [first = [], ...others] = await Promise.all(leaders.map(readPartition));
      const ids = new Set([...first].filter((id) => others.every((other) => other.has(id))));
      return { ids, isLeader: leaders[0] === address };
    },
  });
}

export const kafka: DrillTarget = {
  engine: "kafka",
  hosts: ["m1", "m2", "m3"],
  unit: "kafka",
  forwardsWrites: true,
  writeIntervalMs: 1_500,
  // The lab's recipe has created the topic.
  prepare: () => Promise.resolve(),
  connect: connectToKafka,
};
