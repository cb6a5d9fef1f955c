// Notices that an upgrade has replaced the files of a running Evenkeel.
import { createHash } from "node:crypto";
import { readFileSync, statSync } from "node:fs";

export interface ProgramFile {
  readonly path: string;
  /** Installing the same build again does not change it. Null if the file is missing. */
  readonly stamp: string | null;
}

const maxHashedBytes = 1 << 20;

/**
 * The entry script names the other chunks by their hashes, so it stands for all of them. Electron keeps its archive open
 * and would never see a new script, so there the executable stands for the package.
 */
export function identifyOwnProgram(): ProgramFile {
  const path = "electron" in process.versions ? process.execPath : (process.argv[1] ?? process.execPath);
  return { path, stamp: readStamp(path) };
}

/** A missing file proves nothing, because the process may run in a container. */
export function isProgramReplaced({ path, stamp }: ProgramFile): boolean {
  return (readStamp(path) ?? stamp) !== stamp;
}

/** System packages keep a file's time, and npm does not. */
function readStamp(path: string): string | null {
  try {
    const { size, mtimeMs } = statSync(path);
    return size > maxHashedBytes ? `${size} ${mtimeMs}` : createHash("sha256").update(readFileSync(path)).digest("hex");
  } catch (error) {
    if (error instanceof Error && "syscall" in error) return null;
    throw error;
  }
}
