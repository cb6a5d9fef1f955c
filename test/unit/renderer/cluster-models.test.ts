import { describe, expect, it } from "vitest";
import type { Assessment } from "../../../contract/model/assessment";
import type { EventActivePeriod } from "../../../contract/model/history/event-history";
import { engines } from "../../../tools/setup/all-engines";
import { formatDurationInLargestUnit, formatLocalTime } from "../../../renderer/charts/time-model";
import {
  listServerTableColumns,
  findMetricLimit,
  sortServerRows,
  buildServerRows,
  getDefaultServerColumns,
} from "../../../renderer/views/cluster/servers-model";
import { splitAtGaps } from "../../../renderer/charts/history-model";
import { selectWorkloadMetric, computeWorkloadPoints } from "../../../renderer/views/cluster/timeline-model";
import { findOutageForRun } from "../../../renderer/views/recovery/outage-model";
import { assessCase } from "../../../tools/record/evaluate-case";

const recorded = (engine: string, name: string): Assessment =>
  engines.find(({ id }) => id === engine)!.open((opened) => assessCase(opened, name));

describe("the server table", () => {
  it("shows once why a member could not be read, and keeps the other members' metrics", () => {
    const rows = buildServerRows(recorded("postgresql", "primary-killed"));
    expect(rows.map(({ silent }) => silent?.code ?? null)).toEqual(["ssh/dial-refused", null, null]);
  });

  it("shows a limit next to its metric, not in a separate column", () => {
    const assessment = recorded("postgresql", "connections-near-limit");
    const rows = buildServerRows(assessment);
    expect(findMetricLimit(assessment.traits, "postgresql/figure.connections", rows[0]!)).toBe(60);
    expect(listServerTableColumns(assessment.traits, rows)).not.toContain("postgresql/figure.connectionLimit");
  });

  it("has few default columns for every engine", () => {
    for (const { id } of engines) {
      const assessment = recorded(id, "healthy");
      const chosen = getDefaultServerColumns(
        assessment.traits,
        listServerTableColumns(assessment.traits, buildServerRows(assessment)),
      );
      expect([id, chosen.length > 0 && chosen.length <= 5]).toEqual([id, true]);
    }
  });

  it("sorts unknown values last in both directions", () => {
    const rows = buildServerRows(recorded("postgresql", "primary-killed"));
    const by = (isFalling: boolean): readonly string[] =>
      sortServerRows(rows, { column: "postgresql/figure.connections", isFalling }).map(({ member }) => member);
    expect(by(false)).toEqual(["pg-3", "pg-2", "pg-1"]);
    expect(by(true)).toEqual(["pg-2", "pg-3", "pg-1"]);
  });
});

describe("the load chart", () => {
  const load = { figure: "x", unit: "count", series: ["a", "b"] } as const;
  const point = (atMs: number, mean: number) => ({ atMs, mean, low: mean, high: mean });
  const history = {
    stepMs: 10,
    gapMs: 30,
    untilMs: 200,
    problem: null,
    series: [
      { series: "a", points: [point(0, 1), point(10, 2), point(100, 3)] },
      { series: "b", points: [point(2, 10)] },
      { series: "other", points: [point(0, 99)] },
    ],
  };

  it("sums the members at each step and draws no line across a gap", () => {
    const points = computeWorkloadPoints(history, load);
    expect(points).toEqual([
      { atMs: 0, value: 11 },
      { atMs: 10, value: 2 },
      { atMs: 100, value: 3 },
    ]);
    expect(splitAtGaps(points, history.gapMs).map(({ length }) => length)).toEqual([2, 1]);
  });

  it("is available for every engine that charts a rate or a client count", () => {
    expect(selectWorkloadMetric(recorded("postgresql", "healthy"))?.figure).toBe("postgresql/figure.transactions");
    expect(selectWorkloadMetric(recorded("redis-cluster", "healthy"))?.figure).toBe("redis-cluster/figure.commandRate");
    expect(selectWorkloadMetric(recorded("zookeeper", "healthy"))?.figure).toBe("zookeeper/figure.requests");
    expect(selectWorkloadMetric(recorded("kafka", "healthy"))?.figure).toBe("kafka/figure.messages");
    expect(selectWorkloadMetric({ ...recorded("kafka", "healthy"), members: [] })).toBeNull();
  });
});

describe("outage duration", () => {
  const was = (
    level: "ok" | "critical",
    fromMs: number,
    untilMs: number,
    end: EventActivePeriod["end"] = "over",
  ): EventActivePeriod => ({
    fromMs,
    untilMs,
    end,
    told: { kind: "level", level },
  });

  const findOutageAt = (history, approvedAt) =>
    findOutageForRun(history, { approvedAt, endedAt: approvedAt, traits: [] });

  it("spans a brief healthy period without counting that period", () => {
    const episodes = [
      was("critical", 0, 60_000),
      was("ok", 60_000, 70_000),
      was("critical", 70_000, 90_000),
      was("ok", 90_000, 200_000),
    ];
    expect(findOutageAt({ episodes }, 80_000)).toMatchObject({ fromMs: 0, untilMs: 90_000, criticalMs: 80_000 });
  });

  it("is reported if the outage ended just after the approval, or has not yet been seen to end", () => {
    expect(findOutageAt({ episodes: [was("critical", 3_000, 12_400)] }, 12_000)?.criticalMs).toBe(9_400);
    expect(findOutageAt({ episodes: [was("critical", 3_000, 11_000, "lasts")] }, 12_000)?.criticalMs).toBe(8_000);
  });

  it("is not reported if the cluster was never critical, as in a planned switchover, or was not monitored", () => {
    expect(findOutageAt({ episodes: [was("ok", 0, 100_000)] }, 50_000)).toBeNull();
    expect(findOutageAt({ episodes: [was("critical", 0, 10_000), was("ok", 10_000, 100_000)] }, 12_000)).toBeNull();
    expect(findOutageAt({ episodes: [was("critical", 0, 10_000, "unwatched")] }, 12_000)).toBeNull();
  });
});

describe("times", () => {
  it("are shown in their largest unit", () => {
    expect([
      formatDurationInLargestUnit(252_000, "en"),
      formatDurationInLargestUnit(7_300_000, "zh-CN"),
      formatDurationInLargestUnit(12_900, "en"),
      formatDurationInLargestUnit(-5, "en"),
    ]).toEqual(["4 min", "2 小时", "12 s", "0 s"]);
  });

  it("include the date if it is not today", () => {
    const noon = new Date(2026, 4, 3, 12, 0).getTime();
    expect(formatLocalTime(noon, noon + 3_600_000, "en", false)).toBe("12:00");
    expect(formatLocalTime(noon, noon + 86_400_000, "en", false)).toContain("3");
  });
});
