import { closeSync, fsyncSync, openSync, writeSync } from "node:fs";

/**
 * Creates a file with the given bytes and flushes it to disk. Throws if the path already exists or the disk is full.
 */
export function createFileDurably(path: string, bytes: Buffer): void {
  const handle = openSync(path, "wx", 0o600);
  try {
    writeAllBytes(handle, bytes);
    fsyncSync(handle);
  } finally {
    closeSync(handle);
  }
}

/** Writes the entire buffer. `writeSync` may write only part of it, and reports that only through its return value. */
export function writeAllBytes(handle: number, bytes: Buffer): void {
  for (let at = 0; at < bytes.length;) {
    const written = writeSync(handle, bytes, at);
    if (written === 0) throw new Error("files/took-part");
    at += written;
  }
}

/**
 * Flushes a directory so that a new file name survives a power failure. Does nothing on Windows, which cannot flush
 * directory handles.
 */
export function syncDirectory(path: string): void {
  if (process.platform === "win32") return;
  const handle = openSync(path, "r");
  try {
    fsyncSync(handle);
  } finally {
    closeSync(handle);
  }
}
