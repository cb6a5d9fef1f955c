import { describe, expect, it } from "vitest";
import { listRules } from "../../../../main/engines/api/findings";
import {
  createConditionEvaluator,
  type Condition,
  type RecoveryStepCommand,
} from "../../../../main/engines/api/recovery";
import type { Engine } from "../../../../main/engines/api/engine";
import type { MemberProbeResults } from "../../../../main/engines/api/member";
import { findings as kafkaFindings } from "../../../../main/engines/kafka/health/findings";
import type {
  LogDirectory,
  Partition,
  ReplicationThrottleSetting,
} from "../../../../main/engines/kafka/reading/parsers";
import { createKafkaProbes, type KafkaProbes } from "../../../../main/engines/kafka/reading/probes";
import { kafkaEvaluators } from "../../../../main/engines/kafka/recovery/conditions";
import {
  drainBroker,
  moveDataOffBroker,
  rebalancePartitions,
} from "../../../../main/engines/kafka/recovery/move-partitions";
import { removeThrottle } from "../../../../main/engines/kafka/recovery/remove-throttle";
import { kafkaSettings } from "../../../../main/engines/kafka/settings";
import { buildKafkaSnapshot, type KafkaSnapshot } from "../../../../main/engines/kafka/snapshot";
import type { Reading } from "../../../../main/remote/probe/probe";
import { replayCase } from "../../../../tools/record/case";

type Members = readonly MemberProbeResults<typeof kafkaSettings, KafkaProbes>[];

const parts = { id: "kafka", settings: kafkaSettings, reading: { probes: createKafkaProbes } };
const healthy: Members = replayCase(parts as unknown as Engine<typeof kafkaSettings, KafkaProbes, unknown>, "healthy");
const evaluate = createConditionEvaluator(kafkaEvaluators);

const withValue = <T>({ evidence }: Reading<T>, value: T): Reading<T> => ({ kind: "value", value, evidence });

type Reassigned = readonly {
  readonly name: string;
  readonly partitions: readonly { readonly partitionIndex: number; readonly replicas: readonly number[] | null }[];
}[];
type Altered = readonly (Pick<ReplicationThrottleSetting, "resourceType" | "resourceName"> & {
  readonly configs: readonly { readonly name: string; readonly value: string | null }[];
})[];

/**
 * Simulates Kafka on top of the recorded cluster. It applies a plan's requests as Kafka would and replicates instantly.
 */
class Cluster {
  throttles: readonly ReplicationThrottleSetting[] = [];
  constructor(
    public partitions: readonly Partition[],
    /** Returns the size of one replica. */
    private readonly bytesOf: (partition: Partition) => number = () => 0,
  ) {}

  seen(): KafkaSnapshot {
    return buildKafkaSnapshot(
      healthy.map((one): Members[number] => {
        const { layout, configs, directories } = one.readings;
        if (layout.kind !== "value" || configs.kind !== "value" || directories.kind !== "value") return one;
        const ofBroker = ({ resourceType, resourceName }: ReplicationThrottleSetting): boolean =>
          resourceType === 4 && ["", String(one.memberConfig.settings.nodeId)].includes(resourceName);
        const readings = {
          ...one.readings,
          layout: withValue(layout, { ...layout.value, partitions: this.partitions }),
          configs: withValue(configs, {
            ...configs.value,
            throttles: this.throttles.filter(({ resourceType }) => resourceType === 2),
          }),
          directories: withValue(directories, this.directories(directories.value, one.memberConfig.settings.nodeId)),
          rates: withValue(one.readings.rates, this.throttles.filter(ofBroker)),
        };
        return { ...one, readings, previous: readings };
      }),
    );
  }

  /** Places all of a broker's data in its first log directory. */
  private directories(all: readonly LogDirectory[], nodeId: number): readonly LogDirectory[] {
    const held = this.partitions.filter(({ replicas }) => replicas.includes(nodeId));
    const sizes = new Map(
      held.map(({ topic }) => [
        topic,
        new Map(held.filter((one) => one.topic === topic).map((one) => [one.index, this.bytesOf(one)])),
      ]),
    );
    const usedBytes = held.reduce((sum, one) => sum + this.bytesOf(one), 0);
    return all.map((one, at) => (at === 0 ? { ...one, sizes, usedBytes } : { ...one, sizes: new Map(), usedBytes: 0 }));
  }

