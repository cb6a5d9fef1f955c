import type { Prompter } from "../prompter";
import type { HostKeyCheck, HostKeyVerdict } from "./host-key-check";
import type { ResolvedLogin } from "../config/resolved-login";
import { getErrorText, SshError } from "../ssh-error";

/**
 * A host key verifier for ssh2. It must return undefined, because ssh2 treats any return value, even a promise, as the
 * result.
 */
export type HostVerifier = (key: Buffer, respond: (accepted: boolean) => void) => undefined;

/**
 * Creates ssh2's host key verifier. It always answers with a boolean, because ssh2 treats any value except `false` as
 * acceptance. When the session renegotiates its keys, the host key is only compared with the key verified at login.
 */
export function createHostVerifier(
  hop: ResolvedLogin,
  check: HostKeyCheck,
  prompter: Prompter,
  refuse: (error: SshError) => void,
): HostVerifier {
  let verifiedKey: Buffer | null = null;

  async function verifyKey(key: Buffer): Promise<boolean> {
    try {
      const verdict: HostKeyVerdict = await check.verify(hop, key, prompter);
      if (verdict.kind === "match") {
        verifiedKey = Buffer.from(key);
        return true;
      }
      refuse(toHostKeyError(hop, verdict));
    } catch (error) {
      // Fail closed: reject the key if the check throws or returns an invalid verdict.
      refuse(new SshError("host-key-unchecked", hop.host, { problem: getErrorText(error) }, error));
    }
    return false;
  }

  return (key, respond) => {
    if (verifiedKey === null) void verifyKey(key).then((accepted) => respond(accepted));
    else {
      const isSame = verifiedKey.equals(key);
      if (!isSame) refuse(new SshError("host-key-unchecked", hop.host, { problem: "ssh/other-key-at-rekey" }));
      respond(isSame);
    }
    return undefined;
  };
}

function toHostKeyError(hop: ResolvedLogin, verdict: Exclude<HostKeyVerdict, { kind: "match" }>): SshError {
  switch (verdict.kind) {
    case "unknown":
      return new SshError("host-key-unknown", hop.host, { fingerprint: verdict.fingerprint, keyType: verdict.keyType });
    case "changed": {
      const { fingerprint, keyType, known, knownType, where } = verdict;
      return new SshError("host-key-changed", hop.host, { fingerprint, keyType, known, knownType, where });
    }
    case "revoked":
      return new SshError("host-key-revoked", hop.host, { fingerprint: verdict.fingerprint, where: verdict.where });
    case "certificate-needed":
      return new SshError("host-certificate-needed", hop.host, { where: verdict.where });
    case "unreadable":
      return new SshError("known-hosts-unusable", hop.host, { file: verdict.file, problem: verdict.problem });
    default:
      throw new TypeError(`${JSON.stringify(verdict)} is no verdict`);
  }
}
