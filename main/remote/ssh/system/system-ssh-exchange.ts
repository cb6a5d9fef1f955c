import type { PromptResponse } from "../../../../contract/model/inventory";
import type { Prompter, PasswordResultCallback } from "../prompter";
import { readKeyText, parsePrivateKeyText } from "../keys/key-file";
import type { ResolvedLogin } from "../config/resolved-login";
import type { SessionSecrets } from "../session-secrets";
import { SshError } from "../ssh-error";
import type { AskpassPrompt } from "./system-ssh-askpass";
import { parseSshError, countAuthenticatedHops } from "./system-ssh-error";
import { createLoginPasswordSource } from "./system-ssh-passwords";
import type { SshProcess } from "./system-ssh-process";
import { parseSshPrompt, type ParsedSshPrompt } from "./system-ssh-prompt";

export interface SystemSshPromptDeps {
  readonly prompter: Prompter;
  readonly secrets: SessionSecrets;
  readonly unwanted: AbortSignal;
}

/** Handles the prompts of one login by the system ssh client and tracks their results. */
export interface LoginPromptHandler {
  /**
   * Shows a prompt to the user and passes the response to ssh. Throws SshError if the user declines, because ssh would
   * otherwise continue with an empty response.
   */
  put(prompt: AskpassPrompt): Promise<void>;
  /**
   * Turns a generic "login refused" error into a wrong-passphrase error if all the passphrase attempts for a key were
   * used up.
   */
  explain(error: SshError): SshError;
  /** Called when the login has succeeded. Marks the last password and passphrase as correct. */
  keep(): Promise<void>;
  /** Called when the login has failed. Cancels any pending prompts. */
  close(): void;
}

/**
 * The number of passphrase attempts that ssh allows. It must match the NumberOfPasswordPrompts option that is passed to
 * ssh.
 */
const passphraseAttempts = 2;

export function createLoginPromptHandler(
  login: ResolvedLogin,
  deps: SystemSshPromptDeps,
  master: SshProcess,
): LoginPromptHandler {
  const counts = new Map<string, number>();
  /**
   * Resolves to the callback that marks the last passphrase as correct, to be called if the login succeeds. Resolves to
   * null if Evenkeel has already verified the passphrase against the key file.
   */
  let lastPassphrase: Promise<PasswordResultCallback | null> = Promise.resolve(null);
  const { secrets } = deps;
  const cancellation = new AbortController();
  /** A prompter whose pending prompts are cancelled when the login ends. */
  const prompter: Prompter = { ask: (prompt) => deps.prompter.ask(prompt, cancellation.signal) };
  const turns: (() => void)[] = [];
  const passwords = createLoginPasswordSource(login, { prompter, secrets, said: master.stderr });

  async function put(open: AskpassPrompt): Promise<void> {
    if (open.wants === "none") {
      notify(open.prompt);
      return;
    }
    const earlier = counts.get(open.prompt) ?? 0;
    counts.set(open.prompt, earlier + 1);
    const prompt = parseSshPrompt(open.prompt, earlier, login, countAuthenticatedHops(master.stderr()));
    const { asked } = prompt;
    // Fail on an invalid host certificate, because ssh would otherwise offer to trust the host's plain key.
    if (asked.kind === "host-key-unknown" && /^Certificate invalid: /m.test(master.stderr()))
      throw parseSshError(master.stderr(), login);
    if (asked.kind === "password") {
      await open.answer(await passwords.next(asked));
      return;
    }
    const line =
      asked.kind === "passphrase"
        ? await getPassphrase(prompt, asked.identityFile, earlier)
        : toResponseLine(prompt, await prompter.ask(asked), login);
    await open.answer(line);
  }

  async function getPassphrase(prompt: ParsedSshPrompt, file: string, earlier: number): Promise<string> {
    const known = await findCachedPassphrase(file, earlier);
    if (known !== null) return known;
    const response = await prompter.ask(prompt.asked);
    const line = toResponseLine(prompt, response, login);
    const reportResult: PasswordResultCallback = (isRight) => {
      if (isRight) secrets.keepPassphrase(file, line);
      response.reportResult?.(isRight);
    };
    lastPassphrase = testPassphrase(file, line).then((isRight) => {
      if (isRight === null) return reportResult;
      reportResult(isRight);
      return null;
    });
    return line;
  }

  /**
   * Returns the cached passphrase of a key file, or null if the user must be asked. If another login is already asking
   * for this passphrase, waits for it to finish so that the user is asked only once.
   */
  async function findCachedPassphrase(file: string, earlier: number): Promise<string | null> {
    if (earlier > 0) return null;
    const done = await secrets.passphraseTurn(file);
    turns.push(done);
    if (cancellation.signal.aborted) {
      finish();
      throw new SshError("closed", login.host);
    }
    const known = secrets.getCachedPassphrase(file);
    if (known !== null) done();
    return known;
  }

  function finish(): void {
    passwords.close();
    for (const done of turns.splice(0)) done();
    cancellation.abort();
  }

  /**
   * Shows a notice, such as a request to touch a security key. It is not awaited, because ssh continues on its own and
   * the notice is then dismissed.
   */
  function notify(text: string): void {
    void prompter.ask({ kind: "prompts", node: login.host, title: "", instruction: text, prompts: [] });
  }

  return {
    put,
    explain: (error) => {
      if (error.kind === "login-refused") passwords.settle("refused");
      const spent = [...counts].find(
        ([prompt, count]) => count >= passphraseAttempts && getPromptKeyFile(prompt, login) !== null,
      );
      if (error.kind !== "login-refused" || spent === undefined) return error;
      return new SshError("passphrase-wrong", login.host, { file: getPromptKeyFile(spent[0], login) ?? "" }, error);
    },
    keep: async () => {
      passwords.settle("accepted");
      (await lastPassphrase)?.(true);
      finish();
    },
    close: finish,
  };
}

/**
 * Tests whether a passphrase unlocks a key file, because ssh does not report this. Returns null if Evenkeel cannot
 * parse the file.
 */
async function testPassphrase(file: string, passphrase: string): Promise<boolean | null> {
  try {
    const reading = await parsePrivateKeyText(await readKeyText(file), Buffer.from(passphrase, "utf8"));
    return reading.kind === "key" ? true : reading.kind === "wrong-passphrase" ? false : null;
  } catch {
    // If Evenkeel cannot read the file, leave it to ssh to report any problem.
    return null;
  }
}

function getPromptKeyFile(prompt: string, login: ResolvedLogin): string | null {
  const { asked } = parseSshPrompt(prompt, 0, login, 0);
  return asked.kind === "passphrase" ? asked.identityFile : null;
}

/**
 * Converts a prompt response into the line that ssh reads. Throws if the prompt was declined, or if the response
 * contains a newline, which would truncate it.
 */
function toResponseLine(
  { asked, acceptance }: ParsedSshPrompt,
  response: PromptResponse,
  login: ResolvedLogin,
): string {
  const line =
    response.kind === "accept"
      ? acceptance
      : response.kind === "secret"
        ? response.secret
        : response.kind === "replies"
          ? (response.replies[0] ?? "")
          : null;
  if (line !== null && !line.includes("\n")) return line;
  switch (asked.kind) {
    case "host-key-unknown":
      throw new SshError("host-key-unknown", asked.node, { fingerprint: asked.fingerprint, keyType: asked.keyType });
    case "passphrase":
      throw new SshError("passphrase-missing", login.host, { file: asked.identityFile });
    default:
      throw new SshError("login-cancelled", login.host, { user: login.user });
  }
}
