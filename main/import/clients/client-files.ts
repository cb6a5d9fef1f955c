// Collects the files of the clients that keep one file per connection.
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import type { ImportProblem } from "../../../contract/model/hosts";
import { maxUnpackedBytes, unpackArchive } from "../archive";
import { ImportLimitError } from "../budget";
import { decodeText } from "../decode";
import { readImportFile } from "../read-file";
import type { ClientFile } from "./connection";

const maxFiles = 10_000;
const sessionFileName = /\.(?:xsh|ini|json|remmina|sessions)$/i;

export interface ClientFiles {
  readonly files: ClientFile[];
  /** Files that may hold a connection but could not be read. */
  readonly unreadable: ImportProblem[];
}

export async function readClientDirectory(root: string): Promise<ClientFiles> {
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
        const content = await readImportFile(file);
        if (content.kind === "refused" && sessionFileName.test(name)) found.unreadable.push(content.problem);
        if (content.kind !== "text") continue;
        textLength += content.text.length;
        found.files.push({ at: { file, line: null }, name, folder, text: content.text });
      }
    }
  }
  return found;
}

export function readClientArchive(bytes: Buffer, path: string): readonly ClientFile[] {
  return Object.entries(unpackArchive(bytes, sessionFileName)).map(([stored, content]) => {
    // Xshell writes names in the computer's code page, which the library returns as Latin-1.
    const inner = /[\u0100-\uffff]/.test(stored) ? stored : (decodeText(Buffer.from(stored, "latin1"))?.text ?? stored);
    const folder = inner.split(/[\\/]/);
    const text = decodeText(Buffer.from(content))?.text ?? "";
    return { at: { file: `${path}/${inner}`, line: null }, name: folder.pop() ?? "", folder, text };
  });
}
