import { expect, it } from "vitest";
import { measure } from "../../../../main/monitor/assess/activity/measure";
import { findEngineById } from "../../../../main/engines/registry";
import { describeRedisActivity } from "../../../../main/engines/redis/server/activity/record";
import { replayCase } from "../../../../tools/record/case";
import "../../../../tools/setup/all-engines";

const [recorded] = findEngineById("redis-replication").open(
  (engine) => engine.reading.snapshot(replayCase(engine, "healthy")).servers,
);
const count = (requests, takenAt) => ({
  kind: "value",
  value: [{ name: "GET", requests, busyMs: 1, failed: 0, rejected: 0 }],
  evidence: { id: "commands", takenAt },
});

function measureBetween(before, now) {
  const read = (commands, earlier) =>
    describeRedisActivity("redis-replication", [
      { ...recorded, work: { commands }, workBefore: { commands: earlier } },
    ])[0];
  const { meter } = measure(null, read(count(0, 0), undefined), undefined, 60_000);
  return measure(meter, read(now, before), undefined, 60_000).span?.requests ?? null;
}

it.each([
  ["ordinary polls", count(9_000, 0), count(9_500, 5_000), 500],
  ["CONFIG RESETSTAT", count(9_000, 0), count(200, 5_000), null],
  ["a failed reading", { kind: "failed" }, count(9_500, 5_000), null],
])("Redis's commands across %s", (_, before, now, expected) => {
  expect(measureBetween(before, now)).toBe(expected);
});
