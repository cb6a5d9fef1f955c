import { basename, resolve } from "node:path";
import type { ColumnChoice, ImportFormat, ImportProblem } from "../../contract/model/hosts";
import { readAnsibleConfig } from "./ansible-config";
import { readCsvHosts } from "./csv-hosts";
import { detectFormat } from "./detect-format";
import { nothingRead, problem, type FoundHosts } from "./found";
import { readClushGroups, readEtcHosts, readHostList } from "./plain-lists";
import { describeReadError, readContent } from "./read-file";
import { readInventories, readInventoryFile } from "./read-inventories";
import { sshConfigHosts, type OwnHosts } from "./ssh-config-hosts";
import { TooMuch } from "./too-much";
import { readWorkbookHosts } from "./workbook-hosts";

export interface ReadFile {
  readonly format: ImportFormat;
  /** Set only for text files. */
  readonly encoding?: string;
  readonly found: FoundHosts;
}

/** The ssh_config file that Evenkeel uses for its connections. */
export interface OwnConfig {
  readonly path: string;
  readonly read: () => Promise<OwnHosts>;
}

const maxProblems = 500;

/** Reads the hosts listed in a file. Invalid content and read errors are returned as problems, never thrown. */
export async function readHosts(
  path: string,
  asked: ImportFormat | null,
  own: OwnConfig,
  columns: readonly ColumnChoice[] = [],
): Promise<ReadFile> {
  if (basename(path) === "ansible.cfg" && asked === null) return readConfiguredInventories(path, own);
  const content = await readContent(path);
  switch (content.kind) {
    case "refused":
      return { format: asked ?? detectFormat(path, ""), found: nothingRead(content.problem) };
    case "directory":
      return { format: "ansible-ini", found: await withinLimits(path, () => readInventories([path], path)) };
    case "workbook":
      return { format: "xlsx", found: await withinLimits(path, () => readWorkbookHosts(content.bytes, path, columns)) };
    case "text": {
      const { text, encoding } = content;
      // Some systems export delimited text with a workbook extension.
      const format = asked === "xlsx" ? "csv" : (asked ?? (columns.length > 0 ? "csv" : detectFormat(path, text)));
      return { format, encoding, found: await withinLimits(path, () => readText(text, path, format, own, columns)) };
    }
  }
}

async function readText(
  text: string,
  path: string,
  format: Exclude<ImportFormat, "xlsx">,
  own: OwnConfig,
  columns: readonly ColumnChoice[],
): Promise<FoundHosts> {
  switch (format) {
    case "csv":
      return readCsvHosts(text, path, columns);
    case "host-list":
      return readHostList(text, path);
    case "etc-hosts":
      return readEtcHosts(text, path);
    case "clush-groups":
      return readClushGroups(text, path);
    case "ssh-config":
      // Only the active ssh_config can be imported, because aliases from another file would not resolve when Evenkeel
      // connects.
      return resolve(path) === resolve(own.path)
        ? sshConfigHosts(await own.read(), path)
        : nothingRead(problem({ file: path, line: null }, "import/ssh-config-elsewhere", { own: resolve(own.path) }));
    case "ansible-ini":
    case "ansible-yaml":
    case "ansible-toml":
      return readInventoryFile(text, path, format);
  }
}

/** Reads the inventories listed in an ansible.cfg. */
async function readConfiguredInventories(path: string, own: OwnConfig): Promise<ReadFile> {
  const format = "ansible-ini";
  try {
    const config = await readAnsibleConfig(path);
    const [inventory, ...more] = config.inventories;
    if (inventory === undefined)
      return { format, found: nothingRead(problem({ file: path, line: null }, "import/config-no-inventory")) };
    if (more.length === 0) return await readHosts(inventory, null, own);
    return { format, found: await withinLimits(path, () => readInventories(config.inventories, config.file, config)) };
  } catch (error) {
    return { format, found: nothingRead(describeReadError(path, error)) };
  }
}

async function withinLimits(path: string, read: () => Promise<FoundHosts>): Promise<FoundHosts> {
  try {
    const found = await read();
    return { ...found, unreadable: shorten(found.unreadable, path), notTaken: shorten(found.notTaken, path) };
  } catch (error) {
    if (error instanceof TooMuch)
      return nothingRead(problem(error.at ?? { file: path, line: null }, "import/too-much"));
    if (error instanceof Error && "syscall" in error) return nothingRead(describeReadError(path, error));
    throw error;
  }
}

function shorten(problems: readonly ImportProblem[], path: string): readonly ImportProblem[] {
  if (problems.length <= maxProblems) return problems;
  const count = problems.length - maxProblems;
  return [...problems.slice(0, maxProblems), problem({ file: path, line: null }, "import/more-problems", { count })];
}
