import { existsSync, readFileSync, readdirSync, readlinkSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { listDescendantPids } from "../sshd";
import { readNamespacePids } from "./sandbox";

/** The PIDs of a running server in this process's PID namespace. */
export interface ServerProcesses {
  readonly postmaster: number;
  readonly children: readonly number[];
}

/**
 * Finds the server processes of a data directory, or returns null if no server is running. The PID in postmaster.pid
 * may be stale or reused and is relative to the node's namespace, so it is trusted only if that process uses this data
 * directory.
 */
export function findServerProcesses(dataDirectory: string): ServerProcesses | null {
  const pidFile = join(dataDirectory, "postmaster.pid");
  if (!existsSync(pidFile)) return null;
  const recordedPid = Number(readFileSync(pidFile, "utf8").split("\n")[0]);
  const postmaster = findPostmaster(dataDirectory, recordedPid);
  return postmaster === null ? null : { postmaster, children: listDescendantPids(postmaster) };
}

function findPostmaster(dataDirectory: string, recordedPid: number): number | null {
  const realDirectory = realpathSync(dataDirectory);
  for (const entry of readdirSync("/proc")) {
    const pid = Number(entry);
    if (!Number.isInteger(pid)) continue;
    try {
      if (readlinkSync(`/proc/${pid}/cwd`) === realDirectory && readNamespacePids(pid).at(-1) === recordedPid)
        return pid;
    } catch (error) {
      // The process has exited since the listing, or it belongs to another account and so is not part of the cluster.
      const code = (error as NodeJS.ErrnoException).code;
      if (code !== "ENOENT" && code !== "ESRCH" && code !== "EACCES" && code !== "EPERM") throw error;
    }
  }
  return null;
}

/** Sends a signal to the postmaster and all its children, ignoring processes that have already exited. */
export function signalServer(server: ServerProcesses, signal: "SIGKILL" | "SIGSTOP" | "SIGCONT"): void {
  for (const pid of [server.postmaster, ...server.children]) {
    try {
      process.kill(pid, signal);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
    }
  }
}
