// Converts the rows of a table, from a text file or a workbook, into hosts.
import { isIP } from "node:net";
import { isDeepStrictEqual } from "node:util";
import type {
  ImportColumnMapping,
  HostImportColumnType,
  ImportColumn,
  ImportedHost,
  ImportProblem,
} from "../../../../contract/model/hosts";
import { holdsIp, isBlankCell, isChinesePhrase, isHeadingLine, normalizeCell, parseSshAddress } from "../address";
import { isHostName, buildValidatedSshLogin } from "../ansible/hosts";
import { describeExceededLimit, ImportLimitError } from "../budget";
import { createFailedImport, createImportProblem, type ParsedHosts, type FilePosition } from "../parse-result";
import {
  areServicePorts,
  namesSsh,
  mapColumnsToHostFields,
  findHeadingRow,
  findMappingForMissingColumn,
  findSharedAddressColumn,
  guessHeaderlessColumns,
} from "./table-columns";
import { isKeyPath, maskExample, maskPasswordInAddress, maskProtocol, removePasswordFromUser } from "./secret-cells";
import { hasOtherRoute, isFolderRow, routeHeadingPattern, startsAnotherTable, unwrapNetworks } from "./table-body";
import { joinHeadingRows } from "./two-row-headings";

export interface TableRow {
  readonly cells: readonly string[];
  readonly line: number;
}

export const maxHostRows = 50_000;
export const maxColumns = 200;
export const rowLimit = { of: "rows", most: maxHostRows } as const;
export const columnLimit = { of: "columns", most: maxColumns } as const;
export const hostLimit = { of: "hosts", most: maxHostRows } as const;
const maxGroupsPerHost = 1_000;

