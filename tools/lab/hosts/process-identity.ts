import { readFileSync } from "node:fs";

/** Identifies a process by PID and start time, so that a reused PID is not mistaken for it. */
export interface ProcessIdentity {
  readonly pid: number;
  /** The process start time, in clock ticks since boot. */
  readonly startedTicks: string;
}

export function getOwnProcessIdentity(): ProcessIdentity {
  return readProcessIdentity(process.pid) ?? { pid: process.pid, startedTicks: "" };
}

/** Returns the identity of a running process, or null if the PID does not exist or is a zombie. */
export function readProcessIdentity(pid: number): ProcessIdentity | null {
  try {
    // The second field is the name in parentheses, which may hold spaces and parentheses itself.
    const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ").at(-1)?.split(" ") ?? [];
    return fields[0] === "Z" || fields[0] === "X" ? null : { pid, startedTicks: fields[19] ?? "" };
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code;
    if (code === "ENOENT" || code === "ESRCH") return null;
    throw error;
  }
}

/** Returns whether the identified process is still running. */
export function isProcessRunning(identity: ProcessIdentity): boolean {
  return readProcessIdentity(identity.pid)?.startedTicks === identity.startedTicks;
}