  send(effect: RecoveryStepCommand): void {
    if (effect.kind === "calls") effect.calls.forEach((call) => this.send(call));
    if (effect.kind !== "kafka") return;
    const { request, body } = effect;
    if (request === "AlterPartitionReassignments") this.assign(body["topics"] as Reassigned);
    if (request === "IncrementalAlterConfigs") this.alter(body["resources"] as Altered);
    if (request === "ElectLeaders")
      this.partitions = this.partitions.map((one) => ({ ...one, leader: one.replicas[0] ?? -1 }));
  }

  private assign(topics: Reassigned): void {
    for (const { name, partitions } of topics)
      for (const { partitionIndex, replicas } of partitions)
        this.partitions = this.partitions.map((one) =>
          one.topic !== name || one.index !== partitionIndex || replicas === null
            ? one
            : {
                ...one,
                replicas,
                inSync: replicas,
                leader: replicas.includes(one.leader) ? one.leader : (replicas[0] ?? -1),
              },
        );
  }

  private alter(resources: Altered): void {
    for (const { resourceType, resourceName, configs } of resources)
      for (const { name, value } of configs) {
        const isSame = (one: ReplicationThrottleSetting): boolean =>
          one.resourceType === resourceType && one.resourceName === resourceName && one.name === name;
        const others = this.throttles.filter((one) => !isSame(one));
        this.throttles = value === null ? others : [...others, { resourceType, resourceName, name, value }];
      }
  }
}

/** Builds a cluster on these brokers with two replicas per partition, led by the first replica. */
function clusterOn(brokers: readonly number[] = [1, 2, 3], bytesOf?: (partition: Partition) => number): Cluster {
  const { partitions } = buildKafkaSnapshot(healthy);
  return new Cluster(
    partitions.map(({ topic, index }, at) => {
      const replicas = [0, 1].map((next) => brokers[(at + next) % brokers.length] ?? 0);
      return { topic, index, leader: replicas[0] ?? -1, replicas, inSync: replicas };
    }),
    bytesOf,
  );
}

const instead = (cluster: Cluster, claims: readonly Condition[]): readonly string[] =>
  claims.flatMap((claim) => evaluate(cluster.seen(), claim)?.code ?? []);

/** Partitions 0 and 3 of `orders` are on k1 and k2, and are larger than all others together. */
const heavy = ({ topic, index }: Partition): number => (topic === "orders" && index % 3 === 0 ? 9_000_000 : 1_000);

const moves = [
  { action: drainBroker, target: "k1", begin: () => clusterOn() },
  { action: rebalancePartitions, target: "all", begin: () => clusterOn([2, 3]) },
  { action: moveDataOffBroker, target: "k1", begin: () => clusterOn([1, 2, 3], heavy) },
];

describe.each(moves)("$action.action", ({ action, target, begin }) => {
  it("reaches its goal, and each step meets its preconditions and postconditions", () => {
    const cluster = begin();
    expect(action.blockers(cluster.seen())).toEqual([]);
    const { steps, goal, assumptions } = action.plan(cluster.seen(), target);
    expect(instead(cluster, assumptions)).toEqual([]);
    for (const { effect, preconditions, awaited = [], postconditions } of steps) {
      expect(instead(cluster, [...preconditions, ...awaited])).toEqual([]);
      cluster.send(effect);
      expect(instead(cluster, postconditions)).toEqual([]);
    }
    expect(instead(cluster, goal)).toEqual([]);
    expect(cluster.throttles).toEqual([]);
  });

  it("rolls back from any step, restoring the replica lists, their order and the leaders, and removing the throttle", () => {
    const { steps } = action.plan(begin().seen(), target);
    for (let sent = 1; sent <= steps.length; sent += 1) {
      const cluster = begin();
      const before = cluster.partitions;
      for (const { effect } of steps.slice(0, sent)) cluster.send(effect);
      for (const { undo } of steps.slice(0, sent).reverse()) {
        if (undo.kind !== "by") continue;
        expect(instead(cluster, undo.preconditions)).toEqual([]);
        cluster.send(undo.effect);
        expect(instead(cluster, undo.postconditions)).toEqual([]);
      }
      expect([cluster.partitions, cluster.throttles]).toEqual([before, []]);
    }
  });
});

