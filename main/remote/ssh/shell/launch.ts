import type { Command } from "../access";
import { quoteShellArgs } from "../quote";
import { bindArguments, loadScript } from "../script";
import { buildPrintShellPidScript, processTreeFunctions } from "./shell-process";
import { sudoAuthShellFunction } from "./sudo";

const commandTimerScript = loadScript(new URL("./command-timer.sh", import.meta.url));
const guardedShellScript = loadScript(new URL("./guarded-shell.sh", import.meta.url));

/**
 * The only command that is ever sent to the account's login shell. It contains no variable data and works the same in
 * bash, dash, zsh, fish and tcsh. All other commands go to the resulting /bin/sh on stdin.
 */
export const shellLauncherCommand = "exec /bin/sh -s";

/**
 * Sets a fixed environment, so that output does not depend on the account's locale, time zone or PATH. It also unsets
 * SSH_CLIENT, because that variable makes Debian's bash read ~/.bashrc before every `bash -c`.
 */
export const environmentSetupScript =
  "LC_ALL=C LANG=C TZ=UTC PATH=/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/sbin:/usr/local/bin; " +
  "export LC_ALL LANG TZ PATH; unset ENV BASH_ENV CDPATH SSH_CLIENT SSH2_CLIENT";

/**
 * Builds the quoted command line, prefixed with sudo, runuser or su if the command must run as an account other than
 * the login's.
 */
export function buildCommandLine(
  command: Command,
  login: { readonly account: string; readonly isRoot: boolean; readonly lacksRunuser?: boolean },
): string {
  if (command.runAs === undefined || command.runAs === login.account) return quoteShellArgs(command.argv);
  // BusyBox has no runuser. A service's account usually has no login shell, hence `-s`.
  if (login.isRoot && login.lacksRunuser === true)
    return quoteShellArgs(["su", "-s", "/bin/sh", "-c", `exec ${quoteShellArgs(command.argv)}`, "--", command.runAs]);
  const change = login.isRoot ? ["runuser", "-u", command.runAs, "--"] : ["sudo", "-n", "-u", command.runAs, "--"];
  return quoteShellArgs([...change, ...command.argv]);
}

/**
 * Builds the setup script for a new persistent shell. The script prints `mark`, followed by details that identify the
 * shell's process. It also defines the shell function `ek`, which calls other functions and prints start and
 * end markers around the output of each, without forking. Each print is an SSH packet, so one prints an end and the next start.
 */
export function buildShellSetupScript(mark: string): string {
  return (
    `${environmentSetupScript}\n${buildPrintShellPidScript(mark)}` +
    `ek() { ek_nonce=$1; shift; printf '\\n%s\\n' "$ek_nonce+"; for ek_name; do "$ek_name" </dev/null 2>/dev/null; ` +
    `printf '\\n%s %s\\n\\n%s\\n' "$ek_nonce-" "$?" "$ek_nonce+"; done; }\n`
  );
}

/**
 * Builds the first input of a persistent shell, after which the shell cannot outlive its channel. Nothing more may be
 * sent until `firstInput` has answered, because the outer shell reads ahead.
 */
export function buildGuardedShellScript(firstInput: string): string {
  return `{\n${environmentSetupScript}\n${bindArguments(guardedShellScript, [processTreeFunctions, firstInput])}\n}\n`;
}

/**
 * Defines a script as a shell function, so that running it again needs only a short line. This matters because bash
 * reads its input one byte per system call.
 */
export function buildShellFunctionDefinition(name: string, script: string): string {
  return `${name}() {\n${script}\n}\n`;
}

/** Builds the shell line that calls previously defined functions and wraps the output of each in start and end markers. */
export function buildShellFunctionCall(names: readonly string[], nonce: string): string {
  return `ek ${nonce} ${names.join(" ")}\n`;
}

export interface FramedCommand {
  readonly line: string;
  readonly stdin: string | undefined;
  readonly deadlineMs: number;
  /** Set if the line uses sudo. With `listing`, the script authenticates first. */
  readonly sudo?: { readonly runAs: string; readonly listing?: string };
}

/**
 * Builds a script that runs a command line and wraps its stdout and stderr in markers, to separate them from the output
 * of login scripts. The host ends the command and its children at the deadline.
 */
export function wrapCommandWithOutputMarkers({ line, stdin, deadlineMs, sudo }: FramedCommand, nonce: string): string {
  const timer = bindArguments(commandTimerScript, [processTreeFunctions, sudo?.runAs ?? ""]);
  const fed = stdin === undefined ? `${line} </dev/null` : `printf %s ${quoteShellArgs([stdin])} | ${line}`;
  const run = `ek_start_timer ${Math.ceil(deadlineMs / 1000)}\n${fed} &\nwait $!`;
  const authenticated = (listing: string): string =>
    `${sudoAuthShellFunction}\nif ek_ticket ${nonce} ${listing} 3<&0 4>&2 </dev/null; then\n${run}\n` +
    `else printf '%s\\n' "$said" >&2; false; fi`;
  const script = sudo?.listing === undefined ? run : authenticated(sudo.listing);
  return wrapScriptInMarkers(`${timer}\n${script}\n`, nonce, "ek_stop_timer\n");
}

/**
 * Wraps a script in start and end markers on stdout and stderr. The end marker includes the exit status of the last
 * command. It is all one group, because bash does not read ahead and sudo would take the next line for its password.
 */
export function wrapScriptInMarkers(script: string, nonce: string, afterwards = ""): string {
  return (
    `{\n${environmentSetupScript}\ncd /\nprintf '\\n%s\\n' ${nonce}+\nprintf '\\n%s\\n' ${nonce}+ >&2\n` +
    script +
    `evenkeel_code=$?\nprintf '\\n%s\\n' ${nonce}- >&2\nprintf '\\n%s %s\\n' ${nonce}- "$evenkeel_code"\n${afterwards}}\n`
  );
}

/** Returns true if the command must run through sudo. */
export function needsSudo(command: Command, login: { readonly account: string; readonly isRoot: boolean }): boolean {
  return command.runAs !== undefined && command.runAs !== login.account && !login.isRoot;
}
