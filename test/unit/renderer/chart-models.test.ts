import { describe, expect, it } from "vitest";
import { keepHoursOfDay, listHoursOfDay } from "../../../contract/logic/hours-of-day";
import type { MetricHistory } from "../../../contract/model/history/metric-history";
import { listChartMetrics } from "../../../contract/logic/chart-metrics";
import { formatCsv } from "../../../main/reporting/report/csv";
import { chooseAxisTicks, placeTickLabels } from "../../../renderer/charts/axis-model";
import { moveZoomRange } from "../../../renderer/charts/zoom-model";
import {
  buildChartRows,
  findMonitoringGaps,
  createUsualRangeLookup,
  listUsualRanges,
  listCsvRows,
  buildChartSpec,
} from "../../../renderer/charts/series-model";
import {
  buildHistogramBins,
  buildBalanceBars,
  listQueueUsage,
  shortenPaths,
} from "../../../renderer/views/balance/balance-model";
import { findWorstPartition, buildPartitionMapLines } from "../../../renderer/views/consistency/partition-model";
import { pickKeyMetrics, summarizeMetric } from "../../../contract/logic/statements/key-metrics";
import { listRecordedClusterIds, buildCaseAssessment } from "../../../tools/gallery/recorded-fleet";

const read = (clusterId: string) => buildCaseAssessment(clusterId, 1_800_000_000_000);
const point = (atMs: number, mean: number) => ({ atMs, low: mean, mean, high: mean });
const history: MetricHistory = {
  stepMs: 10,
  gapMs: 25,
  untilMs: 110,
  problem: null,
  series: [
    { series: "level", points: [0, 10, 20, 100, 110].map((atMs) => point(atMs, 0)) },
    { series: "a", points: [point(0, 1), point(20, 3), point(100, 4), point(110, 5)] },
  ],
};
const window = { fromMs: 0, untilMs: 110 };

describe("a time chart", () => {
  it("breaks a line where its server was not read and where the cluster was not polled", () => {
    expect(buildChartRows(history, ["a"], window).map(({ values }) => values[0])).toEqual([1, null, 3, null, 4, 5]);
    expect(findMonitoringGaps(history, window)).toEqual([{ fromMs: 20, untilMs: 100 }]);
  });

  it("has round ticks in the unit of the metric", () => {
    expect(chooseAxisTicks(100 * 2 ** 20, "bytes").map((tick) => tick / 2 ** 20)).toEqual([0, 32, 64, 96, 128]);
    expect(chooseAxisTicks(100_000, "duration")).toEqual([0, 30_000, 60_000, 90_000, 120_000]);
    expect(chooseAxisTicks(0.97, "ratio")).toEqual([0, 0.25, 0.5, 0.75, 1]);
    expect([chooseAxisTicks(0, "count"), chooseAxisTicks(NaN, "count")]).toEqual([
      [0, 1],
      [0, 1],
    ]);
  });

  it("has a baseline range after three days, which one bad day does not widen", () => {
    const day = 86_400_000;
    const usualAfter = (means: number[]) =>
      createUsualRangeLookup(means.map((mean, at) => point(at * day, mean)))(means.length * day);
    expect(usualAfter([10, 12])).toBeNull();
    expect(usualAfter([10, 12, 11])).toEqual([10, 12]);
    expect(usualAfter([10, 12, 900, 11, 9, 10])).toEqual([10, 12]);
  });

  it("repeats no label on the axis of a very small value", () => {
    expect(chooseAxisTicks(0.00001, "ratio")).toEqual([0, 0.001]);
    expect(chooseAxisTicks(0.09, "ratio")).toEqual([0, 0.05, 0.1]);
    expect(chooseAxisTicks(0.12, "per-second")).toEqual([0, 0.1, 0.2]);
  });

  it("has one usual range for each hour of the window that has a history", () => {
    const [hour, day] = [3_600_000, 86_400_000];
    const week = [10, 12, 11].map((mean, at) => point(at * day, mean));
    expect(listUsualRanges(week, { fromMs: 3 * day + hour / 2, untilMs: 3 * day + 2 * hour })).toEqual([
      { fromMs: 3 * day + hour / 2, untilMs: 3 * day + hour, low: 10, high: 12 },
    ]);
  });

  it("needs only the shown hours of each day for the usual ranges, also across midnight", () => {
    const hour = 3_600_000;
    const points = Array.from({ length: 8 * 24 * 6 }, (_, at) => ({ atMs: (at * hour) / 6, mean: at % 97 }));
    const shown = { fromMs: 167.5 * hour, untilMs: 168.5 * hour };
    const [kept] = keepHoursOfDay({ series: [{ points }] }, listHoursOfDay(shown.fromMs, shown.untilMs)).series;
    expect(kept.points).toHaveLength(points.length / 12);
    expect(listUsualRanges(points, shown)).toHaveLength(2);
    expect(listUsualRanges(kept.points, shown)).toEqual(listUsualRanges(points, shown));
  });

  it("counts offline partitions and those below min ISR as under-replicated", () => {
    const metrics = listChartMetrics(read("kafka/two-brokers-killed"));
    expect(metrics.find(({ id }) => id === "state/partitions/under-replicated")?.lines[0]?.figure).toMatchObject({
      value: 16,
    });
  });

  it("still offers the replication lag while the master is down", () => {
    expect(listChartMetrics(read("redis-replication/leader-killed")).map(({ id }) => id)).toContain(
      "member/redis-replication/figure.lagBytes",
    );
  });

  it("keeps a server's colour, and exports names as text and no row for a gap", () => {
    const [metric] = listChartMetrics(read("postgresql/healthy")).filter(({ id }) => id.endsWith("figure.connections"));
    const spec = buildChartSpec(metric!, ["pg-3"], ["pg-1", "pg-2", "pg-3"]);
    expect(spec).toMatchObject({ limit: 60, lines: [{ subject: "pg-3", colour: 2 }] });
    const hostile = { ...spec, lines: [{ subject: "=cmd()", series: "a", colour: 0 }] };
    const lines = formatCsv(listCsvRows([hostile], history, window, () => "Connections"))
      .trim()
      .split("\r\n");
    expect(lines).toHaveLength(5);
    expect(lines[1]).toBe(`"1970-01-01T00:00:00.000Z","Connections","'=cmd()","count",1,1,1`);
  });
});

