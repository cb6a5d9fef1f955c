import { describe, expect, it } from "vitest";
import { buildTopology } from "../../../contract/logic/build-topology";
import { listChartMetrics } from "../../../contract/logic/chart-metrics";
import {
  buildSummarySeriesId,
  pickKeyMetrics,
  pickWorkloadMetric,
  summarizeMetric,
} from "../../../contract/logic/statements/key-metrics";
import { engines } from "../../../tools/setup/all-engines";
import { measureTransactionRate } from "../../../main/engines/postgresql/server/reading/transaction-rate";
import { createCounterRates } from "../../../main/engines/shared/views/counter-rates";
import { extractMetricSamples } from "../../../main/base/store/metric-samples";
import { buildCaseAssessment } from "../../../tools/gallery/recorded-fleet";

// Hive counts no requests unless its metrics are turned on.
const counting = engines.map(({ id }) => id).filter((id) => id !== "hive");

it.each(counting)("the first key metric of %s is a rate of work, summed over the servers", (id) => {
  const assessment = buildCaseAssessment(`${id}/healthy`, 0);
  const metrics = listChartMetrics(assessment);
  const [first] = pickKeyMetrics(assessment, metrics);
  expect(first).toBe(pickWorkloadMetric(assessment.traits, metrics));
  expect(first.unit).toMatch(/per-second$/);
  const { isTotal, value } = summarizeMetric(assessment.traits, first);
  expect(isTotal).toBe(true);
  expect(extractMetricSamples(assessment).get(buildSummarySeriesId(first)) ?? null).toBe(value);
});

it.each(engines.map(({ id }) => id))("every arrow of a healthy %s has a known lag", (id) => {
  const links = buildTopology(buildCaseAssessment(`${id}/healthy`, 0)).groups.flatMap((group) => group.links);
  expect(links.filter(({ lag }) => lag?.state === "missing")).toEqual([]);
});

describe("PostgreSQL's transaction rate", () => {
  const read = (takenAt, transactionCount, startedAt = 1) => ({
    kind: "value",
    value: { startedAt, transactionCount },
    evidence: { id: "p1/p1/state", takenAt },
  });

  it("is the growth of the counter per second", () => {
    expect(measureTransactionRate(read(0, 100), read(5_000, 600))).toMatchObject({ state: "known", value: 100 });
  });

  it.each([
    ["at the first poll", undefined, read(5_000, 600)],
    ["after a statistics reset", read(0, 700), read(5_000, 600)],
    ["after a restart", read(0, 100), read(5_000, 600, 2)],
    ["over a refresh that is too early for the counter", read(0, 100), read(200, 100)],
    ["in a recording without the counter", read(0, null), read(5_000, null)],
  ])("is missing %s", (_when, before, now) => {
    expect(measureTransactionRate(before, now).state).toBe("missing");
  });
});

describe("a counter that the server refreshes every 10 s", () => {
  function measure(counts, stepMs = 5_000) {
    let memory;
    return counts.map((count, at) => {
      const rates = createCounterRates(memory, 10_000);
      const rate = rates.measurePerSecond("h1", count, at * stepMs);
      memory = JSON.parse(JSON.stringify({ counters: rates.save() }));
      return rate;
    });
  }

  it("gives a steady rate at polls 5 s apart", () => {
    expect(measure([0, 0, 100, 100, 200, 200])).toEqual([null, null, 10, 10, 10, 10]);
  });

  it("falls to zero only once a refresh has shown no growth", () => {
    expect(measure([0, 0, 100, 100, 100, 100])).toEqual([null, null, 10, 10, 10, 0]);
  });

  it("is unknown after a reset or a long gap", () => {
    expect(measure([0, 100, 20], 10_000)).toEqual([null, 10, null]);
    expect(measure([0, 100], 3_600_000)).toEqual([null, null]);
  });
});
