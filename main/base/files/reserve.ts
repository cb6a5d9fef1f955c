// A file in the data directory that is given up piece by piece when a recovery must be recorded on a full disk.
import { randomBytes } from "node:crypto";
import { appendFileSync, statSync, truncateSync } from "node:fs";
import { join } from "node:path";

/** About ten switchovers of three servers. */
export const reserveBytes = 4 * 2 ** 20;
/** Covers a file system's rounding to blocks. More would only go to whatever filled the disk. */
const slackBytes = 8 * 2 ** 10;

function locateReserve(directory: string): string {
  return join(directory, "journal.reserve");
}

export function measureReserveBytes(directory: string): number {
  return statSync(locateReserve(directory), { throwIfNoEntry: false })?.size ?? 0;
}

/** Fills the reserve, unless that would take much of the remaining space. */
export function fillReserve(directory: string, freeBytes: number): void {
  const missingBytes = reserveBytes - measureReserveBytes(directory);
  if (missingBytes <= 0 || freeBytes < 2 * reserveBytes) return;
  // A file system that compresses would allocate nothing for zeros.
  appendFileSync(locateReserve(directory), randomBytes(missingBytes), { mode: 0o600 });
}

function isDiskFullError(error: unknown): boolean {
  return error instanceof Error && /\b(?:ENOSPC|EDQUOT)\b/.test(error.message);
}

/** Repeats `write` with space from the reserve while the disk is full. A failed attempt must leave nothing behind. */
export function writeWithReserve<T>(directory: string, neededBytes: number, write: () => T): T {
  for (;;) {
    try {
      return write();
    } catch (error) {
      const leftBytes = isDiskFullError(error) ? measureReserveBytes(directory) : 0;
      if (leftBytes === 0) throw error;
      truncateSync(locateReserve(directory), Math.max(0, leftBytes - neededBytes - slackBytes));
    }
  }
}
