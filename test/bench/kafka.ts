import { sentence } from "../../contract/sentence";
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
import { heapMiB, measure, median } from "./measure";

const brokerCount = 60;
const topicCount = 800;
const partitionsPerTopic = 50;
const copies = 3;
const partitionBytes = 2 ** 30;

type Members = readonly MemberReadings<typeof kafkaSettings, KafkaProbes>[];

/** What a cluster of 40,000 partitions costs: to read its answers, to judge them, and to plan moves. Its last broker has just come and is empty. */
export async function benchKafka(times: number): Promise<void> {
  await kafka.open(async (opened) => {
    const engine = opened as unknown as Engine<typeof kafkaSettings, KafkaProbes, KafkaSnapshot>;
    const cluster = { clusterId: "bench", name: "bench", engine: "kafka", nodes: [], members: [], addedAt: 0 };
    const answers = answersOf();
    const beforeMiB = await heapMiB();
    const timed = (name: string, work: () => unknown) => measure(name, times, () => Promise.resolve(work()));
    let members: Members = [];
    const read = await timed(
      "to read what all of them answer, from the bytes of the partitions on",
      () => (members = membersOf(engine, answers)),
    );
    const heldMiB = (await heapMiB()) - beforeMiB;
    const judged = await timed("to judge it", () =>
      hostEngine.open((host) =>
        assess({
          ...{ cluster, engine, members, host, hosts: [], transports: new Map(), evidence: [], previous: null },
          ...{ cycle: 1, takenAt: 0, tookMs: 0, staleAfter: () => 0 },
        }),
      ),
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
    for (const { name, wallMs, cpuMs } of [read, judged, ...plans])
      console.log(`  ${median(wallMs).toFixed(0)} ms, client CPU ${median(cpuMs ?? []).toFixed(0)} ms, ${name}`);
    console.log(`  ${heldMiB.toFixed(0)} MiB are held of what was read`);
  });
}

interface Answers {
  /** The answer of a server to one of its probes; null for what it is not asked. */
  of(server: number, probe: string): string | null;
}

const controllers = [101, 102, 103];
const brokers = Array.from({ length: brokerCount }, (_, at) => at + 1);

function membersOf(
  { settings, probes }: Engine<typeof kafkaSettings, KafkaProbes, KafkaSnapshot>,
  answers: Answers,
): Members {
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
        ...{ id: `${member}/${name}`, node: member, ask: name, outcome, takenAt: 0, tookMs: 0 },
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

/** Topics whose partitions lie on all brokers but the last, in three racks, each with its leader leading. */
function answersOf(): Answers {
  const topics = Array.from({ length: topicCount }, (_, topic) => ({
    name: `topic-${topic}`,
    partitions: Array.from({ length: partitionsPerTopic }, (_one, partitionIndex) => {
      const first = topic * 7 + partitionIndex;
      const replicas = Array.from({ length: copies }, (_copy, at) => ((first + at) % (brokerCount - 1)) + 1);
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
  // Each broker tells of them in an order of its own.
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
    groups: { ...told, groups: [] },
    committed: { groups: [] },
    ends: { topics: [] },
    assigned: { groups: [] },
    assignedByBroker: { groups: [] },
  };
  const texts = new Map(Object.entries(shared).map(([name, answer]) => [name, JSON.stringify(answer)]));
  const directories = new Map(
    brokers.map((id) => [id, JSON.stringify({ ...told, results: [directoryOf(topics, id)] })]),
  );
  const leads = JSON.stringify({ ...told, nodes: [], topics: [{ partitions: [quorum] }] });
  return {
    of: (server, probe) => {
      if (probe === "layout") return server <= brokerCount ? layoutOf(server) : null;
      if (probe === "directories") return directories.get(server) ?? null;
      if (probe === "quorum") return server === 101 ? leads : null;
      return probe === "served" || server <= brokerCount ? (texts.get(probe) ?? null) : null;
    },
  };
}

type Topics = readonly {
  readonly name: string;
  readonly partitions: readonly { readonly partitionIndex: number; readonly replicaNodes: readonly number[] }[];
}[];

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
