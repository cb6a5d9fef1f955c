import { constants, type Stats } from "node:fs";
import { open, stat } from "node:fs/promises";
import { devNull } from "node:os";
import { runFileOperationWithTimeout } from "./directory-queue";

export type FileReadResult =
  | { readonly kind: "read"; readonly bytes: Buffer; readonly about: Stats }
  | { readonly kind: "directory" }
  /** The path is a pipe, socket or device, so reading it might block forever. */
  | { readonly kind: "no-plain-file" }
  | { readonly kind: "too-large" };

/** Reads that are queued but have not started, keyed by size limit and path. */
const pendingReads = new Map<string, Promise<FileReadResult>>();

/**
 * Reads a regular file of at most `maxBytes`. The null device counts as an empty file. Rejects if the read fails, with
 * `FileTimeoutError` if the file system hangs. Queued reads of the same file share one result, because many SSH logins
 * read the same config at once.
 */
export function readRegularFile(path: string, maxBytes: number): Promise<FileReadResult> {
  const key = `${maxBytes} ${path}`;
  const shared = pendingReads.get(key);
  if (shared !== undefined) return shared;
  const turn = { hasBegun: false };
  const read = runFileOperationWithTimeout(path, () => {
    turn.hasBegun = true;
    pendingReads.delete(key);
    return readWithLimit(path, maxBytes);
  });
  if (!turn.hasBegun) {
    pendingReads.set(key, read);
    // If the read timed out while it was still queued, remove it from `pendingReads`, so that later callers do not
    // share the failed result.
    read.catch(() => void (turn.hasBegun || pendingReads.delete(key)));
  }
  return read;
}

async function readWithLimit(path: string, maxBytes: number): Promise<FileReadResult> {
  const before = await stat(path);
  const kind = await getFileKind(before);
  if (kind === "nothing") return { kind: "read", bytes: Buffer.alloc(0), about: before };
  if (kind !== "file") return { kind };
  // Open without blocking, in case the file was replaced by a pipe after the stat call.
  const file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const about = await file.stat();
    if (!about.isFile()) return { kind: about.isDirectory() ? "directory" : "no-plain-file" };
    if (about.size > maxBytes) return { kind: "too-large" };
    const pieces: Buffer[] = [];
    let length = 0;
    for await (const piece of file.createReadStream({ autoClose: false, end: maxBytes })) {
      pieces.push(piece as Buffer);
      length += (piece as Buffer).length;
    }
    return length > maxBytes ? { kind: "too-large" } : { kind: "read", bytes: Buffer.concat(pieces), about };
  } finally {
    await file.close();
  }
}

async function getFileKind(about: Stats): Promise<"file" | "directory" | "nothing" | "no-plain-file"> {
  if (about.isFile()) return "file";
  if (about.isDirectory()) return "directory";
  const isNullDevice = about.isCharacterDevice() && about.rdev === (await stat(devNull)).rdev;
  return isNullDevice ? "nothing" : "no-plain-file";
}

const errorCodesByKind = {
  directory: "files/directory",
  "no-plain-file": "files/no-plain-file",
  "too-large": "files/too-large",
} as const;

/**
 * Returns the contents of a regular file. Rejects with a message code if the path is not a regular file or the file is
 * too large.
 */
export async function readFileBytes(path: string, maxBytes: number): Promise<Buffer> {
  const file = await readRegularFile(path, maxBytes);
  if (file.kind === "read") return file.bytes;
  throw new Error(errorCodesByKind[file.kind]);
}
