import type { Prompter, PasswordResultCallback } from "../prompter";
import type { Command, DetachedCommandState, CommandOutput } from "../access";
import { quoteShellArgs } from "../quote";
import { loadScript } from "../script";
import { SshError, type SshErrorKind } from "../ssh-error";

/**
 * Defines the shell function `ek_ticket <nonce> <arguments for sudo -l>`, which authenticates with sudo and succeeds if
 * the given command may now run with `sudo -n`. Unless NOPASSWD or cached credentials apply, sudo prints a prompt
 * containing the unpredictable nonce to descriptor 4 and reads the password from descriptor 3. The command must run in
 * the same shell, because without a terminal sudo caches credentials per parent shell.
 */
export const sudoAuthShellFunction = loadScript(new URL("./sudo-ticket.sh", import.meta.url));

/** Returns the sudo prompt that Evenkeel answers with a password. Any other prompt is ignored. */
export function getSudoPrompt(nonce: string): string {
  return `${nonce}?`;
}

/** Removes sudo's prompts from its output. sudo-rs puts the prompt in a frame: `[sudo: PROMPT] Password: `. */
export function removeSudoPrompts(stderr: string, nonce: string): string {
  const prompt = getSudoPrompt(nonce);
  return stderr.replaceAll(`[sudo: ${prompt}] Password: \n`, "").replaceAll(prompt, "");
}

/** Builds the arguments for `sudo -l` that check whether a command is allowed. */
export function buildSudoListArgs(command: Command): string {
  return quoteShellArgs(["-u", command.runAs ?? "root", "--", ...command.argv]);
}

export interface SudoPasswordCache {
  /**
   * Returns the sudo password of a login account, or null if the user gave none. `attempt` starts at 1; a higher value
   * means that the previous password was wrong.
   */
  password(node: string, account: string, attempt: number): Promise<string | null>;
  /** Records whether the last password was correct. A wrong password is discarded, so the user is prompted again. */
  recordResult(node: string, account: string, isRight: boolean): void;
}

/** The maximum number of sudo password attempts. A third wrong password may lock the account. */
export const maxSudoAttempts = 2;

/** Creates the sudo password cache. The user is prompted once per session, and passwords are held in memory only. */
export function createSudoPasswordCache(prompter: Prompter): SudoPasswordCache {
  const known = new Map<
    string,
    { readonly secret: string; readonly reportResult: PasswordResultCallback | undefined }
  >();
  const pendingPrompts = new Map<string, Promise<string | null>>();

  const getAccountKey = (node: string, account: string): string => `${account}@${node}`;

  function recordResult(node: string, account: string, isRight: boolean): void {
    const key = getAccountKey(node, account);
    known.get(key)?.reportResult?.(isRight);
    if (!isRight) known.delete(key);
  }

  async function promptForPassword(key: string, node: string, user: string, attempt: number): Promise<string | null> {
    const response = await prompter.ask({ kind: "sudo-password", node, user, attempt });
    if (response.kind !== "secret") return null;
    known.set(key, { secret: response.secret, reportResult: response.reportResult });
    return response.secret;
  }

  return {
    recordResult,
    password: (node, account, attempt) => {
      const key = getAccountKey(node, account);
      const remembered = known.get(key);
      if (remembered !== undefined && attempt === 1) return Promise.resolve(remembered.secret);
      if (attempt > 1) recordResult(node, account, false);
      const pendingPrompt =
        pendingPrompts.get(key) ??
        promptForPassword(key, node, account, attempt).finally(() => pendingPrompts.delete(key));
      pendingPrompts.set(key, pendingPrompt);
      return pendingPrompt;
    },
  };
}

/**
 * Maps sudo's error messages in the C locale to error kinds. The shell reports that sudo is not found, and the last four
 * examples come from sudo-rs, which Ubuntu uses since 25.10:
 * ```
 * sudo: a password is required
 * sudo: no password was provided
 * sudo: 2 incorrect password attempts
 * Sorry, user evk may not run sudo on db-1.
 * Sorry, user evk is not allowed to execute '/usr/bin/id' as root on db-1.
 * sudo: sorry, you must have a tty to run sudo
 * sudo: command not found
 * sudo: interactive authentication is required
 * sudo: Authentication failed, try again.
 * sudo: maximum 3 incorrect authentication attempts
 * sudo: I'm sorry evk. I'm afraid I can't do that
 * ```
 */
