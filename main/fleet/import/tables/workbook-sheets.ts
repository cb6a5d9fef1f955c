// Reads the sheets of a workbook as they are displayed. The library gives only the values, so merged cells and hidden
// rows are read from the XML.
import { strFromU8, strToU8, zipSync } from "fflate";
import readWorkbook from "read-excel-file/node";
import { holdsIp } from "../address";
import { BrokenArchiveError, unpackArchive } from "../archive";
import { createImportWorkLimit, ImportLimitError, type ImportLimit } from "../budget";
import { countKnownHeadings, maxRowsBeforeHeadings } from "./table-columns";
import { columnLimit, maxColumns, maxHostRows, rowLimit, type TableRow } from "./table-hosts";
import { parseXml, toFields, toList, toText } from "../untyped";

export interface Sheet {
  readonly name: string;
  readonly isHidden: boolean;
  readonly rows: readonly TableRow[];
  readonly hiddenRowCount: number;
  readonly hiddenColumnCount: number;
  /** If set, `rows` holds only the top of the sheet. */
  readonly exceededLimit: ImportLimit | null;
}

/** Throws `ImportLimitError` or `BrokenArchiveError`. */
export async function readSheets(bytes: Buffer): Promise<readonly Sheet[]> {
  // The library has no limit on unpacked size, so the archive is first unpacked here and then repacked.
  const parts = unpackArchive(bytes, /\.(?:xml|rels)$/);
  const readPart = (path: string): string => strFromU8(parts[path] ?? new Uint8Array());
  const exceeded = new Map<string, ImportLimit>();
  for (const path of Object.keys(parts).filter((one) => /worksheets\/[^/]+\.xml$/.test(one))) {
    // Cells that have only a style can reach to the end of the sheet.
    const xml = readPart(path).replace(/<(?:\w+:)?c\sr=[^<>]*\/>/g, "");
    const limit = findExceededLimit(xml);
    if (limit !== null) exceeded.set(path, limit);
    parts[path] = strToU8(limit !== null ? keepTopRows(xml) : xml);
  }
  try {
    const sheets = await readWorkbook(Buffer.from(zipSync(parts, { level: 0 })));
    const listed = toList(toFields(toFields(parseXml(readPart("xl/workbook.xml")).workbook).sheets).sheet);
    const links = toList(toFields(parseXml(readPart("xl/_rels/workbook.xml.rels")).Relationships).Relationship);
    return sheets.map(({ sheet: name, data }) => {
      const { id, state = "visible" } = listed.find((one) => toText(one.name) === name.trim()) ?? {};
      const target = toText(links.find(({ Id }) => Id === id)?.Target);
      const path = target.startsWith("/") ? target.slice(1) : `xl/${target}`;
      const rows = data.map((cells, index) => ({
        cells: cells.map((cell) => (cell === null ? "" : String(cell))),
        line: index + 1,
      }));
      return {
        name,
        isHidden: state !== "visible",
        exceededLimit: exceeded.get(path) ?? null,
        ...applyLayout(rows, readPart(path)),
      };
    });
  } catch (error) {
    throw error instanceof ImportLimitError ? error : new BrokenArchiveError(error);
  }
}

const maxRows = maxHostRows + maxRowsBeforeHeadings + 2;

