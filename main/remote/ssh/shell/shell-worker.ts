import type { Clock } from "../../../base/clock";
import type { CommandLimits, CommandOutput } from "../access";
import { FrameReader } from "./frame-reader";
import {
  buildGuardedShellScript,
  buildShellFunctionCall,
  buildShellFunctionDefinition,
  buildShellSetupScript,
} from "./launch";
import { createShellExitError } from "./shell-exit";
import { parseShellProcessInfo, type ShellProcess } from "./shell-process";
import { SshError } from "../ssh-error";
import type { ShellChannel } from "../transport";

/**
 * The maximum number of bytes that a remote shell may print before its first response. More than this indicates a login
 * script that prints endlessly.
 */
const maxStartupOutputBytes = 1 << 20;

/** Thrown if the shell was abandoned before it began the request, so the caller may safely retry in a new shell. */
export class RequestNotSentError extends Error {}

/**
 * How many trailing characters of a shell's startup output are kept. This is enough for the whole line in which the
 * shell reports its boot ID and PID.
 */
const startupOutputTailLength = 1_000;

/**
 * A shell that stays open on a remote host and runs scripts one at a time, without starting a new process for each.
 * Scripts that are requested together are sent together.
 */
export interface PersistentRemoteShell {
  /**
   * Runs a script in the persistent shell. The deadline includes time spent in the queue. Rejects with SshError or
   * RequestNotSentError.
   */
  read(script: string, limits: CommandLimits): Promise<CommandOutput>;
  readonly isUsable: boolean;
  /** True if no request is running or queued. */
  readonly isIdle: boolean;
  /** Closes the shell. Pending requests are rejected with `error`. */
  close(error?: SshError): void;
}

interface ShellRequest {
  readonly script: string;
  readonly limits: CommandLimits;
  readonly resolve: (output: CommandOutput) => void;
  readonly reject: (error: SshError | RequestNotSentError) => void;
  readonly requestedAtMs: number;
  readonly timer: NodeJS.Timeout;
  isExpired?: true;
}

/**
 * The maximum number of scripts cached as shell functions in one remote shell. When it is reached, the cache is cleared
 * and function names are reused.
 */
const maxCachedScripts = 64;
/** The time that a script gets to finish if its request timed out before the shell reached it. */
const expiredGraceMs = 1_000;