const sudoErrorPatterns: readonly (readonly [RegExp, SshErrorKind])[] = [
  [/must have a tty/, "sudo-needs-terminal"],
  [/incorrect (?:password|authentication)|(?:Sorry|Authentication failed), try again/, "sudo-password-wrong"],
  [
    /may not run \S+ on |may not run sudo|not allowed to|not in the sudoers|I'm afraid I can't do that/,
    "sudo-not-allowed",
  ],
  [/sudo: (command )?not found|sudo: inaccessible or not found/, "sudo-missing"],
  [/(?:password|interactive authentication) is required|no password was/, "sudo-password-missing"],
];

/**
 * Determines from a command's output whether sudo accepted the password. Returns null if the output does not show this.
 */
export function wasSudoPasswordAccepted({ ending, stderr }: CommandOutput): boolean | null {
  if (ending.kind !== "exited" && ending.kind !== "killed" && ending.kind !== "start-failed") return null;
  if (/^sudo: \d+ incorrect password attempts?$/m.test(stderr)) return false;
  // sudo-rs prints no count when its input ends. The last line comes from `ek_ticket`.
  if (/Authentication failed, try again\.[^]*no password was accepted/.test(stderr)) return false;
  return sudoErrorPatterns.some(([pattern]) => pattern.test(stderr)) ? null : true;
}

/**
 * Returns whether sudo accepted the password for a durable command (one that keeps running on the host if the SSH
 * connection drops). Returns null if the command's state does not tell.
 */
export function didSudoAcceptDetachedCommand(state: DetachedCommandState): boolean | null {
  switch (state.kind) {
    case "alive":
    case "dead":
    case "done":
      return true;
    case "refused":
      return state.error instanceof SshError && state.error.kind === "sudo-password-wrong" ? false : null;
    case "none":
    case "claimed":
    case "unseen":
      return null;
  }
}

/** Creates the error for a command that sudo refused. It includes the sudoers line that would allow the command. */
export function createSudoError(node: string, account: string, command: Command, stderrText: string): SshError {
  const kind = sudoErrorPatterns.find(([pattern]) => pattern.test(stderrText))?.[1] ?? "sudo-refused";
  return new SshError(kind, node, {
    account,
    runAs: command.runAs ?? "root",
    problem: stderrText.trim().split("\n").at(-1) ?? "",
    sudoers: buildSudoersRules(account, [command]).trim(),
  });
}

/** Returns true if sudo refused to run a command because it needs a password. */
export function isSudoPasswordRequired(stderr: string): boolean {
  return /^sudo(?:-rs)?: (?:a password|interactive authentication) is required$/m.test(stderr);
}

/**
 * Builds the lines for a file in /etc/sudoers.d that let an account run exactly these commands without a password. A
 * program given without a path is assumed to be in /usr/bin. If sudo's `secure_path` finds it elsewhere, the
 * administrator must correct the rule.
 */
export function buildSudoersRules(account: string, commands: readonly Command[]): string {
  const lines = commands.map(({ argv: [program, ...args], runAs }) => {
    const path = program.startsWith("/") ? program : `/usr/bin/${program}`;
    // In sudoers, a command without arguments allows any arguments, while `""` allows none.
    const rest = args.length === 0 ? '""' : args.map(escapeSudoersWord).join(" ");
    return `${account} ALL=(${runAs ?? "root"}) NOPASSWD: ${escapeSudoersWord(path)} ${rest}`;
  });
  return [...new Set(lines)].map((line) => `${line}\n`).join("");
}

/**
 * Escapes the separators and wildcards of sudoers(5). Backslashes are escaped twice, for the file parser and for the
 * pattern matcher. A character that a rule cannot express (a newline, a trailing space, or `^`, which starts a regular
 * expression) becomes the wildcard `?`.
 */
function escapeSudoersWord(word: string): string {
  return word
    .replaceAll("\\", "\\\\\\\\")
    .replace(/[,:=*?[\]! #]/g, (character) => `\\${character}`)
    .replace(/[\n^]|\\ $/g, "?");
}
