import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Assessment } from "../../../../contract/model/assessment";
import { kafka } from "../../../../main/engines/kafka";
import { getMetricNumber } from "../../../../main/engines/shared/views/metric-values";
import { kafka2 } from "../../../../tools/lab/clusters/kafka";
import { openLabConsole, summarizeFindings, summarizeRun, type LabConsole } from "../../../../tools/lab/console";
import { checkLabRequirements, startLab, type Lab } from "../../../../tools/lab/start-lab";
import { listOfferedActions } from "../../../support/altered";
import { createKafkaAdmin, findActiveController, hasFindings, hasOnlyWatchFindings } from "../../kafka-admin";
import { createCaseRecorder } from "../../record-case";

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
    expect(
      console
        .cluster()
        .members.map(({ member, settings }) => `${member} ${settings["metricsSource"]}`)
        .sort(),
    ).toEqual(["v1 jmx", "v2 jolokia", "v3 prometheus"]);
  }, 240_000);

  it(
    "live: kafka / traffic: reads bytes in and out through JMX, Jolokia and the Prometheus exporter",
    { tags: ["recording"], timeout: 300_000 },
    async () => {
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
    },
  );

  it("live: kafka / controller-killed-2: the dead broker is reported and started, and preferred leaders are elected", async () => {
    const dead = findActiveController(await console.until(hasOnlyWatchFindings));
    await lab.faults.kill(dead, "kafka");
    const seen = await console.until(
      (now) =>
        summarizeFindings(now)
          .filter((one) => !one.startsWith("watch "))
          .join() === "degraded kafka/PartitionsLackReplicas,degraded kafka/ServerStopped" &&
        ![dead, ""].includes(findActiveController(now)),
    );
    expect(listOfferedActions(seen).filter((one) => one.includes("restart"))).toEqual([`kafka/restart-server ${dead}`]);
    await recordCase("controller-killed-2", "The controller broker was killed and kept dead.");
    expect(summarizeRun(await console.recover("kafka/restart-server", dead))).toBe("done");
    await console.until((now) => hasOnlyWatchFindings(now) && hasFindings("watch kafka/LeadersNotPreferred")(now));
    expect(summarizeRun(await console.recover("kafka/elect-preferred", "all"))).toBe("done");
    await waitUntilGreen();
  }, 400_000);

  it(
    "live: kafka / foreign-reassignment-2: a reassignment that another tool started is shown and blocks moves, and its leftover throttle is removed",
    { tags: ["recording"], timeout: 300_000 },
    async () => {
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
    },
  );
});
