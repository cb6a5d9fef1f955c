import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Assessment } from "../../contract/model/assessment";
import { kafka } from "../../main/engine/kafka";
import { getMetricNumber } from "../../main/engine/shared/views/metric-values";
import { kafka2 } from "../../tools/lab/clusters/kafka";
import { openLabConsole, summarizeFindings, summarizeRun, type LabConsole } from "../../tools/lab/console";
import { checkLabRequirements, startLab, type Lab } from "../../tools/lab/start-lab";
import { listOfferedActions } from "../support/altered";
import { createKafkaAdmin, findActiveController, hasFindings, hasOnlyWatchFindings } from "./kafka-admin";
import { createCaseRecorder } from "./record-case";

const why = checkLabRequirements("kafka-2");
const version = kafka2.layers?.[0]?.version ?? "";
const brokers = ["v1", "v2", "v3"];

const getMetric = ({ members }: Assessment, member: string, name: string) =>
  members.find((one) => one.member === member)!.figures.find((one) => one.name === `kafka/figure.${name}`)!.figure;

describe.skipIf(why !== null)(`Kafka 2 with ZooKeeper on the lab ${why ?? ""}`, () => {
  let lab: Lab;
  let console: LabConsole;
  const recordCase = createCaseRecorder(kafka, version, () => ({ lab, console }));

  beforeAll(async () => {
    lab = await startLab("kafka-2");
    console = openLabConsole(lab.adminSshConfigPath);
  }, 900_000);
  afterAll(async () => {
    await console.close();
    await lab.stop();
  });

  /** In ZooKeeper mode only the controller accepts changes to topics. */
  const openAdmin = async () =>
    createKafkaAdmin(() => lab, findActiveController(await console.until(hasOnlyWatchFindings)));
  const waitUntilGreen = () => console.until((seen) => summarizeFindings(seen).length === 0 && seen.unknowns === 0);
  const produce = (topic: string, count: number) =>
    lab.run(
      "v1",
      `seq ${count} | /opt/kafka/bin/kafka-console-producer.sh --broker-list v1:9092 --topic ${topic} --request-required-acks all --max-partition-memory-bytes 1000`,
    );

  it("live: kafka / old-release: finds the brokers from one host with an ordinary login, and is green", async () => {
    await console.findAndKeep("v2", "kafka");
    const seen = await waitUntilGreen();
    expect(seen.members.map(({ member }) => member).sort()).toEqual(brokers);
    expect(getMetric(seen, "v1", "version")).toMatchObject({ value: version.replace(/\.\d+$/, "") });
  }, 240_000);

  it("live: kafka / traffic: reads bytes in and out through JMX, Jolokia and the Prometheus exporter", async () => {
    expect(
      console
        .cluster()
        .members.map(({ member, settings }) => `${member} ${settings["metricsSource"]}`)
        .sort(),
    ).toEqual(["v1 jmx", "v2 jolokia", "v3 prometheus"]);
    const produceAndConsume = async (): Promise<void> => {
      await produce("orders", 6_000);
      await lab.run(
        "v1",
        "/opt/kafka/bin/kafka-console-consumer.sh --bootstrap-server v1:9092 --topic orders --group billing --from-beginning --max-messages 6000 >/dev/null",
      );
    };
    // A rate needs traffic between two readings, and the exporter is read once a minute.
    await console.read();
    await produceAndConsume();
    const missing = new Set(brokers.flatMap((member) => [`${member} bytesIn`, `${member} bytesOut`]));
    const isKnown = (seen: Assessment, key: string): boolean => {
      const [member = "", name = ""] = key.split(" ");
      return (getMetricNumber(getMetric(seen, member, name)) ?? 0) > 0;
    };
    let producedAtMs = Date.now();
    await console.until(async (seen) => {
      for (const key of missing) if (isKnown(seen, key)) missing.delete(key);
      if (missing.size > 0 && Date.now() - producedAtMs > 60_000) {
        await produceAndConsume();
        producedAtMs = Date.now();
      }
      return missing.size === 0;
    }, 200_000);
    await recordCase("healthy-2", "Messages were written and read between the two polls.", produceAndConsume);
  }, 300_000);

  it.each(["controller", "worker"])(
    "live: kafka / %s-killed-2: the dead broker is reported and started, and preferred leaders are elected",
    async (role) => {
      const controller = findActiveController(await console.until(hasOnlyWatchFindings));
      const dead = role === "controller" ? controller : brokers.find((one) => one !== controller)!;
      await lab.faults.kill(dead, "kafka");
      const seen = await console.until(
        (now) =>
          summarizeFindings(now)
            .filter((one) => !one.startsWith("watch "))
            .join() === "degraded kafka/PartitionsLackReplicas,degraded kafka/ServerStopped" &&
          ![dead, ""].includes(findActiveController(now)),
      );
      expect(listOfferedActions(seen).filter((one) => one.includes("restart"))).toEqual([
        `kafka/restart-server ${dead}`,
      ]);
      if (role === "controller")
        await recordCase("controller-killed-2", "The controller broker was killed and kept dead.");
      expect(summarizeRun(await console.recover("kafka/restart-server", dead))).toBe("done");
      await console.until((now) => hasOnlyWatchFindings(now) && hasFindings("watch kafka/LeadersNotPreferred")(now));
      expect(summarizeRun(await console.recover("kafka/elect-preferred", "all"))).toBe("done");
      await waitUntilGreen();
    },
    400_000,
  );

  it("live: kafka / reassign-2: spreads partitions with a throttle on each broker, and rolls the move back", async () => {
    const { createTopic, assignments, askOf } = await openAdmin();
    for (const topic of ["a", "b", "c", "d", "e", "f"]) await createTopic(`clicks-${topic}`, [1]);
    await produce("clicks-a", 1_000);
    const before = await assignments();
    await console.change("v1", {});
    await console.until((seen) => listOfferedActions(seen).includes("kafka/spread-partitions all"));
    const run = await console.recover("kafka/spread-partitions", "all");
    expect(summarizeRun(run)).toBe("done");
    const moved = (await assignments()).filter(({ topic }) => topic.startsWith("clicks"));
    expect(moved.flatMap(({ replicas }) => replicas).sort()).toEqual([1, 1, 2, 2, 3, 3]);
    await console.approve(await console.ask("recovery:plan-undo", { runId: run.runId }));
    expect(summarizeRun(await console.ended(run.runId))).toMatchObject({ state: "undone" });
    expect(await assignments()).toEqual(before);
    const resources = [
      { resourceType: 4, resourceName: "1", configurationKeys: ["leader.replication.throttled.rate"] },
    ];
    expect(await askOf("v1", "DescribeConfigs", { resources })).toMatchObject({ results: [{ configs: [] }] });
    await (await openAdmin()).said("topics", "--delete --topic 'clicks-.*'");
  }, 400_000);

  it("live: kafka / foreign-reassignment-2: a reassignment that another tool started is shown and blocks moves, and its leftover throttle is removed", async () => {
    const { createTopic, askOf, said } = await openAdmin();
    const controller = findActiveController(await console.read());
    await createTopic("bulk", [1]);
    await produce("bulk", 150_000);
    const set = (resourceType: number, resourceName: string, name: string, value: string) => ({
      resources: [{ resourceType, resourceName, configs: [{ name, configOperation: 0, value }] }],
    });
    await askOf("v1", "IncrementalAlterConfigs", set(2, "bulk", "leader.replication.throttled.replicas", "*"));
    await askOf("v1", "IncrementalAlterConfigs", set(4, "1", "leader.replication.throttled.rate", "1"));
    await console.change("v1", {});
    const reassign = (replicas: readonly number[] | null) =>
      askOf(controller, "AlterPartitionReassignments", {
        topics: [{ name: "bulk", partitions: [{ partitionIndex: 0, replicas }] }],
      });
    await reassign([2]);
    const seen = await console.until(hasFindings("watch kafka/ReassignmentRunning"));
    expect(listOfferedActions(seen).filter((one) => /spread|empty|demote|throttle/.test(one))).toEqual([]);
    await recordCase("reassignment-running-2", "Another tool started a throttled reassignment.");
    await reassign(null);
    await console.until((now) => listOfferedActions(now).includes("kafka/remove-throttle all"));
    expect(summarizeRun(await console.recover("kafka/remove-throttle", "all"))).toBe("done");
    await said("topics", "--delete --topic bulk");
  }, 300_000);

  it("live: kafka / rolling-restart-2: restarts every broker", async () => {
    const listPids = () => Promise.all(brokers.map((host) => lab.run(host, "systemctl show -P MainPID kafka")));
    const before = await listPids();
    await console.until((seen) => listOfferedActions(seen).includes("kafka/rolling-restart all"));
    expect(summarizeRun(await console.recover("kafka/rolling-restart", "all"))).toBe("done");
    expect((await listPids()).filter((pid, at) => pid === before[at])).toEqual([]);
  }, 600_000);

  // This scenario runs last, so the brokers do not have to be restarted.
  it("live: kafka / unclean-2: elects an out-of-sync replica for an offline partition", async () => {
    const { createTopic, assignments } = await openAdmin();
    const controller = findActiveController(await console.read());
    const [leader = "", follower = ""] = brokers.filter((one) => one !== controller);
    const toId = (host: string): number => brokers.indexOf(host) + 1;
    await createTopic("drafts", [toId(leader), toId(follower)]);
    for (const host of [follower, leader]) await lab.run(host, "systemctl stop kafka");
    await lab.run(follower, "systemctl start kafka");
    await console.until((seen) => listOfferedActions(seen).includes("kafka/elect-unclean drafts"), 180_000);
    expect(summarizeRun(await console.recover("kafka/elect-unclean", "drafts"))).toBe("done");
    expect((await assignments()).find(({ topic }) => topic === "drafts")?.leader).toBe(toId(follower));
  }, 400_000);
});
