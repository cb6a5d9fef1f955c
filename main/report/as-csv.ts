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

/** Incidents, findings and work of the period, a line each, for a spreadsheet; of one cluster or of several. */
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
 * The tables of servers and hosts, a line a figure, so that clusters of all engines fit the same columns. Numbers are as they were read: bytes,
 * milliseconds, ratios from 0 to 1. One that is not there is an empty cell with the reason beside it.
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
  // Spreadsheets take a file for UTF-8 by its mark alone.
  return `\uFEFF${lines.join("\r\n")}\r\n`;
}

/** With the times in which nobody looked: a table without a line would say that nothing happened. */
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

/** A text that begins like a formula would be run by the spreadsheet. */
function cell(text: string | number): string {
  if (typeof text === "number") return String(text);
  const safe = /^[=+\-@\t\r]/.test(text) ? `'${text}` : text;
  return `"${safe.replaceAll('"', '""')}"`;
}
