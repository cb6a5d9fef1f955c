import type { Assessment } from "../../contract/model/assessment";
import { createMessage } from "../../contract/i18n/message";
import { assessPoll } from "../../main/monitor/assess/assess";
import { buildProblemsAlone } from "../../main/monitor/problems/build";
import type { Engine } from "../../main/engines/api/engine";
import type { MemberProbeResults } from "../../main/engines/api/member";
import type { RecoveryAction } from "../../main/engines/api/recovery";
import { kafka } from "../../main/engines/kafka";
import { metadataResponseFields } from "../../main/engines/kafka/reading/parsers";
import type { KafkaProbes } from "../../main/engines/kafka/reading/probes";
import { drainBroker, rebalancePartitions } from "../../main/engines/kafka/recovery/move-partitions";
import type { kafkaSettings, KafkaMemberConfig } from "../../main/engines/kafka/settings";
import type { KafkaSnapshot } from "../../main/engines/kafka/snapshot";
import { hostMonitoringEngine } from "../../main/engines/registry";
import { buildMemberConfig } from "../../main/fleet/inventory/gather";
import { parseProbeResponse } from "../../main/remote/probe/run-probes";
import { decodeResponseToJson } from "../../main/remote/probe/wire/kafka/codec";
import { encodeMetadataResponse, metadataVersion } from "./kafka-frames";
import { measureHeapMiB, measure, computeMedian } from "./measure";
import "../setup/all-engines";

/** The recorded cluster that the generated one replaces in the gallery. */
const displayedClusterId = "kafka/healthy";
const brokerCount = 60;
const topicCount = 800;
const partitionsPerTopic = 50;
const groupCount = 400;
const replicationFactor = 3;
const partitionBytes = 2 ** 30;

type Members = readonly MemberProbeResults<typeof kafkaSettings, KafkaProbes>[];

type Kafka = Engine<typeof kafkaSettings, KafkaProbes, KafkaSnapshot>;

/**
 * Measures, for a cluster of 40,000 partitions, the cost of parsing responses, assessing the cluster and planning
 * reassignments. Consumer groups read half of the topics. Reassignments are planned for a cluster whose
 * last broker is new and empty.
 */
export async function benchKafka(times: number): Promise<void> {
  await kafka.open(async (opened) => {
    const engine = opened as unknown as Kafka;
    const measureWork = (name: string, work: () => unknown) => measure(name, times, () => Promise.resolve(work()));
    const answers = buildResponses(brokerCount);
    const beforeMiB = await measureHeapMiB();
    const read = await measureWork("to decode and parse the responses of all servers", () =>
      buildMembers(engine, answers),
    );
    let members = buildTwoObservations(engine, answers);
    const heldMiB = (await measureHeapMiB()) - beforeMiB;
    const assessmentCost = await measureWork("to assess the cluster", () => assessCluster(engine, members));
    members = buildTwoObservations(engine, buildResponses(brokerCount - 1));
    const uneven = await measureWork("to assess the cluster and plan moves to an empty broker", () =>
      assessCluster(engine, members),
    );
    const snapshot = engine.reading.snapshot(members);
    const measurePlan = (name: string, { plan }: RecoveryAction<KafkaSnapshot>, target: string) =>
      measureWork(name, () => {
        if (plan(snapshot, target).steps.length === 0) throw new Error(`nothing is planned ${name}`);
      });
    const plans = [
      await measurePlan("to plan how partitions are spread evenly", rebalancePartitions, "all"),
      await measurePlan("to plan draining a broker", drainBroker, "k1"),
    ];
    console.log(
      `\nKafka, ${topicCount * partitionsPerTopic} partitions on ${brokerCount} brokers, medians of ${times}:`,
    );
    for (const { name, wallMs, cpuMs } of [read, assessmentCost, uneven, ...plans])
      console.log(
        `  ${computeMedian(wallMs).toFixed(0)} ms, client CPU ${computeMedian(cpuMs ?? []).toFixed(0)} ms, ${name}`,
      );
    console.log(`  ${heldMiB.toFixed(0)} MiB of heap hold the results of this poll and the previous one`);
  });
}

/** Assesses the generated cluster, with its last broker empty, for the benchmark of the window. */
export function assessLargeKafka(): Assessment {
  return kafka.open((opened) => {
    const engine = opened as unknown as Kafka;
    return assessCluster(engine, buildTwoObservations(engine, buildResponses(brokerCount - 1)));
  });
}

function buildTwoObservations(engine: Kafka, answers: ProbeResponses): Members {
  const before = buildMembers(engine, answers, -60_000);
  return buildMembers(engine, answers).map((one, at) => ({ ...one, previous: before[at]?.readings ?? one.readings }));
}

function assessCluster(engine: Kafka, members: Members): Assessment {
  const cluster = { clusterId: displayedClusterId, name: "bench", engine: "kafka", nodes: [], members: [], addedAt: 0 };
  return hostMonitoringEngine.open((host) =>
    buildProblemsAlone(
      assessPoll({
        ...{ cluster, engine, members, host, hosts: [], transports: new Map(), evidence: [], previous: null },
        ...{ cycle: 1, takenAt: Date.now(), tookMs: 0, staleAfter: () => Date.now() + 600_000 },
      }),
    ),
  );
}

interface ProbeResponses {
  /** Returns a server's response to a probe, or null if the probe does not apply to that server. */
  of(server: number, probe: string): string | null;
}

const controllers = [101, 102, 103];
const brokers = Array.from({ length: brokerCount }, (_, at) => at + 1);

