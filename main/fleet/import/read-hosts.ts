import { basename, resolve } from "node:path";
import type { ImportColumnMapping, ImportFormat, ImportProblem } from "../../../contract/model/hosts";
import { EncodingError } from "../../base/files/decode-text";
import { readAnsibleConfig } from "./ansible/config";
import { BrokenArchiveError } from "./archive";
import { readClientArchive, readClientDirectory } from "./clients/client-files";
import { detectSshClient, isSshClientFormat, readClientHosts } from "./clients/read-clients";
import { readCsvHosts } from "./tables/csv-hosts";
import { detectHostFileFormat } from "./detect-format";
import { createFailedImport, createImportProblem, type ParsedHosts } from "./parse-result";
import { readClusterShellGroups, readEtcHosts, readHostList } from "./plain-lists";
import { describeReadError, readImportFile } from "./read-file";
import { readInventories, readInventoryFile } from "./read-inventories";
import { importSshConfigHosts, type SshConfigHosts } from "./ssh-config-hosts";
import { describeExceededLimit, ImportLimitError } from "./budget";
import { isUnrecognisedFile, isUnrecognisedTable } from "./unrecognised";
import { readWorkbookHosts } from "./tables/workbook-hosts";

export interface HostFileImportResult {
  readonly format: ImportFormat;
  /** Set only for text files. */
  readonly encoding?: string;
  readonly found: ParsedHosts;
}

/** What the user has said about a file. */
export interface ImportChoices {
  readonly format?: ImportFormat | null;
  readonly encoding?: string | undefined;
  readonly columns?: readonly ImportColumnMapping[] | undefined;
  readonly sheets?: readonly string[] | undefined;
}

/** The ssh_config file that Evenkeel uses for its connections. */
export interface ActiveSshConfig {
  readonly path: string;
  readonly read: () => Promise<SshConfigHosts>;
}

const maxProblems = 500;

/** Reads the hosts listed in a file. Invalid content and read errors are returned as problems, never thrown. */
export async function readHostsFromFile(
  path: string,
  choices: ImportChoices,
  own: ActiveSshConfig,
): Promise<HostFileImportResult> {
  const { format: requestedFormat = null, encoding = "UTF-8", columns = [] } = choices;
  if (basename(path) === "ansible.cfg" && requestedFormat === null)
    return readConfiguredInventories(path, encoding, own);
  const content = await readImportFile(path, encoding);
  switch (content.kind) {
    case "refused":
      return { format: requestedFormat ?? detectHostFileFormat(path, ""), found: createFailedImport(content.problem) };
    case "directory":
    case "archive":
      return readCollection(path, content.kind === "archive" ? content.bytes : null, encoding, choices);
    case "text": {
      const { text } = content;
      // Read a text file as CSV even if xlsx was requested, because some systems give delimited text a workbook
      // extension.
      const chosen = requestedFormat === "xlsx" ? "csv" : (requestedFormat ?? (columns.length > 0 ? "csv" : null));
      const format = chosen ?? detectSshClient([content]) ?? detectHostFileFormat(path, text);
      const found = await readWithLimits(path, () => readText({ text, path, encoding }, format, own, columns));
      if (chosen !== null || isSshClientFormat(format) || !isUnrecognisedFile(path, text, format, found))
        return { format, encoding: content.encoding, found };
      return {
        format,
        found: createFailedImport(createImportProblem({ file: path, line: null }, "import/unrecognised")),
      };
    }
  }
}

