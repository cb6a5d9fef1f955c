import { expect, it } from "vitest";
import { findCoverageGap } from "../../../../contract/logic/backups";
import { addCoverage } from "../../../../main/monitor/backups/coverage";

const hourMs = 3_600_000;
const nowMs = 1_000 * hourMs;
const ago = (hours: number) => nowMs - hours * hourMs;
const shop = [{ name: "orders" }, { name: "users" }];

/** Judges daily backups, each given by its age in hours and its content. */
function cover(parts, ...backups) {
  const listed = backups.map(([hours, holds, state = "usable"], at) => ({
    label: `${at}`,
    at: ago(hours),
    holds,
    state,
  }));
  return addCoverage(
    { backups: listed, recoveryPointAt: listed[0].at },
    { source: { everyMs: 24 * hourMs }, listed, nowMs, parts },
  );
}
const findGap = (...readings) => findCoverageGap(readings.map(({ coverage }) => coverage));

it("counts a snapshot only for its own indices", () => {
  const reading = cover(shop, [1, ["empty"]], [2, ["orders"], "truncated"], [40, ["orders", "users"]]);
  expect([findGap(reading).parts, reading.recoveryPointAt]).toEqual(["orders, users", null]);
});

it("adds up jobs and sources, and recovers only as far as the oldest part", () => {
  const reading = cover(shop, [1, ["orders"]], [20, ["users"]]);
  expect([findGap(reading), reading.recoveryPointAt]).toEqual([undefined, ago(20)]);
  expect(findGap(cover(shop, [1, ["orders"]]), cover(shop, [1, ["users"]]))).toBeUndefined();
  expect(findGap(cover(shop, [1, ["orders"]]), cover(shop, [1, undefined]))).toBeUndefined();
});

it("waits for the next backup of a new index, unless nothing has been saved", () => {
  const today = { name: "today", createdAt: ago(1) };
  expect(findGap(cover([...shop, today], [5, ["orders", "users"]]))).toBeUndefined();
  expect(findGap(cover([{ name: "empty", isEmpty: true }, today], [5, ["empty"]])).parts).toBe("today");
});

it("counts the files of one run if they name no database", () => {
  expect(findGap(cover(shop, [1, "one"], [25, "one"]))).toEqual({ parts: "orders, users", unnamedCount: 1 });
  expect(findGap(cover(shop, [0, "one"], [24, "one"], [24, "one"]))).toBeUndefined();
});

it("claims nothing about a file that could not be opened, or a cluster that could not be asked", () => {
  expect([cover(shop, [1, "unknown"]).coverage, cover(null, [1, ["orders"]]).coverage]).toEqual([null, null]);
});