/** The library fills the whole rectangle up to the last cell, so one stray cell far away can exhaust the memory. */
function findExceededLimit(xml: string): ImportLimit | null {
  const lines = new Set<number>();
  let [width, height] = [0, 0];
  for (const [, letters = "", digits] of xml.matchAll(/<(?:\w+:)?c\s(?:[^<>]*\s)?r=["']([A-Z]{1,3})(\d+)/g)) {
    [width, height] = [Math.max(width, toColumnIndex(letters) + 1), Math.max(height, Number(digits))];
    if (lines.add(Number(digits)).size > maxRows) return rowLimit;
    if (width > maxColumns) return columnLimit;
    if (width * height > maxRows * maxColumns) return { of: "sheet", most: maxHostRows * maxColumns };
  }
  return null;
}

/** Keeps the rows that may hold the headings, which decide whether the sheet is the one to import. */
function keepTopRows(xml: string): string {
  const end = xml.search(/<\/(?:\w+:)?sheetData>/);
  for (const { 1: line, index } of xml.matchAll(/<(?:\w+:)?row\s(?:[^<>]*\s)?r=["'](\d+)/g))
    if (Number(line) > maxRowsBeforeHeadings + 2) return xml.slice(0, index) + xml.slice(end);
  return xml;
}

const isFilled = (cell: string): boolean => cell.trim() !== "";

function applyLayout(
  rows: readonly { cells: string[]; line: number }[],
  xml: string,
): Pick<Sheet, "rows" | "hiddenRowCount" | "hiddenColumnCount"> {
  markFailedFormulas(rows, xml);
  const used = new Set(rows.filter(({ cells }) => cells.some(isFilled)));
  const budget = createImportWorkLimit();
  for (const [, left = "", top, right = "", bottom] of xml.matchAll(
    /mergeCell\s+ref=["']([A-Z]{1,3})(\d+):([A-Z]{1,3})(\d+)/g,
  )) {
    const [first, ...below] = rows.slice(Number(top) - 1, Number(bottom));
    const column = toColumnIndex(left);
    const value = first?.cells[column];
    if (first === undefined || value === undefined) continue;
    budget.spend(below.length + first.cells.length);
    for (const { cells } of below) cells[column] = value;
    const isWide = toColumnIndex(right) - column >= Math.max(1, Math.min(2, first.cells.length - 1));
    const isTitle =
      isWide &&
      isFilled(value) &&
      first.cells.filter(isFilled).length === 1 &&
      !holdsIp(value) &&
      countKnownHeadings([value]) === 0;
    if (isTitle) used.delete(first);
  }
  const hiddenLines = new Set(
    [...xml.matchAll(/<(?:\w+:)?row\s[^<>]*/g)]
      .filter(([tag]) => /\shidden=["'](?:1|true)/.test(tag))
      .map(([tag]) => Number(/\sr=["'](\d+)/.exec(tag)?.[1])),
  );
  const shown = [...used].filter(({ line }) => !hiddenLines.has(line));
  const hiddenColumnCount = clearHiddenColumns(shown, xml);
  return {
    rows: shown.filter(({ cells }) => cells.some(isFilled)),
    hiddenRowCount: used.size - shown.length,
    hiddenColumnCount,
  };
}

/** The library returns an empty cell for an error, and for a formula that a script wrote without its result. */
function markFailedFormulas(rows: readonly { cells: string[] }[], xml: string): void {
  for (const [, attributes = "", formula] of xml.matchAll(/<(?:\w+:)?c(\s[^<>]*)>\s*(<(?:\w+:)?f\b)?/g)) {
    if (formula === undefined ? !/\st=["']e["']/.test(attributes) : /\st=["'](?:str|s|inlineStr)["']/.test(attributes))
      continue;
    const [, letters = "", line] = /\sr=["']([A-Z]{1,3})(\d+)/.exec(attributes) ?? [];
    const cells = rows[Number(line) - 1]?.cells;
    if (cells?.[toColumnIndex(letters)] === "") cells[toColumnIndex(letters)] = "#N/A";
  }
}

/** Returns the number of hidden columns that had content. */
function clearHiddenColumns(rows: readonly { cells: string[] }[], xml: string): number {
  const hidden = new Set<number>();
  for (const [tag] of xml.matchAll(/<(?:\w+:)?col\s[^<>]*/g)) {
    if (!/\shidden=["'](?:1|true)/.test(tag)) continue;
    const last = Math.min(maxColumns, Number(/\smax=["'](\d+)/.exec(tag)?.[1]));
    for (let at = Number(/\smin=["'](\d+)/.exec(tag)?.[1]); at <= last; at += 1) hidden.add(at - 1);
  }
  const filled = [...hidden].filter((at) => rows.some(({ cells }) => isFilled(cells[at] ?? "")));
  for (const at of filled) for (const { cells } of rows) cells[at] = "";
  return filled.length;
}

function toColumnIndex(letters: string): number {
  return letters.split("").reduce((number, letter) => number * 26 + Number.parseInt(letter, 36) - 9, 0) - 1;
}
