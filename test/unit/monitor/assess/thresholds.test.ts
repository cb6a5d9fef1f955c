import { expect, it } from "vitest";
import { formatLimits, parseLimits } from "../../../../contract/logic/thresholds";
import { thresholdNames, thresholds } from "../../../../contract/model/thresholds";
import { gradeProblem } from "../../../../main/monitor/assess/thresholds";

const settings = [
  { name: "disk-use", clusterId: "own", limits: [0.5, 0.6, 0.7] },
  { name: "disk-use", clusterId: null, limits: [0.95, 0.98, 0.99] },
];
const grade = (problem, clusterId = "other") => gradeProblem(problem, { settings, clusterId });

it("applies a cluster's limits, then those for all clusters, then the defaults", () => {
  const measured = { "disk-use": 0.92 };
  expect(grade({ measured }, "own")).toMatchObject({ level: "critical", threshold: { facts: { limit: "70%" } } });
  expect(grade({ measured })).toBeNull();
  expect(gradeProblem({ measured }, { settings: [], clusterId: "own" }).level).toBe("degraded");
});

it("names the measurement that reaches the highest level", () => {
  expect(grade({ measured: { "wal-lag": 2 ** 26, "replay-lag": 600_000 } })).toMatchObject({
    level: "degraded",
    threshold: { facts: { threshold: "replay-lag", limit: "10m" } },
  });
});

it("lets no threshold hide a level that the rule has proved", () => {
  expect(grade({ measured: { connections: 0.1 }, level: "critical" }).level).toBe("critical");
  expect(grade({ measured: { "wal-lag": 2 ** 30 }, level: "watch" }).level).toBe("degraded");
});

it.each(thresholdNames)("reads the defaults of %s as they are shown", (name) => {
  expect(parseLimits(name, formatLimits(name, thresholds[name].limits))).toEqual(thresholds[name].limits);
});

it.each([
  ["wal-lag", "512 mb，1.5GiB", [2 ** 29, 1.5 * 2 ** 30]],
  ["consumer-lag", "5m, 1h", [300_000, 3_600_000]],
  ["disk-use", "90%,95%", null],
  ["disk-use", "90,95,98", null],
  ["connections", "90%,80%", null],
  ["connections", "90%,101%", null],
  ["apply-lag", "0s,1m", null],
  ["apply-lag", "1GiB,2GiB", null],
])("reads %s of %s as %j", (name, text, limits) => {
  expect(parseLimits(name, text)).toEqual(limits);
});
