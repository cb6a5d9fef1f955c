import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from "vitest";
import { kafka } from "../../../../main/engines/kafka";
import { listOfferedActions } from "../../../support/altered";

import { startLab, checkLabRequirements, type Lab } from "../../../../tools/lab/start-lab";
import {
  runAllCleanups,
  openLabConsole,
  summarizeRun,
  summarizeFindings,
  type LabConsole,
} from "../../../../tools/lab/console";
import { hasFindings, hasOnlyWatchFindings, createKafkaAdmin } from "../../kafka-admin";
import { createCaseRecorder } from "../../record-case";

const why = checkLabRequirements("kafka-combined");
let lab: Lab;
let console: LabConsole;
const cleanUps: (() => Promise<unknown>)[] = [];
const recordCase = createCaseRecorder(kafka, "3.9.2", () => ({ lab, console }));

/** With `prepare`, the cluster is changed before it is discovered, and the login is an ordinary account with sudo. */
function setUpLab(name: string, host: string, prepare?: () => Promise<unknown>): void {
  beforeAll(async () => {
    lab = await startLab(name);
    await prepare?.();
    console = openLabConsole(prepare === undefined ? lab.sshConfigPath : lab.adminSshConfigPath);
    const { clusters, problems } = await console.discover(host);
    expect(clusters.find(({ engine }) => engine === "kafka")?.members, JSON.stringify(problems)).toHaveLength(3);
    await console.keep(
      clusters.find(({ engine }) => engine === "kafka")!,
      "kafka",
    );
    // The first run downloads and unpacks Kafka.
  }, 900_000);
  afterEach(async () => {
    await runAllCleanups(cleanUps);
    await console.until(hasOnlyWatchFindings, 120_000);
  });
  afterAll(async () => {
    await console.close();
    await lab.stop();
  });
}

describe.skipIf(why !== null)(`Kafka 3.9, broker and controller in one process, on the lab ${why ?? ""}`, () => {
  setUpLab("kafka-combined", "m2");
  const { assignments, createTopic, said } = createKafkaAdmin(() => lab, "m3");

  it(
    "live: kafka / combined: discovers three healthy 3.9 servers in combined mode; the rack that holds two of them must not fail",
    { tags: ["recording"] },
    async () => {
      const seen = await console.until((now) => summarizeFindings(now).length === 0);
      expect(seen.members.map(({ member }) => member)).toEqual(["m1", "m2", "m3"]);
      expect(seen.tolerances.map(({ tolerates }) => tolerates)).toEqual([1, 1, 1, 0]);
      await recordCase("healthy-combined", "Nothing; each server is broker and controller.");
    },
  );

  it(
    "live: kafka / racks: reports a topic with both replicas in one rack and unclean elections, and spreads it across racks",
    { tags: ["recording"] },
    async () => {
      cleanUps.push(() => said("topics", "--delete --topic clicks"));
      await createTopic("clicks", [1, 2], { "unclean.leader.election.enable": "true" });
      // Settings are read every 30 seconds, and immediately when the cluster is saved again.
      await console.change("m1", {});
      await console.until(hasFindings("watch kafka/PartitionsShareRack", "watch kafka/UncleanElectionAllowed"));
      await recordCase("one-rack", "A topic was made with both replicas in one rack, and with unclean elections.");
      expect(summarizeRun(await console.recover("kafka/spread-partitions", "all"))).toBe("done");
      expect((await assignments()).find(({ topic }) => topic === "clicks")?.replicas).toContain(3);
    },
  );
});

describe.skipIf(why !== null)(`Kafka 3.9 with ZooKeeper on the lab ${why ?? ""}`, () => {
  setUpLab("kafka-zookeeper", "w2", startThirdByHand);

  it("live: kafka / zookeeper-restart: restarts all brokers, using Kafka's script for the manually started one, and elects preferred leaders", async () => {
    const describeThird = async () =>
      (
        await lab.run(
          "w3",
          "pid=$(pgrep -u kafka java); echo $pid; readlink /proc/$pid/cwd; grep -z ^KAFKA_HEAP /proc/$pid/environ | tr -d '\\0'",
        )
      ).split("\n");
    const [pid, ...surroundings] = await describeThird();
    await console.until((now) => listOfferedActions(now).includes("kafka/rolling-restart all"));
    expect(summarizeRun(await console.recover("kafka/rolling-restart", "all"))).toBe("done");
    const [newPid, ...newSurroundings] = await describeThird();
    expect([newPid === pid, newSurroundings]).toEqual([false, surroundings]);
    expect(summarizeRun(await console.recover("kafka/elect-preferred", "all"))).toBe("done");
    await console.until((now) => summarizeFindings(now).length === 0);
    await recordCase("healthy-zookeeper", "Nothing; the cluster keeps its metadata in ZooKeeper.");
  }, 600_000);
});

/**
 * No Maven artifact contains Kafka's start script. This substitute takes `-daemon FILE` and builds the same command
 * line.
 */
const startScript = String.raw`#!/bin/bash
base=$(dirname "$0")/..
nohup java $KAFKA_HEAP_OPTS -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dkafka.logs.dir=/var/log/kafka \
 -Dlog4j.configuration=file:$base/config/reload4j.properties -cp "$base/libs/*" kafka.Kafka "$2" >/var/log/kafka/kafkaServer.out 2>&1 </dev/null &`;

/** Starts the third broker as Kafka's quick start does: from the installation directory, with a relative path. */
async function startThirdByHand(): Promise<void> {
  const script = "/opt/kafka/bin/kafka-server-start.sh";
  await lab.run(
    "w3",
    `cat >${script} <<'END'\n${startScript}\nEND\nchmod 755 ${script}; systemctl disable --now kafka 2>&1`,
  );
  const start = "env KAFKA_HEAP_OPTS=-Xmx160m bin/kafka-server-start.sh -daemon config/server.properties";
  await lab.run("w3", `cd /opt/kafka && systemd-run -q --scope runuser -u kafka -- ${start}`);
  // Discovery finds this broker only after the other brokers list it, which happens some time after it starts
  // listening.
  const { askOf } = createKafkaAdmin(() => lab, "w2");
  const listBrokers = async () => (await askOf("w2", "DescribeCluster", {}))["brokers"];
  await vi.waitFor(async () => expect(await listBrokers()).toHaveLength(3), { timeout: 120_000, interval: 500 });
}
