import type { Assessment } from "../../contract/model/assessment";
import { sentence } from "../../contract/i18n/message";
import { assess } from "../../main/assess/assess";
import type { Engine, MemberReadings, RecoveryAction } from "../../main/engine/engine";
import { kafka } from "../../main/engine/kafka";
import { wantedOfLayout } from "../../main/engine/kafka/answers";
import type { KafkaProbes } from "../../main/engine/kafka/probes";
import { emptyBroker, spreadPartitions } from "../../main/engine/kafka/recovery/move-partitions";
import type { kafkaSettings, KafkaSite } from "../../main/engine/kafka/settings";
import type { KafkaSnapshot } from "../../main/engine/kafka/snapshot";
import { hostEngine } from "../../main/engine/registry";
import { siteOf } from "../../main/monitor/gather";
import { readingOf } from "../../main/probe/run-probes";
import { tellResponse } from "../../main/probe/wire/kafka/codec";
import { metadataFrame, metadataVersion } from "./kafka-frames";
import { benchKafkaView, shownAs } from "./kafka-view";
import { heapMiB, measure, median } from "./measure";

const brokerCount = 60;
const topicCount = 800;
const partitionsPerTopic = 50;
const groupCount = 400;
const copies = 3;
const partitionBytes = 2 ** 30;

type Members = readonly MemberReadings<typeof kafkaSettings, KafkaProbes>[];

type Kafka = Engine<typeof kafkaSettings, KafkaProbes, KafkaSnapshot>;

/**
 * Measures, for a cluster of 40,000 partitions, the cost of parsing responses, assessing the cluster, planning
 * reassignments and rendering. Consumer groups read half of the topics. Reassignments are planned for a cluster whose
 * last broker is new and empty.
 */
export async function benchKafka(times: number): Promise<void> {
  await kafka.open(async (opened) => {
    const engine = opened as unknown as Kafka;
    const timed = (name: string, work: () => unknown) => measure(name, times, () => Promise.resolve(work()));
    const answers = answersOf(brokerCount);
    const beforeMiB = await heapMiB();
    const read = await timed("to read what all of them answer, from the bytes of the partitions on", () =>
      membersOf(engine, answers),
    );
    let members = twoLooks(engine, answers);
    const heldMiB = (await heapMiB()) - beforeMiB;
    const judged = await timed("to judge it", () => assessed(engine, members));
    members = twoLooks(engine, answersOf(brokerCount - 1));
    const uneven = await timed("to judge it with the plan that brings an empty broker in", () =>
      assessed(engine, members),
    );
    const snapshot = engine.snapshot(members);
    const planned = (name: string, { plan }: RecoveryAction<KafkaSnapshot>, target: string) =>
      timed(name, () => {
        if (plan(snapshot, target).steps.length === 0) throw new Error(`nothing is planned ${name}`);
      });
    const plans = [
      await planned("to plan how partitions are spread evenly", spreadPartitions, "all"),
      await planned("to plan how a broker is emptied", emptyBroker, "k1"),
    ];
    console.log(
      `\nKafka, ${topicCount * partitionsPerTopic} partitions on ${brokerCount} brokers, medians of ${times}:`,
    );
    for (const { name, wallMs, cpuMs } of [read, judged, uneven, ...plans])
      console.log(`  ${median(wallMs).toFixed(0)} ms, client CPU ${median(cpuMs ?? []).toFixed(0)} ms, ${name}`);
    console.log(`  ${heldMiB.toFixed(0)} MiB are held of what was read, now and at the look before`);
    await benchKafkaView(assessed(engine, members));
  });
}

function twoLooks(engine: Kafka, answers: Answers): Members {
  const before = membersOf(engine, answers, -60_000);
  return membersOf(engine, answers).map((one, at) => ({ ...one, previous: before[at]?.readings ?? one.readings }));
}

function assessed(engine: Kafka, members: Members): Assessment {
  const cluster = { clusterId: shownAs, name: "bench", engine: "kafka", nodes: [], members: [], addedAt: 0 };
  return hostEngine.open((host) =>
    assess({
      ...{ cluster, engine, members, host, hosts: [], transports: new Map(), evidence: [], previous: null },
      ...{ cycle: 1, takenAt: Date.now(), tookMs: 0, staleAfter: () => Date.now() + 600_000 },
    }),
  );
}

interface Answers {
  /** Returns a server's response to a probe, or null if the probe does not apply to that server. */
  of(server: number, probe: string): string | null;
}

const controllers = [101, 102, 103];
const brokers = Array.from({ length: brokerCount }, (_, at) => at + 1);

function membersOf({ settings, probes }: Kafka, answers: Answers, takenAt = 0): Members {
  return [...brokers, ...controllers].map((nodeId) => {
    const isBroker = nodeId <= brokerCount;
    const member = `${isBroker ? "k" : "q"}${nodeId}`;
    const site: KafkaSite = siteOf(
      { settings },
      {
        member,
        node: member,
        settings: {
          nodeId,
          isBroker,
          dataDirectory: "/var/lib/kafka",
          controllerPort: isBroker ? 0 : 9093,
          control: "systemd:kafka.service",
        },
      },
    );
    const readings = Object.entries(probes(site)).map(([name, probe]) => {
      const raw = answers.of(nodeId, name);
      const evidence = (outcome: "value" | "not-there" | "failed") => ({
        ...{ id: `${member}/${name}`, node: member, ask: name, outcome, takenAt, tookMs: 0 },
        rawBytes: raw?.length ?? 0,
      });
      const untold = {
        kind: "not-there",
        reason: sentence("probe/not-told"),
        evidence: evidence("not-there"),
      } as const;
      return [name, raw === null ? untold : readingOf(probe, raw, evidence)] as const;
    });
    const reachability = { state: "reachable", roundTripMs: 1, certifiedUntil: null } as const;
    return { site, reachability, readings: Object.fromEntries(readings) as Members[number]["readings"] };
  });
}

