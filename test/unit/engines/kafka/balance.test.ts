import { expect, it } from "vitest";
import { assessKafkaBalance } from "../../../../main/engines/kafka/views/balance";
import { kafka } from "../../../../main/engines/kafka";
import { replayCase } from "../../../../tools/record/case";

/** In the recording one broker has no partitions. It is given this much data, as if from a few large ones. */
function listAdvice(gibibytesOnEmptyBroker) {
  const snapshot = structuredClone(
    kafka.open((engine) => engine.reading.snapshot(replayCase(engine, "broker-emptied"))),
  );
  for (const { nodeId, directories } of snapshot.servers.filter((one) => one.directories.kind === "value"))
    for (const directory of directories.value) {
      const isEmpty = !snapshot.partitions.some(({ replicas }) => replicas.includes(nodeId));
      const sizes = [...directory.sizes.values()];
      for (const byIndex of sizes) for (const index of byIndex.keys()) byIndex.set(index, 2 ** 30);
      for (const size of Object.keys(directory.disk)) directory.disk[size] = 2 ** 42;
      const ownCount = sizes.reduce((sum, { size }) => sum + size, 0);
      directory.usedBytes = (isEmpty ? gibibytesOnEmptyBroker / directories.value.length : ownCount) * 2 ** 30;
    }
  return [
    ...new Set(
      assessKafkaBalance(snapshot).flatMap(({ verdict, plan }) => (verdict === "skewed" && plan?.action) || []),
    ),
  ];
}

it("advises spreading partitions to a broker with few of them and little data", () => {
  expect(listAdvice(0)).toEqual(["kafka/spread-partitions"]);
});

it("does not advise moving partitions to the broker that holds the most data", () => {
  expect(listAdvice(500)).toEqual([]);
});
