import { expect, it } from "vitest";
import type { MetricHistory } from "../../../contract/model/history/metric-history";
import { postgresql } from "../../../main/engine/postgresql";
import { redisClusterEngine } from "../../../main/engine/redis-cluster";
import { selectLagMetrics, findLastKnownLag, getCurrentLag } from "../../../renderer/views/recovery/lag-model";
import { assessCase } from "../../../tools/record/evaluate-case";

it("reports PostgreSQL's lag as a time, and does not treat a Redis master's idle time as lag", () => {
  const times = [postgresql, redisClusterEngine].map((engine) => {
    const { members } = engine.open((opened) => assessCase(opened, "healthy"));
    return members.flatMap(({ figures }) => getCurrentLag(selectLagMetrics(figures)) ?? []).map(({ ms }) => ms);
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
