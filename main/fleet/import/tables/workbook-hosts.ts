import type { ImportColumnMapping } from "../../../../contract/model/hosts";
import { holdsIp } from "../address";
import { describeExceededLimit } from "../budget";
import { createFailedImport, createImportProblem, type ParsedHosts } from "../parse-result";
import { countKnownHeadings, findHeadingRow, maxRowsBeforeHeadings } from "./table-columns";
import { collectHostsFromRows, readHostTable } from "./table-hosts";
import { readSheets, type Sheet } from "./workbook-sheets";

/** Reads the named sheets of an .xlsx workbook, or else the first with recognized headings. */
export async function readWorkbookHosts(
  bytes: Buffer,
  file: string,
  choices: readonly ImportColumnMapping[],
  names: readonly string[],
): Promise<ParsedHosts> {
  const at = { file, line: null };
  const sheets = (await readSheets(bytes)).filter(
    ({ rows, exceededLimit }) => exceededLimit !== null || rows.length > 0,
  );
  const missing = names.find((one) => !sheets.some(({ name }) => name === one));
  if (missing !== undefined)
    return createFailedImport(
      createImportProblem(at, "import/sheet-unknown", { sheet: missing, sheets: joinNames(sheets) }),
    );
  const tables = sheets.filter(
    ({ rows }) =>
      findHeadingRow(
        rows.map(({ cells }) => cells),
        choices,
      ) >= 0,
  );
  // A cover sheet often has a single cell such as "Name".
  const hasSeveralHeadings = ({ rows }: Sheet): boolean =>
    rows.slice(0, maxRowsBeforeHeadings + 1).some(({ cells }) => countKnownHeadings(cells, choices) > 1);
  // A list of changes may have "Name" and "User", but no host below them.
  const hasHosts = (sheet: Sheet): boolean =>
    sheet.exceededLimit !== null ||
    readHostTable(sheet.rows.slice(0, 100), file, choices).hosts.length > 0 ||
    sheet.rows.slice(0, 100).some(({ cells }) => cells.some(holdsIp));
  const headed = tables.filter(hasSeveralHeadings);
  const likeliest = [...headed.filter(hasHosts), ...headed, ...tables, ...sheets].find(({ isHidden }) => !isHidden);
  const chosen = sheets.filter((sheet) => (names.length === 0 ? sheet === likeliest : names.includes(sheet.name)));
  const others = sheets.filter((sheet) => !chosen.includes(sheet));
  const [limit] = chosen.flatMap(({ exceededLimit }) => exceededLimit ?? []);
  const found =
    limit !== undefined
      ? createFailedImport(describeExceededLimit(at, limit))
      : chosen.length > 1
        ? mergeSheets(chosen, file, choices)
        : readHostTable(chosen[0]?.rows ?? [], file, choices);
  const filtered = chosen.filter(({ hiddenRowCount }) => hiddenRowCount > 0);
  // Importing one sheet must not remove the hosts that were imported from another, whichever columns that used.
  const elsewhere = others.flatMap(({ rows }) => [
    ...rows.flatMap(({ cells }) => cells),
    ...readHostTable(rows, file, []).hosts.map(({ name }) => name),
  ]);
  return {
    ...found,
    sheets: sheets.map((sheet) => ({ name: sheet.name, isRead: chosen.includes(sheet) })),
    unreadHosts: [...found.unreadHosts, ...elsewhere],
    isPartial: found.isPartial || filtered.length > 0 || others.some(({ exceededLimit }) => exceededLimit !== null),
    notTaken: [
      ...others
        .filter((sheet) => tables.includes(sheet))
        .map(({ name }) => createImportProblem(at, "import/sheet-not-read", { sheet: name, read: joinNames(chosen) })),
      ...filtered.map(({ name, hiddenRowCount }) =>
        createImportProblem(at, "import/rows-hidden", { sheet: name, count: hiddenRowCount }),
      ),
      ...chosen
        .filter(({ hiddenColumnCount }) => hiddenColumnCount > 0)
        .map(({ name, hiddenColumnCount }) =>
          createImportProblem(at, "import/columns-hidden", { sheet: name, count: hiddenColumnCount }),
        ),
      ...found.notTaken,
    ],
  };
}

const joinNames = (sheets: readonly Sheet[]): string => sheets.map(({ name }) => name).join(", ");

function mergeSheets(sheets: readonly Sheet[], file: string, choices: readonly ImportColumnMapping[]): ParsedHosts {
  const parts = sheets.map(({ name, rows }) => readHostTable(rows, `${file} [${name}]`, choices));
  const merged = collectHostsFromRows(
    parts
      .flatMap(({ hosts }) => hosts)
      .map((host) => ({ at: { file: host.source, line: null }, name: host.name, host: { ...host, source: file } })),
  );
  const all = [...parts, merged];
  const unreadHosts = new Set(all.flatMap((part) => part.unreadHosts));
  // One mapping of columns can be offered only if it fits every sheet.
  const layouts = new Set(parts.map(({ columns = [] }) => columns.map(({ heading }) => heading).join("\n")));
  return {
    hosts: merged.hosts.filter(({ name }) => !unreadHosts.has(name)),
    unreadHosts: [...unreadHosts],
    isPartial: all.some((part) => part.isPartial),
    unreadable: all.flatMap((part) => part.unreadable),
    notTaken: all.flatMap((part) => part.notTaken),
    columns: layouts.size === 1 ? (parts[0]?.columns ?? []) : [],
  };
}