/** Reads hosts from table rows. `brokenRows` lists the rows that the caller could not split into cells. */
export function readHostTable(
  rows: readonly TableRow[],
  file: string,
  mappings: readonly ImportColumnMapping[],
  brokenRows: readonly ImportProblem[] = [],
): ParsedHosts {
  const { headings, body, line } = splitHeadings(rows, mappings);
  const at = { file, line };
  if (body.length > maxHostRows) return createFailedImport(describeExceededLimit({ file, line: null }, rowLimit));
  if (headings.length > maxColumns) return createFailedImport(describeExceededLimit({ file, line: null }, columnLimit));
  const hasHeadings = headings.some((heading) => heading !== "");
  const guessed = hasHeadings
    ? []
    : guessHeaderlessColumns(
        body.map(({ cells }) => cells),
        headings.length,
      );
  // Skip rows that repeat the headings, as paginated lists do on each page.
  const toKey = ({ cells }: TableRow): string =>
    cells
      .map((cell) => cell.trim())
      .join("\t")
      .trimEnd();
  const above = new Set(rows.slice(0, rows.length - body.length).map(toKey));
  const listed = body.filter((row) => !above.has(toKey(row)) && !isFolderRow(row.cells, headings));
  const nextTable = hasHeadings ? listed.slice(1).find(({ cells }) => startsAnotherTable(cells)) : undefined;
  const hostRows = listed
    .filter((row) => nextTable === undefined || row.line < nextTable.line)
    .map((row) => ({ ...row, cells: unwrapNetworks(row.cells, headings) }));
  const hostCells = hostRows.map(({ cells }) => cells);
  const { meanings, rivals } = mapColumnsToHostFields(headings, mappings.length > 0 ? mappings : guessed, hostCells);
  const columns = meanings.map((meaning, index) => describeColumn(headings[index] ?? "", meaning, body, index));
  const refuse = (why: ImportProblem): ParsedHosts => ({ ...createFailedImport(why), columns });
  const unused = findMappingForMissingColumn(mappings, headings);
  if (unused !== undefined) return refuse(createImportProblem(at, "import/column-unknown", { column: unused.column }));
  const nameColumn = (index: number): string => headings[index] || String(index + 1);
  if (rivals.length > 0)
    return refuse(createImportProblem(at, "import/csv-column-twice", { columns: rivals.map(nameColumn).join(", ") }));
  const sharedAt = findSharedAddressColumn(headings, meanings, mappings, hostCells);
  if (sharedAt !== null)
    return refuse(
      createImportProblem(at, "import/shared-address", { column: nameColumn(sharedAt), number: String(sharedAt + 1) }),
    );
  if (!meanings.includes("name") && !meanings.includes("address"))
    return refuse(createImportProblem(at, "import/csv-no-name"));

  const notTaken = meanings.flatMap((meaning, index) => {
    const isUsed = headings[index] !== "" || body.some(({ cells }) => (cells[index] ?? "").trim() !== "");
    return meaning === "ignore" && isUsed
      ? [createImportProblem(at, "import/csv-column", { column: nameColumn(index) })]
      : [];
  });
  const hostAt = meanings.indexOf(meanings.includes("address") ? "address" : "name");
  const hasServicePorts =
    !namesSsh(headings[hostAt] ?? "") &&
    areServicePorts(hostRows.map(({ cells }) => /:(\d+)\s*$/.exec(cells[hostAt] ?? "")?.[1]));
  if (hasServicePorts) notTaken.push(createImportProblem(at, "import/service-ports", { column: nameColumn(hostAt) }));
  const routeColumns = headings.flatMap((heading, index) =>
    meanings[index] === "ignore" && routeHeadingPattern.test(heading) ? [index] : [],
  );
  const sshRows: ParsedHostRow[] = [];
  for (const row of hostRows) {
    const parsed = readRow(row, { file, meanings, headings, hasServicePorts, routeColumns });
    const [protocol = "", user = "", key = ""] = (["protocol", "user", "key"] as const).map((meaning) =>
      row.cells[meanings.indexOf(meaning)]?.trim(),
    );
    if ("host" in parsed) {
      const facts = { name: parsed.name };
      if (!isBlankCell(user) && removePasswordFromUser(user) !== user)
        notTaken.push(createImportProblem(parsed.at, "import/user-with-password", facts));
      if (!isBlankCell(key) && !isKeyPath(key))
        notTaken.push(createImportProblem(parsed.at, "import/key-elsewhere", facts));
    }
    if (isBlankCell(protocol) || /ssh(?!1)|sftp|scp|mosh|tcp|^\d+$/i.test(protocol)) sshRows.push(parsed);
    else
      notTaken.push(
        createImportProblem(parsed.at, "import/other-protocol", {
          name: parsed.name,
          protocol: maskProtocol(protocol),
        }),
      );
  }
  const found = collectHostsFromRows(sshRows);
  const unread =
    nextTable === undefined
      ? brokenRows
      : [...brokenRows, createImportProblem({ file, line: nextTable.line }, "import/second-table")];
  const unreadable = [...unread, ...found.unreadable];
  // Find the name and address columns, to warn about rows that have only a name. Such rows are imported as hosts, but
  // are often section titles.
  const [nameAt, addressAt] = [meanings.indexOf("name"), meanings.indexOf("address")];
  const isNameAlone = ({ cells }: TableRow): boolean =>
    cells.every((cell, index) => (cell.trim() !== "") === (index === nameAt));
  const refusedLines = new Set(unreadable.map((one) => one.line));
  if (addressAt >= 0 && !hostRows.every(isNameAlone))
    for (const { cells, line: rowLine } of hostRows.filter(isNameAlone))
      if (!refusedLines.has(rowLine))
        notTaken.push(
          createImportProblem({ file, line: rowLine }, "import/row-name-only", { name: cells[nameAt] ?? "" }),
        );
  return { ...found, columns, notTaken, unreadable, isPartial: found.isPartial || unread.length > 0 };
}

