import { expect, it } from "vitest";
import type { HealthLevel } from "../../../contract/model/health";
import { downgradeStaleHealthLevel, getMostSevereLevel } from "../../../contract/logic/level";

it.each<[HealthLevel, ...HealthLevel[]]>([
  ["ok"],
  ["watch", "watch"],
  ["unknown", "unknown"],
  ["unknown", "watch", "unknown", "watch"],
  ["degraded", "unknown", "degraded", "watch"],
  ["critical", "unknown", "degraded", "critical"],
])("the overall level is %s: unknown outranks minor findings, but not degraded or critical ones", (level, ...found) => {
  expect(getMostSevereLevel(found.map((one) => ({ level: one })))).toBe(level);
});

it.each<[HealthLevel, HealthLevel]>([
  ["ok", "unknown"],
  ["watch", "unknown"],
  ["unknown", "unknown"],
  ["degraded", "degraded"],
  ["critical", "critical"],
])("the level %s becomes %s when its reading is stale", (level, now) => {
  const seen = { level, takenAt: 1_000, staleAfterMs: 500 };
  expect([downgradeStaleHealthLevel(seen, 1_500), downgradeStaleHealthLevel(seen, 1_501)]).toEqual([level, now]);
  // After this computer was suspended, all earlier readings are stale.
  expect(downgradeStaleHealthLevel({ ...seen, staleAfterMs: 0 }, 1_000)).toBe(now);
  expect(downgradeStaleHealthLevel({ ...seen, takenAt: null }, 1_000)).toBe(now);
  expect([
    downgradeStaleHealthLevel(seen, seen.takenAt - 2_000),
    downgradeStaleHealthLevel(seen, seen.takenAt - 2_001),
  ]).toEqual([level, now]);
});
