import { generateKeyPairSync, getCiphers, getCurves } from "node:crypto";
import type { Algorithms, CipherAlgorithm, KexAlgorithm, MacAlgorithm } from "ssh2";

/**
 * The algorithms that the runtime's crypto library supports. Offering an unsupported one throws before the handshake,
 * and Electron supports fewer than Node.
 */
export interface CryptoCapabilities {
  readonly ciphers: ReadonlySet<string>;
  readonly curves: ReadonlySet<string>;
  readonly x25519: boolean;
}

export function readCryptoCapabilities(): CryptoCapabilities {
  return {
    ciphers: new Set(getCiphers()),
    curves: new Set(getCurves()),
    x25519: isSupported(() => generateKeyPairSync("x25519")),
  };
}

function isSupported(work: () => unknown): boolean {
  try {
    work();
    return true;
  } catch {
    // Any error means that the algorithm is unsupported. The error's type is not checked, because it differs between
    // crypto libraries.
    return false;
  }
}

/**
 * Lists the SSH algorithms to offer, in order of preference. Elliptic curves come first. Finite-field groups above 14
 * are omitted, because they block the event loop for seconds. SHA-1, CBC and DSA are omitted as insecure. ChaCha20 and
 * encrypt-then-MAC come last, because without strict key exchange they allow a prefix truncation attack.
 */
export function listAllowedAlgorithms(
  can: CryptoCapabilities,
): Required<Pick<Algorithms, "kex" | "cipher" | "hmac">> & { readonly kex: KexAlgorithm[] } {
  const kex: readonly (readonly [boolean, KexAlgorithm])[] = [
    [can.x25519, "curve25519-sha256"],
    [can.x25519, "curve25519-sha256@libssh.org"],
    [can.curves.has("prime256v1"), "ecdh-sha2-nistp256"],
    [can.curves.has("secp384r1"), "ecdh-sha2-nistp384"],
    [can.curves.has("secp521r1"), "ecdh-sha2-nistp521"],
    // Every runtime has this group. Trying it out would delay each start, because Electron then tests its prime.
    [true, "diffie-hellman-group14-sha256"],
  ];
  const cipher: readonly (readonly [boolean, CipherAlgorithm])[] = [
    [can.ciphers.has("aes-128-gcm"), "aes128-gcm@openssh.com"],
    [can.ciphers.has("aes-256-gcm"), "aes256-gcm@openssh.com"],
    [can.ciphers.has("aes-128-ctr"), "aes128-ctr"],
    [can.ciphers.has("aes-192-ctr"), "aes192-ctr"],
    [can.ciphers.has("aes-256-ctr"), "aes256-ctr"],
    [can.ciphers.has("chacha20"), "chacha20-poly1305@openssh.com"],
  ];
  const hmac: MacAlgorithm[] = [
    "hmac-sha2-256",
    "hmac-sha2-512",
    "hmac-sha2-256-etm@openssh.com",
    "hmac-sha2-512-etm@openssh.com",
  ];
  return { kex: filterSupported(kex), cipher: filterSupported(cipher), hmac };
}

function filterSupported<T>(list: readonly (readonly [boolean, T])[]): T[] {
  return list.filter(([isAble]) => isAble).map(([, name]) => name);
}

/**
 * Returns the negotiated algorithm that makes the connection vulnerable to prefix truncation (Terrapin,
 * CVE-2023-48795), or null if there is none.
 */
export function findTerrapinWeakness(agreed: {
  readonly cipher: string;
  readonly mac: string;
  readonly isStrict: boolean;
}): string | null {
  if (agreed.isStrict) return null;
  if (agreed.cipher.startsWith("chacha20-poly1305")) return agreed.cipher;
  return agreed.mac.includes("-etm@") ? agreed.mac : null;
}
