import { expect, it } from "vitest";
import { formatMessage } from "../../../../contract/i18n/format-message";
import { formatReportText } from "../../../../main/reporting/alerts/report-text";
import { catalogues } from "../../../../main/catalogue";
import { type Availability, measureAvailability } from "../../../../main/reporting/report/scheduled/availability";
import { findLastDueMs, getPeriodEndingAt } from "../../../../main/reporting/report/scheduled/schedule";
import { buildServiceReport } from "../../../../main/reporting/report/scheduled/service-report";
import { buildCaseAssessment } from "../../../../tools/gallery/recorded-fleet";

const hourMs = 3_600_000;
const schedule = { frequency: "weekly", hour: 8, timeZone: "Europe/Berlin", targetPercent: 99.9 } as const;

it.each([
  ["weekly", "Europe/Berlin", "2026-03-31T00:00Z", "2026-03-30T06:00Z", 167],
  ["weekly", "Pacific/Kiritimati", "2026-03-29T18:00Z", "2026-03-29T18:00Z", 168],
  ["daily", "America/New_York", "2026-11-02T12:59Z", "2026-11-01T13:00Z", 25],
] as const)("a %s report in %s follows the local clock", (frequency, timeZone, now, due, hours) => {
  const own = { ...schedule, frequency, timeZone };
  const untilMs = Date.parse(due);
  expect(getPeriodEndingAt(own, findLastDueMs(own, Date.parse(now)))).toEqual({
    fromMs: untilMs - hours * hourMs,
    untilMs,
  });
});

/** Measures a period of 1,000 hours, of which the target allows one to be down. */
function measure(watched: number, critical: number, unknown = 0): Availability {
  return measureAvailability(
    {
      fromMs: 0,
      untilMs: 1_000 * hourMs,
      watchedMs: watched * hourMs,
      ...{ slowMs: 0, suspectedMs: 0, partialMs: 0, unavailableMs: critical * hourMs, blindMs: unknown * hourMs },
      stops: [],
    } as never,
    99.9,
  );
}

it.each([
  [1_000, 1, 0, "met"],
  [1_000, 1.001, 0, "missed"],
  [900, 0, 0, "met-while-monitored"],
  [100, 0, 0, "unconfirmed"],
  [1_000, 0, 2, "met-while-monitored"],
  [1_000, 0, 600, "unconfirmed"],
  [0, 0, 0, "unconfirmed"],
])("with %d hours monitored, %d down and %d unknown, the target is %s", (watched, critical, unknown, verdict) => {
  expect(measure(watched, critical, unknown).verdict).toBe(verdict);
});

it("keeps the worst entry of every section in the smallest chat message", () => {
  const sound = {
    availability: measure(1_000, 0),
    previous: measure(1_000, 0),
    current: buildCaseAssessment("postgresql/healthy", 0),
    readiness: null,
  };
  const clusters = [
    ...Array.from({ length: 60 }, (_, at) => ({ ...sound, name: `sound-${at}` })),
    {
      ...sound,
      name: "<orders>",
      availability: measure(1_000, 2),
      current: buildCaseAssessment("postgresql/standby-stopped", 0),
    },
  ];
  const report = buildServiceReport(
    {
      schedule,
      period: { fromMs: 0, untilMs: hourMs },
      clusters,
      incidents: [],
      previousIncidentCount: 2,
      problems: [],
    },
    catalogues.en,
    "en",
  );
  const text = formatReportText(
    report,
    { has: () => true, format: (one) => formatMessage(catalogues.en, "en", one) },
    2_048,
  );
  expect(Buffer.byteLength(text)).toBeLessThanOrEqual(2_048);
  for (const expected of [
    "Weekly report: 1 of 61 clusters missed the 99.9% availability target",
    "01:00:00 UTC+1",
    "<orders>: 99.8%, target missed. Down or probably down for 2 h. Down from 100%.",
    "What got worse\n- <orders>: Availability fell from 100% to 99.8%.",
    "2 in the period before",
    "% free (",
    "Open risks\n- <orders>: PostgreSQL is not running on pg-3.",
  ])
    expect(text).toContain(expected);
  expect(report.html).not.toContain("<orders>");
});
