import { createPrivateKey } from "node:crypto";
import { readFileBytes } from "../../../base/files/regular-file";
import { readOpensshKey } from "./openssh-private-key";
import { toPrivateKey, type KeyParseResult } from "./private-key";
import { readPuttyKey } from "./putty-private-key";
import { getErrorText } from "../ssh-error";

const opensshKeyPattern = /-----BEGIN OPENSSH PRIVATE KEY-----([A-Za-z0-9+/=\s]*)-----END OPENSSH PRIVATE KEY-----/;
const pemHeaderPattern = /-----BEGIN (?:(?:RSA|EC|DSA|ENCRYPTED) )?PRIVATE KEY-----/;

/** OpenSSH's maximum key file size. */
const maxKeyFileBytes = 2 ** 20;

/** Reads a key file as text. Rejects if it is unreadable, is a pipe or device, or is on a hung mount. */
export async function readKeyText(path: string): Promise<string> {
  return (await readFileBytes(path, maxKeyFileBytes)).toString("utf8");
}

/**
 * Parses a private key in any format that OpenSSH or PuTTY writes. Invalid content is returned as a result, never
 * thrown.
 */
export async function parsePrivateKeyText(text: string, passphrase: Buffer | null): Promise<KeyParseResult> {
  try {
    const openssh = opensshKeyPattern.exec(text)?.[1];
    if (openssh !== undefined) return await readOpensshKey(Buffer.from(openssh, "base64"), passphrase);
    if (text.startsWith("PuTTY-User-Key-File-")) return await readPuttyKey(text, passphrase);
    if (pemHeaderPattern.test(text)) return readPem(text, passphrase);
    if (text.includes("---- BEGIN SSH2 ENCRYPTED PRIVATE KEY"))
      return { kind: "unsupported", facts: { what: "ssh/key.ssh-com" } };
    if (/^(ssh|ecdsa|sk)-\S+ AAAA/.test(text)) return { kind: "unsupported", facts: { what: "ssh/key.public" } };
    return { kind: "broken", problem: "ssh/key.no-format" };
  } catch (error) {
    return { kind: "broken", problem: getErrorText(error) };
  }
}

/**
 * Parses a PEM private key. An encrypted key starts in one of these two ways:
 * ```
 * -----BEGIN RSA PRIVATE KEY-----        -----BEGIN ENCRYPTED PRIVATE KEY-----
 * Proc-Type: 4,ENCRYPTED                 MIIFHDBOBgkqhkiG9w0BBQ0w…
 * ```
 */
function readPem(text: string, passphrase: Buffer | null): KeyParseResult {
  const isEncrypted = /^Proc-Type: 4,ENCRYPTED|BEGIN ENCRYPTED PRIVATE KEY/m.test(text);
  if (isEncrypted && passphrase === null) return { kind: "locked", publicKey: null };
  try {
    const object = createPrivateKey({ key: text, ...(isEncrypted && passphrase !== null && { passphrase }) });
    const key = toPrivateKey(object);
    return key === null
      ? { kind: "unsupported", facts: { what: "ssh/key.of-type", keyType: object.asymmetricKeyType ?? "?" } }
      : { kind: "key", key };
  } catch (error) {
    // For an encrypted key, treat any error as a wrong passphrase. A wrong passphrase decrypts to random bytes, which
    // can cause a padding, ASN.1 or length error.
    if (isEncrypted) return { kind: "wrong-passphrase" };
    throw error;
  }
}
