import { setTimeout as pause } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { describe, expect, it } from "vitest";
import { kafka } from "../../main/engines/kafka";
import { throttledReplicaSettings, throttleRateSettings } from "../../main/engines/kafka/reading/parsers";
import { kafkaPassword } from "../../tools/lab/clusters/kafka";
import { startLab, checkLabRequirements, type Lab } from "../../tools/lab/start-lab";
import { shareCluster } from "./between-scenarios";
import {
  listAvailableTargets,
  runAllCleanups,
  openLabConsole,
  summarizeRun,
  summarizeFindings,
  type LabConsole,
} from "../../tools/lab/console";
import {
  hasFindings,
  hasOnlyWatchFindings,
  countReplicasByBroker,
  createKafkaAdmin,
  findActiveController,
  type PartitionAssignment,
} from "./kafka-admin";
import { createKafkaProducer } from "./kafka-producer";
import { createCaseRecorder } from "./record-case";
import { listStartedInParallel } from "./by-rack";
import { expectChangeAndUndo } from "./change-setting";
import { listOpenDrift } from "./verify/helpers";
import {
  buildDamageScript,
  getClusterId,
  listDifferingItems,
  listExceptions,
  verifyData,
} from "../../tools/lab/verification";

const why = checkLabRequirements("kafka");
const settingsFile = "/opt/kafka/config/server.properties";

