import { expect, it } from "vitest";
import { rateCells } from "../../../main/reporting/report/first-page/health-strip";
import { listHealthSpans } from "../../../contract/logic/history/health-spans";
import { getIncidentLengthMs } from "../../../contract/logic/history/incidents";
import { summarizePeriod } from "../../../contract/logic/history/period";

const level = (from: number, until: number, told) => ({
  fromMs: from * 1_000,
  untilMs: until * 1_000,
  end: "over",
  told: { kind: "level", ...told },
});
const summarize = (episodes) =>
  summarizePeriod({ fromMs: 0, untilMs: 100_000, watched: [{ fromMs: 0, untilMs: 100_000 }], episodes }, []);
const cells = Array.from({ length: 5 }, (_, at) => ({ fromMs: at * 20_000, untilMs: (at + 1) * 20_000 }));

it("draws as much red as the incident is long, although a second leader followed", () => {
  const period = summarize([
    level(0, 20, { level: "ok", service: "all" }),
    level(20, 58, { level: "critical", service: "none" }),
    level(58, 70, { level: "degraded", service: "all" }),
    level(70, 80, { level: "critical", service: "all" }),
    level(80, 100, { level: "ok", service: "all" }),
  ]);
  expect(period.incidents.map(getIncidentLengthMs)).toEqual([38_000]);
  expect(listHealthSpans(period.levels).map((one) => `${one.level} ${one.untilMs / 1_000}`)).toEqual([
    "ok 20",
    "critical 58",
    "degraded 80",
    "ok 100",
  ]);
  expect(rateCells(period, { cells })).toEqual(["ok", "outage", "outage", "degraded", "ok"]);
});

it("draws a leader that is probably down in red, and a partial outage as degraded, as Health does", () => {
  const finding = {
    code: "x/NoLeader",
    level: "unknown",
    subject: { kind: "cluster" },
    facts: {},
    explainedBy: null,
    mayBeCritical: true,
    isCorroborated: true,
  };
  const period = summarize([
    level(0, 20, { level: "degraded", service: "part" }),
    level(20, 80, { level: "ok", service: "all" }),
    level(80, 100, { level: "unknown", service: "unknown" }),
    { fromMs: 80_000, untilMs: 100_000, end: "lasts", told: { kind: "finding", finding } },
  ]);
  expect(listHealthSpans(period.levels).map((one) => one.level)).toEqual(["degraded", "ok", "critical"]);
  expect(rateCells(period, { cells })).toEqual(["degraded", "ok", "ok", "ok", "outage"]);
});
