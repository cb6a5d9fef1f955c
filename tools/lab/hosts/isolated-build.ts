import { execFile } from "node:child_process";
import { existsSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { promisify } from "node:util";

/**
 * Runs a build command in separate mount and PID namespaces. mmdebstrap mounts /proc, /sys and /dev inside its target
 * directory, and the namespaces hide those mounts from the machine. The build and all its children are killed when this
 * process exits for any reason.
 */
export async function runIsolatedBuild(command: readonly string[], timeoutMs: number): Promise<void> {
  const namespaces = ["--mount", "--propagation", "private", "--pid", "--fork", "--kill-child", "--mount-proc"];
  await promisify(execFile)("setpriv", ["--pdeathsig", "KILL", "unshare", ...namespaces, ...command], {
    maxBuffer: 64 << 20,
    timeout: timeoutMs,
    // unshare ignores SIGTERM while it waits for its child.
    killSignal: "SIGKILL",
  });
}

/**
 * Deletes the directory of an interrupted build. Refuses if anything is mounted in it, because the deletion would
 * continue into that mount.
 */
export function removeUnfinishedBuild(directory: string): void {
  if (!existsSync(directory)) return;
  const mounts = listMountsUnder(directory);
  if (mounts.length > 0)
    throw new Error(
      `${directory} is an unfinished build with file systems mounted in it. Unmount them and try again: ${mounts.join(", ")}`,
    );
  rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
}

// Lists the mount points under a directory. Sample line from /proc/self/mountinfo:
// 412 29 0:21 / /srv/my\040checkout/.cache/lab-root-5580632218e6.part/proc ro,relatime shared:12 - proc proc rw
export function listMountsUnder(directory: string): readonly string[] {
  const prefix = `${realpathSync(directory)}/`;
  return readFileSync("/proc/self/mountinfo", "utf8")
    .split("\n")
    .map((line) => line.split(" ")[4] ?? "")
    .map((path) => path.replaceAll(/\\([0-7]{3})/g, (_, octal: string) => String.fromCodePoint(parseInt(octal, 8))))
    .filter((path) => `${path}/`.startsWith(prefix));
}