/** Reads a directory, or the archive in `bytes`. Without an SSH client's files, they are an inventory and a workbook. */
async function readCollection(
  path: string,
  bytes: Buffer | null,
  encoding: string,
  { format: requestedFormat = null, columns = [], sheets = [] }: ImportChoices,
): Promise<HostFileImportResult> {
  let format: ImportFormat = bytes === null ? "ansible-ini" : "xlsx";
  const found = await readWithLimits(path, async () => {
    const { files, unreadable } =
      bytes === null
        ? await readClientDirectory(path, encoding)
        : { files: readClientArchive(bytes, path, encoding), unreadable: [] };
    const client = requestedFormat ?? detectSshClient(files);
    if (!isSshClientFormat(client))
      return bytes === null ? readInventories([path], path, encoding) : readWorkbookHosts(bytes, path, columns, sheets);
    format = client;
    const read = readClientHosts(client, files, path);
    return {
      ...read,
      isPartial: read.isPartial || unreadable.length > 0,
      unreadable: [...unreadable, ...read.unreadable],
    };
  });
  if (requestedFormat !== null || columns.length + sheets.length > 0 || !isUnrecognisedTable(found))
    return { format, found };
  // The operator may still choose another sheet.
  const refused = createFailedImport(createImportProblem({ file: path, line: null }, "import/unrecognised"));
  return { format, found: { ...refused, sheets: (found.sheets ?? []).map(({ name }) => ({ name, isRead: false })) } };
}

/** `encoding` is for the files and the escaped bytes that the text leads to. */
async function readText(
  { text, path, encoding }: { readonly text: string; readonly path: string; readonly encoding: string },
  format: Exclude<ImportFormat, "xlsx">,
  own: ActiveSshConfig,
  columns: readonly ImportColumnMapping[],
): Promise<ParsedHosts> {
  if (isSshClientFormat(format)) {
    const file = { at: { file: path, line: null }, name: basename(path), folder: [], text, encoding };
    return readClientHosts(format, [file], path);
  }
  switch (format) {
    case "csv":
      return readCsvHosts(text, path, columns);
    case "host-list":
      return readHostList(text, path);
    case "etc-hosts":
      return readEtcHosts(text, path);
    case "clush-groups":
      return readClusterShellGroups(text, path);
    case "ssh-config":
      // Import an ssh_config only if it is the file that Evenkeel itself connects with (`own.path`). Host aliases from
      // another file would not resolve when Evenkeel connects.
      return resolve(path) === resolve(own.path)
        ? importSshConfigHosts(await own.read(), path)
        : createFailedImport(
            createImportProblem({ file: path, line: null }, "import/ssh-config-elsewhere", { own: resolve(own.path) }),
          );
    case "ansible-ini":
    case "ansible-yaml":
    case "ansible-toml":
      return readInventoryFile(text, path, format, encoding);
  }
}

/** Reads the inventories listed in an ansible.cfg. */
async function readConfiguredInventories(
  path: string,
  encoding: string,
  own: ActiveSshConfig,
): Promise<HostFileImportResult> {
  const format = "ansible-ini";
  try {
    const config = await readAnsibleConfig(path, encoding);
    const [inventory, ...more] = config.inventories;
    if (inventory === undefined)
      return {
        format,
        found: createFailedImport(createImportProblem({ file: path, line: null }, "import/config-no-inventory")),
      };
    if (more.length === 0) return await readHostsFromFile(inventory, { encoding }, own);
    return {
      format,
      found: await readWithLimits(path, () => readInventories(config.inventories, config.file, encoding, config)),
    };
  } catch (error) {
    return { format, found: createFailedImport(describeReadError(path, error)) };
  }
}

async function readWithLimits(path: string, read: () => Promise<ParsedHosts>): Promise<ParsedHosts> {
  try {
    const found = await read();
    return {
      ...found,
      unreadable: truncateProblems(found.unreadable, path),
      notTaken: truncateProblems(found.notTaken, path),
    };
  } catch (error) {
    if (error instanceof ImportLimitError)
      return createFailedImport(describeExceededLimit(error.at ?? { file: path, line: null }, error.limit));
    if (error instanceof BrokenArchiveError)
      return createFailedImport(
        createImportProblem({ file: path, line: null }, "import/workbook-broken", { problem: error.message }),
      );
    if (error instanceof EncodingError || (error instanceof Error && "syscall" in error))
      return createFailedImport(describeReadError(path, error));
    throw error;
  }
}

function truncateProblems(problems: readonly ImportProblem[], path: string): readonly ImportProblem[] {
  if (problems.length <= maxProblems) return problems;
  const count = problems.length - maxProblems;
  return [
    ...problems.slice(0, maxProblems),
    createImportProblem({ file: path, line: null }, "import/more-problems", { count }),
  ];
}
