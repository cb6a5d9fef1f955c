import { describe, it } from "vitest";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { createKafkaProducer } from "../kafka-producer";
import { createRetryingClient } from "./clients";
import { failEveryStep, useSite } from "./harness";

function writeToEveryPartition(lab, host: string) {
  const producer = createKafkaProducer(host, (broker) => lab.host(broker).address);
  return Promise.all([0, 1, 2].map((partition) => producer.write("payments", partition, 1)));
}

describe.skipIf(checkLabRequirements("kafka-combined") !== null)("failed steps in kafka", { timeout: 600_000 }, () => {
  const site = useSite("kafka-combined", "kafka", "m1", (lab) =>
    createRetryingClient(["m1", "m2", "m3"], (host) => writeToEveryPartition(lab, host)),
  );

  it("live: kafka / demote-broker: survives the failure of each step", () =>
    failEveryStep(site, { action: "kafka/demote-broker" }));

  it("live: kafka / restart-server: survives the failure of each step", () =>
    failEveryStep(site, { action: "kafka/restart-server" }));
});
