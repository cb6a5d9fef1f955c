import { expect, it } from "vitest";
import type { Assessment } from "../../../contract/model/assessment";
import type { MetricHistory } from "../../../contract/model/history/metric-history";
import { postgresql } from "../../../main/engines/postgresql/replication";
import { redisClusterEngine } from "../../../main/engines/redis/cluster";
import {
  selectLagMetrics,
  findLastKnownLag,
  getCurrentLag,
  carryLastLags,
} from "../../../contract/logic/statements/replication-lag";
import { assessCase } from "../../../tools/record/evaluate-case";

it("reports PostgreSQL's lag as a time, and does not treat a Redis master's idle time as lag", () => {
  const times = [postgresql, redisClusterEngine].map((engine) => {
    const { members, traits } = engine.open((opened) => assessCase(opened, "healthy"));
    return members.flatMap(({ figures }) => getCurrentLag(selectLagMetrics(traits, figures)) ?? []).map(({ ms }) => ms);
  });
  expect(times).toEqual([
    [0, 0],
    [null, null, null],
  ]);
});

const series = (...all: readonly (readonly number[])[]): MetricHistory["series"] =>
  all.map((highs) => ({
    series: "",
    points: highs.map((high, atMs) => ({ atMs, low: high / 2, mean: high / 2, high })),
  }));

it("reports the lag from when the primary was last seen, not the 0 s of a disconnected standby", () => {
  expect(findLastKnownLag(series([0, 900], [0, 2_000, 0]), 9)).toEqual({ bytes: 900, ms: 2_000, atMs: 1 });
  expect(findLastKnownLag(series([900], [0]), 9)).toEqual({ bytes: 900, ms: null, atMs: 0 });
  expect(findLastKnownLag(series([], [0]), 9)).toBeNull();
});

it("keeps the lag and the time of the last poll that measured it", () => {
  const assess = (name: string): Assessment => postgresql.open((opened) => assessCase(opened, name));
  const [healthy, down] = [{ ...assess("healthy"), takenAt: 17_000 }, assess("primary-killed")];
  const first = { ...down, takenAt: 22_000, members: carryLastLags(down.members, healthy) };
  expect(carryLastLags(down.members, first).map(({ lastLag }) => lastLag?.atMs)).toEqual([undefined, 17_000, 17_000]);
  expect(carryLastLags(healthy.members, first)).toEqual(healthy.members);
});
