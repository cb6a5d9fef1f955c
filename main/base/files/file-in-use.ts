// Retries file operations on Windows, which refuses to replace or remove a file that another process has open. Such
// processes (a backup, a virus scanner, a second Evenkeel) usually close the file soon.
import { renameSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";

/** The pauses between attempts, about two seconds in all. */
const retryPausesMs = [10, 20, 40, 80, 160, 320, 640, 640];

function mayBeInUse(error: unknown, platform: NodeJS.Platform): boolean {
  return platform === "win32" && ["EPERM", "EACCES", "EBUSY"].includes((error as NodeJS.ErrnoException).code ?? "");
}

/** Runs a file operation, and repeats it for a short time if the file may be in use. Blocks while it waits. */
export function retryWhileInUseSync<T>(operation: () => T, platform = process.platform): T {
  for (const pauseMs of retryPausesMs)
    try {
      return operation();
    } catch (error) {
      if (!mayBeInUse(error, platform)) throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pauseMs);
    }
  return operation();
}

export async function retryWhileInUse<T>(operation: () => Promise<T>, platform = process.platform): Promise<T> {
  for (const pauseMs of retryPausesMs)
    try {
      return await operation();
    } catch (error) {
      if (!mayBeInUse(error, platform)) throw error;
      await pause(pauseMs);
    }
  return operation();
}

export function renameWithRetry(from: string, to: string): void {
  retryWhileInUseSync(() => renameSync(from, to));
}
