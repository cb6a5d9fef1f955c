import { expect, it } from "vitest";
import type { Assessment } from "../../../../contract/model/assessment";
import type { ReportComparisonBaseline } from "../../../../contract/model/history/report";
import { formatMessage } from "../../../../contract/i18n/format-message";
import { getReportStartMs } from "../../../../main/reporting/report/export-report";
import { catalogues } from "../../../../main/catalogue";
import { postgresql } from "../../../../main/engines/postgresql/replication";
import {
  compareReports,
  findPreviousReport,
  toReportBaseline,
  addReportBaseline,
} from "../../../../main/reporting/report/since-last";
import { assessCase } from "../../../../tools/record/evaluate-case";

const minuteMs = 60_000;
const at = (minutes: number, clusterId = "orders"): ReportComparisonBaseline => ({
  clusterId,
  untilMs: minutes * minuteMs,
  members: [],
  tolerances: [],
});

it.each([
  ["the requested period", 100, null, 400, 600],
  ["no time before the cluster was added", 800, null, 400, 800],
  ["the time since the last report", 100, 900, "last", 900],
  ["the whole history if there is no earlier report", 100, null, "last", 100],
] as const)("a report covers %s", (_what, addedAt, untilMs, periodMs, fromMs) => {
  expect(getReportStartMs({ addedAt }, untilMs === null ? null : { untilMs }, periodMs, 1_000)).toBe(fromMs);
});

it("counts a report saved in several formats once, and ignores reports of other clusters", () => {
  let kept = [at(0), at(5, "payments")];
  for (const minutes of [100, 110, 122]) {
    expect(findPreviousReport(kept, "orders", minutes * minuteMs)).toEqual(at(0));
    kept = addReportBaseline(kept, at(minutes));
  }
  expect(kept).toEqual([at(5, "payments"), at(0), at(122)]);
  expect(findPreviousReport(kept, "orders", 200 * minuteMs)).toEqual(at(122));
  // If the clock was set back, the overlapping period is reported again instead of being skipped.
  expect(findPreviousReport(kept, "orders", 60 * minuteMs)).toEqual(at(0));
});

function summarize(before: Assessment, now: Assessment) {
  const { joined, left, others } = compareReports(toReportBaseline(before, 0), toReportBaseline(now, 1));
  return { joined, left, others: others.map((one) => formatMessage(catalogues.en, "en", one)) };
}

it("lists members that joined, left, or changed role or version, and the current failure tolerance", () => {
  const healthy = postgresql.open((opened) => assessCase(opened, "healthy"));
  expect(summarize(healthy, healthy)).toEqual({ joined: [], left: [], others: [] });
  const [first, second, third] = healthy.members;
  const renamed = { ...third!, member: "pg-9" };
  const upgraded = [first!, second!].map((one) => ({
    ...one,
    figures: one.figures.map((named) =>
      named.name === "postgresql/figure.version" && named.figure.state === "known"
        ? { ...named, figure: { ...named.figure, value: "18.5" } }
        : named,
    ),
  }));
  const tolerances = healthy.tolerances.map((one) => ({ ...one, tolerates: 1 }));
  expect(summarize(healthy, { ...healthy, members: [...upgraded, renamed], tolerances })).toMatchInlineSnapshot(`
    {
      "joined": [
        "pg-9",
      ],
      "left": [
        "pg-3",
      ],
      "others": [
        "Version: 18.4 → 18.5 (pg-1, pg-2)",
        "Servers eligible to be primary: failure tolerance changed from 2 to 1",
      ],
    }
  `);
  // Nothing is known about a member that is currently unresponsive.
  const silent = postgresql.open((opened) => assessCase(opened, "one-node-silent"));
  expect(summarize(silent, silent)).toEqual({ joined: [], left: [], others: [] });
});
