import { connectWithSsh2, type ConnectionDeps } from "../built-in/connection";
import { createLoginLimiter } from "../login-limiter";
import type { HostKeyCheck } from "./host-key-check";
import { hostKeyAlgorithms, hostKeyCheck } from "./host-keys";
import { computeKeyFingerprint, getKeyType } from "../keys/public-key";
import type { ResolvedLogin } from "../config/resolved-login";
import { SshError } from "../ssh-error";

/**
 * Fetches a server's host keys, one per key type, in SSH wire format. No login is attempted on the target, because each
 * key is rejected as soon as it is received. Jump hosts are verified and logged in to as usual. Throws SshError if the
 * server is unreachable.
 */
export async function fetchServerHostKeys(
  login: ResolvedLogin,
  deps: Pick<ConnectionDeps, "clock" | "prompter" | "secrets">,
  isEnough?: (keys: readonly Buffer[]) => boolean,
): Promise<readonly Buffer[]> {
  const keys: Buffer[] = [];
  for (const algorithms of hostKeyAlgorithms) {
    const seen = { key: null as Buffer | null };
    const hostKeys: HostKeyCheck = {
      offerOrder: (hop) => (hop === login ? Promise.resolve(algorithms) : hostKeyCheck.offerOrder(hop)),
      verify: (hop, key, prompter) => {
        if (hop !== login) return hostKeyCheck.verify(hop, key, prompter);
        seen.key = Buffer.from(key);
        return Promise.resolve({ kind: "unknown", fingerprint: computeKeyFingerprint(key), keyType: getKeyType(key) });
      },
    };
    try {
      (await connectWithSsh2(login, { ...deps, hostKeys, getLoginLimiter: () => createLoginLimiter() })).close();
    } catch (error) {
      const isOtherType = error instanceof SshError && error.kind === "no-common-algorithm";
      if (seen.key === null && !isOtherType) throw error;
    }
    if (seen.key !== null) keys.push(seen.key);
    if (isEnough?.(keys) === true) break;
  }
  return keys;
}
