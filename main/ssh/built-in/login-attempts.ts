import type { AnyAuthMethod, AuthenticationType } from "ssh2";
import { toValidDate } from "../../../contract/i18n/format";
import type { Prompter } from "../prompter";
import { gatherIdentities } from "../keys/identities";
import { IdentityAgent, type SshIdentity } from "../keys/identity";
import { unlockPrivateKey } from "../keys/open-locked-key";
import type { ResolvedLogin } from "../config/resolved-login";
import type { KnownPassword, SessionSecrets } from "../session-secrets";
import { getErrorText, SshError } from "../ssh-error";
import { findCertificateProblem } from "../keys/user-certificate";

export interface LoginDeps {
  readonly prompter: Prompter;
  readonly secrets: SessionSecrets;
  /** The login timeout, which is paused while waiting for the user or for another login's password attempt. */
  readonly timeout: { pause(): void; resume(): void };
  readonly nowMs: () => number;
  /** Returns the server's pre-login banner, with control characters escaped. */
  readonly banner: () => string;
  /** Closes the connection immediately, without responding to the server. */
  readonly giveUp: (error: SshError) => void;
  /**
   * True if Evenkeel may fall back to the system ssh client. The user is then not prompted for a password while there
   * is an untried key or ticket that only that client can use.
   */
  readonly isLeaving: boolean;
  /** Returns true if this computer has a Kerberos ticket. */
  readonly hasTicket: () => Promise<boolean>;
}

export interface LoginAttempts {
  /** Returns the next authentication method to try, or false if none is left. */
  next(): Promise<AnyAuthMethod | false>;
  /**
   * Records the server's response to the last attempt and the methods that it still accepts. `isPartial` means that the
   * attempt succeeded but further authentication is required.
   */
  refused(methodsLeft: readonly AuthenticationType[], isPartial: boolean): void;
  /** Returns the specific reason that authentication failed, or null if the server simply rejected every method. */
  failure(): SshError | null;
  /** Returns the authentication methods that the server last offered. */
  methods(): string;
  succeeded(): void;
  /**
   * Returns the earliest expiry of the accepted certificates, in local wall-clock time. Returns null if none was used
   * or none expires.
   */
  certifiedUntil(): number | null;
  /**
   * Called when the connection closes. `isVerdict` means that the server closed it, so a password that was just sent
   * counts as wrong.
   */
  over(isEndedByServer: boolean): void;
}

type AuthResult = { readonly left: readonly AuthenticationType[] | null; readonly isPartial: boolean };
type AuthAttempts = AsyncGenerator<AnyAuthMethod, AuthResult, AuthResult>;

/** The login is abandoned after this many wrong responses to prompts other than the password prompt. */
const maxPromptFailures = 2;
/** The maximum rounds of prompts in one attempt. Real servers use three at most. */
const maxPromptRounds = 12;
const maxPromptLength = 1_000;
const maxPromptsPerRound = 8;