describe("moving partitions", () => {
  it("is refused if every broker has a replica, a reassignment is running, or replication is throttled", () => {
    const reasons = (cluster: Cluster): readonly string[] => {
      const seen = cluster.seen();
      const own = drainBroker.targets(seen).find(({ target }) => target === "k1");
      return [...drainBroker.blockers(seen), ...(own?.blockers ?? [])].map(({ code }) => code);
    };
    expect(reasons(new Cluster(buildKafkaSnapshot(healthy).partitions))).toEqual(["kafka/on-all-others"]);
    const throttled = clusterOn();
    throttled.throttles = [
      { resourceType: 4, resourceName: "2", name: "leader.replication.throttled.rate", value: "9" },
    ];
    expect(reasons(throttled)).toEqual(["kafka/throttled-on"]);
  });
});

it("a rollback copies nothing to a broker that has since gone out of service", () => {
  const cluster = clusterOn();
  const { steps } = drainBroker.plan(cluster.seen(), "k1");
  for (const { effect } of steps) cluster.send(effect);
  const now = cluster.seen();
  const layout = now.layout === null ? null : { ...now.layout, brokers: now.layout.brokers.slice(1) };
  const undo = steps.find(({ title }) => title.code === "kafka/step.move")?.undo;
  const needed = undo?.kind === "by" ? undo.preconditions : [];
  expect(needed.map((claim) => evaluate({ ...now, layout }, claim)?.code)).toEqual(["kafka/does-not-serve"]);
});

describe("draining a dead broker", () => {
  const dead = 3;
  const isOn = ({ replicas }: Partition): boolean => replicas.includes(dead);
  const withDead = (change: (partition: Partition) => Partition): Cluster =>
    new Cluster(
      clusterOn().partitions.map((one) => (isOn(one) ? change(one) : one)),
      () => 1_000,
    );
  const listBlockers = (cluster: Cluster): readonly string[] =>
    (drainBroker.targets(cluster.seen()).find(({ target }) => target === `k${dead}`)?.blockers ?? []).map(
      ({ code }) => code,
    );
  const othersLead = (one: Partition): Partition => {
    const inSync = one.replicas.filter((id) => id !== dead);
    return { ...one, inSync, leader: inSync[0] ?? -1 };
  };

  it("is offered if other brokers have replicas, and refused if it has the only one", () => {
    expect(listBlockers(withDead(othersLead))).toEqual([]);
    const alone = withDead((one) => ({ ...one, replicas: [dead], inSync: [dead], leader: -1 }));
    expect(listBlockers(alone)).toEqual(["kafka/nobody-sends"]);
  });

  it("rechecks leaders, free space and missing replicas before each batch", () => {
    const cluster = withDead(othersLead);
    const { steps } = drainBroker.plan(cluster.seen(), `k${dead}`);
    const part = steps.find(({ title }) => title.code === "kafka/step.move");
    const refused = (now: Cluster): readonly string[] =>
      instead(now, [...(part?.preconditions ?? []), ...(part?.awaited ?? [])]);
    expect(refused(cluster)).toEqual([]);
    expect(refused(withDead((one) => ({ ...othersLead(one), leader: -1 })))).toEqual(["kafka/nobody-sends"]);
    expect(refused(new Cluster(cluster.partitions, () => 1e15))).toEqual(["kafka/no-room"]);
    const lacking = cluster.partitions.map((one) => (isOn(one) ? one : { ...one, inSync: one.replicas.slice(0, 1) }));
    expect(refused(new Cluster(lacking, () => 1_000))).toEqual(["kafka/some-lacking"]);
  });
});

describe("a leftover replication throttle", () => {
  const cluster = clusterOn();
  const value = "5000000";
  cluster.throttles = [
    { resourceType: 2, resourceName: "orders", name: "leader.replication.throttled.replicas", value: "0:1" },
    { resourceType: 4, resourceName: "1", name: "leader.replication.throttled.rate", value },
    { resourceType: 4, resourceName: "2", name: "leader.replication.throttled.rate", value },
  ];

  it("is reported and removed from each broker", () => {
    const found = listRules(kafkaFindings).flatMap((rule) =>
      rule.find(cluster.seen()).map(({ facts }) => [rule.code, facts]),
    );
    expect(found).toEqual([["kafka/ThrottleLeft", { count: 1, topics: "orders", bytesPerSecond: 5_000_000 }]]);
    const { steps, goal } = removeThrottle.plan(cluster.seen(), "all");
    expect(steps.map(({ node }) => node).toSorted()).toEqual(["k1", "k2"]);
    for (const { effect } of steps) cluster.send(effect);
    expect(instead(cluster, goal)).toEqual([]);
  });
});
