import { parse } from "csv-parse/sync";
import type { ImportColumnMapping, ImportProblem } from "../../../../contract/model/hosts";
import { parseSshAddress } from "../address";
import { createImportProblem, type ParsedHosts } from "../parse-result";
import { countKnownHeadings, findHeadingRow, maxRowsBeforeHeadings } from "./table-columns";
import { columnLimit, maxHostRows, readHostTable, rowLimit, type TableRow } from "./table-hosts";
import { ImportLimitError, limitMatches } from "../budget";

const maxRows = maxHostRows + maxRowsBeforeHeadings + 1;
/**
 * Maps each whitespace column separator to the pattern that splits a row. The separator " " splits at any run of spaces
 * or tabs. The separator "  " (two spaces) splits only at a tab or at two or more blanks, so a cell may contain single
 * spaces.
 */
const blankRuns: Readonly<Partial<Record<string, RegExp>>> = { " ": /[ \t]+/g, "  ": /[ \t]{2,}|\t/g };
const maxAlignedWidth = 500;
/** The width of an Excel sheet. A wider line is refused before it is parsed. */
const maxCellsPerLine = 16_384;
const separators = [",", ";", "\t", "|", "│", "，", " ", "  "];

/**
 * Reads hosts from a delimited text file with RFC 4180 quoting. Throws `ImportLimitError` if the file has too many rows.
 * ```
 * name;address;user;port;jump;groups
 * db01;10.0.0.1;ops;2222;bastion;"db, prod"
 * ```
 */
export function readCsvHosts(text: string, file: string, choices: readonly ImportColumnMapping[]): ParsedHosts {
  const brokenRows: ImportProblem[] = [];
  return readHostTable(splitRows(text, file, brokenRows), file, choices, brokenRows);
}

/**
 * Detects a table's column separator: the candidate that yields the most recognized headings in one of the first lines.
 * Also returns the number of those headings.
 */
