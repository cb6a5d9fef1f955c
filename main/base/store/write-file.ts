import { randomUUID } from "node:crypto";
import { lstatSync, readlinkSync, realpathSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { createFileDurably, syncDirectory } from "../files/durable-write";
import { renameWithRetry } from "../files/file-in-use";
import { StoreError } from "./store-error";

/**
 * Replaces a file atomically, or throws StoreError and leaves it as it was. A symbolic link is preserved and its target
 * is written. A device or pipe, such as /dev/stdout, is written to directly.
 */
export function writeFileAtomically(path: string, content: string | Uint8Array): void {
  try {
    const stat = statSync(path, { throwIfNoEntry: false });
    if (stat?.isDirectory() === true) throw new Error("files/directory");
    if (stat !== undefined && !stat.isFile()) return writeFileSync(path, content);
    writeAndRename(followLinks(path), Buffer.from(content));
  } catch (error) {
    throw new StoreError("unwritable", { path, problem: (error as Error).message });
  }
}

/** Resolves symbolic links. Unlike realpath, this also follows a link whose target does not exist yet. */
function followLinks(path: string): string {
  if (lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return path;
  return followLinks(resolve(realpathSync(dirname(path)), readlinkSync(path)));
}

function writeAndRename(path: string, bytes: Buffer): void {
  const temporary = `${path}.${randomUUID()}.new`;
  try {
    createFileDurably(temporary, bytes);
    renameWithRetry(temporary, path);
    syncDirectory(dirname(path));
  } finally {
    rmSync(temporary, { force: true });
  }
}
