import type { AnyAuthMethod, AuthenticationType } from "ssh2";
import type { ResolvedLogin } from "../config/resolved-login";
import { getErrorText, SshError } from "../ssh-error";
import type { LoginDeps, AuthResult, LoginErrors } from "./login-context";
import { createPublicKeyAuthenticator } from "./key-attempts";
import { createPasswordAuthenticator } from "./password-attempts";

export interface AuthMethodSequence {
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
   * Called when the connection closes during login. If the server closed it (`isEndedByServer`) right after a password
   * was sent, that password is treated as wrong.
   */
  over(isEndedByServer: boolean): void;
}

/** Tries authentication methods in OpenSSH's order: certificates and keys first, then the interactive methods. */
export function createAuthMethodSequence(login: ResolvedLogin, deps: LoginDeps): AuthMethodSequence {
  const errors: LoginErrors = { failure: null, problem: null };
  const keys = createPublicKeyAuthenticator(login, deps, errors);
  const passwords = createPasswordAuthenticator(login, deps, errors);
  let lastResult: AuthResult = { left: null, isPartial: false };
  const steps = generateAttempts();

  async function* generateAttempts(): AsyncGenerator<AnyAuthMethod, void, AuthResult> {
    let result: AuthResult = yield { type: "none", username: login.user };
    const exhausted = new Set<AuthenticationType>();
    for (;;) {
      const method = (["publickey", "keyboard-interactive", "password"] as const).find(
        (one) => !exhausted.has(one) && (result.left === null || result.left.includes(one)),
      );
      const untried = method === "publickey" ? null : await keys.findSystemOnlyMethod(result.left);
      if (deps.isLeaving) errors.failure ??= untried;
      errors.problem ??= untried;
      if (method === undefined || errors.failure !== null) return;
      exhausted.add(method);
      if (method === "publickey") result = yield* keys.tryKeys(result);
      else result = yield* passwords.tryPasswords(method, result);
      // After a partial success (one factor of a multi-factor login), allow every authentication method again. The
      // server may require a method that was already tried.
      if (result.isPartial) exhausted.clear();
    }
  }

  return {
    refused: (left, isPartial) => (lastResult = { left, isPartial }),
    next: async () => {
      try {
        const step = await steps.next(lastResult);
        return step.done === true ? false : step.value;
      } catch (error) {
        errors.failure ??=
          error instanceof SshError
            ? error
            : new SshError("key-unreadable", login.host, { file: "", problem: getErrorText(error) });
        return false;
      }
    },
    failure: () => errors.failure ?? errors.problem,
    methods: () => lastResult.left?.join(", ") ?? "–",
    succeeded: () => {
      keys.recordAcceptedKey();
      passwords.recordPasswordResult("accepted");
    },
    certifiedUntil: keys.getCertifiedUntilMs,
    over: (isEndedByServer) => passwords.close(isEndedByServer ? "refused" : "unknown"),
  };
}
