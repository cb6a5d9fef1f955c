import { createDecipheriv, getCiphers, type CipherGCMTypes } from "node:crypto";
import { deriveBcryptKey } from "./bcrypt-key";
import { createEcdsaKey, createEd25519Key, createRsaKey, type KeyParseResult, type PrivateKey } from "./private-key";
import { getKeyType } from "./public-key";
import { SshWireReader } from "./wire-format";

const magic = "openssh-key-v1\0";
/**
 * The maximum number of bcrypt rounds accepted in a key file, because more would take minutes. ssh-keygen uses 16 or 24
 * by default.
 */
const maxKdfRounds = 5_000;

interface Cipher {
  /** The cipher's name in Node's crypto library. */
  readonly name: string;
  readonly keyBytes: number;
  readonly ivBytes: number;
  readonly tagBytes?: number;
}

/**
 * The ciphers supported for encrypted OpenSSH private keys. For `chacha20-poly1305`, the 64 key bytes are two ChaCha20
 * keys and there is no IV. The data is decrypted with the first key, with the block counter starting at 1.
 */
const ciphers: Readonly<Record<string, Cipher>> = {
  "aes128-ctr": { name: "aes-128-ctr", keyBytes: 16, ivBytes: 16 },
  "aes192-ctr": { name: "aes-192-ctr", keyBytes: 24, ivBytes: 16 },
  "aes256-ctr": { name: "aes-256-ctr", keyBytes: 32, ivBytes: 16 },
  "aes128-cbc": { name: "aes-128-cbc", keyBytes: 16, ivBytes: 16 },
  "aes192-cbc": { name: "aes-192-cbc", keyBytes: 24, ivBytes: 16 },
  "aes256-cbc": { name: "aes-256-cbc", keyBytes: 32, ivBytes: 16 },
  "3des-cbc": { name: "des-ede3-cbc", keyBytes: 24, ivBytes: 8 },
  "aes128-gcm@openssh.com": { name: "aes-128-gcm", keyBytes: 16, ivBytes: 12, tagBytes: 16 },
  "aes256-gcm@openssh.com": { name: "aes-256-gcm", keyBytes: 32, ivBytes: 12, tagBytes: 16 },
  "chacha20-poly1305@openssh.com": { name: "chacha20", keyBytes: 64, ivBytes: 0 },
};

/**
 * Parses the OpenSSH private key format (PROTOCOL.key). The public key is in clear text, and the private key is
 * encrypted with a key derived from the passphrase.
 * ```
 * "openssh-key-v1" NUL, string cipher, string kdf, string { string salt, uint32 rounds }, uint32 1, string public, string private
 * private: uint32 check, uint32 check, string type, the key's numbers, string comment, padding 1 2 3 …
 * ```
 */
export async function readOpensshKey(bytes: Buffer, passphrase: Buffer | null): Promise<KeyParseResult> {
  if (bytes.subarray(0, magic.length).toString("latin1") !== magic)
    return { kind: "broken", problem: "ssh/key.no-beginning" };
  const reader = new SshWireReader(bytes.subarray(magic.length));
  const [cipherName, kdfName, kdfOptions] = [reader.text(), reader.text(), reader.string()];
  if (reader.uint32() !== 1) return { kind: "unsupported", facts: { what: "ssh/key.several" } };
  const publicKey = Buffer.from(reader.string());
  const encrypted = reader.string();
  const keyType = getKeyType(publicKey);
  if (keyType.startsWith("sk-")) return { kind: "hardware", keyType };
  if (cipherName === "none") return parsePrivateSection(encrypted, "broken");
  const cipher = ciphers[cipherName];
  if (cipher === undefined || kdfName !== "bcrypt" || !getCiphers().includes(cipher.name))
    return { kind: "unsupported", facts: { what: "ssh/key.cipher", cipher: cipherName } };
  if (passphrase === null) return { kind: "locked", publicKey };
  const options = new SshWireReader(kdfOptions);
  const [salt, rounds] = [options.string(), options.uint32()];
  if (rounds > maxKdfRounds) return { kind: "unsupported", facts: { what: "ssh/key.rounds", rounds: String(rounds) } };
  const derivedKey = await deriveBcryptKey(passphrase, salt, rounds, cipher.keyBytes + cipher.ivBytes);
  const plain = decrypt(cipher, derivedKey, encrypted, reader.rest());
  derivedKey.fill(0);
  if (plain === null) return { kind: "wrong-passphrase" };
  const reading = parsePrivateSection(plain, "wrong-passphrase");
  plain.fill(0);
  return reading;
}

/**
 * Decrypts the private section of a key file. Returns null if the cipher's authentication tag does not match, which
 * usually means a wrong passphrase.
 */
function decrypt(cipher: Cipher, derivedKey: Buffer, encrypted: Buffer, tag: Buffer): Buffer | null {
  const key = derivedKey.subarray(0, cipher.name === "chacha20" ? 32 : cipher.keyBytes);
  const iv =
    cipher.name === "chacha20" ? Buffer.from([1, ...new Uint8Array(15)]) : derivedKey.subarray(cipher.keyBytes);
  if (cipher.tagBytes === undefined) {
    const decipher = createDecipheriv(cipher.name, key, iv).setAutoPadding(false);
    return Buffer.concat([decipher.update(encrypted), decipher.final()]);
  }
  const decipher = createDecipheriv(cipher.name as CipherGCMTypes, key, iv);
  decipher.setAuthTag(tag.subarray(0, cipher.tagBytes));
  const plain = decipher.update(encrypted);
  try {
    decipher.final();
    return plain;
  } catch {
    // `decipher.final()` throws here only if the authentication tag does not match.
    return null;
  }
}

function parsePrivateSection(plain: Buffer, otherwise: "broken" | "wrong-passphrase"): KeyParseResult {
  const reader = new SshWireReader(plain);
  if (plain.length < 8 || reader.uint32() !== reader.uint32())
    return otherwise === "broken" ? { kind: "broken", problem: "ssh/key.check-differs" } : { kind: otherwise };
  const type = reader.text();
  const key = readKeyComponents(type, reader);
  return key === null
    ? { kind: "unsupported", facts: { what: "ssh/key.of-type", keyType: type } }
    : { kind: "key", key };
}

function readKeyComponents(type: string, reader: SshWireReader): PrivateKey | null {
  switch (type) {
    case "ssh-ed25519": {
      const publicHalf = reader.string();
      return createEd25519Key(publicHalf, reader.string().subarray(0, 32));
    }
    case "ssh-rsa": {
      const [n, e, d] = [reader.string(), reader.string(), reader.string()];
      const [qi, p, q] = [reader.string(), reader.string(), reader.string()];
      return createRsaKey({ n, e, d, p, q, qi });
    }
    case "ecdsa-sha2-nistp256":
    case "ecdsa-sha2-nistp384":
    case "ecdsa-sha2-nistp521": {
      const curve = reader.text();
      const point = reader.string();
      return createEcdsaKey(curve, point, reader.string());
    }
    default:
      return null;
  }
}
