import { connect } from "node:net";
import { expect } from "vitest";
import type { Assessment } from "../../contract/model/assessment";
import { parseEndOffsets } from "../../main/engines/kafka/reading/group-parsers";
import type { KafkaMessageFields, KafkaRequestName } from "../../main/remote/probe/wire/kafka/codec";
import { openKafkaSession } from "../../main/remote/probe/wire/kafka/session";
import type { Lab } from "../../tools/lab/start-lab";
import { summarizeFindings } from "../../tools/lab/console";

export interface PartitionAssignment {
  readonly topic: string;
  readonly partition: number;
  readonly leader: number;
  readonly replicas: readonly number[];
}

/**
 * Creates a client that queries and changes a lab cluster without Evenkeel. Requests go to the broker `first` by
 * default.
 */
export function createKafkaAdmin(lab: () => Lab, first: string) {
  async function askOf(
    broker: string,
    request: KafkaRequestName,
    body: KafkaMessageFields,
  ): Promise<KafkaMessageFields> {
    const socket = connect({ host: lab().host(broker).address, port: 9092 });
    const session = await openKafkaSession(socket, { service: "Kafka", node: broker });
    return session.ask(request, body).finally(() => session.drop());
  }

  async function assignments(): Promise<readonly PartitionAssignment[]> {
    const { topics } = await askOf(first, "Metadata", { topics: null, allowAutoTopicCreation: false });
    return (topics as readonly KafkaMessageFields[])
      .flatMap(({ name, partitions }) =>
        (partitions as readonly KafkaMessageFields[]).map((one) => ({
          topic: String(name),
          partition: Number(one["partitionIndex"]),
          leader: Number(one["leaderId"]),
          replicas: one["replicaNodes"] as readonly number[],
        })),
      )
      .sort((one, other) => one.topic.localeCompare(other.topic) || one.partition - other.partition);
  }

  /** Creates a topic with one partition that accepts writes as long as it has a leader. */
  async function createTopic(
    name: string,
    brokerIds: readonly number[],
    settings: Readonly<Record<string, string>> = {},
  ): Promise<void> {
    const configs = Object.entries({ "min.insync.replicas": "1", ...settings }).map(([key, value]) => ({
      name: key,
      value,
    }));
    const topic = {
      name,
      numPartitions: -1,
      replicationFactor: -1,
      assignments: [{ partitionIndex: 0, brokerIds }],
      configs,
    };
    await askOf(first, "CreateTopics", { topics: [topic], timeoutMs: 10_000 });
    await expect.poll(assignments, { timeout: 30_000 }).toContainEqual(expect.objectContaining({ topic: name }));
  }

  async function endOf(broker: string, name: string): Promise<number> {
    const topics = [{ name, partitions: [{ partitionIndex: 0, timestamp: -1 }] }];
    const reported = await askOf(broker, "ListOffsets", { replicaId: -1, isolationLevel: 0, topics });
    return parseEndOffsets(JSON.stringify(reported)).get(`${name}-0`) ?? Number.NaN;
  }

  /** Runs one of Kafka's command-line tools and returns its output. */
  const said = (tool: string, words: string): Promise<string> =>
    lab().run(first, `/opt/kafka/bin/kafka-${tool}.sh --bootstrap-server ${first}:9092 ${words}`);

  /** Counts the partitions that `kafka-topics` lists with the given filter. */
  const listed = async (filter: string): Promise<number> =>
    [...(await said("topics", `--describe --${filter}-partitions`)).matchAll(/Partition: \d/g)].length;

  return { askOf, assignments, createTopic, endOf, said, listed };
}

export const getFindingParams = ({ findings }: Assessment, code: string) =>
  findings.find((one) => one.code === `kafka/${code}`)?.facts;

export const hasFindings =
  (...runTool: readonly string[]) =>
  (seen: Assessment): boolean =>
    runTool.every((one) => summarizeFindings(seen).includes(one));

/** Allows watch-level findings, because a restarted broker leads fewer partitions until a preferred leader election. */
export const hasOnlyWatchFindings = (seen: Assessment): boolean =>
  summarizeFindings(seen).every((one) => one.startsWith("watch "));

/** Returns the active controller, or an empty string if none is known. */
export const findActiveController = (seen: Assessment): string =>
  seen.members.find(({ role }) => role.state === "known" && String(role.value).endsWith("leader"))?.member ?? "";

export const countReplicasByBroker = (all: readonly PartitionAssignment[]): readonly number[] =>
  [1, 2, 3].map((id) => all.filter(({ replicas }) => replicas.includes(id)).length);
