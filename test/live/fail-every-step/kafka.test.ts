import { describe, expect, it } from "vitest";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { createKafkaProducer } from "../kafka-producer";
import { createRetryingClient } from "./clients";
import { failEveryStep, useSite } from "./harness";

const topics = "/opt/kafka/bin/kafka-topics.sh --bootstrap-server m3:9092";

function writeToEveryPartition(lab, host: string) {
  const producer = createKafkaProducer(host, (broker) => lab.host(broker).address);
  return Promise.all([0, 1, 2].map((partition) => producer.write("payments", partition, 1)));
}

/** A broker that an earlier scenario has demoted is preferred for no partition. */
async function restartPreferredLeader({ lab }) {
  const [, brokerId] = /Replicas: (\d)/.exec(await lab.run("m3", `${topics} --describe --topic payments`));
  await lab.run(`m${brokerId}`, "systemctl restart kafka");
  // The plan lists the partitions that are in sync, so its approval would be refused if more caught up meanwhile.
  await expect
    .poll(() => lab.run("m3", `${topics} --describe --under-replicated-partitions`), { timeout: 120_000 })
    .not.toContain("Partition:");
  return () => Promise.resolve();
}

/** Leaves a partition with only a replica that is out of sync. */
async function killLastCopy({ lab }) {
  await lab.run("m3", `${topics} --create --topic notes --replica-assignment 1:2 --config min.insync.replicas=1`);
  await lab.run("m2", "systemctl stop kafka");
  await createKafkaProducer("m3", (broker) => lab.host(broker).address).write("notes", 0, 3);
  await lab.faults.kill("m1", "kafka");
  await lab.run("m2", "systemctl start kafka");
  return () => lab.faults.revive("m1", "kafka");
}

describe.skipIf(checkLabRequirements("kafka-combined") !== null)("failed steps in kafka", { timeout: 600_000 }, () => {
  const site = useSite("kafka-combined", "kafka", "m1", (lab) =>
    createRetryingClient(["m1", "m2", "m3"], (host) => writeToEveryPartition(lab, host)),
  );

  it("live: kafka / demote-broker: survives the failure of each step", () =>
    failEveryStep(site, { action: "kafka/demote-broker" }));

  it("live: kafka / restart-server: survives the failure of each step", () =>
    failEveryStep(site, { action: "kafka/restart-server" }));

  it("live: kafka / elect-preferred: survives the failure of each step", () =>
    failEveryStep(site, { action: "kafka/elect-preferred", causeOutage: restartPreferredLeader }));

  it("live: kafka / elect-unclean: survives the failure of each step", () =>
    failEveryStep(site, { action: "kafka/elect-unclean", causeOutage: killLastCopy }));
});
