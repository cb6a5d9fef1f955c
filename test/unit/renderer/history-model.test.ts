import { describe, expect, it } from "vitest";
import { healthLevelsBestFirst } from "../../../contract/model/history/metric-history";
import { listChartMetrics } from "../../../contract/logic/chart-metrics";
import { findTimeGaps, buildHealthLevelSpans, splitAtGaps } from "../../../renderer/charts/history-model";
import { buildLagAssessment } from "../base/store/sample-assessments";

const point = (atMs: number, value = 1) => ({ atMs, low: value, mean: value, high: value });

describe("a metric's history", () => {
  it("has gaps before, between and after its readings", () => {
    const points = [point(100), point(110), point(200)];
    expect(splitAtGaps(points, 25).map((stretch) => stretch.map(({ atMs }) => atMs))).toEqual([[100, 110], [200]]);
    expect(findTimeGaps(points, { fromMs: 0, untilMs: 300 }, 25)).toEqual([
      { fromMs: 0, untilMs: 100 },
      { fromMs: 110, untilMs: 200 },
      { fromMs: 200, untilMs: 300 },
    ]);
  });

  it("is a single gap if there are no readings", () => {
    expect(findTimeGaps([], { fromMs: 0, untilMs: 300 }, 25)).toEqual([{ fromMs: 0, untilMs: 300 }]);
  });

  it("merges adjacent periods with the same level, but never across a gap", () => {
    const at = (atMs: number, level: (typeof healthLevelsBestFirst)[number]) =>
      point(atMs, healthLevelsBestFirst.indexOf(level));
    expect(
      buildHealthLevelSpans(
        [at(0, "ok"), at(10, "ok"), at(20, "critical"), at(100, "critical"), at(110, "unknown")],
        10,
        25,
      ),
    ).toEqual([
      { level: "ok", fromMs: 0, untilMs: 20 },
      { level: "critical", fromMs: 20, untilMs: 30 },
      { level: "critical", fromMs: 100, untilMs: 110 },
      { level: "unknown", fromMs: 110, untilMs: 120 },
    ]);
  });

  it("lists every numeric metric, including a charted metric that is currently missing", () => {
    const assessment = buildLagAssessment(0, 1);
    const [member] = assessment.members;
    const figure = { state: "missing", reason: { code: "probe/not-told", facts: {} }, evidence: null } as const;
    const listWith = (more: object) =>
      listChartMetrics({
        ...assessment,
        members: [{ ...member!, figures: [{ ...member!.figures[0]!, ...more }] }],
      }).filter(({ group }) => group === "servers");
    const lag = [{ unit: "bytes", lines: [{ subject: "db-2", series: "member/postgresql/figure.lagBytes/db-2" }] }];
    expect(listWith({})).toMatchObject(lag);
    expect(listWith({ figure, charted: "bytes" })).toMatchObject(lag);
    expect(listWith({ figure })).toEqual([]);
  });
});
