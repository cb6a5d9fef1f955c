import { expect, it } from "vitest";
import { computeSlotGrowth } from "../../../../main/engines/postgresql/server/model/slots";

const read = (seconds, retainedBytes, walPosition) => ({
  kind: "value",
  value: [{ name: "standby", retainedBytes, walPosition }],
  evidence: { takenAt: seconds * 1_000 },
});

it.each([
  ["without a consumer grows with the WAL", 6_000, 106_000, 100],
  ["with a slow consumer grows by what that leaves", 3_000, 106_000, 50],
  ["that was created again at the last checkpoint has not grown", 50_000, 100_000, 0],
  ["that was created again grows with the WAL only", 50_000, 100_600, 10],
])("a slot %s", (_, retainedBytes, walPosition, bytesPerSecond) => {
  const growth = computeSlotGrowth(read(0, 0, 100_000), read(60, retainedBytes, walPosition));
  expect(growth.get("standby")).toBe(bytesPerSecond);
});
