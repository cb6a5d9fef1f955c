import { describe, expect, it } from "vitest";
import { kafka } from "../../../../main/engines/kafka";
import { listOfferedActions } from "../../../support/altered";
import { editCase, listBlockerCodes, type UntypedValue } from "../../../support/field-cases";

/** Lists each throttle request of a plan as the host that gets it and the brokers whose rate it changes. */
const listRateRequests = ({ steps }: UntypedValue): string[] =>
  steps
    .filter(({ effect }: UntypedValue) => effect.request === "IncrementalAlterConfigs")
    .map(({ node, effect }: UntypedValue) => {
      const brokers = effect.body.resources.filter(({ resourceType }: UntypedValue) => resourceType === 4);
      return `${node}:${brokers.map(({ resourceName }: UntypedValue) => resourceName).join()}`;
    });

describe("moving partitions with KRaft", () => {
  it("sets one default rate from Kafka 3.9", () => {
    expect(listRateRequests(editCase(kafka, "broker-emptied").plan("kafka/spread-partitions", "all"))).toEqual([
      "k1:",
      "k1:",
    ]);
  });

  it("sends each broker its own rate before Kafka 3.9, and removes them in reverse order", () => {
    const old = editCase(kafka, "broker-emptied", (raw, probe) =>
      probe.startsWith("quorum") ? JSON.stringify({ ...JSON.parse(raw), nodes: undefined }) : raw,
    );
    expect(listRateRequests(old.plan("kafka/spread-partitions", "all")).join(" ")).toBe(
      "k1:1 k2:2 k3:3 k3:3 k2:2 k1:1",
    );
  });
});

describe("moving partitions on brokers that do not report their disks", () => {
  const withoutDisks = () =>
    editCase(kafka, "broker-emptied", (raw, probe) =>
      probe === "directories" ? raw.replaceAll(/"(total|usable)Bytes":\d+/g, '"$1Bytes":-1') : raw,
    );
  const formatDf = (freeKiB: number): string =>
    `Filesystem 1024-blocks Used Available Capacity Mounted on\n${`/dev/vdb 9000000 1 ${freeKiB} 1% /var/lib/kafka\n`.repeat(2)}end\n`;
  const plan = (df: string) =>
    withoutDisks()
      .set(/^k/, { logDirectories: "/a,/b" })
      .answer(/^k/, "diskSpace", df)
      .plan("kafka/spread-partitions", "all");

  it("is planned with the free space that df reports", () => {
    expect(listRateRequests(plan(formatDf(8_000_000)))).toHaveLength(2);
  });

  it("is refused if df fails", () => {
    expect(plan("end\n")).toMatchObject({ steps: [], blockers: [{ code: "kafka/df-failed" }] });
  });

  it("is refused if the disks were not read", () => {
    expect(withoutDisks().plan("kafka/spread-partitions", "all")).toMatchObject({
      steps: [],
      blockers: [{ code: "kafka/room-untold" }],
    });
  });
});

it("moves no partition before Kafka 2.6, but still restarts and demotes brokers", () => {
  const seen = editCase(kafka, "healthy-2", (raw, probe) => {
    if (probe !== "versions") return raw;
    const response = JSON.parse(raw);
    const apiKeys = response.apiKeys.filter(({ apiKey }: UntypedValue) => apiKey > 1 && apiKey < 48);
    return JSON.stringify({ ...response, apiKeys });
  }).assess();
  expect(listBlockerCodes(seen, "kafka/empty-broker", "v1")).toContain("kafka/throttles-hidden");
  expect(listOfferedActions(seen)).toEqual(
    expect.arrayContaining(["kafka/rolling-restart all", "kafka/demote-broker v1"]),
  );
});
