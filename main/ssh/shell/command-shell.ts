import type { Clock } from "../../clock";
import type { CommandLimits, CommandOutput } from "../access";
import { SshError } from "../ssh-error";
import type { SshConnection } from "../transport";
import { runWithDeadline } from "../deadline";
import { parseExitStatus } from "./one-command";
import { createPersistentRemoteShell, RequestNotSentError, type PersistentRemoteShell } from "./shell-worker";

/**
 * A second persistent shell, for the read-only commands that polls repeat, such as `df`. A session per command would cost
 * the host a login shell, and both sides a dozen packets. The first shell cannot run them, because `df` hangs on a dead mount.
 */
export interface CommandShell {
  /** Resolves to null if the command needs a session of its own. Its standard error is discarded. */
  run(line: string, limits: CommandLimits): Promise<CommandOutput | null>;
  /** Frees the shell's session for the rest of the connection. Returns false if it held none. */
  release(): boolean;
}

/** A command that takes longer holds up those behind it, so they are all repeated in sessions of their own. */
const maxWaitMs = 2_000;
const retryAfterMs = 600_000;

export function createCommandShell(
  connection: SshConnection,
  deps: { readonly node: string; readonly clock: Clock; readonly newNonce: () => string },
): CommandShell {
  let opening: Promise<PersistentRemoteShell> | null = null;
  let unusedUntilMs = connection.startsLocalProcesses === true ? Infinity : 0;

  async function open(): Promise<PersistentRemoteShell> {
    // A shell that hangs exits by itself when its command returns, as a session of that command would.
    const ignore = (): void => undefined;
    return createPersistentRemoteShell(await connection.openShell(), { ...deps, onIdle: ignore, onAbandoned: ignore });
  }

  function close(forMs: number): boolean {
    const closed = opening;
    opening = null;
    unusedUntilMs = Math.max(unusedUntilMs, deps.clock.monotonicMs() + forMs);
    // The commands that waited for a shell that failed to open have handled that.
    closed?.then(
      (shell) => shell.close(),
      () => undefined,
    );
    return closed !== null;
  }

  return {
    run: async (line, { deadlineMs, maxBytes }) => {
      if (deps.clock.monotonicMs() < unusedUntilMs) return null;
      const limits = { deadlineMs: Math.min(maxWaitMs, deadlineMs / 2), maxBytes };
      const shell = (opening ??= open());
      try {
        const output = await runWithDeadline(deps.node, limits.deadlineMs, async () =>
          (await shell).read(`(cd /; ${line})`, limits),
        );
        return output.ending.kind === "exited" ? { ...output, ending: parseExitStatus(output.ending.code) } : output;
      } catch (error) {
        if (!(error instanceof SshError || error instanceof RequestNotSentError)) throw error;
        const isRefused = error instanceof SshError && error.kind === "channel-refused";
        if (opening === shell) close(isRefused ? Infinity : retryAfterMs);
        return null;
      }
    },
    release: () => close(Infinity),
  };
}
