import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Command, CommandLimits, HostSshClient, CommandOutput } from "../../../remote/ssh/access";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import { buildSudoersRules } from "../../../remote/ssh/shell/sudo";
import type { HostProcess } from "../../api/discovery";

/** Whether sudo lets the login user run a command. `asks` means that sudo requires a password first. */
export type SudoPermission = "yes" | "asks" | "no";

/**
 * A shell function that prints whether sudo allows a command: `yes`, `no`, or `asks` if a password is needed. It also
 * runs `sudo -v`, which rejects an account without sudo rules before asking for a password.
 */
const sudoCheckFunction = `may() { said=$(sudo -n -l "$@" 2>&1) && { echo yes; return; }
 case $said in *"password is required"*) said=$(sudo -n -v 2>&1);; *"command not found"*) echo yes; return;; esac
 case $said in *"password is required"*) echo asks;; *) echo no;; esac; }
command -v sudo >/dev/null || may() { echo no; }`;

const permissionLimits: CommandLimits = { deadlineMs: 20_000, maxBytes: 1 << 16 };

async function readLogin(access: HostSshClient): Promise<{ readonly account: string; readonly isRoot: boolean }> {
  await access.ready();
  const state = access.state();
  return state.state === "ready" ? state : { account: "", isRoot: false };
}

/** Checks with sudo whether the login user may run these commands, without running them. Throws SshError. */
async function checkPermissions(
  access: HostSshClient,
  commands: readonly Command[],
): Promise<readonly SudoPermission[]> {
  const { account, isRoot } = await readLogin(access);
  const needsSudo = ({ runAs }: Command): boolean => !isRoot && runAs !== undefined && runAs !== account;
  if (!commands.some(needsSudo)) return commands.map(() => "yes");
  const lines = commands.map((command) =>
    needsSudo(command) ? `may ${quoteShellArgs(["-u", command.runAs ?? "root", "--", ...command.argv])}` : "echo yes",
  );
  // Pass the script on stdin, because a single argument is limited to 128 KiB.
  const stdin = [sudoCheckFunction, ...lines.map((line) => `${line} </dev/null`), ""].join("\n");
  const results = (await access.run({ argv: ["/bin/sh", "-s"], stdin }, permissionLimits)).stdout.split("\n");
  // If the script printed no result for a command, return `asks` ("sudo wants a password"). The caller then runs sudo
  // itself to find out whether the command is allowed.
  return commands.map((_, at) => (["yes", "no"] as const).find((known) => known === results[at]) ?? "asks");
}

/**
 * Lists the commands that the login user may not run. Prompts for the sudo password if sudo requires it. Throws
 * SshError.
 */
export async function findForbiddenCommands(
  access: HostSshClient,
  commands: readonly Command[],
): Promise<readonly Command[]> {
  const permissions = await checkPermissions(access, commands);
  const forbidden: Command[] = [];
  let hasPassword = true;
  for (const [at, command] of commands.entries()) {
    if (permissions[at] === "yes") continue;
    // Stop trying after a missing or wrong password, because each further attempt could lock the account.
    const output: CommandOutput | null =
      permissions[at] === "asks" && hasPassword
        ? await access.run({ ...command, checksPermissionOnly: true }, permissionLimits)
        : null;
    if (output?.stderr.includes("no password was accepted") === true) hasPassword = false;
    if (output === null || wasRefusedBySudo(output)) forbidden.push(command);
  }
  return forbidden;
}

/** Explains that the login user may not run these commands, with the sudoers lines that would allow them. */
export function describeMissingSudoRules(access: HostSshClient, commands: readonly Command[]): Message {
  const state = access.state();
  const account = state.state === "ready" ? state.account : "";
  return createMessage("control/sudo-missing", {
    node: access.node,
    account,
    sudoers: buildSudoersRules(account, commands).trim(),
  });
}

/** True if sudo declined to run the command. */
function wasRefusedBySudo({ ending, stderr }: CommandOutput): boolean {
  const refusal =
    /^sudo: .*(password|tty)|^Sorry, user |not in the sudoers|not allowed to run this command|no password was/m;
  return ending.kind === "exited" && ending.code === 1 && refusal.test(stderr);
}

/** Runs a read-only command as its `runAs` account. Returns null if sudo does not allow that. Throws SshError. */
export async function runIfSudoAllows(
  access: HostSshClient,
  command: Command,
  limits: CommandLimits,
  mayPrompt = true,
): Promise<CommandOutput | null> {
  const [permission] = await checkPermissions(access, [command]);
  if (permission === "no" || (permission === "asks" && !mayPrompt)) return null;
  const output = await access.run(command, limits);
  return wasRefusedBySudo(output) ? null : output;
}

/** Returns a client that tries no command that sudo forbids. It throws the error of `decline` instead. */
export function limitToAllowedCommands(
  access: HostSshClient,
  { mayPrompt, decline }: { readonly mayPrompt: boolean; readonly decline: (command: Command) => Error },
): HostSshClient {
  const run: HostSshClient["run"] = async (command, options) => {
    if (command.runAs === undefined) return access.run(command, options);
    const output = await runIfSudoAllows(access, command, options, mayPrompt);
    if (output === null) throw decline(command);
    return output;
  };
  return { ...access, run };
}

/**
 * Runs a read-only command as `account` through sudo. If sudo refuses, runs it as the SSH login user instead and sets
 * `problem` to a message that names the missing sudoers line; show that message only if the output is incomplete.
 * Throws SshError.
 */
export async function runElevated(
  access: HostSshClient,
  argv: Command["argv"],
  limits: CommandLimits,
  account = "root",
): Promise<{ readonly output: CommandOutput; readonly problem: Message | null }> {
  const command = { argv, runAs: account };
  const output = await runIfSudoAllows(access, command, limits);
  if (output !== null) return { output, problem: null };
  return { output: await access.run({ argv }, limits), problem: describeMissingSudoRules(access, [command]) };
}

/**
 * Converts a path as a running process sees it, possibly relative or inside a container, to a path that works on the
 * host.
 */
export function resolveProcessPathOnHost({ root = "", workingDirectory, pid }: HostProcess, path: string): string {
  if (path === "") return "";
  if (path.startsWith("/")) return `${root}${path}`;
  return workingDirectory === "" ? `/proc/${pid}/cwd/${path}` : `${root}${workingDirectory.replace(/\/$/, "")}/${path}`;
}

export function hasZeroExitCode({ ending }: CommandOutput): boolean {
  return ending.kind === "exited" && ending.code === 0;
}

/** Returns true if the host is reachable but the SSH account cannot open a shell as another account. */
export function isAccountSwitchRefused({ code }: Message): boolean {
  return /^ssh\/(sudo-|channel-refused)/.test(code);
}