function splitHeadings(
  rows: readonly TableRow[],
  choices: readonly ImportColumnMapping[],
): { readonly headings: readonly string[]; readonly body: readonly TableRow[]; readonly line: number } {
  const known = findHeadingRow(
    rows.map(({ cells }) => cells),
    choices,
  );
  for (const top of known < 0 ? [] : [known, known - 1]) {
    const [upper, lower] = [rows[top], rows[top + 1]];
    if (upper === undefined || lower === undefined || lower.cells.length > maxColumns) continue;
    const headings = joinHeadingRows(upper.cells, lower.cells);
    if (headings !== null) return { headings, body: rows.slice(top + 2), line: upper.line };
  }
  // Returns true if a row contains an IP address. A first row without one, above rows that all have one, is taken as
  // the header even if its headings are not recognized.
  const hasIp = ({ cells }: TableRow): boolean => cells.some(holdsIp);
  const [first, second] = rows;
  const isUnknownHeading =
    first &&
    second &&
    (countFilled(first) > 1 || isHeadingLine(first.cells[0] ?? "")) &&
    !hasIp(first) &&
    rows.slice(1, 10).every(hasIp);
  const at = known < 0 && isUnknownHeading ? 0 : known;
  const body = rows.slice(at + 1);
  const head = rows[at];
  if (head !== undefined) return { headings: head.cells.map((cell) => cell.trim()), body, line: head.line };
  const width = body.reduce((widest, row) => Math.max(widest, countFilled(row)), 0);
  return { headings: Array.from({ length: width }, () => ""), body, line: first?.line ?? 1 };
}

/** Returns the number of cells up to and including the last non-empty one. */
function countFilled({ cells }: TableRow): number {
  return cells.findLastIndex((cell) => cell.trim() !== "") + 1;
}

function describeColumn(
  heading: string,
  meaning: HostImportColumnType,
  body: readonly TableRow[],
  index: number,
): ImportColumn {
  const example = body.find(({ cells }) => (cells[index] ?? "").trim() !== "")?.cells[index] ?? "";
  return {
    heading: heading.slice(0, 100),
    meaning,
    example: maskExample(example.trim(), heading, meaning).slice(0, 100),
  };
}

export type ParsedHostRow = { readonly at: FilePosition; readonly name: string } & (
  | { readonly host: ImportedHost }
  | { readonly problem: ImportProblem }
);

const totalRowPattern = /^(?:(?:grand |sub)?totals?|sum|count)(?:[\s:]|$)|^(?:合计|总计|小计|总数|共计?)(?:[\s:\d]|$)/i;

/** What a spreadsheet shows for a formula that failed. */
const formulaErrorPattern = /^#(?:N\/A|REF!|VALUE!|NAME\?|DIV\/0!|NULL!|NUM!|SPILL!)$/;

interface TableLayout {
  readonly file: string;
  readonly meanings: readonly HostImportColumnType[];
  readonly headings: readonly string[];
  /** Set if the ports in the address cells are those of another service than SSH. */
  readonly hasServicePorts: boolean;
  readonly routeColumns: readonly number[];
}

