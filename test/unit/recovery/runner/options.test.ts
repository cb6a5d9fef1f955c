import { describe, expect, it } from "vitest";
import { formatMessage } from "../../../../contract/i18n/format-message";
import { listBlockersForChosenOptions } from "../../../../contract/logic/recovery-options";
import { UsageError } from "../../../../main/app/cli/context";
import { parseRecoveryOptions } from "../../../../main/app/cli/subcommands/recover-commands";
import { catalogues } from "../../../../main/catalogue";
import { hdfs } from "../../../../main/engines/hdfs";
import { recordedHandlers } from "../../../../tools/gallery/recorded-core";
import { assessCase } from "../../../../tools/record/evaluate-case";

/** Plans with the real planner on a recording, and returns the commands or the blockers as text. */
async function describePlan(clusterId: string, action: string, target: string, options = {}) {
  const answer = await recordedHandlers["recovery:plan"]!({ clusterId, action, target, options }, {} as never);
  return answer.state === "planned"
    ? answer.plan.steps.map(({ shown }) => shown)
    : answer.objections.map((one) => formatMessage(catalogues.en, "en", one));
}

const planBalancer = async (options: object) =>
  (await describePlan("hdfs/healthy-uneven", "hdfs/start-balancer", "50 MiB/s", options)).join("\n");

it("runs the balancer with the chosen threshold, and refuses one at which nothing would move", async () => {
  expect(await planBalancer({})).toMatch(/-threshold\W+10\b/);
  expect(await planBalancer({ thresholdPercent: 5 })).toMatch(/-threshold\W+5\b/);
  expect(await planBalancer({ thresholdPercent: 40 })).toMatch(
    /^The disk usage of every DataNode is within 40 percentage points/,
  );
});

it.each([0, 101, 2.5])("refuses the threshold %s", async (thresholdPercent) => {
  expect(await planBalancer({ thresholdPercent })).toMatch(/must be a whole number from 1 to 100\.$/);
});

it("refuses an option that the recovery does not have", async () => {
  expect(await planBalancer({ speed: 1 })).toBe("This recovery has no option speed. Its options: thresholdPercent.");
});

it("lets a changed threshold lift only the blocker that depends on it", () => {
  const offer = hdfs
    .open((one) => assessCase(one, "healthy"))
    .recoveries.find(({ action }) => action === "hdfs/start-balancer")!;
  expect(listBlockersForChosenOptions(offer)).toMatchObject([{ code: "hdfs/is-balanced" }]);
  expect(listBlockersForChosenOptions(offer, { thresholdPercent: 2 })).toEqual([]);
  const objections = [{ code: "hdfs/no-one-active", facts: {} }];
  expect(listBlockersForChosenOptions({ ...offer, objections }, { thresholdPercent: 2 })).toEqual(objections);
});

it("moves Kafka partitions with the chosen throttle and batch size", async () => {
  const plan = (options: object) => describePlan("kafka/broker-emptied", "kafka/spread-partitions", "all", options);
  const [usual, chosen] = [await plan({}), await plan({ throttleMiBPerSecond: 7, partitionsPerBatch: 1 })];
  expect(usual[0]).toContain(String(50 << 20));
  expect(chosen[0]).toContain(String(7 << 20));
  const countBatches = (steps: string[]) => steps.filter((one) => one.includes("AlterPartitionReassignments")).length;
  expect(countBatches(usual)).toBe(1);
  expect(countBatches(chosen)).toBeGreaterThan(1);
});

describe("--option", () => {
  const offer = { options: [{ name: "parallelism", default: 0, min: 0, max: 9 }], textOptions: ["arguments"] } as never;

  it("keeps a text as it is, and reads a number", () => {
    expect(parseRecoveryOptions(offer, ["arguments=--set a=b $(id)", "parallelism=4"])).toEqual({
      arguments: "--set a=b $(id)",
      parallelism: 4,
    });
    expect(parseRecoveryOptions(offer, ["arguments=007"])).toEqual({ arguments: "007" });
  });

  it.each(["parallelism", "parallelism=", "parallelism=four", "parallelism=10", "speed=1", "arguments=a\nb"])(
    "rejects %j",
    (pair) => expect(() => parseRecoveryOptions(offer, [pair])).toThrow(UsageError),
  );
});
