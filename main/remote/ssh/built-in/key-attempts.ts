import { toValidDate } from "../../../../contract/i18n/format";
import { collectSshIdentities } from "../keys/identities";
import { IdentityAgent, type SshIdentity } from "../keys/identity";
import { unlockPrivateKey } from "../keys/open-locked-key";
import type { ResolvedLogin } from "../config/resolved-login";
import { SshError } from "../ssh-error";
import { findCertificateProblem } from "../keys/user-certificate";
import {
  type LoginDeps,
  type AuthResult,
  type AuthAttemptGenerator,
  type LoginErrors,
  runWithTimeoutPaused,
} from "./login-context";

/** Creates the public key authentication attempts for one SSH login. Each certificate and key is offered once. */
export function createPublicKeyAuthenticator(login: ResolvedLogin, deps: LoginDeps, errors: LoginErrors) {
  const params = { user: login.user };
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
   * Returns an error if the login could use a security key or Kerberos ticket, which only the system ssh client
   * supports. Otherwise returns null. OpenSSH would try these methods before asking for a password.
   */
  async function findSystemOnlyMethod(left: readonly string[] | null): Promise<SshError | null> {
    if (deviceKey !== null && left?.includes("publickey") === true) return deviceKey;
    const mayTry = login.mayUseTicket && left?.includes("gssapi-with-mic") === true && (await deps.hasTicket());
    return mayTry ? new SshError("ticket-needs-system-ssh", login.host, params) : null;
  }

  const offered = new Set<SshIdentity>();
  let known: readonly SshIdentity[] | null = null;
  /** Set if a hardware security key was found, which the built-in client cannot use. */
  let deviceKey: SshError | null = null;

  async function* tryKeys(before: AuthResult): AuthAttemptGenerator {
    if (known === null) {
      const found = await collectSshIdentities(login, (file, text) => unlockPrivateKey(login.host, file, text, deps));
      errors.problem ??= found.problems[0] ?? null;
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
   * Prepares a key to be offered to the server. Returns null if the key cannot be unlocked; that error is reported only
   * if no other authentication method succeeds.
   */
  async function prepareIdentity(identity: SshIdentity): Promise<SshIdentity | null> {
    const sign: SshIdentity["sign"] = async (data, hash) => {
      try {
        return await runWithTimeoutPaused(deps, () => identity.sign(data, hash));
      } catch (error) {
        errors.problem ??= toKeyError(identity, error);
        throw error;
      }
    };
    try {
      const publicKey =
        identity.reveal === undefined ? identity.publicKey : await runWithTimeoutPaused(deps, identity.reveal);
      return { ...identity, publicKey, sign };
    } catch (error) {
      errors.problem ??= toKeyError(identity, error);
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
    const certificateParams = { file: from, keyId, user: login.user, until, principals: principals.join(", ") };
    errors.problem ??= new SshError(`certificate-${why}`, login.host, certificateParams);
  }

  return {
    tryKeys,
    findSystemOnlyMethod,
    recordAcceptedKey,
    getCertifiedUntilMs: (): number | null => (Number.isFinite(certifiedUntilMs) ? certifiedUntilMs : null),
  };
}