function buildMembers({ settings, probes }: Kafka, answers: ProbeResponses, takenAt = 0): Members {
  return [...brokers, ...controllers].map((nodeId) => {
    const isBroker = nodeId <= brokerCount;
    const member = `${isBroker ? "k" : "q"}${nodeId}`;
    const memberConfig: KafkaMemberConfig = buildMemberConfig(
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
    const readings = Object.entries(probes(memberConfig)).map(([name, probe]) => {
      const raw = answers.of(nodeId, name);
      const evidence = (outcome: "value" | "not-there" | "failed") => ({
        ...{ id: `${member}/${name}`, node: member, ask: name, outcome, takenAt, tookMs: 0 },
        rawBytes: raw?.length ?? 0,
      });
      const missingReading = {
        kind: "not-there",
        reason: createMessage("probe/not-told"),
        evidence: evidence("not-there"),
      } as const;
      return [name, raw === null ? missingReading : parseProbeResponse(probe, raw, evidence)] as const;
    });
    const reachability = { state: "reachable", roundTripMs: 1, certifiedUntil: null } as const;
    return { memberConfig, reachability, readings: Object.fromEntries(readings) as Members[number]["readings"] };
  });
}

/**
 * Builds probe responses for topics spread over `holding` brokers in three racks, with every partition led by its
 * preferred leader.
 */
function buildResponses(usedBrokerCount: number): ProbeResponses {
  const topics = Array.from({ length: topicCount }, (_, topic) => ({
    name: `topic-${topic}`,
    partitions: Array.from({ length: partitionsPerTopic }, (_one, partitionIndex) => {
      const first = topic * 7 + partitionIndex;
      const replicas = Array.from({ length: replicationFactor }, (_copy, at) => ((first + at) % usedBrokerCount) + 1);
      return { partitionIndex, leaderId: replicas[0] ?? 0, replicaNodes: replicas, isrNodes: replicas };
    }),
  }));
  const success = { errorCode: 0 };
  const settings = [
    ["min.insync.replicas", "2"],
    ["leader.replication.throttled.replicas", ""],
    ["follower.replication.throttled.replicas", ""],
  ].map(([name, value]) => ({ name, value, configSource: 5 }));
  const buildCaughtUpReplica = (replicaId: number) => ({ replicaId, lastCaughtUpTimestamp: 1_000 });
  const quorum = {
    ...success,
    leaderId: 101,
    leaderEpoch: 7,
    currentVoters: controllers.map(buildCaughtUpReplica),
    observers: brokers.map(buildCaughtUpReplica),
  };
  const racked = brokers.map((nodeId) => ({ nodeId, host: `k${nodeId}`, rack: `rack-${nodeId % 3}` }));
  // Each broker lists the topics in a different order.
  const frames = Array.from({ length: 6 }, (_, at) =>
    encodeMetadataResponse(racked, [...topics.slice(at * 100), ...topics.slice(0, at * 100)]),
  );
  const buildLayoutResponse = (server: number): string =>
    decodeResponseToJson(
      "Metadata",
      metadataVersion,
      frames[server % frames.length] ?? Buffer.alloc(0),
      metadataResponseFields,
    );
  const shared: Readonly<Record<string, unknown>> = {
    served: { ...success, clusterId: "bench", endpointType: 1, controllerId: 1 },
    moving: { ...success, topics: [] },
    configs: {
      results: topics.map(({ name }) => ({ ...success, resourceType: 2, resourceName: name, configs: settings })),
    },
    rates: { results: [{ ...success, resourceType: 4, resourceName: "1", configs: [] }] },
    assigned: { groups: [] },
  };
  const texts = new Map(Object.entries(shared).map(([name, answer]) => [name, JSON.stringify(answer)]));
  const own = new Map(brokers.map((id) => [id, buildBrokerResponses(topics, id)]));
  const leads = JSON.stringify({ ...success, nodes: [], topics: [{ partitions: [quorum] }] });
  return {
    of: (server, probe) => {
      if (probe === "layout") return server <= brokerCount ? buildLayoutResponse(server) : null;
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
function buildBrokerResponses(topics: Topics, broker: number): ReadonlyMap<string, string> {
  const errorCode = 0;
  const groupTopics = topics.filter((_topic, at) => at < groupCount && (at % brokerCount) + 1 === broker);
  const groups = (getFields: (topic: Topics[number]) => object) => ({
    errorCode,
    groups: groupTopics.map((topic) => ({ errorCode, groupId: `readers-of-${topic.name}`, ...getFields(topic) })),
  });
  const offsets = ({ name, partitions }: Topics[number], offset: object) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => ({ errorCode, partitionIndex, ...offset })),
  });
  const led = topics
    .map(({ name, partitions }) => ({ name, partitions: partitions.filter((one) => one.replicaNodes[0] === broker) }))
    .filter(({ partitions }) => partitions.length > 0);
  const answers = {
    directories: { errorCode, results: [buildLogDirectory(topics, broker)] },
    ends: { topics: led.map((topic) => offsets(topic, { offset: 1_000_000 })) },
    groups: groups(() => ({ groupState: "Stable" })),
    committed: groups((topic) => ({ topics: [offsets(topic, { committedOffset: 1_000_000 })] })),
    assignedByBroker: groups(({ name: topicName, partitions }) => ({
      members: [
        {
          memberId: topicName,
          memberEpoch: 1,
          assignment: { topicPartitions: [{ topicName, partitions: partitions.map((one) => one.partitionIndex) }] },
        },
      ],
    })),
  };
  return new Map(Object.entries(answers).map(([probe, answer]) => [probe, JSON.stringify(answer)]));
}

function buildLogDirectory(topics: Topics, broker: number) {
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
