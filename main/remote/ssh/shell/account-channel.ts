import type { Command } from "../access";
import { createPausableTimeout } from "../built-in/pausable-timeout";
import { SshError } from "../ssh-error";
import type { ShellChannel } from "../transport";
import { buildCommandLine, environmentSetupScript, needsSudo } from "./launch";
import { createSudoPromptWatcher } from "./one-command";
import { buildSudoListArgs, removeSudoPrompts, sudoAuthShellFunction } from "./sudo";

/**
 * Builds the command that starts a shell as another account. It is the only command that sudoers must allow for
 * monitoring.
 */
export function buildRunAsShellCommand(runAs: string): Command {
  return { argv: ["/bin/sh", "-s"], runAs };
}

/**
 * Builds a script that starts a shell as another account on this SSH channel and prints `nonce` when that shell is
 * ready. The login account's shell stays alive as the parent process, because without a terminal sudo ties its cached
 * credentials to the parent.
 */
export function buildRunAsShellScript(
  runAs: string,
  login: { readonly account: string; readonly isRoot: boolean; readonly lacksRunuser?: boolean },
  nonce: string,
): string {
  const command = buildRunAsShellCommand(runAs);
  const line = buildCommandLine(command, login);
  const ticket = needsSudo(command, login)
    ? `exec 3<&0 4>&2; ${line} </dev/null 2>/dev/null || ek_ticket ${nonce} ${buildSudoListArgs(command)} ||
 { printf '%s\\n' "$said" >&2; exit 1; }; exec 3<&- 4>&-; `
    : "";
  return `${environmentSetupScript}\ncd /\n${sudoAuthShellFunction}\n{ ${ticket}printf '\\n%s\\n' ${nonce}; ${line}; exit "$?"; }\n`;
}

export interface ShellHandshake {
  readonly node: string;
  readonly script: string;
  /** The marker that the script prints on its own line when it has succeeded. */
  readonly nonce: string;
  readonly deadlineMs: number;
  /** Builds the error for a script that exits without printing the marker. */
  readonly explain: (stderr: string) => SshError;
  /** Supplies the password for sudo's prompt. The timeout is paused while the operator types. */
  readonly password?: (attempt: number) => Promise<string | null>;
}

const maxStderrLength = 2_000;

/**
 * Sends a script to a remote shell and waits until it prints its success marker. On success, the channel is paused with
 * any data after the marker left unread. On failure, the channel is closed.
 */
export function performShellHandshake(channel: ShellChannel, handshake: ShellHandshake): Promise<void> {
  const { node, script, nonce, deadlineMs, explain, password } = handshake;
  const mark = Buffer.from(`\n${nonce}\n`);
  let stdout = Buffer.alloc(0);
  let stderr = "";
  return new Promise((resolve, reject) => {
    const timeout = createPausableTimeout(deadlineMs, () => fail(new SshError("deadline", node, { deadlineMs })));
    const respondToPrompt = createSudoPromptWatcher({ nonce, ...(password && { password }) }, channel, timeout);
    const onStderr = (chunk: Buffer): void => {
      stderr = (stderr + chunk.toString("utf8")).slice(-maxStderrLength);
      respondToPrompt(chunk);
    };
    const onStdout = (chunk: Buffer): void => {
      stdout = Buffer.concat([stdout.subarray(-mark.length), chunk]);
      const at = stdout.indexOf(mark);
      if (at < 0) return;
      channel.pause();
      detach();
      if (at + mark.length < stdout.length) channel.unshift(stdout.subarray(at + mark.length));
      resolve();
    };
    const onClose = (): void => fail(explain(removeSudoPrompts(stderr, nonce)));
    function detach(): void {
      timeout.stop();
      channel.off("data", onStdout).off("close", onClose);
      channel.stderr.off("data", onStderr);
    }
    function fail(error: SshError): void {
      detach();
      channel.close();
      reject(error);
    }
    channel.on("data", onStdout).on("close", onClose);
    // This error listener is never removed, so that an error after the handshake cannot go uncaught before the caller
    // attaches its own.
    channel.on("error", (error: Error) => fail(new SshError("link-lost", node, { problem: error.message })));
    channel.stderr.on("data", onStderr);
    channel.resume();
    channel.write(script);
  });
}
