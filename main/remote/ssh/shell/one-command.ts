import type { Clock } from "../../../base/clock";
import type { CommandExitStatus, CommandLimits, CommandOutput } from "../access";
import { CappedBuffer, FrameReader } from "./frame-reader";
import { createPausableTimeout } from "../built-in/pausable-timeout";
import { getSignalName } from "./signals";
import { getSudoPrompt, maxSudoAttempts, removeSudoPrompts } from "./sudo";
import type { SshConnection, ShellChannel } from "../transport";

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
/**
 * How long to wait after a channel closes unexpectedly, to see whether the whole SSH connection was lost. The
 * connection's close event arrives slightly after the channel's.
 */
const lossDetectionDelayMs = 50;

export interface FramedScriptDeps {
  readonly clock: Clock;
  readonly nonce: string;
  readonly startedAtMs: number;
  readonly onLost: SshConnection["onLost"];
  /** Supplies the password for sudo's prompt, or null if there is none. Omitted if the script cannot prompt. */
  readonly password?: (attempt: number) => Promise<string | null>;
}

/**
 * Runs a script on a new shell channel and collects the output between its start and end markers. Never rejects. The
 * exit code is trusted only if the end marker arrives, because sshd can report 0 for an interrupted command.
 */
export function runScriptWithOutputMarkers(
  channel: ShellChannel,
  script: string,
  limits: CommandLimits,
  deps: FramedScriptDeps,
): Promise<CommandOutput> {
  const stdout = new FrameReader(deps.nonce, limits.maxBytes);
  const stderr = new FrameReader(deps.nonce, limits.maxBytes);
  const stderrNoise = new CappedBuffer(2_000);

  return new Promise((resolve) => {
    let settled = false;
    let isLost = false;
    let stopListening = (): void => undefined;
    const settle = (ending: CommandExitStatus): void => {
      if (settled) return;
      settled = true;
      timeout.stop();
      stopListening();
      stdout.cutOff();
      stderr.cutOff();
      const stderrText = stderr.hasStarted ? stderr.bytes.text() : stderrNoise.text();
      resolve({
        stdout: stdout.bytes.text(),
        stderr: removeSudoPrompts(stderrText, deps.nonce),
        ending,
        droppedBytes: stdout.bytes.droppedBytes + stderr.bytes.droppedBytes,
        takenAt: deps.clock.nowMs(),
        tookMs: deps.clock.monotonicMs() - deps.startedAtMs,
      });
      channel.close();
    };
    const leftMs = limits.deadlineMs - (deps.clock.monotonicMs() - deps.startedAtMs);
    const timeout = createPausableTimeout(Math.max(0, leftMs), () => settle({ kind: "timed-out" }));
    stopListening = deps.onLost(() => {
      isLost = true;
      settle({ kind: "lost" });
    });
    const finishWithStatus = (): void => settle(parseExitStatus(Number(stdout.status)));
    const onPrompt = createSudoPromptWatcher(deps, channel, timeout);
    const checkComplete = (): void => {
      if (stdout.status !== null && stderr.status !== null) finishWithStatus();
      else if (stdout.bytes.droppedBytes + stderr.bytes.droppedBytes > floodBytes) settle({ kind: "truncated" });
    };

    channel.on("data", (chunk: Buffer) => {
      if (stdout.status === null && stdout.push(chunk)) setTimeout(finishWithStatus, graceAfterEndMarkMs);
      checkComplete();
    });
    channel.stderr.on("data", (chunk: Buffer) => {
      if (!stderr.hasStarted) stderrNoise.push(chunk);
      stderr.push(chunk);
      onPrompt(chunk);
      checkComplete();
    });
    channel.on("error", () => settle({ kind: "lost" }));
    channel.on("close", () => {
      if (stdout.status !== null) return finishWithStatus();
      setTimeout(() => settle({ kind: isLost ? "lost" : "no-frame" }), lossDetectionDelayMs);
    });
    // Keep stdin open if sudo may still prompt for a password.
    if (deps.password === undefined) channel.end(script);
    else channel.write(script);
  });
}

/**
 * Interprets a shell exit status. 128 plus a signal number means killed, and 126 or 127 means that the program could
 * not be started.
 */
export function parseExitStatus(code: number): CommandExitStatus {
  if (code === 126 || code === 127) return { kind: "start-failed", code };
  const signal = getSignalName(code - 128);
  return signal === null ? { kind: "exited", code } : { kind: "killed", signal };
}

/**
 * Returns a stderr listener that detects sudo's prompt, even across chunks, and answers it. The timeout is paused while
 * waiting for the user.
 */
export function createSudoPromptWatcher(
  deps: Pick<FramedScriptDeps, "nonce" | "password">,
  channel: ShellChannel,
  timeout: { pause(): void; resume(): void },
): (chunk: Buffer) => void {
  const { password } = deps;
  if (password === undefined) return () => undefined;
  const prompt = Buffer.from(getSudoPrompt(deps.nonce));
  let pending: Buffer = Buffer.alloc(0);
  let attempt = 0;

  async function reply(): Promise<void> {
    attempt += 1;
    timeout.pause();
    const secret = attempt > maxSudoAttempts ? null : await password?.(attempt);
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
