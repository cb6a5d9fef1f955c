import type { Clock } from "../../clock";
import type { Limits, Output } from "../access";
import { FrameReader } from "./frame-reader";
import { framedRead, toldScript, workerPreamble } from "./launch";
import { shellEnded } from "./shell-ended";
import { introducedIn, type ShellProcess } from "./shell-process";
import { SshError } from "../ssh-error";
import type { ShellChannel } from "../transport";

/**
 * The maximum output before the first response. No login banner is this long, and endless output would block all
 * requests until their deadlines.
 */
const longestNoiseBytes = 1 << 20;

/** Thrown if the shell was abandoned before the request was sent, so the caller may safely retry in a new shell. */
export class NeverSent extends Error {}

/**
 * How many characters of the output before the first response are retained. The shell's identity line is shorter than
 * this.
 */
const longestNoise = 1_000;

/** A node's persistent shell. It runs requests one at a time, and none of them starts a process. */
export interface ShellWorker {
  /** Runs a script. The deadline includes time spent in the queue. Rejects with SshError or NeverSent. */
  read(script: string, limits: Limits): Promise<Output>;
  readonly isUsable: boolean;
  /** True if no request is running or queued. */
  readonly isIdle: boolean;
  /** Closes the shell. Pending requests are rejected with `error`. */
  close(error?: SshError): void;
}

interface Request {
  readonly script: string;
  readonly limits: Limits;
  readonly resolve: (output: Output) => void;
  readonly reject: (error: SshError | NeverSent) => void;
  readonly askedAtMs: number;
  readonly timer: NodeJS.Timeout;
}

/**
 * The maximum number of scripts cached as shell functions, which is more than a node normally needs. Beyond it,
 * function names are reused.
 */
const mostTold = 64;

/** Creates a shell worker on a channel where the launcher has just been started. */
export function createShellWorker(
  channel: ShellChannel,
  parts: {
    readonly node: string;
    readonly clock: Clock;
    readonly newNonce: () => string;
    /** Called when the last queued request has completed. */
    readonly onIdle: () => void;
    /**
     * Called if the shell is abandoned during a read. It keeps running on the node until the read returns or it is
     * killed.
     */
    readonly onAbandoned: (shell: ShellProcess) => void;
  },
): ShellWorker {
  const queue: Request[] = [];
  /** Maps each script to the name of the shell function that it was defined as. */
  const told = new Map<string, string>();
  let current: { request: Request; reader: FrameReader } | null = null;
  let ended: SshError | NeverSent | null = null;
  let stderrTail = "";
  /** The stdout received before the first response. If the login shell is unusable, this usually explains why. */
  let noise = "";
  let noiseBytes = 0;
  let hasAnswered = false;
  let shell: ShellProcess | null = null;

  const mark = parts.newNonce();
  channel.write(workerPreamble(mark));
  channel.on("data", (chunk: Buffer) => {
    if (!hasAnswered) note(chunk.toString("utf8"));
    if (current?.reader.push(chunk) === true) finish();
    else if (current?.reader.hasStarted !== true) hear(chunk);
  });
  // stderr must be drained or the channel stalls. Login scripts may print here, which can explain why a shell is
  // unusable.
  channel.stderr.on("data", (chunk: Buffer) => {
    stderrTail = (stderrTail + chunk.toString("utf8")).slice(-500);
    hear(chunk);
  });
  channel.on("error", (error: Error) => end(new SshError("link-lost", parts.node, { problem: error.message })));
  channel.on("close", () => end(shellEnded(parts.node, `${noise}\n${stderrTail}`)));

  function hear(chunk: Buffer): void {
    noiseBytes += hasAnswered ? 0 : chunk.length;
    if (noiseBytes > longestNoiseBytes) end(new SshError("shell-floods", parts.node, { bytes: noiseBytes }));
  }

  function note(text: string): void {
    noise += text;
    shell ??= introducedIn(noise, mark);
    // Remove the identity line, so that it does not appear in an error message.
    if (shell !== null) noise = noise.replace(new RegExp(`\\n${mark}=.*\\n`), "");
    noise = noise.slice(-longestNoise);
  }

  function next(): void {
    if (current !== null || ended !== null) return;
    const [request] = queue;
    if (request === undefined) return parts.onIdle();
    if (parts.clock.monotonicMs() - request.askedAtMs >= request.limits.deadlineMs) {
      late(request);
      return next();
    }
    queue.shift();
    const nonce = parts.newNonce();
    current = { request, reader: new FrameReader(nonce, request.limits.maxBytes) };
    channel.write(asked(request.script, nonce));
  }

  function late(request: Request): void {
    const error = new SshError("deadline", parts.node, { deadlineMs: request.limits.deadlineMs });
    if (current?.request === request) {
      end(error, new NeverSent());
      if (shell !== null) parts.onAbandoned(shell);
      return;
    }
    // The request timed out while queued. Nothing was sent, so the shell is still usable.
    clearTimeout(request.timer);
    queue.splice(queue.indexOf(request), 1);
    request.reject(error);
  }

  function asked(script: string, nonce: string): string {
    const known = told.get(script);
    if (known !== undefined) return framedRead(known, nonce);
    if (told.size === mostTold) told.clear();
    const name = `ek${told.size}`;
    told.set(script, name);
    return toldScript(name, script) + framedRead(name, nonce);
  }

  function finish(): void {
    if (current === null) return;
    hasAnswered = true;
    noise = "";
    const { request, reader } = current;
    clearTimeout(request.timer);
    current = null;
    request.resolve({
      stdout: reader.bytes.text(),
      stderr: "",
      ending: { kind: "exited", code: Number(reader.status) },
      droppedBytes: reader.bytes.droppedBytes,
      takenAt: parts.clock.nowMs(),
      tookMs: parts.clock.monotonicMs() - request.askedAtMs,
    });
    next();
  }

  /**
   * Shuts down the worker, for example after a timeout leaves the stream in an unknown state. Requests that were not
   * yet sent are rejected with `waiting`.
   */
  function end(error: SshError, waiting: SshError | NeverSent = error): void {
    if (ended !== null) return;
    ended = waiting;
    if (current !== null) {
      clearTimeout(current.request.timer);
      current.request.reject(error);
      current = null;
    }
    for (const request of queue.splice(0)) {
      clearTimeout(request.timer);
      request.reject(waiting);
    }
    channel.close();
  }

  return {
    read: (script, limits) =>
      new Promise<Output>((resolve, reject) => {
        if (ended !== null) return reject(ended);
        const timer = setTimeout(() => late(request), limits.deadlineMs);
        const request: Request = { script, limits, resolve, reject, askedAtMs: parts.clock.monotonicMs(), timer };
        queue.push(request);
        next();
      }),
    get isUsable() {
      return ended === null;
    },
    get isIdle() {
      return current === null && queue.length === 0;
    },
    close: (error) => end(error ?? new SshError("closed", parts.node)),
  };
}
