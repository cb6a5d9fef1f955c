import type { ResolvedLogin } from "../config/resolved-login";
import type { UserEnteredPassword, SessionSecrets } from "../session-secrets";
import { SshError } from "../ssh-error";
import {
  type LoginDeps,
  type AuthResult,
  type AuthAttemptGenerator,
  type LoginErrors,
  runWithTimeoutPaused,
} from "./login-context";

/** The login is abandoned after this many wrong answers to non-password prompts, such as a one-time code. */
const maxPromptFailures = 2;
/** The maximum rounds of prompts in one attempt. Real servers use three at most. */
const maxPromptRounds = 12;
const maxPromptLength = 1_000;
const maxPromptsPerRound = 8;

/**
 * Matches a keyboard-interactive prompt that asks for the account password. Any other prompt is shown to the user
 * verbatim.
 */
const passwordPrompt = /^(?:\([^)]*\) )?(?:\S+@\S+'s )?password(?: for \S+)?: ?$/i;

/** Runs password and keyboard-interactive authentication, and records which passwords the server accepted. */
export function createPasswordAuthenticator(login: ResolvedLogin, deps: LoginDeps, errors: LoginErrors) {
  const { secrets } = deps;
  const host = `${login.hostName}:${login.port}`;
  const params = { user: login.user };
  let turn: Awaited<ReturnType<SessionSecrets["turn"]>> | null = null;
  /** The password that has been sent and is awaiting the server's response. */
  let tried: UserEnteredPassword | null = null;
  let isOver = false;
  let promptFailures = 0;

  async function* tryPasswords(method: "keyboard-interactive" | "password", before: AuthResult): AuthAttemptGenerator {
    let result: AuthResult = { ...before, isPartial: false };
    while (errors.failure === null && result.left?.includes(method) !== false && promptFailures < maxPromptFailures) {
      if (method === "password") {
        const password = await getNextPassword();
        if (password === null) return result;
        result = yield { type: "password", username: login.user, password: password.toString("utf8") };
      } else {
        rounds = 0;
        result = yield { type: method, username: login.user, prompt: (...args) => void handlePrompts(...args) };
        if (tried === null && !result.isPartial) promptFailures += rounds === 0 ? maxPromptFailures : 1;
      }
      recordPasswordResult(result.isPartial ? "accepted" : "refused");
      if (result.isPartial) return result;
    }
    return result;
  }

  /**
   * Returns the next password to try, from the cache or a prompt, or null if no more attempts are allowed. Other logins
   * to the same account wait until the server responds, so that a wrong password is not sent to many hosts.
   */
  async function getNextPassword(): Promise<Buffer | null> {
    const ownTurn = turn ?? (await runWithTimeoutPaused(deps, () => secrets.turn(login.user, host)));
    if (isOver) {
      ownTurn.done();
      return null;
    }
    turn = ownTurn;
    const { known: remembered, left: mayTry } = ownTurn.read();
    if (mayTry <= 0) {
      errors.failure ??= new SshError("password-stopped", login.host, params);
      return null;
    }
    if (remembered === null) {
      const attempt = 1 + secrets.refusals(login.user);
      const banner = deps.banner();
      const response = await runWithTimeoutPaused(deps, () =>
        deps.prompter.ask({
          kind: "password",
          node: login.host,
          user: login.user,
          attempt,
          ...(banner && { banner }),
        }),
      );
      if (response.kind !== "secret") {
        // Declining pauses the account's password logins, so this attempt reports what every later one will.
        secrets.declined(login.user);
        errors.failure = new SshError("password-stopped", login.host, params);
        return null;
      }
      const password = { bytes: Buffer.from(response.secret, "utf8"), reportResult: response.reportResult };
      secrets.given(login.user, host, password, response.forAllHosts === true);
    }
    tried = ownTurn.read().known;
    return tried?.bytes ?? null;
  }

  function recordPasswordResult(verdict: "accepted" | "refused" | "unknown"): void {
    if (tried !== null && verdict === "accepted") secrets.accepted(login.user, tried);
    if (tried !== null && verdict === "refused") secrets.refused(login.user, host, tried);
    tried = null;
    turn?.done();
    turn = null;
  }

  let rounds = 0;

  async function handlePrompts(
    title: string,
    instruction: string,
    _language: string,
    prompts: readonly { prompt: string; echo?: boolean }[],
    finish: (replies: string[]) => void,
  ): Promise<void> {
    rounds += 1;
    if (rounds > maxPromptRounds || prompts.length > maxPromptsPerRound)
      return deps.giveUp(
        new SshError("login-ended", login.host, { ...params, problem: "ssh/asks-without-end", said: "–" }),
      );
    const [first] = prompts;
    const isPassword = prompts.length === 1 && first?.echo !== true && passwordPrompt.test(first?.prompt ?? "");
    const replies =
      isPassword && tried === null ? await getPasswordReply() : await getPromptReplies(title, instruction, prompts);
    if (replies === null) deps.giveUp(errors.failure ?? new SshError("login-cancelled", login.host, params));
    else finish(replies);
  }

  async function getPasswordReply(): Promise<string[] | null> {
    const password = await getNextPassword();
    return password === null ? null : [password.toString("utf8")];
  }

  async function getPromptReplies(
    title: string,
    instruction: string,
    prompts: readonly { prompt: string; echo?: boolean }[],
  ): Promise<string[] | null> {
    const cut = (text: string): string => text.slice(0, maxPromptLength);
    const shown = prompts.map((one) => ({ text: cut(one.prompt), echo: one.echo ?? false }));
    const banner = deps.banner();
    const response = await runWithTimeoutPaused(deps, () =>
      deps.prompter.ask({
        kind: "prompts",
        node: login.host,
        title: cut(title),
        instruction: cut(instruction),
        prompts: shown,
        ...(banner && { banner }),
      }),
    );
    if (response.kind === "replies" && response.replies.length === prompts.length) return [...response.replies];
    errors.failure = new SshError("login-cancelled", login.host, params);
    return null;
  }

  return {
    tryPasswords,
    recordPasswordResult,
    close: (verdict: "refused" | "unknown"): void => {
      isOver = true;
      recordPasswordResult(verdict);
    },
  };
}
