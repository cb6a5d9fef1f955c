// Collects the files of the clients that keep one file per connection.
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import type { ImportProblem } from "../../../../contract/model/hosts";
import { decodeText } from "../../../base/files/decode-text";
import { maxUnpackedBytes, unpackArchive } from "../archive";
import { ImportLimitError } from "../budget";
import { readImportFile } from "../read-file";
import type { ClientFile } from "./connection";

const maxFiles = 10_000;
const sessionFileName = /\.(?:xsh|ini|json|remmina|sessions)$/i;

export interface ClientFiles {
  readonly files: ClientFile[];
  /** Files that may hold a connection but could not be read. */
  readonly unreadable: ImportProblem[];
}

export async function readClientDirectory(root: string, encoding: string): Promise<ClientFiles> {
  const found: ClientFiles = { files: [], unreadable: [] };
  let [entryCount, textLength] = [0, 0];
  const folders: (readonly string[])[] = [[]];
  for (const folder of folders) {
    const entries = (await readdir(join(root, ...folder), { withFileTypes: true })).filter(
      ({ name }) => !/^\.|^(?:group|host)_vars$/.test(name),
    );
    entryCount += entries.length;
    for (const entry of entries) {
      const { name } = entry;
      if (entryCount > maxFiles) throw new ImportLimitError({ of: "files", most: maxFiles });
      if (textLength > maxUnpackedBytes) throw new ImportLimitError({ of: "unpacked", most: maxUnpackedBytes });
      const file = join(root, ...folder, name);
      if (entry.isDirectory()) folders.push([...folder, name]);
      // PuTTY's session files have no extension.
      else if (folder.length === 0 || sessionFileName.test(name)) {
        const content = await readImportFile(file, encoding);
        if (content.kind === "refused" && mayBeSession(name, content.problem)) found.unreadable.push(content.problem);
        if (content.kind !== "text") continue;
        textLength += content.text.length;
        found.files.push({ at: { file, line: null }, name, folder, text: content.text, encoding });
      }
    }
  }
  return found;
}

/** PuTTY's files are known only by their text, so one that cannot be decoded may be a session. */
function mayBeSession(name: string, { what }: ImportProblem): boolean {
  return sessionFileName.test(name) || what.code === "import/not-text";
}

export function readClientArchive(bytes: Buffer, path: string, encoding: string): readonly ClientFile[] {
  const entries = Object.entries(unpackArchive(bytes, sessionFileName));
  // Xshell writes names in the computer's code page. The library returns each byte of such a name as one character, so
  // the name is not in the archive as UTF-8.
  const sample = entries.find(([name]) => /\P{ASCII}/u.test(name))?.[0];
  const areNamesDecoded = sample === undefined || bytes.includes(sample);
  return entries.map(([stored, content]) => {
    const inner = areNamesDecoded ? stored : decodeText(Buffer.from(stored, "latin1"), path, encoding).text;
    const [file, folder] = [`${path}/${inner}`, inner.split(/[\\/]/)];
    const { text } = decodeText(content, file, encoding);
    return { at: { file, line: null }, name: folder.pop() ?? "", folder, text, encoding };
  });
}
