import type { AnyAuthMethod, AuthenticationType } from "ssh2";
import { dateOf } from "../../../contract/i18n/format";
import type { Prompter } from "../prompter";
import { gatherIdentities } from "../keys/identities";
import { IdentityAgent, type Identity } from "../keys/identity";
import { openLockedKey } from "../keys/open-locked-key";
import type { ResolvedLogin } from "../config/resolved-login";
import type { KnownPassword, SessionSecrets } from "../session-secrets";
import { problemOf, SshError } from "../ssh-error";
import { certificateProblem } from "../keys/user-certificate";

export interface LoginParts {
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
  over(isVerdict: boolean): void;
}

type Result = { readonly left: readonly AuthenticationType[] | null; readonly isPartial: boolean };
type Attempts = AsyncGenerator<AnyAuthMethod, Result, Result>;

/** The login is abandoned after this many wrong responses to prompts other than the password prompt. */
const mostPromptFailures = 2;
/** The maximum rounds of prompts in one attempt. Real servers use three at most. */
const mostRounds = 12;
const longestPrompt = 1_000;
const mostPrompts = 8;

/** Only a prompt that matches this is answered with a password. Any other prompt is shown to the user verbatim. */
const passwordPrompt = /^(?:\([^)]*\) )?(?:\S+@\S+'s )?password(?: for \S+)?: ?$/i;

/** Tries authentication methods in OpenSSH's order: certificates and keys first, then the interactive methods. */
export function createLoginAttempts(login: ResolvedLogin, parts: LoginParts): LoginAttempts {
  const { secrets } = parts;
  const host = `${login.hostName}:${login.port}`;
  const facts = { user: login.user };
  let failure: SshError | null = null;
  let problem: SshError | null = null;
  let answered: Result = { left: null, isPartial: false };
  let turn: Awaited<ReturnType<SessionSecrets["turn"]>> | null = null;
  /** The password that has been sent and is awaiting the server's response. */
  let tried: KnownPassword | null = null;
  let isOver = false;
  let promptFailures = 0;
  const steps = attempts();

  async function* attempts(): AsyncGenerator<AnyAuthMethod, void, Result> {
    let result: Result = yield { type: "none", username: login.user };
    const exhausted = new Set<AuthenticationType>();
    for (;;) {
      const method = (["publickey", "keyboard-interactive", "password"] as const).find(
        (one) => !exhausted.has(one) && (result.left === null || result.left.includes(one)),
      );
      const untried = method === "publickey" ? null : await leftToSystemSsh(result.left);
      if (parts.isLeaving) failure ??= untried;
      problem ??= untried;
      if (method === undefined || failure !== null) return;
      exhausted.add(method);
      if (method === "publickey") result = yield* byKeys(result);
      else result = yield* byPassword(method, result);
      // After a partial success the server lists the methods that it still requires, which may include ones already
      // tried.
      if (result.isPartial) exhausted.clear();
    }
  }

  let certifiedUntilMs = Number.POSITIVE_INFINITY;
  /** The key that has been offered and is awaiting the server's response. */
  let underJudgement: Identity | null = null;
  function noteTaken(): void {
    certifiedUntilMs = Math.min(certifiedUntilMs, underJudgement?.certificate?.validBefore ?? Number.POSITIVE_INFINITY);
    underJudgement = null;
  }

  /**
   * Returns an error for a security key or Kerberos ticket that OpenSSH would try before prompting but the built-in
   * client cannot use. Returns null if there is none.
   */
  async function leftToSystemSsh(left: readonly string[] | null): Promise<SshError | null> {
    if (deviceKey !== null && left?.includes("publickey") === true) return deviceKey;
    const mayTry = login.mayUseTicket && left?.includes("gssapi-with-mic") === true && (await parts.hasTicket());
    return mayTry ? new SshError("ticket-needs-system-ssh", login.host, facts) : null;
  }

  const offered = new Set<Identity>();
  let known: readonly Identity[] | null = null;
  /** Set if a hardware security key was found, which the built-in client cannot use. */
  let deviceKey: SshError | null = null;

  async function* byKeys(before: Result): Attempts {
    if (known === null) {
      const found = await gatherIdentities(login, (file, text) => openLockedKey(login.host, file, text, parts));
      problem ??= found.problems[0] ?? null;
      deviceKey = found.problems.find(({ kind }) => kind === "key-needs-system-ssh") ?? null;
      known = found.identities;
    }
    let result: Result = { ...before, isPartial: false };
    for (const identity of known) {
      if (offered.has(identity) || result.left?.includes("publickey") === false) continue;
      offered.add(identity);
      const shown = await revealed(identity);
      if (shown === null) continue;
      underJudgement = identity;
      result = yield { type: "agent", username: login.user, agent: new IdentityAgent(shown) };
      if (result.isPartial) {
        noteTaken();
        return result;
      }
      underJudgement = null;
      noteCertificate(identity);
    }
    return result;
  }

  /**
   * Prepares an identity to be offered. A key that cannot be unlocked is skipped, and reported only if no other method
   * succeeds.
   */
  async function revealed(identity: Identity): Promise<Identity | null> {
    const sign: Identity["sign"] = async (data, hash) => {
      try {
        return await paused(() => identity.sign(data, hash));
      } catch (error) {
        problem ??= keyProblem(identity, error);
        throw error;
      }
    };
    try {
      const publicKey = identity.reveal === undefined ? identity.publicKey : await paused(identity.reveal);
      return { ...identity, publicKey, sign };
    } catch (error) {
      problem ??= keyProblem(identity, error);
      return null;
    }
  }

  function keyProblem({ from }: Identity, error: unknown): SshError {
    if (error instanceof SshError) return error;
    return new SshError("key-unreadable", login.host, { file: from, problem: (error as Error).message });
  }

  function noteCertificate({ from, certificate }: Identity): void {
    const why = certificate === null ? null : certificateProblem(certificate, login.user, parts.nowMs());
    if (certificate === null || why === null) return;
    const until = dateOf(certificate.validBefore)?.toISOString() ?? "";
    const { keyId, principals } = certificate;
    const certificateFacts = { file: from, keyId, user: login.user, until, principals: principals.join(", ") };
    problem ??= new SshError(`certificate-${why}`, login.host, certificateFacts);
  }

  async function* byPassword(method: "keyboard-interactive" | "password", before: Result): Attempts {
    let result: Result = { ...before, isPartial: false };
    while (failure === null && result.left?.includes(method) !== false && promptFailures < mostPromptFailures) {
      if (method === "password") {
        const password = await nextPassword();
        if (password === null) return result;
        result = yield { type: "password", username: login.user, password: password.toString("utf8") };
      } else {
        rounds = 0;
        result = yield { type: method, username: login.user, prompt: (...asked) => void askPrompts(...asked) };
        if (tried === null && !result.isPartial) promptFailures += rounds === 0 ? mostPromptFailures : 1;
      }
      settlePassword(result.isPartial ? "accepted" : "refused");
      if (result.isPartial) return result;
    }
    return result;
  }

  /**
   * Returns the next password to try, from the cache or a prompt, or null if no more attempts are allowed. The
   * account's password lock is held until the server responds.
   */
  async function nextPassword(): Promise<Buffer | null> {
    const mine = turn ?? (await paused(() => secrets.turn(login.user, host)));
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
      const banner = parts.banner();
      const answer = await paused(() =>
        parts.prompter.ask({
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

  function settlePassword(verdict: "accepted" | "refused" | "unknown"): void {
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
    if (rounds > mostRounds || prompts.length > mostPrompts)
      return parts.giveUp(
        new SshError("login-ended", login.host, { ...facts, problem: "ssh/asks-without-end", said: "–" }),
      );
    const [first] = prompts;
    const isPassword = prompts.length === 1 && first?.echo !== true && passwordPrompt.test(first?.prompt ?? "");
    const replies =
      isPassword && tried === null ? await passwordReply() : await promptReplies(title, instruction, prompts);
    if (replies === null) parts.giveUp(failure ?? new SshError("login-cancelled", login.host, facts));
    else finish(replies);
  }

  async function passwordReply(): Promise<string[] | null> {
    const password = await nextPassword();
    return password === null ? null : [password.toString("utf8")];
  }

  async function promptReplies(
    title: string,
    instruction: string,
    prompts: readonly { prompt: string; echo?: boolean }[],
  ): Promise<string[] | null> {
    const cut = (text: string): string => text.slice(0, longestPrompt);
    const shown = prompts.map((one) => ({ text: cut(one.prompt), echo: one.echo ?? false }));
    const banner = parts.banner();
    const answer = await paused(() =>
      parts.prompter.ask({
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

  async function paused<T>(work: () => Promise<T>): Promise<T> {
    parts.timeout.pause();
    try {
      return await work();
    } finally {
      parts.timeout.resume();
    }
  }

  return {
    refused: (left, isPartial) => (answered = { left, isPartial }),
    next: async () => {
      try {
        const step = await steps.next(answered);
        return step.done === true ? false : step.value;
      } catch (error) {
        failure ??=
          error instanceof SshError
            ? error
            : new SshError("key-unreadable", login.host, { file: "", problem: problemOf(error) });
        return false;
      }
    },
    failure: () => failure ?? problem,
    methods: () => answered.left?.join(", ") ?? "–",
    succeeded: () => {
      noteTaken();
      settlePassword("accepted");
    },
    certifiedUntil: () => (Number.isFinite(certifiedUntilMs) ? certifiedUntilMs : null),
    over: (isVerdict) => {
      isOver = true;
      settlePassword(isVerdict ? "refused" : "unknown");
    },
  };
}
