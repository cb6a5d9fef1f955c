import { parse } from "csv-parse/sync";
import type { ColumnChoice, ImportProblem } from "../../contract/model/hosts";
import { createImportProblem, type ParsedHosts } from "./parse-result";
import { countHeadings, maxRowsBeforeHeadings } from "./table-columns";
import { maxHostRows, readHostTable, type TableRow } from "./table-hosts";
import { ImportLimitError } from "./budget";

const maxRows = maxHostRows + maxRowsBeforeHeadings + 1;
/** In a table with aligned columns, one space stands for any run of blanks. Two allow single blanks inside a cell. */
const blankRuns: Readonly<Partial<Record<string, RegExp>>> = { " ": /[ \t]+/g, "  ": /[ \t]{2,}|\t/g };
const separators = [",", ";", "\t", "|", "，", " ", "  "];

/**
 * Reads hosts from a delimited text file with RFC 4180 quoting. Throws `ImportLimitError` if the file has too many rows.
 * ```
 * name;address;user;port;jump;groups
 * db01;10.0.0.1;ops;2222;bastion;"db, prod"
 * ```
 */
export function readCsvHosts(text: string, file: string, choices: readonly ColumnChoice[]): ParsedHosts {
  const brokenRows: ImportProblem[] = [];
  return readHostTable(splitRows(text, file, brokenRows), file, choices, brokenRows);
}

/**
 * Returns the separator that yields the most recognized headings in one of the first lines, and the number of those
 * headings.
 */
export function detectSeparator(text: string): { readonly separator: string; readonly headingCount: number } {
  const lines = text.slice(0, 64 << 10).split(/[\r\n]+/, maxRowsBeforeHeadings + 1);
  // In `Name<tab>IP Address` every word is a heading too, but the wider gaps are the separators.
  const hasWideHeadings = lines.some((line) => {
    const cells = line.trim().split(/[ \t]{2,}|\t/);
    return cells.length > 1 && countHeadings(cells) === cells.length && cells.some((cell) => cell.includes(" "));
  });
  const candidates = separators
    .filter((separator) => separator !== " " || !hasWideHeadings)
    .map((separator) => {
      const rows = lines.map((line) =>
        line
          .replaceAll('"', "")
          .trim()
          .split(blankRuns[separator] ?? separator),
      );
      // Ordinary text also contains spaces, so a space-separated line counts only if every word is a heading.
      // Nor does an aligned comment, such as the one that many /etc/hosts files begin with.
      // "IP Address" above single words is one heading.
      const isText = (cells: readonly string[], below: readonly string[] | undefined): boolean =>
        separator === " "
          ? countHeadings(cells) < cells.length || below?.length === 1
          : separator === "  " && cells[0]?.startsWith("#") === true;
      const counts = rows.map((cells, at) =>
        isText(
          cells,
          rows.slice(at + 1).find((next) => /\w/.test(next.join(""))),
        )
          ? 0
          : countHeadings(cells),
      );
      // Without headings, blanks separate only if nothing else does and every line has as many words.
      const isAligned =
        separator === " " && new Set(rows.filter(([first]) => first !== "").map(({ length }) => length)).size === 1;
      const cellCount =
        separator in blankRuns
          ? Number(isAligned && (rows[0]?.length ?? 0) > 1) / 2
          : rows.reduce((sum, cells) => sum + cells.length - 1, 0);
      return { separator, headingCount: Math.max(...counts), cellCount };
    });
  return candidates.reduce((best, one) =>
    (one.headingCount - best.headingCount || one.cellCount - best.cellCount) > 0 ? one : best,
  );
}

function getQuoteErrorCode(code: string | undefined): string {
  switch (code) {
    case "CSV_QUOTE_NOT_CLOSED":
      return "import/csv.quote-open";
    case "INVALID_OPENING_QUOTE":
      return "import/csv.quote-inside";
    default:
      return "import/csv.quote-behind";
  }
}

function splitRows(written: string, file: string, brokenRows: ImportProblem[]): readonly TableRow[] {
  let skipped = 0;
  // Excel may declare the separator on the first line: `sep=;`
  const declared = /^sep=(.)(?=\r?\n)/i.exec(written);
  const separator = declared?.[1] ?? detectSeparator(written).separator;
  const body = written.slice(declared?.[0].length ?? 0);
  const blanks = blankRuns[separator];
  const text = blanks === undefined ? body : body.replace(blanks, "\t").replace(/^[ \t]|[ \t]$/gm, "");
  const parsed: unknown = parse(text, {
    to: maxRows + 1,
    delimiter: blanks === undefined ? separator : "\t",
    // A file edited by several programs may mix all three line endings.
    record_delimiter: ["\r\n", "\n", "\r"],
    info: true,
    relax_column_count: true,
    trim: separator !== "\t" && blanks === undefined,
    skip_empty_lines: true,
    // Spreadsheets export empty rows that contain only spaces and separators.
    skip_records_with_empty_values: true,
    skip_records_with_error: true,
    on_skip: (error) => {
      skipped += 1;
      if (skipped > maxRows) throw new ImportLimitError();
      const line = typeof error?.lines === "number" ? error.lines : null;
      // Only the first error of a row is informative.
      if (brokenRows.at(-1)?.line !== line || line === null)
        brokenRows.push(
          createImportProblem({ file, line }, "import/csv-broken", { problem: getQuoteErrorCode(error?.code) }),
        );
      return undefined;
    },
  });
  const records = parsed as readonly {
    readonly record: readonly string[];
    readonly info: { readonly lines: number };
  }[];
  if (records.length > maxRows) throw new ImportLimitError();
  // Matches a comment or the separator row of a Markdown table. Comments that contain headings are kept, because some
  // tools write the header row as a comment.
  const isDecoration = (cells: readonly string[]): boolean =>
    (/^#(?:\D|$)/.test(cells[0] ?? "") && countHeadings(cells) < 2) || cells.every((cell) => /^[-=+:\s]*$/.test(cell));
  return records
    .filter(({ record }) => !isDecoration(record))
    .map(({ record, info }) => ({ cells: record, line: info.lines }));
}
