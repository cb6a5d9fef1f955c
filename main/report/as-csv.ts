import type { Report } from "../../contract/report";
import type { Catalogue } from "../../contract/sentence";
import { frontOf, type Row } from "./front";
import { wordsFor } from "./front-words";

const heads = [
  ...["report/csv.cluster", "report/csv.level", "report/csv.since", "report/csv.length"],
  ...["report/csv.seconds", "report/csv.what", "report/csv.more"],
];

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
  const lines = [heads.map((code) => catalogue[code] ?? code), ...rows].map((cells) => cells.map(cell).join(","));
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
function cell(text: string): string {
  const safe = /^[=+\-@\t\r]/.test(text) ? `'${text}` : text;
  return `"${safe.replaceAll('"', '""')}"`;
}