describe.skipIf(why !== null)(`Maintenance of Kafka on the lab ${why ?? ""}`, () => {
  let lab: Lab;
  let console: LabConsole;
  const cleanUps: (() => Promise<unknown>)[] = [];

  shareCluster({
    start: async () => {
      lab = await startLab("kafka");
      console = openLabConsole(lab.sshConfigPath, kafkaPassword);
      return { lab, console };
    },
    heal: async () => {
      await runAllCleanups(cleanUps);
      if (console.hasCluster()) await console.until(hasOnlyWatchFindings, 120_000);
    },
  });

  const { askOf, assignments, createTopic, endOf, said } = createKafkaAdmin(() => lab, "k3");
  const recordCase = createCaseRecorder(kafka, "4.4.0", () => ({ lab, console }));

  it("live: kafka / A: finds a healthy cluster from another broker", async () => {
    await console.findAndKeep("k1", "kafka");
    expect((await console.until(hasOnlyWatchFindings)).members).toHaveLength(6);
  });

  it("live: kafka / rolling-restart: restarts each server once, the active controller last, with all partitions writable, even if stopped midway", async () => {
    const last = findActiveController(await console.until(hasOnlyWatchFindings));
    const runId = await console.begin("kafka/rolling-restart", "all");
    await expect.poll(async () => (await console.run(runId)).steps[0]?.state, { timeout: 60_000 }).toMatch(/sent|kept/);
    await console.ask("recovery:stop", { runId });
    expect((await console.ended(runId)).state).toBe("stopped");
    const pidOfFirst = () => lab.run("k1", "systemctl show -P MainPID kafka");
    const pid = await pidOfFirst();
    const run = await console.ended(await console.approve(await console.ask("recovery:plan-rest", { runId })));
    expect([run.rolling?.leftOut, await pidOfFirst()]).toEqual([["k1"], pid]);
    expect(summarizeRun(run)).toBe("done");
    expect(run.steps.map(({ step }) => step.node).slice(-3, -1)).toEqual([last, last]);
    expect(summarizeFindings(await console.until(hasOnlyWatchFindings))).toEqual([]);
  }, 900_000);

  /**
   * Builds assignments with two replicas per partition by default, round-robin over these brokers, led by the first replica. With
   * three replicas on three brokers, no replica could move.
   */
  async function buildAssignments(
    brokers: readonly [number, ...number[]],
    replicaCount = 2,
  ): Promise<readonly PartitionAssignment[]> {
    return (await assignments()).map((one, at) => {
      const replicas = Array.from(
        { length: replicaCount },
        (_, next) => brokers[(at + next) % brokers.length] ?? brokers[0],
      );
      return { ...one, leader: replicas[0] ?? 0, replicas };
    });
  }

  /** Moves all replicas to these brokers, regardless of the layout that earlier tests left. */
  async function assignReplicasTo(
    brokers: readonly [number, ...number[]],
    replicaCount?: number,
  ): Promise<readonly PartitionAssignment[]> {
    const wanted = await buildAssignments(brokers, replicaCount);
    const topics = [...new Set(wanted.map(({ topic }) => topic))].map((name) => ({
      name,
      partitions: wanted
        .filter(({ topic }) => topic === name)
        .map(({ partition, replicas }) => ({ partitionIndex: partition, replicas })),
    }));
    await askOf("k2", "AlterPartitionReassignments", { topics });
    await console.until(async () => {
      await askOf("k2", "ElectLeaders", { electionType: 0, topicPartitions: null });
      return isDeepStrictEqual(await assignments(), wanted);
    });
    return wanted;
  }

  /** Runs Kafka's reassignment tool with these assignments and returns its output. */
  async function reassign(all: readonly PartitionAssignment[], words: string): Promise<string> {
    const partitions = all.map(({ topic, partition, replicas }) => ({ topic, partition, replicas }));
    const file = "/tmp/assignments.json";
    await lab.run("k2", `cat >${file} <<'END'\n${JSON.stringify({ version: 1, partitions })}\nEND`);
    const tool = "/opt/kafka/bin/kafka-reassign-partitions.sh --bootstrap-server k2:9092";
    return lab.run("k2", `${tool} --reassignment-json-file ${file} ${words}`);
  }

  it("live: kafka / remove-throttle: reports and removes a throttle that Kafka's reassignment tool left behind", async () => {
    await reassign(await buildAssignments([1, 2, 3]), "--execute --throttle 5000000");
    cleanUps.push(() => Promise.all(["1", "2", "3"].map((id) => unthrottle(`k${id}`, id))));
    const seen = await console.until(hasFindings("watch kafka/ThrottleLeft"));
    const left = seen.findings.find(({ code }) => code === "kafka/ThrottleLeft");
    expect(left?.facts).toMatchObject({ bytesPerSecond: 5_000_000 });
    await recordCase("throttle-left", "Kafka's own tool moved partitions and was not run again to verify.", () =>
      pause(1_000),
    );
    expect(summarizeRun(await console.recover("kafka/remove-throttle", "all"))).toBe("done");
  });

  /** `resourceName` is the broker ID, or an empty string for the cluster-wide default. */
  async function unthrottle(broker: string, resourceName: string): Promise<void> {
    const gone = (names: readonly string[]) => names.map((name) => ({ name, configOperation: 1, value: null }));
    const topics = new Set((await assignments()).map(({ topic }) => topic));
    const resources = [
      { resourceType: 4, resourceName, configs: gone(throttleRateSettings) },
      ...[...topics].map((topic) => ({
        resourceType: 2,
        resourceName: topic,
        configs: gone(throttledReplicaSettings),
      })),
    ];
    await askOf(broker, "IncrementalAlterConfigs", { resources });
  }

  it("live: kafka / empty-broker: a rollback during reassignment restores replicas and leaders; a complete run leaves the broker empty", async () => {
    const before = await assignReplicasTo([1, 2]);
    cleanUps.push(() => unthrottle("k2", ""));
    // The broker holds no replicas yet, so isolating it causes no under-replication but keeps every move to it from
    // finishing.
    await lab.faults.partition(["k3"], ["k1", "k2"]);
    cleanUps.push(() => lab.faults.healPartitions());
    const runId = await console.begin("kafka/empty-broker", "k1");
    const awaited = async () =>
      (await console.run(runId)).steps.find(({ step }) => step.title.code === "kafka/step.await-copies")?.state;
    await expect.poll(awaited, { timeout: 90_000 }).toBe("sent");
    await console.ask("recovery:stop", { runId });
    expect((await console.ended(runId)).state).toBe("stopped");
    const moving = () => askOf("k2", "ListPartitionReassignments", { topics: null });
    expect(await moving()).not.toMatchObject({ topics: [] });
    await console.approve(await console.ask("recovery:plan-undo", { runId }));
    await expect.poll(moving, { timeout: 60_000 }).toMatchObject({ topics: [] });
    expect((await console.ended(runId)).state).toBe("undone");
    expect(await assignments()).toEqual(before);
    await runAllCleanups(cleanUps);
    expect(summarizeRun(await console.recover("kafka/empty-broker", "k1"))).toBe("done");
    expect(countReplicasByBroker(await assignments())).toEqual([0, before.length, before.length]);
    await console.until(hasFindings("watch kafka/BrokerEmpty"));
    await recordCase("broker-emptied", "All partitions were moved off one broker.", () => pause(1_000));
  });

  it("live: kafka / relieve-broker: moves a large partition off the fullest broker, and the undo moves it back", async () => {
    const before = await assignReplicasTo([1, 2, 3]);
    const heavy = before.filter(({ topic, replicas }) => topic === "orders" && isDeepStrictEqual(replicas, [1, 2]));
    expect(heavy.length).toBeGreaterThan(1);
    const producer = createKafkaProducer("k1", (host) => lab.host(host).address);
    for (const { topic, partition } of heavy)
      for (let time = 0; time < 12; time += 1) await producer.write(topic, partition, 1, "x".repeat(900_000));
    const run = await console.recover("kafka/relieve-broker", "k1");
    expect(summarizeRun(run)).toBe("done");
    const after = await assignments();
    const stays = heavy.filter(({ topic, partition }) =>
      after.some((one) => one.topic === topic && one.partition === partition && one.replicas.includes(1)),
    );
    expect(stays.length).toBeLessThan(heavy.length);
    expect(summarizeFindings(await console.read()).filter((one) => /Throttle/.test(one))).toEqual([]);
    await console.approve(await console.ask("recovery:plan-undo", { runId: run.runId }));
    expect((await console.ended(run.runId)).state).toBe("undone");
    expect(await assignments()).toEqual(before);
  });

  it("live: kafka / spread-partitions: spreads partitions onto an empty broker at least as evenly as Kafka's tool, leaving nothing more to move", async () => {
    const before = await assignReplicasTo([2, 3]);
    const topics = [...new Set(before.map(({ topic }) => topic))].map((topic) => ({ topic }));
    await lab.run("k3", `echo '${JSON.stringify({ version: 1, topics })}' >/tmp/topics.json`);
    const generated = await said(
      "reassign-partitions",
      "--generate --topics-to-move-json-file /tmp/topics.json --broker-list 1,2,3",
    );
    const { partitions } = JSON.parse(generated.trim().split("\n").at(-1) ?? "") as {
      readonly partitions: readonly PartitionAssignment[];
    };
    const proposed = countReplicasByBroker(partitions);
    const answer = await console.plan("kafka/spread-partitions", "all");
    const estimated = Number(answer.state === "planned" && answer.plan.warnings.at(-1)?.facts["replicas"]);
    // The tool's proposal is random and varies by at most one replica per three partitions.
    expect(Math.abs(estimated - (proposed[0] ?? 0))).toBeLessThanOrEqual(before.length / 3);
    expect(summarizeRun(await console.recover("kafka/spread-partitions", "all"))).toBe("done");
    const after = await assignments();
    const held = countReplicasByBroker(after);
    expect(Math.max(...held) - Math.min(...held)).toBeLessThanOrEqual(1);
    expect(Math.max(...held)).toBeLessThanOrEqual(Math.max(...proposed));
    const verified = await reassign(after, "--verify --preserve-throttles");
    expect(verified.match(/is completed/g)).toHaveLength(after.length);
    expect(
      summarizeFindings(await console.read()).filter((one) => /BrokerEmpty|NotPreferred|Throttle/.test(one)),
    ).toEqual([]);
  });

  it("live: kafka / rolling-restart-by-rack: is refused while a partition needs one of a rack's two brokers; otherwise both start in parallel", async () => {
    const action = "kafka/rolling-restart-by-rack";
    await assignReplicasTo([1, 2, 3], 3);
    await lab.run("k3", `sed -i s/rack-3/rack-2/ ${settingsFile}; systemctl restart kafka`);
    await console.until((now) => listAvailableTargets(now, action).length > 0);
    expect(await console.plan(action, "all")).toMatchObject({
      objections: [{ code: "kafka/partitions-depend", facts: { member: "k2, k3" } }],
    });
    const configs = [{ name: "min.insync.replicas", configOperation: 0, value: "1" }];
    const topics = new Set((await assignments()).map(({ topic }) => topic));
    await askOf("k2", "IncrementalAlterConfigs", {
      resources: [...topics].map((resourceName) => ({ resourceType: 2, resourceName, configs })),
    });
    const run = await console.recover(action, "all");
    expect([summarizeRun(run), listStartedInParallel(run)]).toEqual(["done", ["k2"]]);
  });

  it("live: kafka / stop-cluster: the brokers stop cleanly, and the next start keeps every message", async () => {
    await createTopic("ledger", [1, 2, 3]);
    await createKafkaProducer("k1", (host) => lab.host(host).address).write("ledger", 0, 5);
    expect(summarizeRun(await console.recover("kafka/stop-cluster", "all"))).toBe("done");
    for (const host of ["k1", "k2", "k3"])
      expect.soft(await lab.run(host, "find /var/lib/kafka -name .kafka_cleanshutdown")).not.toBe("");
    expect(summarizeRun(await console.recover("kafka/start-cluster", "all"))).toBe("done");
    const { leader } = (await assignments()).find(({ topic }) => topic === "ledger");
    expect(await endOf(`k${leader}`, "ledger")).toBe(5);
  });

  it("live: kafka / verify-data: a changed byte is found on a follower and on a leader, under writes", async () => {
    const producer = createKafkaProducer("k1", (host) => lab.host(host).address);
    // A difference is reported until the next verification, or until the cluster is saved again.
    cleanUps.push(() => console.change("k1", {}));
    cleanUps.push(() => said("topics", "--delete --topic 'first|second'"));
    for (const topic of ["first", "second"]) {
      await createTopic(topic, [1, 2, 3]);
      for (let batch = 0; batch < 8; batch += 1) await producer.write(topic, 0, 1, `canary-${batch}`.padEnd(100_000));
    }
    const stop = new AbortController();
    const writing = (async () => {
      for (; !stop.signal.aborted; await pause(50)) await producer.write("first", 0, 1);
    })();
    cleanUps.push(() => {
      stop.abort();
      return writing;
    });
    await console.restart();
    const estimate = await console.ask("verify:estimate", { clusterId: await getClusterId(console) });
    expect.soft(estimate.transferBytes).toBeGreaterThan(4_800_000);
    expect.soft(estimate.missingGrants).toEqual([]);
    expect.soft(listExceptions(await verifyData(console))).toEqual([]);
    for (const [host, topic] of Object.entries({ k3: "first", k1: "second" }))
      await lab.run(host, `file=$(ls /var/lib/kafka/*/${topic}-0/*.log); ${buildDamageScript("canary-6")}`);
    expect
      .soft(listExceptions(await verifyData(console, { isThrottled: true })))
      .toEqual(["first-0 k3 different 1", "second-0 k1 different 1"]);
    expect
      .soft(await listDifferingItems(console))
      .toEqual(["first-0: offset 6 k3 different", "second-0: offset 6 k1 different"]);
    await lab.run("k2", `echo log.retention.hours=1 >>${settingsFile}`);
    cleanUps.push(() => lab.run("k2", `sed -i /^log.retention.hours/d ${settingsFile}`));
    // Only q1 has the listener for the test of logins.
    expect(await listOpenDrift(console)).toEqual([
      "at-restart log.retention.hours",
      "between-servers controller.listener.names",
    ]);
    await expectChangeAndUndo(console, { setting: "retention.ms", value: "999999999", topic: "first" });
  });
});
