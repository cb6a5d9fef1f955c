import { setTimeout as pause } from "node:timers/promises";
import type { Clock } from "../../../base/clock";
import type { CommandLimits, CommandOutput } from "../access";
import type { Backoff } from "../backoff";
import { createCommandShell, type CommandShell } from "./command-shell";
import { wrapScriptInMarkers } from "./launch";
import { runScriptWithOutputMarkers } from "./one-command";
import { createConcurrencyLimiter } from "../../../base/limiter";
import { buildKillScript, type ShellProcess } from "./shell-process";
import { createPersistentRemoteShell, RequestNotSentError, type PersistentRemoteShell } from "./shell-worker";
import { SshError } from "../ssh-error";
import type { SshConnection, ShellChannel } from "../transport";
import { runWithDeadline } from "../deadline";

/**
 * Manages the sessions of one connection, within the server's limit. One session is for the persistent shell and the
 * others are for commands.
 */
export interface SshSessionManager {
  /** Opens a new session. Rejects with SshError, in which case nothing was sent. */
  open(signal: AbortSignal): Promise<ShellChannel>;
  /**
   * Opens the relay's session. It lasts as long as the connection, so it is not among those that commands wait for.
   * Rejects with SshError.
   */
  openForRelay(): Promise<ShellChannel>;
  /** Starts the persistent shell, with its own timeout. Rejects with SshError. */
  begin(): Promise<unknown>;
  /**
   * Runs a script in the persistent shell. If that shell hangs, it is replaced, and queued scripts are sent to the new
   * shell with their original deadlines.
   */
  read(script: string, limits: CommandLimits): Promise<CommandOutput>;
  /** Runs a command in the shell for repeated commands. That shell gives up its session as soon as sshd refuses another. */
  readonly runRepeated: CommandShell["run"];
  /** The estimated number of sessions that the server allows. */
  readonly sessionLimit: number;
  readonly taken: number;
  /** Closes the persistent shell. Pending requests are rejected with `error`. */
  close(error?: SshError): void;
}

const workerStartTimeoutMs = 20_000;
const killScriptLimits: CommandLimits = { deadlineMs: 20_000, maxBytes: 1_000 };
/**
 * The maximum number of SSH sessions that Evenkeel uses per connection. By default sshd allows ten (MaxSessions); one
 * is left for the relay or the command shell, and one for sessions that are still closing.
 */
const maxSessions = 8;
const maxRefusals = 10;
const refusalPauseMs = 50;