/** Creates a worker that runs scripts in a persistent remote shell. `channel` must be a newly opened shell channel. */
export function createPersistentRemoteShell(
  channel: ShellChannel,
  deps: {
    readonly node: string;
    readonly clock: Clock;
    readonly newNonce: () => string;
    /** Called when the last queued request has completed. */
    readonly onIdle: () => void;
    /**
     * Called when a script times out and its shell is given up. The host ends the shell when it sees the channel close,
     * which it does not if the link is dead.
     */
    readonly onAbandoned: (shell: ShellProcess) => void;
  },
): PersistentRemoteShell {
  const queue: ShellRequest[] = [];
  /** Maps each script to the name of the shell function that it was defined as. */
  const functionNames = new Map<string, string>();
  /** The running request, and those that were sent with it and run next. */
  let current: { request: ShellRequest; reader: FrameReader; nonce: string; following: ShellRequest[] } | null = null;
  let isSendDue = false;
  let ended: SshError | RequestNotSentError | null = null;
  let stderrTail = "";
  /** The stdout received before the first response. If the login shell is unusable, this usually explains why. */
  let noise = "";
  let noiseBytes = 0;
  let isStarted = false;
  let hasResponded = false;
  let shell: ShellProcess | null = null;

  const mark = deps.newNonce();
  channel.on("data", (chunk: Buffer) => {
    if (!hasResponded) recordStartupOutput(chunk.toString("utf8"));
    for (let rest = chunk; current?.reader.push(rest) === true; finish(current)) rest = current.reader.rest;
    if (current?.reader.hasStarted !== true) countStartupOutput(chunk);
  });
  // stderr must be drained or the channel stalls. Login scripts may print here, which can explain why a shell is
  // unusable.
  channel.stderr.on("data", (chunk: Buffer) => {
    stderrTail = (stderrTail + chunk.toString("utf8")).slice(-500);
    countStartupOutput(chunk);
  });
  channel.on("error", (error: Error) => shutDown(new SshError("link-lost", deps.node, { problem: error.message })));
  channel.on("close", () => shutDown(createShellExitError(deps.node, `${noise}\n${stderrTail}`)));

  function countStartupOutput(chunk: Buffer): void {
    noiseBytes += hasResponded ? 0 : chunk.length;
    if (noiseBytes > maxStartupOutputBytes) shutDown(new SshError("shell-floods", deps.node, { bytes: noiseBytes }));
  }

  function recordStartupOutput(text: string): void {
    noise += text;
    shell ??= parseShellProcessInfo(noise, mark);
    // Remove the line in which the shell reported its boot ID and PID, because the remaining startup output may be
    // shown in an error message.
    if (shell !== null) noise = noise.replace(new RegExp(`\\n${mark}=.*\\n`), "");
    noise = noise.slice(-startupOutputTailLength);
  }

  /** Waits for the promise reactions that are due, in which a poll requests its other scripts. */
  function sendSoon(): void {
    if (isSendDue || current !== null) return;
    isSendDue = true;
    queueMicrotask(() => process.nextTick(sendQueued));
  }

  function sendQueued(): void {
    isSendDue = false;
    if (current !== null || ended !== null) return;
    const nowMs = deps.clock.monotonicMs();
    queue.filter(({ requestedAtMs, limits }) => nowMs - requestedAtMs >= limits.deadlineMs).forEach(handleTimeout);
    const batch = queue.splice(0, maxCachedScripts);
    if (batch.length === 0) return deps.onIdle();
    const nonce = deps.newNonce();
    const text = buildRequestText(batch, nonce);
    channel.write(isStarted ? text : buildGuardedShellScript(buildShellSetupScript(mark) + text));
    isStarted = true;
    awaitFirst(batch, nonce);
  }

  function awaitFirst([request, ...following]: readonly ShellRequest[], nonce: string): void {
    current = request ? { request, reader: new FrameReader(nonce, request.limits.maxBytes), nonce, following } : null;
  }

  function handleTimeout(request: ShellRequest): void {
    clearTimeout(request.timer);
    request.isExpired = true;
    request.reject(new SshError("deadline", deps.node, { deadlineMs: request.limits.deadlineMs }));
    if (queue.includes(request)) queue.splice(queue.indexOf(request), 1);
    abandonIfExpired();
  }

  /** A request that timed out while it waited leaves the shell usable, unless the shell has begun it. */
  function abandonIfExpired(): void {
    if (current?.request.isExpired !== true) return;
    shutDown(new RequestNotSentError());
    if (shell !== null) deps.onAbandoned(shell);
  }

  function buildRequestText(batch: readonly ShellRequest[], nonce: string): string {
    const newScripts = new Set(batch.map(({ script }) => script).filter((script) => !functionNames.has(script)));
    if (functionNames.size + newScripts.size > maxCachedScripts) functionNames.clear();
    let definitions = "";
    const names = batch.map(({ script }) => {
      const name = functionNames.get(script) ?? `ek${functionNames.size}`;
      if (!functionNames.has(script)) definitions += buildShellFunctionDefinition(name, script);
      functionNames.set(script, name);
      return name;
    });
    return definitions + buildShellFunctionCall(names, nonce);
  }

  function finish({ request, reader, nonce, following }: NonNullable<typeof current>): void {
    hasResponded = true;
    noise = "";
    clearTimeout(request.timer);
    request.resolve({
      stdout: reader.bytes.text(),
      stderr: "",
      ending: { kind: "exited", code: Number(reader.status) },
      droppedBytes: reader.bytes.droppedBytes,
      takenAt: deps.clock.nowMs(),
      tookMs: deps.clock.monotonicMs() - request.requestedAtMs,
    });
    awaitFirst(following, nonce);
    if (current === null) sendQueued();
    else if (current.request.isExpired) setTimeout(abandonIfExpired, expiredGraceMs).unref();
  }

  /** Closes the remote shell, and rejects the pending requests with `error`. */
  function shutDown(error: SshError | RequestNotSentError): void {
    if (ended !== null) return;
    ended = error;
    const sent = current === null ? [] : [current.request, ...current.following];
    current = null;
    for (const request of [...sent, ...queue.splice(0)]) {
      clearTimeout(request.timer);
      request.reject(error);
    }
    channel.close();
  }

  return {
    read: (script, limits) =>
      new Promise<CommandOutput>((resolve, reject) => {
        if (ended !== null) return reject(ended);
        const timer = setTimeout(() => handleTimeout(request), limits.deadlineMs);
        const request: ShellRequest = {
          script,
          limits,
          resolve,
          reject,
          requestedAtMs: deps.clock.monotonicMs(),
          timer,
        };
        queue.push(request);
        sendSoon();
      }),
    get isUsable() {
      return ended === null;
    },
    get isIdle() {
      return current === null && queue.length === 0;
    },
    close: (error) => shutDown(error ?? new SshError("closed", deps.node)),
  };
}