/**
 * Builds probe responses for topics spread over `holding` brokers in three racks, with every partition led by its
 * preferred leader.
 */
function answersOf(holding: number): Answers {
  const topics = Array.from({ length: topicCount }, (_, topic) => ({
    name: `topic-${topic}`,
    partitions: Array.from({ length: partitionsPerTopic }, (_one, partitionIndex) => {
      const first = topic * 7 + partitionIndex;
      const replicas = Array.from({ length: copies }, (_copy, at) => ((first + at) % holding) + 1);
      return { partitionIndex, leaderId: replicas[0] ?? 0, replicaNodes: replicas, isrNodes: replicas };
    }),
  }));
  const told = { errorCode: 0 };
  const settings = [
    ["min.insync.replicas", "2"],
    ["leader.replication.throttled.replicas", ""],
    ["follower.replication.throttled.replicas", ""],
  ].map(([name, value]) => ({ name, value, configSource: 5 }));
  const caughtUp = (replicaId: number) => ({ replicaId, lastCaughtUpTimestamp: 1_000 });
  const quorum = {
    ...told,
    leaderId: 101,
    leaderEpoch: 7,
    currentVoters: controllers.map(caughtUp),
    observers: brokers.map(caughtUp),
  };
  const racked = brokers.map((nodeId) => ({ nodeId, host: `k${nodeId}`, rack: `rack-${nodeId % 3}` }));
  // Each broker lists the topics in a different order.
  const frames = Array.from({ length: 6 }, (_, at) =>
    metadataFrame(racked, [...topics.slice(at * 100), ...topics.slice(0, at * 100)]),
  );
  const layoutOf = (server: number): string =>
    tellResponse("Metadata", metadataVersion, frames[server % frames.length] ?? Buffer.alloc(0), wantedOfLayout);
  const shared: Readonly<Record<string, unknown>> = {
    served: { ...told, clusterId: "bench", endpointType: 1, controllerId: 1 },
    moving: { ...told, topics: [] },
    configs: {
      results: topics.map(({ name }) => ({ ...told, resourceType: 2, resourceName: name, configs: settings })),
    },
    rates: { results: [{ ...told, resourceType: 4, resourceName: "1", configs: [] }] },
    assigned: { groups: [] },
  };
  const texts = new Map(Object.entries(shared).map(([name, answer]) => [name, JSON.stringify(answer)]));
  const own = new Map(brokers.map((id) => [id, ownAnswersOf(topics, id)]));
  const leads = JSON.stringify({ ...told, nodes: [], topics: [{ partitions: [quorum] }] });
  return {
    of: (server, probe) => {
      if (probe === "layout") return server <= brokerCount ? layoutOf(server) : null;
      if (probe === "quorum") return server === 101 ? leads : null;
      return probe === "served" || server <= brokerCount
        ? (texts.get(probe) ?? own.get(server)?.get(probe) ?? null)
        : null;
    },
  };
}

type Topics = readonly {
  readonly name: string;
  readonly partitions: readonly { readonly partitionIndex: number; readonly replicaNodes: readonly number[] }[];
}[];

/**
 * Builds the responses specific to one broker, keyed by probe: its log directory, the end offsets of the partitions it
 * leads, and the consumer groups it coordinates. Each group reads one topic.
 */
function ownAnswersOf(topics: Topics, broker: number): ReadonlyMap<string, string> {
  const errorCode = 0;
  const kept = topics.filter((_topic, at) => at < groupCount && (at % brokerCount) + 1 === broker);
  const groups = (tell: (topic: Topics[number]) => object) => ({
    errorCode,
    groups: kept.map((topic) => ({ errorCode, groupId: `readers-of-${topic.name}`, ...tell(topic) })),
  });
  const offsets = ({ name, partitions }: Topics[number], offset: object) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => ({ errorCode, partitionIndex, ...offset })),
  });
  const led = topics
    .map(({ name, partitions }) => ({ name, partitions: partitions.filter((one) => one.replicaNodes[0] === broker) }))
    .filter(({ partitions }) => partitions.length > 0);
  const answers = {
    directories: { errorCode, results: [directoryOf(topics, broker)] },
    ends: { topics: led.map((topic) => offsets(topic, { offset: 1_000_000 })) },
    groups: groups(() => ({ groupState: "Stable" })),
    committed: groups((topic) => ({ topics: [offsets(topic, { committedOffset: 1_000_000 })] })),
    assignedByBroker: groups(({ name: topicName, partitions }) => ({
      members: [
        { assignment: { topicPartitions: [{ topicName, partitions: partitions.map((one) => one.partitionIndex) }] } },
      ],
    })),
  };
  return new Map(Object.entries(answers).map(([probe, answer]) => [probe, JSON.stringify(answer)]));
}

function directoryOf(topics: Topics, broker: number) {
  const held = topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions
      .filter(({ replicaNodes }) => replicaNodes.includes(broker))
      .map(({ partitionIndex }) => ({ partitionIndex, partitionSize: partitionBytes })),
  }));
  const [totalBytes, usableBytes] = [2 ** 43, 2 ** 42];
  return {
    errorCode: 0,
    logDir: "/var/lib/kafka",
    topics: held.filter((one) => one.partitions.length > 0),
    totalBytes,
    usableBytes,
  };
}
