import type { ObservedMetric } from "../../../contract/model/metric";
import type { HealthLevel, NamedMetric } from "../../../contract/model/health";
import type { Report } from "../../../contract/model/history/report";
import { getMessageTemplate } from "../../../contract/i18n/format-message";
import { escapeInvisibleChars } from "../../../contract/logic/escape-invisible";
import type { Catalogue, MessageCode } from "../../../contract/i18n/message";
import { buildReportSummary, type ReportEventRow } from "./summary";
import { createReportFormatter } from "./formatter";

const eventHeaderCodes = [
  ...["report/csv.cluster", "report/csv.level", "report/csv.since", "report/csv.length"],
  ...["report/csv.seconds", "report/csv.what", "report/csv.more"],
];
const metricHeaderCodes = [
  ...["report/csv.cluster", "report/csv.read-at", "report/csv.host", "report/csv.server"],
  ...["report/csv.figure", "report/csv.value", "report/csv.unit", "report/csv.more"],
];

type CsvRow = readonly (string | number)[];

/** Formats the period's incidents, findings and recoveries as CSV, one per row, for one or more clusters. */
export function formatEventsCsv(
  reports: readonly Report[],
  catalogue: Catalogue,
  unreadableClusters: readonly string[] = [],
): string {
  const rows = [
    ...reports.flatMap((report) => buildEventRows(report, catalogue).map((row) => [report.assessment.name, ...row])),
    ...unreadableClusters.map((name) => [
      name,
      catalogue["report/level.unknown"] ?? "",
      "",
      "",
      "",
      catalogue["report/csv.unread"] ?? "",
      "",
    ]),
  ];
  return formatCsvTable(eventHeaderCodes, rows, catalogue);
}

/**
 * Formats server and host metrics as CSV with one metric per row, so that all engines share the same columns. Values
 * are unformatted: bytes, milliseconds, and ratios from 0 to 1. A missing value is an empty cell, with the reason in
 * the last column.
 */
export function formatMetricsCsv(
  reports: readonly Report[],
  catalogue: Catalogue,
  unreadableClusters: readonly string[] = [],
): string {
  const rows = [
    ...reports.flatMap((report) => buildMetricRows(report, catalogue)),
    ...unreadableClusters.map((name) => [name, "", "", "", "", "", "", catalogue["report/csv.unread"] ?? ""]),
  ];
  return formatCsvTable(metricHeaderCodes, rows, catalogue);
}

function buildMetricRows(report: Report, catalogue: Catalogue): readonly CsvRow[] {
  const { name: cluster, takenAt, members, nodes } = report.assessment;
  const { translateMessage, at } = createReportFormatter(report, catalogue);
  const translate = (text: string): string => getMessageTemplate(catalogue, text) ?? text;
  const toValueCells = (metric: ObservedMetric): CsvRow => {
    if (metric.state !== "known") return ["", "", translateMessage(metric.reason)];
    const { value, unit } = metric;
    if (typeof value !== "number") return [translate(String(value)), "", ""];
    return unit === "instant" ? [at(value), "", ""] : [value, unit === "duration" ? "ms" : unit, ""];
  };
  const toRows = (node: string, member: string, metrics: readonly NamedMetric[]): readonly CsvRow[] =>
    metrics.map(({ name, figure }) => [cluster, at(takenAt), node, member, translate(name), ...toValueCells(figure)]);
  return [
    ...members.flatMap(({ node, member, role, figures }) =>
      toRows(node, member, [{ name: "report/role", figure: role }, ...figures]),
    ),
    ...nodes.flatMap(({ node, figures }) => toRows(node, "", figures)),
  ];
}

function formatCsvTable(headCodes: readonly string[], rows: readonly CsvRow[], catalogue: Catalogue): string {
  return formatCsv([headCodes.map((code) => catalogue[code] ?? code), ...rows]);
}

/** Scripts read these cells, so a warning keeps the text that it was released with. */
export function getCsvLevelCode(level: HealthLevel): MessageCode {
  return level === "watch" ? "report/csv.level.watch" : `report/level.${level}`;
}

export function formatCsv(rows: readonly CsvRow[]): string {
  const lines = rows.map((cells) => cells.map(formatCsvCell).join(","));
  // Start with a byte order mark, which spreadsheets need to detect UTF-8.
  return `\uFEFF${lines.join("\r\n")}\r\n`;
}

/**
 * Builds the CSV rows for a report's incidents, findings and recoveries. Unmonitored periods also get a row, so that
 * they are not mistaken for periods without problems.
 */
function buildEventRows(report: Report, catalogue: Catalogue): readonly (readonly string[])[] {
  const { incidents, between, others } = buildReportSummary(report, catalogue);
  const { translate, at, length } = createReportFormatter(report, catalogue);
  const gaps = report.period.unwatched.map(({ fromMs, untilMs }): ReportEventRow => ({
    level: "unknown",
    fromMs,
    since: at(fromMs),
    lengthMs: untilMs - fromMs,
    length: translate("report/length.over", { length: length(untilMs - fromMs) }),
    what: translate("report/csv.unwatched"),
    more: [],
  }));
  const found = [...incidents, ...others, ...gaps].map((row) => [
    translate(getCsvLevelCode(row.level)),
    row.since,
    row.length,
    String(Math.round(row.lengthMs / 1_000)),
    row.what,
    row.more.join("; "),
  ]);
  return [...found, ...between.map(({ since, what }) => ["", since, "", "", what, ""])];
}

/**
 * Quotes a CSV cell. Text that starts like a formula is prefixed with an apostrophe so that spreadsheets do not
 * evaluate it, and control characters are written out so that a terminal does not.
 */
function formatCsvCell(text: string | number): string {
  if (typeof text === "number") return String(text);
  const safe = /^[=+\-@\t\r]/.test(text) ? `'${text}` : text;
  return `"${escapeInvisibleChars(safe.replaceAll("\r\n", "\n")).replaceAll('"', '""')}"`;
}
