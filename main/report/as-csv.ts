import type { Figure } from "../../contract/model/figure";
import type { NamedFigure } from "../../contract/model/health";
import type { Report } from "../../contract/model/report";
import { wordsOf } from "../../contract/i18n/format-message";
import type { Catalogue } from "../../contract/i18n/message";
import { frontOf, type Row } from "./front";
import { wordsFor } from "./front-words";

const heads = [
  ...["report/csv.cluster", "report/csv.level", "report/csv.since", "report/csv.length"],
  ...["report/csv.seconds", "report/csv.what", "report/csv.more"],
];
const figureHeads = [
  ...["report/csv.cluster", "report/csv.read-at", "report/csv.host", "report/csv.server"],
  ...["report/csv.figure", "report/csv.value", "report/csv.unit", "report/csv.more"],
];

type Cells = readonly (string | number)[];

/** Formats the period's incidents, findings and recoveries as CSV, one per row, for one or more clusters. */
export function reportAsCsv(reports: readonly Report[], catalogue: Catalogue, unread: readonly string[] = []): string {
  const rows = [
    ...reports.flatMap((report) => rowsOf(report, catalogue).map((row) => [report.assessment.name, ...row])),
    ...unread.map((name) => [
      name,
      catalogue["report/level.unknown"] ?? "",
      "",
      "",
      "",
      catalogue["report/csv.unread"] ?? "",
      "",
    ]),
  ];
  return tableOf(heads, rows, catalogue);
}

/**
 * Formats server and host metrics as CSV with one metric per row, so that all engines share the same columns. Values
 * are unformatted: bytes, milliseconds, and ratios from 0 to 1. A missing value is an empty cell, with the reason in
 * the last column.
 */
export function figuresAsCsv(reports: readonly Report[], catalogue: Catalogue, unread: readonly string[] = []): string {
  const rows = [
    ...reports.flatMap((report) => figuresOf(report, catalogue)),
    ...unread.map((name) => [name, "", "", "", "", "", "", catalogue["report/csv.unread"] ?? ""]),
  ];
  return tableOf(figureHeads, rows, catalogue);
}

function figuresOf(report: Report, catalogue: Catalogue): readonly Cells[] {
  const { name: cluster, takenAt, members, nodes } = report.assessment;
  const { said, at } = wordsFor(report, catalogue);
  const worded = (text: string): string => wordsOf(catalogue, text) ?? text;
  const valueOf = (figure: Figure): Cells => {
    if (figure.state !== "known") return ["", "", said(figure.reason)];
    const { value, unit } = figure;
    if (typeof value !== "number") return [worded(String(value)), "", ""];
    return unit === "instant" ? [at(value), "", ""] : [value, unit === "duration" ? "ms" : unit, ""];
  };
  const linesOf = (node: string, member: string, figures: readonly NamedFigure[]): readonly Cells[] =>
    figures.map(({ name, figure }) => [cluster, at(takenAt), node, member, worded(name), ...valueOf(figure)]);
  return [
    ...members.flatMap(({ node, member, role, figures }) =>
      linesOf(node, member, [{ name: "report/role", figure: role }, ...figures]),
    ),
    ...nodes.flatMap(({ node, figures }) => linesOf(node, "", figures)),
  ];
}

function tableOf(headCodes: readonly string[], rows: readonly Cells[], catalogue: Catalogue): string {
  return formatCsv([headCodes.map((code) => catalogue[code] ?? code), ...rows]);
}

export function formatCsv(rows: readonly Cells[]): string {
  const lines = rows.map((cells) => cells.map(cell).join(","));
  // Start with a byte order mark, which spreadsheets need to detect UTF-8.
  return `\uFEFF${lines.join("\r\n")}\r\n`;
}

/**
 * Builds a report's rows. Unmonitored periods are included, because omitting them would suggest that nothing happened.
 */
function rowsOf(report: Report, catalogue: Catalogue): readonly (readonly string[])[] {
  const { incidents, between, others } = frontOf(report, catalogue);
  const { tell, at, length } = wordsFor(report, catalogue);
  const gaps = report.period.unwatched.map(({ fromMs, untilMs }): Row => ({
    level: "unknown",
    since: at(fromMs),
    lengthMs: untilMs - fromMs,
    length: tell("report/length.over", { length: length(untilMs - fromMs) }),
    what: tell("report/csv.unwatched"),
    more: [],
  }));
  const found = [...incidents, ...others, ...gaps].map((row) => [
    tell(`report/level.${row.level}`),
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
 * evaluate it.
 */
function cell(text: string | number): string {
  if (typeof text === "number") return String(text);
  const safe = /^[=+\-@\t\r]/.test(text) ? `'${text}` : text;
  return `"${safe.replaceAll('"', '""')}"`;
}
