import type { Report } from "../../contract/report";
import type { Catalogue } from "../../contract/sentence";
import { frontOf } from "./front";

const heads = [
  ...["report/csv.cluster", "report/csv.level", "report/csv.since"],
  ...["report/csv.length", "report/csv.what", "report/csv.more"],
];

/** Incidents, findings and work of the period, a line each, for a spreadsheet; of one cluster or of several. */
export function reportAsCsv(reports: readonly Report[], catalogue: Catalogue): string {
  const rows = reports.flatMap((report) => {
    const { incidents, between, others } = frontOf(report, catalogue);
    const found = [...incidents, ...others].map(({ level, since, length, what, more }) => [
      report.assessment.name,
      catalogue[`report/level.${level}`] ?? level,
      since,
      length,
      what,
      more.join("; "),
    ]);
    return [...found, ...between.map(({ since, what }) => [report.assessment.name, "", since, "", what, ""])];
  });
  const lines = [heads.map((code) => catalogue[code] ?? code), ...rows].map((cells) => cells.map(cell).join(","));
  // Spreadsheets take a file for UTF-8 by its mark alone.
  return `\uFEFF${lines.join("\r\n")}\r\n`;
}

/** A text that begins like a formula would be run by the spreadsheet. */
function cell(text: string): string {
  const safe = /^[=+\-@\t\r]/.test(text) ? `'${text}` : text;
  return `"${safe.replaceAll('"', '""')}"`;
}