function readRow(
  row: TableRow,
  { file, meanings, headings, hasServicePorts, routeColumns }: TableLayout,
): ParsedHostRow {
  const at = { file, line: row.line };
  const read = (meaning: HostImportColumnType): string => {
    const cell = row.cells[meanings.indexOf(meaning)]?.trim() ?? "";
    // A placeholder for an address does not make the name one, and the jump host "none" overrides ssh_config.
    return isBlankCell(cell) && meaning !== "address" && !(meaning === "jump" && cell === "none") ? "" : cell;
  };
  const written = read("address") || read("name");
  const parsed = parseSshAddress(written);
  const address = parsed !== null && hasServicePorts ? { ...parsed, port: null } : parsed;
  const isNamed = read("name") !== "" && read("address") !== "";
  const name = isNamed ? read("name").replace(/\p{Cf}/gu, "") : (address?.host ?? maskPasswordInAddress(written));
  const refuse = (
    ...why: Parameters<typeof createImportProblem> extends [FilePosition, ...infer Rest] ? Rest : never
  ): ParsedHostRow => ({
    at,
    name,
    problem: createImportProblem(at, ...why),
  });
  // Reject a row with too many or too few cells, because its values may have shifted into the wrong columns.
  const expected = headings.length;
  const isShort = row.cells.length <= meanings.findLastIndex((meaning) => meaning !== "ignore");
  if (
    totalRowPattern.test(normalizeCell(row.cells.find((cell) => cell.trim() !== "") ?? "")) &&
    isIP(address?.host ?? "") === 0
  )
    return refuse("import/row-total");
  if (isShort || countFilled(row) > expected)
    return refuse("import/csv-row", { name, found: row.cells.length, expected });
  if (written === "") return refuse("import/row-no-host");
  if (meanings.some((meaning) => meaning !== "ignore" && formulaErrorPattern.test(read(meaning))))
    return refuse("import/formula-failed", { name });
  // A Chinese name without an address is a title or a description, and nothing that could be dialled.
  if (address === null || (!isNamed && isChinesePhrase(address.host)))
    return refuse("import/address-invalid", { address: maskPasswordInAddress(written) });
  if (hasOtherRoute(row.cells, routeColumns)) return refuse("import/route-unknown", { name });
  // Strip a trailing ".0" from the port, because spreadsheets may write 22 as 22.0.
  const port =
    normalizeCell(read("port")).replace(/[.,]0+$/, "") || /ssh\/(\d+)/i.exec(read("protocol"))?.[1] || address.port;
  if (port !== null && !(/^\d+$/.test(port) && Number(port) >= 1 && Number(port) <= 65_535))
    return refuse("import/port-invalid", { name });
  const user = removePasswordFromUser(normalizeCell(read("user"))) || address.user;
  if (Number(address.port ?? port) !== Number(port) || (address.user ?? user) !== user)
    return refuse("import/address-conflict", { address: written });
  const login = buildValidatedSshLogin({
    host: address.host,
    user,
    port,
    identityFile: isKeyPath(read("key")) ? read("key") : null,
    jump: read("jump") || null,
  });
  if (login === null) return refuse("import/login-invalid", { name });
  if (!isHostName(name) || /[,;]/.test(name)) return refuse("import/name-invalid", { name });
  const groups = read("groups")
    .split(/[,;|，；、\n]/)
    .map((group) => group.trim())
    .filter((group) => group !== "");
  return { at, name, host: { name, login, groups: [...new Set(groups)].sort(), source: file } };
}

function mergeHosts(before: ImportedHost | undefined, host: ImportedHost): ImportedHost | null {
  if (before === undefined) return host;
  const login = { ...before.login, ...host.login };
  if (!isDeepStrictEqual(login, { ...host.login, ...before.login })) return null;
  if (before.groups.length > maxGroupsPerHost) throw new ImportLimitError({ of: "groups", most: maxGroupsPerHost });
  return { ...host, login, groups: [...new Set([...before.groups, ...host.groups])].sort() };
}

/** Collects the hosts from parsed rows. If two rows have the same name and contradict each other, neither is imported. */
export function collectHostsFromRows(rows: readonly ParsedHostRow[]): ParsedHosts {
  const hosts = new Map<string, ImportedHost>();
  const unreadHosts = new Set<string>();
  const unreadable: ImportProblem[] = [];
  for (const row of rows) {
    const { at, name } = row;
    const host = "host" in row ? mergeHosts(hosts.get(name), row.host) : null;
    if (host !== null) {
      if (!unreadHosts.has(name)) hosts.set(name, host);
      continue;
    }
    unreadable.push("problem" in row ? row.problem : createImportProblem(at, "import/csv-name-twice", { name }));
    hosts.delete(name);
    unreadHosts.add(name);
  }
  return {
    hosts: [...hosts.values()],
    unreadHosts: [...unreadHosts],
    isPartial: unreadHosts.has(""),
    unreadable,
    notTaken: [],
  };
}
