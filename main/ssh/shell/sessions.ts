import { setTimeout as pause } from "node:timers/promises";
import type { Clock } from "../../clock";
import type { Limits, Output } from "../access";
import type { Backoff } from "../backoff";
import { framed } from "./launch";
import { converse } from "./one-command";
import { createChannelLimiter } from "./channel-limiter";
import { endingScript, type ShellProcess } from "./shell-process";
import { createShellWorker, NeverSent, type ShellWorker } from "./shell-worker";
import { SshError } from "../ssh-error";
import type { Connection, ShellChannel } from "../transport";
import { within } from "../within";

/**
 * Manages the sessions of one connection, within the server's limit. One session is for the persistent shell and the
 * others are for commands.
 */
export interface Sessions {
  /** Opens a new session. Rejects with SshError, in which case nothing was sent. */
  open(signal: AbortSignal): Promise<ShellChannel>;
  /** Starts the persistent shell, with its own timeout. Rejects with SshError. */
  begin(): Promise<unknown>;
  /**
   * Runs a script in the persistent shell, starting a new shell if the last one was abandoned. A script that was not
   * yet sent is retried there under the same deadline.
   */
  read(script: string, limits: Limits): Promise<Output>;
  /** The estimated number of sessions that the server allows. */
  readonly places: number;
  readonly taken: number;
  /** Closes the persistent shell. Pending requests are rejected with `error`. */
  close(error?: SshError): void;
}

const workerPatienceMs = 20_000;
const endingLimits: Limits = { deadlineMs: 20_000, maxBytes: 1_000 };
const refusalsBorne = 10;
const refusalPauseMs = 50;

export function createSessions(
  connection: Connection,
  parts: {
    readonly node: string;
    readonly clock: Clock;
    readonly newNonce: () => string;
    /** Abandoned shells that may still be running on the node. */
    readonly abandoned: Set<ShellProcess>;
    /**
     * The backoff for attempts to kill abandoned shells. Like the shells, it belongs to the node and outlives any one
     * connection.
     */
    readonly endings: Backoff;
    /**
     * Called if the server refuses new sessions although none is in use. It is still counting hung shells, and will do
     * so until this connection closes.
     */
    readonly onExhausted: (error: SshError) => void;
  },
  places?: number,
): Sessions {
  const room = createChannelLimiter(places);
  let worker: ShellWorker | null = null;
  let beginning: Promise<ShellWorker> | null = null;

  /**
   * If the server allows only one session, closes the idle persistent shell to free it. The shell is restarted when
   * next needed.
   */
  function makeRoom(): void {
    if (worker?.isIdle !== true || room.places > 1) return;
    worker.close();
    worker = null;
  }

  let isEnding = false;
  /** Shells abandoned on this connection and not yet killed. Each still occupies a session. */
  const stuck = new Set<ShellProcess>();
  /** The channels that are open and in use. */
  const used = new Set<ShellChannel>();

  /** Returns true if abandoned shells occupy all the sessions that the server allows. */
  function isExhausted(): boolean {
    return stuck.size > 0 && used.size === 0 && room.places <= stuck.size;
  }

  function refuseAll(error: SshError): never {
    parts.onExhausted(error);
    throw error;
  }

  /**
   * Opens a session, retrying if refused, because the server counts a closed session until its shell has exited.
   * Retrying is safe, because nothing has been sent.
   */
  async function open(signal: AbortSignal): Promise<ShellChannel> {
    for (let refusals = 1; ; refusals += 1) {
      makeRoom();
      if (isExhausted()) refuseAll(new SshError("channel-refused", parts.node, { problem: "ssh/shells-hang" }));
      const leave = await room.enter(signal);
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
        room.shrink();
        if (isExhausted() || (refusals === refusalsBorne && room.taken === 0)) refuseAll(error);
        if (refusals === refusalsBorne) throw error;
        makeRoom();
        await pause(refusalPauseMs * refusals);
      }
    }
  }

  /**
   * Starts the persistent shell. It has its own timeout, because several callers with different deadlines may be
   * waiting for it.
   */
  async function begin(): Promise<ShellWorker> {
    const channel = await open(AbortSignal.timeout(workerPatienceMs)).catch((error: unknown) => {
      throw error instanceof SshError
        ? error
        : new SshError("silent", parts.node, { stage: "ssh/stage.channel" }, error);
    });
    const begun = createShellWorker(channel, {
      ...parts,
      onIdle: () => {
        if (room.waiting > 0) makeRoom();
        if (!isEnding && parts.abandoned.size > 0 && parts.endings.isDue()) void endAbandoned();
      },
      onAbandoned: (shell) => {
        parts.abandoned.add(shell);
        used.delete(channel);
        stuck.add(shell);
      },
    });
    worker = begun;
    return begun;
  }

  function usableWorker(): Promise<ShellWorker> {
    if (worker?.isUsable === true) return Promise.resolve(worker);
    beginning ??= begin().finally(() => (beginning = null));
    return beginning;
  }

  async function readByNext(script: string, limits: Limits, signal: AbortSignal): Promise<Output> {
    for (;;) {
      const asked = await usableWorker();
      signal.throwIfAborted();
      try {
        return await asked.read(script, limits);
      } catch (error) {
        if (!(error instanceof NeverSent)) throw error;
      }
    }
  }

  /** Kills the shells that were abandoned during a read, on this connection or an earlier one. Never rejects. */
  async function endAbandoned(): Promise<void> {
    isEnding = true;
    const link = { isLost: false };
    const stopListening = connection.onLost(() => (link.isLost = true));
    try {
      for (const shell of parts.abandoned) {
        const startedAtMs = parts.clock.monotonicMs();
        const channel = await open(AbortSignal.timeout(workerPatienceMs));
        const nonce = parts.newNonce();
        const { clock } = parts;
        const script = framed(endingScript(shell), nonce);
        const heard = { clock, nonce, startedAtMs, onLost: connection.onLost };
        const { ending } = await converse(channel, script, endingLimits, heard);
        // A shell that could not be killed stays on the list for the next attempt, and does not delay the others.
        if (ending.kind !== "exited" || ending.code !== 0) {
          parts.endings.failed();
          continue;
        }
        parts.endings.succeeded();
        parts.abandoned.delete(shell);
        stuck.delete(shell);
      }
    } catch {
      // No session was available. The error is ignored, because no caller is waiting. If the connection was lost, the
      // next one retries without backoff.
      if (!link.isLost) parts.endings.failed();
    } finally {
      stopListening();
      isEnding = false;
    }
  }

  return {
    open,
    begin: usableWorker,
    read: async (script, limits) => {
      const askedAtMs = parts.clock.monotonicMs();
      try {
        // The worker enforces the deadline itself, so an ordinary read needs one timer and no abort signal.
        if (worker?.isUsable === true) return await worker.read(script, limits);
      } catch (error) {
        if (!(error instanceof NeverSent)) throw error;
      }
      const leftMs = limits.deadlineMs - (parts.clock.monotonicMs() - askedAtMs);
      return within(parts.node, limits.deadlineMs, (signal) => readByNext(script, limits, signal), undefined, leftMs);
    },
    get places() {
      return room.places;
    },
    get taken() {
      return room.taken;
    },
    close: (error) => {
      worker?.close(error);
      worker = null;
    },
  };
}

function isRefusal(error: unknown): error is SshError {
  return error instanceof SshError && error.kind === "channel-refused";
}