export function createSshSessionManager(
  connection: SshConnection,
  deps: {
    readonly node: string;
    readonly clock: Clock;
    readonly newNonce: () => string;
    /** Shells that Evenkeel gave up on because they hung. Their processes may still be running on the host. */
    readonly abandoned: Set<ShellProcess>;
    /** The retry backoff for killing hung shells. It is kept per host, so it carries over to the next connection. */
    readonly endings: Backoff;
    /**
     * Called when hung shells occupy all the sessions that sshd allows. Those sessions are freed only by closing the
     * connection.
     */
    readonly onExhausted: (error: SshError) => void;
  },
  sessionLimit?: number,
): SshSessionManager {
  const limiter = createConcurrencyLimiter(sessionLimit ?? maxSessions);
  const commandShell = createCommandShell(connection, deps);
  if (limiter.limit < maxSessions) commandShell.release();
  let worker: PersistentRemoteShell | null = null;
  let hasRelay = false;
  let startingWorker: Promise<PersistentRemoteShell> | null = null;

  /**
   * If sshd allows only one session per connection, closes the idle persistent shell so that a command can use that
   * session. The shell is restarted when next needed.
   */
  function closeIdleWorker(): void {
    if (worker?.isIdle !== true || limiter.limit > 1) return;
    worker.close();
    worker = null;
  }

  let isKilling = false;
  /** The hung shells on this connection that have not been killed yet. Each may still occupy an SSH session. */
  const stuck = new Set<ShellProcess>();
  /** The channels that are open and in use. */
  const used = new Set<ShellChannel>();

  /** Returns true if hung shells occupy all the sessions that sshd allows on this connection. */
  function isExhausted(): boolean {
    return stuck.size > 0 && used.size === 0 && limiter.limit <= stuck.size;
  }

  function throwExhausted(error: SshError): never {
    deps.onExhausted(error);
    throw error;
  }

  /**
   * Opens an SSH session and retries if sshd refuses. A refusal may be temporary, because a closed session counts
   * towards sshd's limit until its shell has exited. Retrying is safe, because nothing has been sent.
   */
  async function open(signal: AbortSignal): Promise<ShellChannel> {
    for (let refusals = 1; ; refusals += 1) {
      closeIdleWorker();
      const leave = await limiter.acquire(signal);
      if (hasRelay && limiter.activeCount === maxSessions) commandShell.release();
      try {
        const channel = await connection.openShell();
        used.add(channel);
        channel.once("close", () => {
          used.delete(channel);
          leave();
        });
        if (!signal.aborted) return channel;
        channel.close();
        throw signal.reason;
      } catch (error) {
        leave();
        if (!isRefusal(error) || signal.aborted) throw error;
        if (!commandShell.release()) limiter.halve();
        // Only a refusal shows that hung shells still hold their sessions, because the host ends those that it can.
        if (isExhausted()) throwExhausted(new SshError("channel-refused", deps.node, { problem: "ssh/shells-hang" }));
        if (refusals === maxRefusals && limiter.activeCount === 0) throwExhausted(error);
        if (refusals === maxRefusals) throw error;
        closeIdleWorker();
        await pause(refusalPauseMs * refusals);
      }
    }
  }

  async function openForRelay(): Promise<ShellChannel> {
    hasRelay = true;
    for (let refusals = 1; refusals <= maxRefusals; refusals += 1) {
      // With the persistent shell open, the relay cannot take the only session that sshd allows.
      await getUsableWorker();
      try {
        return await connection.openShell();
      } catch (error) {
        if (!isRefusal(error)) throw error;
        if (!commandShell.release()) limiter.halve();
        await pause(refusalPauseMs * refusals);
      }
    }
    throw new SshError("relay-failed", deps.node, { problem: "ssh/relay.no-session" });
  }

  /**
   * Starts the persistent shell. It has its own timeout, because several callers with different deadlines may be
   * waiting for it.
   */
  async function startWorker(): Promise<PersistentRemoteShell> {
    const channel = await open(AbortSignal.timeout(workerStartTimeoutMs)).catch((error: unknown) => {
      throw error instanceof SshError
        ? error
        : new SshError("silent", deps.node, { stage: "ssh/stage.channel" }, error);
    });
    const newWorker = createPersistentRemoteShell(channel, {
      ...deps,
      onIdle: () => {
        if (limiter.queuedCount > 0) closeIdleWorker();
        if (!isKilling && deps.abandoned.size > 0 && deps.endings.isDue()) void killAbandonedShells();
      },
      onAbandoned: (shell) => {
        deps.abandoned.add(shell);
        used.delete(channel);
        stuck.add(shell);
      },
    });
    worker = newWorker;
    return newWorker;
  }

  function getUsableWorker(): Promise<PersistentRemoteShell> {
    if (worker?.isUsable === true) return Promise.resolve(worker);
    startingWorker ??= startWorker().finally(() => (startingWorker = null));
    return startingWorker;
  }

  async function readWithRetry(script: string, limits: CommandLimits, signal: AbortSignal): Promise<CommandOutput> {
    for (;;) {
      const currentWorker = await getUsableWorker();
      signal.throwIfAborted();
      try {
        return await currentWorker.read(script, limits);
      } catch (error) {
        if (!(error instanceof RequestNotSentError)) throw error;
      }
    }
  }

  /** Kills the remote shells that hung while running a script, on this connection or an earlier one. Never rejects. */
  async function killAbandonedShells(): Promise<void> {
    isKilling = true;
    const link = { isLost: false };
    const stopListening = connection.onLost(() => (link.isLost = true));
    try {
      for (const shell of deps.abandoned) {
        const startedAtMs = deps.clock.monotonicMs();
        const channel = await open(AbortSignal.timeout(workerStartTimeoutMs));
        const nonce = deps.newNonce();
        const { clock } = deps;
        const script = wrapScriptInMarkers(buildKillScript(shell), nonce);
        const scriptDeps = { clock, nonce, startedAtMs, onLost: connection.onLost };
        const { ending } = await runScriptWithOutputMarkers(channel, script, killScriptLimits, scriptDeps);
        // If the kill failed, leave the shell on the list for the next attempt and go on to the other shells.
        if (ending.kind !== "exited" || ending.code !== 0) {
          deps.endings.failed();
          continue;
        }
        deps.endings.succeeded();
        deps.abandoned.delete(shell);
        stuck.delete(shell);
      }
    } catch {
      // Ignore a failure to open a session, because this cleanup runs in the background. Back off before the next
      // attempt, unless the connection was lost.
      if (!link.isLost) deps.endings.failed();
    } finally {
      stopListening();
      isKilling = false;
    }
  }

  return {
    open,
    openForRelay,
    begin: getUsableWorker,
    runRepeated: commandShell.run,
    read: async (script, limits) => {
      const requestedAtMs = deps.clock.monotonicMs();
      try {
        // Fast path: if the persistent shell is usable, send the script directly. The shell worker enforces the
        // deadline itself.
        if (worker?.isUsable === true) return await worker.read(script, limits);
      } catch (error) {
        if (!(error instanceof RequestNotSentError)) throw error;
      }
      const leftMs = limits.deadlineMs - (deps.clock.monotonicMs() - requestedAtMs);
      return runWithDeadline(
        deps.node,
        limits.deadlineMs,
        (signal) => readWithRetry(script, limits, signal),
        undefined,
        leftMs,
      );
    },
    get sessionLimit() {
      return limiter.limit;
    },
    get taken() {
      return limiter.activeCount;
    },
    close: (error) => {
      commandShell.release();
      worker?.close(error);
      worker = null;
    },
  };
}

function isRefusal(error: unknown): error is SshError {
  return error instanceof SshError && error.kind === "channel-refused";
}