describe("key metrics", () => {
  it.each(listRecordedClusterIds().filter((id) => id.endsWith("/healthy")))(
    "of %s include engine-specific metrics",
    (id) => {
      const { keyMetrics } = read(id);
      const own = pickKeyMetrics(read(id), listChartMetrics(read(id))).filter(({ group }) => group !== "hosts");
      expect(own.filter((one) => keyMetrics.some((end) => one.id.endsWith(end))).length).toBeGreaterThanOrEqual(2);
    },
  );

  it("count the servers that are missing from a total", () => {
    const assessment = read("postgresql/standby-stopped");
    const metric = listChartMetrics(assessment).find(({ id }) => id.endsWith("figure.connections"));
    expect(summarizeMetric(assessment.traits, metric!)).toMatchObject({ isTotal: true, missingCount: 1 });
  });
});

describe("balance bars", () => {
  it("are grouped by rack, and a histogram counts each bar once", () => {
    const bars = buildBalanceBars(read("hdfs/healthy-uneven").balances[0]!);
    expect(bars.map(({ group }) => group)).toEqual(["/rack-1", "/rack-2", "/rack-2"]);
    expect(buildHistogramBins(bars, 0.5, 2).map(({ inside, outside }) => inside + outside)).toEqual([2, 1]);
  });

  it("have no value for a server that was not read", () => {
    const bars = buildBalanceBars(read("postgresql/standby-stopped").balances[0]!);
    expect(bars.filter(({ value }) => value === null).map(({ member }) => member)).toEqual(["pg-3"]);
  });
});

describe("the partition map", () => {
  it("puts the worst topic first and wraps long ones", () => {
    const lines = buildPartitionMapLines(read("kafka/two-brokers-killed").consistency.partitions!, "", 4);
    expect(lines.slice(0, 3).map(({ topic, states }) => `${topic} ${states}`)).toEqual([
      "drafts 0",
      "orders 1111",
      "orders 11",
    ]);
    expect(findWorstPartition(lines)).toEqual({ topic: "drafts", index: 0 });
  });
});

describe("the Balance tab", () => {
  it("orders the bars by rack and then by name", () => {
    const bars = buildBalanceBars(read("hdfs/corrupt-block").balances[0]!);
    expect(bars.map(({ member }) => member)).toEqual(["h1:datanode", "h2:datanode", "h3:datanode"]);
  });

  it("names disks by the part of the path that tells them apart", () => {
    expect(shortenPaths(["/data/1/dfs/dn", "/data/2/dfs/dn"])).toEqual(["/data/1", "/data/2"]);
    expect(shortenPaths(["/a", "/b/a"])).toEqual(["/a", "/b/a"]);
  });

  it("compares each YARN queue with its guaranteed capacity", () => {
    const { consistency, traits } = read("yarn/leader-killed");
    const table = consistency.tables.find(({ name }) => name === "yarn/table.queues");
    expect(listQueueUsage(traits, table!).map(({ queue, share }) => [queue, share])).toEqual([
      ["root.default", 1 / 3],
      ["root.reports", 0],
    ]);
  });
});

describe("the time axis", () => {
  const place = (xs: number[], rightEdgePx: number) =>
    placeTickLabels(
      xs.map((x) => ({ x, widthPx: 30 })),
      rightEdgePx,
    ).map(({ x }) => x);

  it("leaves out labels that would touch, and keeps the last label inside the chart", () => {
    expect(place([50, 100, 150], 200)).toEqual([50, 100, 150]);
    expect(place([30, 60, 90, 120], 200)).toEqual([60, 120]);
    expect(place([100, 195], 200)).toEqual([100, 185]);
  });

  it("keeps the zoomed period inside the history and at least one row long", () => {
    const range = { start: 10, end: 20 };
    expect(moveZoomRange(range, "start", 3, 100)).toEqual({ start: 13, end: 20 });
    expect(moveZoomRange(range, "start", Infinity, 100)).toEqual({ start: 19, end: 20 });
    expect(moveZoomRange(range, "end", -Infinity, 100)).toEqual({ start: 10, end: 11 });
    expect(moveZoomRange(range, "end", 500, 100)).toEqual({ start: 10, end: 100 });
    expect(moveZoomRange(range, "both", -50, 100)).toEqual({ start: 0, end: 10 });
    expect(moveZoomRange(range, "both", 500, 100)).toEqual({ start: 90, end: 100 });
  });
});

describe("the Consistency tab", () => {
  it("lists etcd's members by name", () => {
    const check = read("etcd/healthy").consistency.witnesses.find(({ claim }) => claim === "etcd/claim.members");
    expect(check?.witnesses[0]?.says).toMatchObject({ value: "e1, e2, e3" });
  });
});
