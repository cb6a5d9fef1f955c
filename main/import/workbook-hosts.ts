import type { ImportColumnMapping } from "../../contract/model/hosts";
import { createFailedImport, createImportProblem, type ParsedHosts } from "./parse-result";
import { countKnownHeadings, findHeadingRow, maxRowsBeforeHeadings } from "./table-columns";
import { readHostTable, type TableRow } from "./table-hosts";
import { ImportLimitError } from "./budget";

/** The limit on a workbook's uncompressed size. For comparison, 50,000 rows of ten columns take about 25 MiB of XML. */
const maxUnpackedBytes = 64 * 2 ** 20;

interface Sheet {
  readonly name: string;
  readonly rows: readonly TableRow[];
}

/**
 * Reads the first sheet with recognized headings in an .xlsx workbook, and reports other such sheets as skipped. Throws
 * `ImportLimitError` if the workbook is too large.
 */
export async function readWorkbookHosts(
  bytes: Buffer,
  file: string,
  choices: readonly ImportColumnMapping[],
): Promise<ParsedHosts> {
  const filePosition = { file, line: null };
  let sheets: readonly Sheet[];
  try {
    sheets = (await readSheets(bytes)).filter(({ rows }) => rows.length > 0);
  } catch (error) {
    if (error instanceof ImportLimitError) throw error;
    return createFailedImport(
      createImportProblem(filePosition, "import/workbook-broken", {
        problem: error instanceof Error ? error.message : String(error),
      }),
    );
  }
  const tables = sheets.filter(
    ({ rows }) =>
      findHeadingRow(
        rows.map(({ cells }) => cells),
        choices,
      ) >= 0,
  );
  // Prefer a sheet with at least two recognized headings in one row, because a cover sheet often has a single cell such
  // as "Name".
  const hasSeveralHeadings = ({ rows }: Sheet): boolean =>
    rows.slice(0, maxRowsBeforeHeadings + 1).some(({ cells }) => countKnownHeadings(cells, choices) > 1);
  const chosen = tables.find(hasSeveralHeadings) ?? tables[0] ?? sheets[0];
  const others = tables.filter((sheet) => sheet !== chosen);
  const found = readHostTable(chosen?.rows ?? [], file, choices);
  const skipped = others.map(({ name }) =>
    createImportProblem(filePosition, "import/sheet-not-read", { sheet: name, read: chosen?.name ?? "" }),
  );
  return { ...found, notTaken: [...skipped, ...found.notTaken] };
}

async function readSheets(bytes: Buffer): Promise<readonly Sheet[]> {
  const [{ unzipSync, zipSync }, { default: readWorkbook }] = await Promise.all([
    import("fflate"),
    import("read-excel-file/node"),
  ]);
  // The workbook library has no limit on unpacked size, so the archive is first unpacked here with a limit and then
  // repacked.
  let unpackedBytes = 0;
  const parts = unzipSync(bytes, {
    filter: ({ name, originalSize }) => {
      if (!/\.(?:xml|rels)$/.test(name)) return false;
      unpackedBytes += originalSize;
      if (unpackedBytes > maxUnpackedBytes) throw new ImportLimitError();
      return true;
    },
  });
  const sheets = await readWorkbook(Buffer.from(zipSync(parts, { level: 0 })));
  return sheets.map(({ sheet, data }) => ({
    name: sheet,
    rows: data
      .map((cells, index) => ({ cells: cells.map((cell) => (cell === null ? "" : String(cell))), line: index + 1 }))
      .filter(({ cells }) => cells.some((cell) => cell.trim() !== "")),
  }));
}
