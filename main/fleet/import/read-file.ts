import { readdir } from "node:fs/promises";
import { join } from "node:path";
import type { ImportProblem } from "../../../contract/model/hosts";
import { decodeText, EncodingError, type DecodedText } from "../../base/files/decode-text";
import { readRegularFile } from "../../base/files/regular-file";
import { createImportProblem } from "./parse-result";
import { ImportLimitError } from "./budget";

export type ImportFileContent =
  | ({ readonly kind: "text" } & DecodedText)
  | { readonly kind: "archive"; readonly bytes: Buffer }
  | { readonly kind: "directory" }
  | { readonly kind: "refused"; readonly problem: ImportProblem };

const maxFileBytes = 16 * 2 ** 20;
const maxDirectoryFiles = 1_000;

/**
 * Reads a file to import. Never throws: if the file cannot be read, the result is `refused` and contains the reason.
 */
export async function readImportFile(path: string, encoding: string): Promise<ImportFileContent> {
  const filePosition = { file: path, line: null };
  const refuse = (found: ImportProblem): ImportFileContent => ({ kind: "refused", problem: found });
  try {
    const file = await readRegularFile(path, maxFileBytes);
    if (file.kind === "directory") return file;
    if (file.kind === "no-plain-file") return refuse(createImportProblem(filePosition, "import/no-plain-file"));
    if (file.kind === "too-large")
      return refuse(createImportProblem(filePosition, "import/too-large", { mostBytes: maxFileBytes }));
    const { bytes, about } = file;
    const signature = bytes.toString("hex", 0, 4);
    if (signature === "504b0304") return { kind: "archive", bytes };
    // Reject legacy .xls files and password-protected workbooks, which both start with these bytes.
    if (signature === "d0cf11e0") return refuse(createImportProblem(filePosition, "import/workbook-old"));
    if ((about.mode & 0o111) !== 0 && signature.startsWith("2321"))
      return refuse(createImportProblem(filePosition, "import/is-program"));
    const decoded = decodeText(bytes, path, encoding);
    return decoded.text.startsWith("$ANSIBLE_VAULT;")
      ? refuse(createImportProblem(filePosition, "import/file-sealed"))
      : { kind: "text", ...decoded };
  } catch (error) {
    return refuse(describeReadError(path, error));
  }
}

export function describeReadError(path: string, error: unknown): ImportProblem {
  if (error instanceof EncodingError)
    return createImportProblem({ file: error.path, line: null }, "import/not-text", { encoding: error.encoding });
  const { code, message } = error as NodeJS.ErrnoException;
  const filePosition = { file: path, line: null };
  return code === "ENOENT"
    ? createImportProblem(filePosition, "import/no-file")
    : createImportProblem(filePosition, "import/unreadable", { problem: message });
}

/** Matches the names that Ansible skips in an inventory directory. Releases before 2.19 also skip `.ini` files. */
const skippedNamePattern =
  /^\.|^(?:group_vars|host_vars|vars_plugins)$|(?:~|\.(?:pyc|pyo|swp|bak|rpm|md|txt|rst|orig|cfg|retry))$/;

/**
 * Lists the inventory files below a directory in the order in which Ansible reads them. Throws `ImportLimitError` if there are
 * too many.
 */
export async function listInventoryFiles(
  directory: string,
  files: string[] = [],
  seen = { count: 0 },
): Promise<readonly string[]> {
  const entries = (await readdir(directory, { withFileTypes: true })).filter(
    ({ name }) => !skippedNamePattern.test(name),
  );
  seen.count += entries.length;
  if (seen.count > maxDirectoryFiles) throw new ImportLimitError({ of: "files", most: maxDirectoryFiles });
  for (const entry of entries.sort((one, other) => (one.name < other.name ? -1 : 1)))
    if (entry.isDirectory()) await listInventoryFiles(join(directory, entry.name), files, seen);
    else files.push(join(directory, entry.name));
  return files;
}
