// Decides how many of the oldest binary logs a purge should remove, whoever may still need them.
import type { StoredFiles } from "./stored-files";

/** Five points below the first warning about a disk. */
const targetUsedRatio = 0.8;

/** Zero stands for an option that is not set. */
export interface RequestedAmount {
  readonly bytes: number;
  readonly minAgeMs: number;
}

/**
 * An amount is rounded up to whole files, and an age limits it. Without either, the purge takes what the disk needs, and
 * what has expired: the server removes that only when it begins a new file.
 */
export function countWantedFiles(stored: StoredFiles, { bytes, minAgeMs }: RequestedAmount, expiryMs: number): number {
  if (bytes > 0 && minAgeMs > 0) return Math.min(countFilesToFree(stored, bytes), countOlderFiles(stored, minAgeMs));
  if (bytes > 0) return countFilesToFree(stored, bytes);
  if (minAgeMs > 0) return countOlderFiles(stored, minAgeMs);
  const excessBytes = stored.usedBytes - targetUsedRatio * (stored.usedBytes + stored.freeBytes);
  return Math.max(countFilesToFree(stored, excessBytes), countExpiredFiles(stored, expiryMs));
}

/** An expiry of zero keeps every file. */
export function countExpiredFiles(stored: StoredFiles, expiryMs: number): number {
  return expiryMs > 0 ? countOlderFiles(stored, expiryMs) : 0;
}

/** The current file is never old, even on an idle server. */
function countOlderFiles({ files, nowMs }: StoredFiles, ageMs: number): number {
  const firstYoung = files.findIndex(({ modifiedAtMs }) => nowMs - modifiedAtMs < ageMs);
  return firstYoung < 0 ? files.length - 1 : firstYoung;
}

function countFilesToFree({ files }: StoredFiles, bytes: number): number {
  let freedBytes = 0;
  for (const [count, { sizeBytes }] of files.entries()) {
    if (freedBytes >= bytes) return count;
    freedBytes += sizeBytes;
  }
  return files.length;
}
