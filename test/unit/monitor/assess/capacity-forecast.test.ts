import * as fc from "fast-check";
import { expect, it } from "vitest";
import type { DailyMetricMean } from "../../../../contract/model/history/metric-history";
import { describeDiskGrowth } from "../../../../contract/logic/disks";
import { formatMessage } from "../../../../contract/i18n/format-message";
import { listRules } from "../../../../main/engines/api/findings";
import {
  addDiskGrowth,
  listCapacityMetrics,
  forecastCapacity,
  capacityFindings,
} from "../../../../main/monitor/assess/capacity-forecast";
import type { ClusterMetrics } from "../../../../main/monitor/assess/watched-metrics";
import { catalogues } from "../../../../main/catalogue";
import { etcd } from "../../../../main/engines/etcd";
import { hostMonitoringEngine } from "../../../../main/engines/registry";
import { replayCase } from "../../../../tools/record/case";
import "../../../../tools/setup/all-engines";

const dayMs = 86_400_000;

/** Builds eight daily means, oldest first. */
const days = (...means: readonly number[]): readonly DailyMetricMean[] =>
  means.map((mean, at) => ({ daysAgo: means.length - 1 - at, mean, coverage: 1 }));
const steady = (from: number, perDay: number): readonly DailyMetricMean[] =>
  days(...Array.from({ length: 8 }, (_, day) => from + day * perDay));

it("forecasts steady growth to the day and ignores a single outlier", () => {
  expect(forecastCapacity(steady(0.5, 0.04), 0.8)?.inMs).toBeCloseTo(5 * dayMs, -3);
  const unusual = steady(0.5, 0.04).map((one) => (one.daysAgo === 3 ? { ...one, mean: 0.95 } : one));
  const filling = forecastCapacity(unusual, 0.8);
  expect((filling?.inMs ?? 0) / dayMs).toBeCloseTo(5, 0);
});

it.each([
  [days(0.4, 0.5), "Known after four days of monitoring"],
  [steady(0.5, 0), "No steady growth"],
  [steady(0.43, 0.01), "1 GiB a day; full in about 50 d"],
  [steady(0.5, 0.001), "102 MiB a day; not full within a year"],
])("describes a disk's growth, also beyond the 30 days of the finding: %#", (history, text) => {
  const disk = addDiskGrowth({ mountedOn: "/data", sizeBytes: 100 * 2 ** 30, usedRatio: 0.5 }, history);
  expect(formatMessage(catalogues.en, "en", describeDiskGrowth(disk))).toBe(text);
});

it("gives no forecast for a disk that is not growing, takes years to fill, or is cleaned up weekly", () => {
  expect(forecastCapacity(steady(0.8, 0), 0.8)).toBeNull();
  expect(forecastCapacity(steady(0.8, -0.01), 0.72)).toBeNull();
  expect(forecastCapacity(steady(0.2, 0.001), 0.21)).toBeNull();
  for (let cleaned = 1; cleaned < 7; cleaned += 1) {
    const week = Array.from({ length: 8 }, (_, day) => 0.6 + ((day + cleaned) % 7) * 0.05);
    expect(forecastCapacity(days(...week), week.at(-1) ?? 0), `cleaned on day ${7 - cleaned}`).toBeNull();
  }
});

it("gives no forecast from too few days or from days with too few readings", () => {
  expect(forecastCapacity(steady(0.5, 0.04).slice(-3), 0.8)).toBeNull();
  const seldom = steady(0.5, 0.04).map((one) => (one.daysAgo > 2 ? { ...one, coverage: 0.2 } : one));
  expect(forecastCapacity(seldom, 0.8)).toBeNull();
});

/**
 * Returns the forecasts if the selected metrics grew linearly over the last eight days and will reach their limit in
 * five.
 */
function listForecasts(shown: ClusterMetrics, isGrowing: (who: string) => boolean): readonly (readonly string[])[] {
  const days = new Map(
    listCapacityMetrics(shown).flatMap(({ series, who, figure }) => {
      const ratio = figure.state === "known" ? Number(figure.value) : NaN;
      const left = 1 - ratio;
      return isGrowing(who) ? [[series, steady(ratio - (8 * left) / 5, left / 5)] as const] : [];
    }),
  );
  return listRules(capacityFindings).flatMap(({ code, find }) =>
    find({ shown, days }).map(({ facts }) => [code, formatMessage(catalogues.en, "en", { code, facts: { ...facts } })]),
  );
}

it("reports the host whose disk is filling up, with the forecast range, and skips hosts without history", () => {
  const nodes = hostMonitoringEngine.open((host) =>
    host.views.members(host.reading.snapshot(replayCase(host, "healthy"))),
  );
  const first = nodes[0]?.node ?? "";
  const reportedValue = `The fullest disk of ${first} will be full in about 5 d (estimated range: 5 d to 5 d).`;
  expect(listForecasts({ members: [], nodes }, (who) => who === first)).toEqual([
    ["assess/DiskFilling", reportedValue],
  ]);
});

it("reports one finding for a resource that fills up on all members alike, such as etcd's quota", () => {
  const members = etcd.open((engine) => engine.views.members(engine.reading.snapshot(replayCase(engine, "healthy"))));
  const found = listForecasts({ members, nodes: [] }, () => true);
  expect(found).toEqual([
    [
      "assess/FillingUp",
      expect.stringMatching(
        /^The metric “Quota used” on \S+ will reach 100% in about 5 d \(estimated range: 5 d to 5 d\)\.$/,
      ),
    ],
  ]);
});

it("always places the most likely day within the forecast range", async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.double({ min: 0, max: 1, noNaN: true }), { maxLength: 9 }),
      fc.double({ min: 0, max: 1, noNaN: true }),
      (means, used) => {
        const filling = forecastCapacity(days(...means), used);
        if (filling === null) return;
        expect(filling.earliestMs).toBeLessThanOrEqual(filling.inMs);
        expect(filling.inMs).toBeLessThanOrEqual(filling.latestMs);
      },
    ),
  );
});