/** Only a prompt that matches this is answered with a password. Any other prompt is shown to the user verbatim. */
const passwordPrompt = /^(?:\([^)]*\) )?(?:\S+@\S+'s )?password(?: for \S+)?: ?$/i;

/** Tries authentication methods in OpenSSH's order: certificates and keys first, then the interactive methods. */
export function createLoginAttempts(login: ResolvedLogin, deps: LoginDeps): LoginAttempts {
  const { secrets } = deps;
  const host = `${login.hostName}:${login.port}`;
  const facts = { user: login.user };
  let failure: SshError | null = null;
  let problem: SshError | null = null;
  let lastResult: AuthResult = { left: null, isPartial: false };
  let turn: Awaited<ReturnType<SessionSecrets["turn"]>> | null = null;
  /** The password that has been sent and is awaiting the server's response. */
  let tried: KnownPassword | null = null;
  let isOver = false;
  let promptFailures = 0;
  const steps = generateAttempts();

  async function* generateAttempts(): AsyncGenerator<AnyAuthMethod, void, AuthResult> {
    let result: AuthResult = yield { type: "none", username: login.user };
    const exhausted = new Set<AuthenticationType>();
    for (;;) {
      const method = (["publickey", "keyboard-interactive", "password"] as const).find(
        (one) => !exhausted.has(one) && (result.left === null || result.left.includes(one)),
      );
      const untried = method === "publickey" ? null : await findSystemOnlyMethod(result.left);
      if (deps.isLeaving) failure ??= untried;
      problem ??= untried;
      if (method === undefined || failure !== null) return;
      exhausted.add(method);
      if (method === "publickey") result = yield* tryKeys(result);
      else result = yield* tryPasswords(method, result);
      // After a partial success the server lists the methods that it still requires, which may include ones already
      // tried.
      if (result.isPartial) exhausted.clear();
    }
  }

  let certifiedUntilMs = Number.POSITIVE_INFINITY;
  /** The key that has been offered and is awaiting the server's response. */
  let pendingIdentity: SshIdentity | null = null;
  function recordAcceptedKey(): void {
    certifiedUntilMs = Math.min(
      certifiedUntilMs,
      pendingIdentity?.certificate?.validBefore ?? Number.POSITIVE_INFINITY,
    );
    pendingIdentity = null;
  }

  /**
   * Returns an error for a security key or Kerberos ticket that OpenSSH would try before prompting but the built-in
   * client cannot use. Returns null if there is none.
   */
  async function findSystemOnlyMethod(left: readonly string[] | null): Promise<SshError | null> {
    if (deviceKey !== null && left?.includes("publickey") === true) return deviceKey;
    const mayTry = login.mayUseTicket && left?.includes("gssapi-with-mic") === true && (await deps.hasTicket());
    return mayTry ? new SshError("ticket-needs-system-ssh", login.host, facts) : null;
  }

  const offered = new Set<SshIdentity>();
  let known: readonly SshIdentity[] | null = null;
  /** Set if a hardware security key was found, which the built-in client cannot use. */
  let deviceKey: SshError | null = null;

  async function* tryKeys(before: AuthResult): AuthAttempts {
    if (known === null) {
      const found = await gatherIdentities(login, (file, text) => unlockPrivateKey(login.host, file, text, deps));
      problem ??= found.problems[0] ?? null;
      deviceKey = found.problems.find(({ kind }) => kind === "key-needs-system-ssh") ?? null;
      known = found.identities;
    }
    let result: AuthResult = { ...before, isPartial: false };
    for (const identity of known) {
      if (offered.has(identity) || result.left?.includes("publickey") === false) continue;
      offered.add(identity);
      const shown = await prepareIdentity(identity);
      if (shown === null) continue;
      pendingIdentity = identity;
      result = yield { type: "agent", username: login.user, agent: new IdentityAgent(shown) };
      if (result.isPartial) {
        recordAcceptedKey();
        return result;
      }
      pendingIdentity = null;
      recordCertificateProblem(identity);
    }
    return result;
  }

  /**
   * Prepares an identity to be offered. A key that cannot be unlocked is skipped, and reported only if no other method
   * succeeds.
   */
  async function prepareIdentity(identity: SshIdentity): Promise<SshIdentity | null> {
    const sign: SshIdentity["sign"] = async (data, hash) => {
      try {
        return await runWithTimeoutPaused(() => identity.sign(data, hash));
      } catch (error) {
        problem ??= toKeyError(identity, error);
        throw error;
      }
    };
    try {
      const publicKey =
        identity.reveal === undefined ? identity.publicKey : await runWithTimeoutPaused(identity.reveal);
      return { ...identity, publicKey, sign };
    } catch (error) {
      problem ??= toKeyError(identity, error);
      return null;
    }
  }

  function toKeyError({ from }: SshIdentity, error: unknown): SshError {
    if (error instanceof SshError) return error;
    return new SshError("key-unreadable", login.host, { file: from, problem: (error as Error).message });
  }

  function recordCertificateProblem({ from, certificate }: SshIdentity): void {
    const why = certificate === null ? null : findCertificateProblem(certificate, login.user, deps.nowMs());
    if (certificate === null || why === null) return;
    const until = toValidDate(certificate.validBefore)?.toISOString() ?? "";
    const { keyId, principals } = certificate;
    const certificateFacts = { file: from, keyId, user: login.user, until, principals: principals.join(", ") };
    problem ??= new SshError(`certificate-${why}`, login.host, certificateFacts);
  }

  async function* tryPasswords(method: "keyboard-interactive" | "password", before: AuthResult): AuthAttempts {
    let result: AuthResult = { ...before, isPartial: false };
    while (failure === null && result.left?.includes(method) !== false && promptFailures < maxPromptFailures) {
      if (method === "password") {
        const password = await getNextPassword();
        if (password === null) return result;
        result = yield { type: "password", username: login.user, password: password.toString("utf8") };
      } else {
        rounds = 0;
        result = yield { type: method, username: login.user, prompt: (...asked) => void askPrompts(...asked) };
        if (tried === null && !result.isPartial) promptFailures += rounds === 0 ? maxPromptFailures : 1;
      }
      recordPasswordResult(result.isPartial ? "accepted" : "refused");
      if (result.isPartial) return result;
    }
    return result;
  }

  /**
   * Returns the next password to try, from the cache or a prompt, or null if no more attempts are allowed. The
   * account's password lock is held until the server responds.
   */
  async function getNextPassword(): Promise<Buffer | null> {
    const mine = turn ?? (await runWithTimeoutPaused(() => secrets.turn(login.user, host)));
    if (isOver) {
      mine.done();
      return null;
    }
    turn = mine;
    const { known: remembered, left: mayTry } = mine.read();
    if (mayTry <= 0) {
      failure ??= new SshError("password-stopped", login.host, facts);
      return null;
    }
    if (remembered === null) {
      const attempt = 1 + secrets.refusals(login.user);
      const banner = deps.banner();
      const answer = await runWithTimeoutPaused(() =>
        deps.prompter.ask({
          kind: "password",
          node: login.host,
          user: login.user,
          attempt,
          ...(banner && { banner }),
        }),
      );
      if (answer.kind !== "secret") {
        secrets.declined(login.user);
        failure = new SshError("login-cancelled", login.host, facts);
        return null;
      }
      const password = { bytes: Buffer.from(answer.secret, "utf8"), judged: answer.judged };
      secrets.given(login.user, host, password, answer.forAllHosts === true);
    }
    tried = mine.read().known;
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

  async function askPrompts(
    title: string,
    instruction: string,
    _language: string,
    prompts: readonly { prompt: string; echo?: boolean }[],
    finish: (replies: string[]) => void,
  ): Promise<void> {
    rounds += 1;
    if (rounds > maxPromptRounds || prompts.length > maxPromptsPerRound)
      return deps.giveUp(
        new SshError("login-ended", login.host, { ...facts, problem: "ssh/asks-without-end", said: "–" }),
      );
    const [first] = prompts;
    const isPassword = prompts.length === 1 && first?.echo !== true && passwordPrompt.test(first?.prompt ?? "");
    const replies =
      isPassword && tried === null ? await getPasswordReply() : await getPromptReplies(title, instruction, prompts);
    if (replies === null) deps.giveUp(failure ?? new SshError("login-cancelled", login.host, facts));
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
    const answer = await runWithTimeoutPaused(() =>
      deps.prompter.ask({
        kind: "prompts",
        node: login.host,
        title: cut(title),
        instruction: cut(instruction),
        prompts: shown,
        ...(banner && { banner }),
      }),
    );
    if (answer.kind === "replies" && answer.replies.length === prompts.length) return [...answer.replies];
    failure = new SshError("login-cancelled", login.host, facts);
    return null;
  }

  async function runWithTimeoutPaused<T>(work: () => Promise<T>): Promise<T> {
    deps.timeout.pause();
    try {
      return await work();
    } finally {
      deps.timeout.resume();
    }
  }

  return {
    refused: (left, isPartial) => (lastResult = { left, isPartial }),
    next: async () => {
      try {
        const step = await steps.next(lastResult);
        return step.done === true ? false : step.value;
      } catch (error) {
        failure ??=
          error instanceof SshError
            ? error
            : new SshError("key-unreadable", login.host, { file: "", problem: getErrorText(error) });
        return false;
      }
    },
    failure: () => failure ?? problem,
    methods: () => lastResult.left?.join(", ") ?? "–",
    succeeded: () => {
      recordAcceptedKey();
      recordPasswordResult("accepted");
    },
    certifiedUntil: () => (Number.isFinite(certifiedUntilMs) ? certifiedUntilMs : null),
    over: (isEndedByServer) => {
      isOver = true;
      recordPasswordResult(isEndedByServer ? "refused" : "unknown");
    },
  };
}
