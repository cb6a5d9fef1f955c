import type { Clock } from "../../../base/clock";
import { createConcurrencyLimiter } from "../../../base/limiter";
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
  /**
   * Resolves to null if the command needs a session of its own, and rejects with SshError if it times out. Its standard
   * error is discarded.
   */
  readonly run: (line: string, limits: CommandLimits) => Promise<CommandOutput | null>;
  /** Frees the shell's session for the rest of the connection. Returns false if it held none. */
  release(): boolean;
}

/** A command waits this long for the one before it, which may hang. */
const maxWaitMs = 500;

export function createCommandShell(
  connection: SshConnection,
  deps: { readonly node: string; readonly clock: Clock; readonly newNonce: () => string },
): CommandShell {
  const turns = createConcurrencyLimiter(1);
  let opening: Promise<PersistentRemoteShell> | null = null;
  let isReleased = connection.startsLocalProcesses === true;

  async function open(): Promise<PersistentRemoteShell> {
    // The host ends a hung shell when its channel closes.
    const ignore = (): void => undefined;
    return createPersistentRemoteShell(await connection.openShell(), { ...deps, onIdle: ignore, onAbandoned: ignore });
  }

  function close(): boolean {
    const closed = opening;
    opening = null;
    // The command that waited for a shell that failed to open has handled that.
    closed?.then(
      (shell) => shell.close(),
      () => undefined,
    );
    return closed !== null;
  }

  function waitForTurn(): Promise<(() => void) | null> {
    const late = turns.activeCount === 0 ? undefined : AbortSignal.timeout(maxWaitMs);
    // Only the signal can make this fail.
    return turns.acquire(late).catch(() => null);
  }

  async function runInShell(line: string, limits: CommandLimits, leftMs: number): Promise<CommandOutput | null> {
    if (isReleased) return null;
    const shell = (opening ??= open());
    const read = async (): Promise<CommandOutput> => (await shell).read(`(cd /; ${line})`, limits);
    try {
      const output = await runWithDeadline(deps.node, limits.deadlineMs, read, undefined, leftMs);
      return output.ending.kind === "exited" ? { ...output, ending: parseExitStatus(output.ending.code) } : output;
    } catch (error) {
      close();
      if (error instanceof RequestNotSentError) return null;
      if (!(error instanceof SshError) || error.kind === "deadline") throw error;
      isReleased ||= error.kind === "channel-refused";
      return null;
    }
  }

  return {
    run: async (line, limits) => {
      const endsAtMs = deps.clock.monotonicMs() + limits.deadlineMs;
      const leave = isReleased ? null : await waitForTurn();
      return leave && runInShell(line, limits, endsAtMs - deps.clock.monotonicMs()).finally(leave);
    },
    release: () => {
      isReleased = true;
      return close();
    },
  };
}
