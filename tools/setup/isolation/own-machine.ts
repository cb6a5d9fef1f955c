import { join } from "node:path";

export function canIsolateMachine(): boolean {
  return process.platform === "linux" && process.getuid?.() === 0;
}

/**
 * Prefixes a test that logs in to this machine, so that several can run at once. They would otherwise discover each
 * other's servers and shared memory, take each other's leases and edit the same accounts. `directory` gets the test's
 * /var/tmp and /etc.
 */
export function isolateMachine(
  command: readonly [string, ...string[]],
  directory: string,
): readonly [string, ...string[]] {
  if (!canIsolateMachine()) return command;
  const script = join(import.meta.dirname, "own-machine.sh");
  return ["unshare", "--mount", "--ipc", "--pid", "--kill-child", "--mount-proc", "sh", script, directory, ...command];
}
