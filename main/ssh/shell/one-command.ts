import type { Clock } from "../../clock";
import type { Ending, Limits, Output } from "../access";
import { CappedBytes, FrameReader } from "./frame-reader";
import { createPausableTimeout } from "../built-in/pausable-timeout";
import { signalOf } from "./signals";
import { promptOf, sudoAttempts } from "./sudo";
import type { Connection, ShellChannel } from "../transport";

/**
 * How long to wait for stderr after the end marker on stdout. The channel may never close, because a daemon that the
 * command started can hold it open.
 */
const graceAfterEndMarkMs = 300;
/**
 * A command is stopped once its output exceeds the limit by this much. That is safe, because the command is read-only
 * and its output is already unusable.
 */
const floodBytes = 64 << 20;
/** How long to wait after a channel closes, because a lost connection is reported slightly later. */
const lossIsKnownMs = 50;

export interface ConversationParts {
  readonly clock: Clock;
  readonly nonce: string;
  readonly startedAtMs: number;
  readonly onLost: Connection["onLost"];
  /** Supplies the password for sudo's prompt, or null if there is none. Omitted if the script cannot prompt. */
  readonly password?: (attempt: number) => Promise<string | null>;
}

/**
 * Runs one framed script on a newly opened shell channel. Always resolves. Without an end marker the result is never
 * `exited`, because the server can report exit code 0 for an interrupted command.
 */
export function converse(
  channel: ShellChannel,
  script: string,
  limits: Limits,
  parts: ConversationParts,
): Promise<Output> {
  const stdout = new FrameReader(parts.nonce, limits.maxBytes);
  const stderr = new FrameReader(parts.nonce, limits.maxBytes);
  const stderrNoise = new CappedBytes(2_000);

  return new Promise((resolve) => {
    let settled = false;
    let isLost = false;
    let stopListening = (): void => undefined;
    const settle = (ending: Ending): void => {
      if (settled) return;
      settled = true;
      timeout.stop();
      stopListening();
      stdout.cutOff();
      stderr.cutOff();
      const said = stderr.hasStarted ? stderr.bytes.text() : stderrNoise.text();
      resolve({
        stdout: stdout.bytes.text(),
        stderr: said.replaceAll(promptOf(parts.nonce), ""),
        ending,
        droppedBytes: stdout.bytes.droppedBytes + stderr.bytes.droppedBytes,
        takenAt: parts.clock.nowMs(),
        tookMs: parts.clock.monotonicMs() - parts.startedAtMs,
      });
      channel.close();
    };
    const leftMs = limits.deadlineMs - (parts.clock.monotonicMs() - parts.startedAtMs);
    const timeout = createPausableTimeout(Math.max(0, leftMs), () => settle({ kind: "timed-out" }));
    stopListening = parts.onLost(() => {
      isLost = true;
      settle({ kind: "lost" });
    });
    const ended = (): void => settle(endingOf(Number(stdout.status)));
    const onPrompt = promptWatch(parts, channel, timeout);
    const taken = (): void => {
      if (stdout.status !== null && stderr.status !== null) ended();
      else if (stdout.bytes.droppedBytes + stderr.bytes.droppedBytes > floodBytes) settle({ kind: "truncated" });
    };

    channel.on("data", (chunk: Buffer) => {
      if (stdout.status === null && stdout.push(chunk)) setTimeout(ended, graceAfterEndMarkMs);
      taken();
    });
    channel.stderr.on("data", (chunk: Buffer) => {
      if (!stderr.hasStarted) stderrNoise.push(chunk);
      stderr.push(chunk);
      onPrompt(chunk);
      taken();
    });
    channel.on("error", () => settle({ kind: "lost" }));
    channel.on("close", () => {
      if (stdout.status !== null) return ended();
      setTimeout(() => settle({ kind: isLost ? "lost" : "no-frame" }), lossIsKnownMs);
    });
    // Keep stdin open if sudo may still prompt for a password.
    if (parts.password === undefined) channel.end(script);
    else channel.write(script);
  });
}

/**
 * Interprets a shell exit status. 128 plus a signal number means killed, and 126 or 127 means that the program could
 * not be started.
 */
export function endingOf(code: number): Ending {
  if (code === 126 || code === 127) return { kind: "start-failed", code };
  const signal = signalOf(code - 128);
  return signal === null ? { kind: "exited", code } : { kind: "killed", signal };
}

/**
 * Returns a stderr listener that detects sudo's prompt, even across chunks, and answers it. The timeout is paused while
 * waiting for the user.
 */
export function promptWatch(
  parts: Pick<ConversationParts, "nonce" | "password">,
  channel: ShellChannel,
  timeout: { pause(): void; resume(): void },
): (chunk: Buffer) => void {
  const { password } = parts;
  if (password === undefined) return () => undefined;
  const prompt = Buffer.from(promptOf(parts.nonce));
  let pending: Buffer = Buffer.alloc(0);
  let attempt = 0;

  async function reply(): Promise<void> {
    attempt += 1;
    timeout.pause();
    const secret = attempt > sudoAttempts ? null : await password?.(attempt);
    timeout.resume();
    if (typeof secret === "string") channel.write(`${secret}\n`);
    else channel.end();
  }

  return (chunk) => {
    pending = Buffer.concat([pending, chunk]);
    const at = pending.indexOf(prompt);
    if (at >= 0) {
      pending = pending.subarray(at + prompt.length);
      reply().catch(() => channel.end());
    } else pending = pending.subarray(Math.max(0, pending.length - prompt.length));
  };
}
