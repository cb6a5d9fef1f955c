import type { AnyAuthMethod, AuthenticationType } from "ssh2";
import type { Prompter } from "../prompter";
import type { SessionSecrets } from "../session-secrets";
import type { SshError } from "../ssh-error";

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
   * True if a failed login can be retried with the system ssh client. In that case, the password prompt is skipped if
   * there is a security key or Kerberos ticket that only the system client can use.
   */
  readonly isLeaving: boolean;
  /** Returns true if this computer has a Kerberos ticket. */
  readonly hasTicket: () => Promise<boolean>;
}

export type AuthResult = { readonly left: readonly AuthenticationType[] | null; readonly isPartial: boolean };
export type AuthAttemptGenerator = AsyncGenerator<AnyAuthMethod, AuthResult, AuthResult>;

/** The errors of one login, shared by all its authentication methods. */
export interface LoginErrors {
  /** A fatal error that ends the login without trying further authentication methods. */
  failure: SshError | null;
  /** A non-fatal error, such as an unreadable key. It is reported only if no other authentication method succeeds. */
  problem: SshError | null;
}

export async function runWithTimeoutPaused<T>(deps: LoginDeps, work: () => Promise<T>): Promise<T> {
  deps.timeout.pause();
  try {
    return await work();
  } finally {
    deps.timeout.resume();
  }
}
