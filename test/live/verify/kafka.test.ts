import { setTimeout as pause } from "node:timers/promises";
import { expect, it } from "vitest";
import { buildDamageScript, getClusterId, listExceptions, verifyData } from "../../../tools/lab/verification";
import { createKafkaAdmin } from "../kafka-admin";
import { createKafkaProducer } from "../kafka-producer";
import { startDedicatedCluster } from "../own-cluster";
import { listOpenDrift, needsLab } from "./helpers";

it(
  "live: kafka / verify-data: a changed byte is found on a follower and on a leader, under writes",
  needsLab("kafka-combined"),
  async () => {
    const { lab, console } = await startDedicatedCluster("kafka", { recipe: "kafka-combined" });
    const getAddress = (broker: string): string => lab.host(broker).address;
    const producer = createKafkaProducer("m1", getAddress);
    for (const topic of ["first", "second"]) {
      await createKafkaAdmin(() => lab, "m1").createTopic(topic, [1, 2, 3]);
      for (let batch = 0; batch < 8; batch += 1) await producer.write(topic, 0, 1, `canary-${batch}`.padEnd(100_000));
    }
    const stop = new AbortController();
    const writing = (async () => {
      for (; !stop.signal.aborted; await pause(50)) await producer.write("first", 0, 1);
    })();
    await console.restart();
    const estimate = await console.ask("verify:estimate", { clusterId: await getClusterId(console) });
    expect.soft(estimate.transferBytes).toBeGreaterThan(4_800_000);
    expect.soft(estimate.missingGrants).toEqual([]);
    expect.soft(listExceptions(await verifyData(console))).toEqual([]);
    for (const [host, topic] of Object.entries({ m3: "first", m1: "second" }))
      await lab.run(host, `file=$(ls /var/lib/kafka/*/${topic}-0/*.log); ${buildDamageScript("canary-6")}`);
    expect
      .soft(listExceptions(await verifyData(console, { isThrottled: true })))
      .toEqual(["first-0 m3 different 1", "second-0 m1 different 1"]);
    stop.abort();
    await writing;
    await lab.run("m2", "echo log.retention.hours=1 >>/opt/kafka/config/server.properties");
    expect.soft(await listOpenDrift(console)).toEqual(["at-restart log.retention.hours"]);
  },
);
