import type { Prompter } from "../prompter";
import type { ResolvedLogin } from "../config/resolved-login";
import type { UserEnteredPassword, SessionSecrets } from "../session-secrets";
import { SshError } from "../ssh-error";
import { countAcceptedPasswords } from "./system-ssh-error";

type PasswordPrompt = Extract<Parameters<Prompter["ask"]>[0], { kind: "password" }>;

/**
 * Supplies the passwords for one login by the system ssh client. As with the built-in client, attempts stop after two
 * wrong passwords for an account across all hosts.
 */
export interface LoginPasswordSource {
  /**
   * Returns the next password, from the cache or a prompt. Throws SshError if no attempts remain or the user declines.
   */
  next(prompt: PasswordPrompt): Promise<string>;
  /**
   * Records whether the last password was accepted, and unblocks other logins that are waiting to try a password for
   * the same account. If ssh's output shows a successful login, the password counts as accepted regardless of
   * `verdict`.
   */
  settle(verdict: "accepted" | "refused" | "unknown"): void;
  /**
   * Called when the login has ended, so that it no longer blocks other logins that need to try a password for the same
   * account.
   */
  close(): void;
}

interface PasswordAttempt {
  readonly user: string;
  readonly host: string;
  readonly hostName: string;
  /**
   * The number of successful password logins to this host in ssh's stderr before this attempt. If the count rises, this
   * attempt's password was accepted.
   */
  readonly takenBefore: number;
  readonly done: () => void;
  /** The password that was passed to ssh, or null if none has been yet. */
  tried: UserEnteredPassword | null;
}

export function createLoginPasswordSource(
  login: ResolvedLogin,
  {
    prompter,
    secrets,
    said,
  }: { readonly prompter: Prompter; readonly secrets: SessionSecrets; readonly said: () => string },
): LoginPasswordSource {
  let currentAttempt: PasswordAttempt | null = null;
  let isOver = false;
  const isClosed = (): boolean => isOver;

  function settle(verdict: "accepted" | "refused" | "unknown"): void {
    const last = currentAttempt;
    currentAttempt = null;
    if (last === null) return;
    const { user, host, hostName, takenBefore, tried } = last;
    const isAccepted = countAcceptedPasswords(said(), hostName) > takenBefore;
    if (tried !== null && (isAccepted || verdict === "accepted")) secrets.accepted(user, tried);
    else if (tried !== null && verdict === "refused") secrets.refused(user, host, tried);
    last.done();
  }

  return {
    settle,
    next: async (prompt) => {
      const { user, node } = prompt;
      const { hostName, port } = login.jumps.find((one) => one.host === node) ?? login;
      const host = `${hostName}:${port}`;
      // A repeated prompt for the same host means that the last password was rejected. A prompt for another host means
      // that it was accepted.
      settle(currentAttempt?.user === user && currentAttempt.host === host ? "refused" : "accepted");
      const turn = await secrets.turn(user, host);
      if (isClosed()) {
        turn.done();
        throw new SshError("closed", node);
      }
      const takenBefore = countAcceptedPasswords(said(), hostName);
      const newAttempt: PasswordAttempt = { user, host, hostName, takenBefore, done: turn.done, tried: null };
      currentAttempt = newAttempt;
      const { known, left } = turn.read();
      if (left <= 0) throw new SshError("password-stopped", node, { user });
      if (known === null) {
        const response = await prompter.ask({ ...prompt, attempt: 1 + secrets.refusals(user) });
        // The prompt was cancelled because the login ended, so this does not count as the user declining.
        if (isClosed()) throw new SshError("closed", node);
        // Reject a password that contains a newline, because ssh would read only its first line.
        if (response.kind !== "secret" || response.secret.includes("\n")) {
          secrets.declined(user);
          throw new SshError("password-stopped", node, { user });
        }
        const password = { bytes: Buffer.from(response.secret, "utf8"), reportResult: response.reportResult };
        secrets.given(user, host, password, response.forAllHosts === true);
      }
      newAttempt.tried = turn.read().known;
      return newAttempt.tried?.bytes.toString("utf8") ?? "";
    },
    close: () => {
      isOver = true;
      settle("unknown");
    },
  };
}