export function detectSeparator(text: string): { readonly separator: string; readonly headingCount: number } {
  const lines = text.slice(0, 64 << 10).split(/[\r\n]+/, maxRowsBeforeHeadings + 1);
  // Detect headings that contain a space, as in `Name<tab>IP Address`. If there are any, a single space cannot be the
  // column separator.
  const hasWideHeadings = lines.some((line) => {
    const cells = line.trim().split(/[ \t]{2,}|\t/);
    return cells.length > 1 && countKnownHeadings(cells) === cells.length && cells.some((cell) => cell.includes(" "));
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
      // Returns true if a line is prose and so cannot be the header row. With one space as the separator, that is a
      // line with an unrecognized heading or with a single cell in the row below. With two spaces, it is only a `#`
      // comment.
      const isText = (cells: readonly string[], below: readonly string[] | undefined): boolean =>
        separator === " "
          ? countKnownHeadings(cells) < cells.length || below?.length === 1
          : separator === "  " && cells[0]?.startsWith("#") === true;
      const counts = rows.map((cells, at) =>
        !isUnderlined(cells, rows[at + 1]) &&
        isText(
          cells,
          rows.slice(at + 1).find((next) => /\w/.test(next.join(""))),
        )
          ? 0
          : countKnownHeadings(cells),
      );
      // True if splitting at spaces gives every line the same number of cells. Only then may a space be the separator
      // of a table without headings, and any other separator in the text is still preferred.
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

/** PowerShell underlines each heading, and may leave only one space between them. */
function isUnderlined(cells: readonly string[], below: readonly string[] = []): boolean {
  return cells.length === below.length && below.every((cell) => /^-+$/.test(cell));
}

/** The last line of a table that psql or mysql prints. */
const rowCountPattern = /^\(\d+ (?:rows?|行记录)\)$|^\d+ rows? in set/;

/** Puts tabs between aligned cells. In a row with empty cells, each value goes to the heading that stands above it. */
function separateAlignedCells(text: string, blanks: RegExp): string {
  const lines = text.split(/\r\n|[\r\n]/);
  const ruled = lines
    .slice(0, maxRowsBeforeHeadings + 2)
    .find((line) => /^-+(?: +-+)+ *$/.test(line.slice(0, maxAlignedWidth)));
  const starts = [...(ruled ?? "").slice(0, maxAlignedWidth).matchAll(/-+/g)].map(({ index }) => index);
  const cut = (line: string): string[] => starts.map((start, at) => line.slice(start, starts[at + 1]).trim());
  // If dashes underline the full width of every column, as the Azure CLI's do, they tell where a cell with blanks ends.
  const isRuled =
    ruled !== undefined &&
    lines.every((line) => starts.slice(1).every((start) => line.slice(start - 2, start).trim() === ""));
  if (isRuled) return lines.map((line) => cut(line).join("\t")).join("\n");
  const split = (line: string): string[] => line.trim().split(blanks);
  const locate = (line: string): readonly (readonly [start: number, end: number])[] => {
    let end = 0;
    return split(line).map((cell) => [(end = line.indexOf(cell, end)), (end += cell.length)]);
  };
  const headingAt = findHeadingRow(lines.slice(0, maxRowsBeforeHeadings + 1).map(split));
  const headings = locate((lines[headingAt] ?? "").slice(0, maxAlignedWidth));
  return lines
    .map((line, at) => {
      const cells = split(line);
      if (at <= headingAt || cells.length < 2 || cells.length >= headings.length) return cells.join("\t");
      const columns = locate(line).map(([start, end]) =>
        headings.findIndex((one) => one[0] === start || one[1] === end),
      );
      const isAligned = columns.every((column, index) => column > (columns[index - 1] ?? -1));
      return (isAligned ? headings.map((_, column) => cells[columns.indexOf(column)] ?? "") : cells).join("\t");
    })
    .join("\n");
}

/** Removes Markdown's code, bold and link marks, and the doubled bars of a Jira or Confluence heading row. */
function removeMarkup(text: string): string {
  return text
    .replace(/^\|\|(?:[^|\n]+\|\|)+(?=\r?$)/gm, (line) => line.replaceAll("||", "|"))
    .replace(/\[([^[\]|\n]{1,300})\]\([^()|\n]{1,2000}\)/g, "$1")
    .replace(/(`|\*\*)([^`*|\n]+)\1/g, "$2");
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
  if (blanks !== undefined) limitMatches(body, /^[ \t]*[^\s#]/gm, rowLimit, maxRows);
  for (const [line] of body.matchAll(/.+/g))
    if (line.length > maxCellsPerLine && line.split(blanks ?? separator, maxCellsPerLine + 1).length > maxCellsPerLine)
      throw new ImportLimitError(columnLimit);
  const isDrawn = separator === "|" || separator === "│";
  const text = isDrawn ? removeMarkup(body) : blanks === undefined ? body : separateAlignedCells(body, blanks);
  const parsed: unknown = parse(text, {
    to: maxRows + 1,
    delimiter: blanks === undefined ? separator : "\t",
    // Accept CRLF, LF and CR, because a file edited by several programs may mix them.
    record_delimiter: ["\r\n", "\n", "\r"],
    info: true,
    relax_column_count: true,
    trim: separator !== "\t" && blanks === undefined,
    skip_empty_lines: true,
    // Skip rows that contain only spaces and separators, which spreadsheets often produce.
    skip_records_with_empty_values: true,
    skip_records_with_error: true,
    on_skip: (error) => {
      skipped += 1;
      if (skipped > maxRows) throw new ImportLimitError(rowLimit);
      const line = typeof error?.lines === "number" ? error.lines : null;
      // Report only the first quoting error on each line.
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
  if (records.length > maxRows) throw new ImportLimitError(rowLimit);
  // Returns true for a row to skip: a `#` comment, or a line of dashes as in a Markdown table. A comment that contains
  // two or more column headings is kept, because some tools write the header row as a comment.
  const isDecoration = (cells: readonly string[]): boolean =>
    (/^#(?:\D|$)/.test(cells[0] ?? "") && countKnownHeadings(cells) < 2) ||
    // Prose, a prompt or a footer beside a drawn table.
    (isDrawn && cells.length === 1 && parseSshAddress(cells[0] ?? "") === null) ||
    (cells.length === 1 && rowCountPattern.test(cells[0] ?? "")) ||
    cells.every((cell) => /^[-=+:\s\u2500-\u257f]*$/.test(cell));
  return records
    .filter(({ record }) => !isDecoration(record))
    .map(({ record, info }) => ({ cells: record, line: info.lines }));
}
