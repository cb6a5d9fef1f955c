import { accessSync, constants, statfsSync } from "node:fs";

export interface DiskSpace {
  readonly freeBytes: number;
  readonly totalBytes: number;
}

export type DiskState = "ok" | "low" | "full";

/** Returns null if the directory does not exist yet, or its file system gives no size. */
export function readDiskSpace(directory: string): DiskSpace | null {
  try {
    const { bsize, blocks, bavail, bfree, files, ffree } = statfsSync(directory);
    if (blocks === 0) return null;
    // Root may also use the blocks that the file system holds back.
    const freeBlocks = process.getuid?.() === 0 ? bfree : bavail;
    const lacksInodes = process.platform === "linux" && files > 0 && ffree === 0;
    return { freeBytes: lacksInodes ? 0 : freeBlocks * bsize, totalBytes: blocks * bsize };
  } catch (error) {
    if (["ENOENT", "ENOSYS", "EACCES", "EPERM"].includes((error as NodeJS.ErrnoException).code ?? "")) return null;
    throw error;
  }
}

/** A state ends only at this multiple of its limit, so that a disk near the limit does not raise alert after alert. */
const recoveryFactor = 1.25;

export function classifyDiskSpace({ freeBytes, totalBytes }: DiskSpace, before: DiskState): DiskState {
  const fullBytes = Math.min(2 ** 20, totalBytes / 100) * (before === "full" ? recoveryFactor : 1);
  const lowBytes = Math.min(2 ** 30, totalBytes / 10) * (before === "ok" ? 1 : recoveryFactor);
  if (freeBytes < fullBytes) return "full";
  return freeBytes < lowBytes ? "low" : "ok";
}

/** Returns why nothing can be created in a directory, such as a read-only file system, or null. */
export function findWriteDenial(directory: string): string | null {
  try {
    accessSync(directory, constants.W_OK);
    return null;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    return code === "ENOENT" ? null : message;
  }
}
