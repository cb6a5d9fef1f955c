import { readFileSync } from "node:fs";

/** A zombie counts as dead, because a container may have no process that reaps it. */
export function isAlive(pid: string | number): boolean {
  try {
    return !/\) Z /.test(readFileSync(`/proc/${Number(pid)}/stat`, "utf8"));
  } catch (error) {
    if (["ENOENT", "ESRCH"].includes((error as NodeJS.ErrnoException).code ?? "")) return false;
    throw error;
  }
}
