import { createPrivateKey, createPublicKey, sign as signWith, type KeyObject, type webcrypto } from "node:crypto";
import { getKeyType } from "./public-key";
import { encodeMpint, encodeSshString, stripLeadingZeros } from "./wire-format";

/** A key that can sign. The secret key material stays inside the crypto library. */
export interface PrivateKey {
  /** The public key in SSH wire format. */
  readonly publicKey: Buffer;
  /** Returns the raw SSH signature, without the algorithm name. `hash` applies only to RSA. */
  sign(data: Buffer, hash: "sha256" | "sha512"): Buffer;
}

/** The result of parsing a key file. */
export type KeyParseResult =
  | { readonly kind: "key"; readonly key: PrivateKey }
  /** The key is encrypted and no passphrase was given. `publicKey` is set if the format stores it in clear text. */
  | { readonly kind: "locked"; readonly publicKey: Buffer | null }
  | { readonly kind: "wrong-passphrase" }
  /** A FIDO key. The file holds only a handle, and the private key is on the device. */
  | { readonly kind: "hardware"; readonly keyType: string }
  /**
   * The key's format or type is not supported. `facts.what` is a message code that says why, and the other entries are
   * its parameters.
   */
  | { readonly kind: "unsupported"; readonly facts: Readonly<Record<string, string>> & { readonly what: string } }
  /** The key file is corrupt. `problem` is a message code or the crypto library's error text. */
  | { readonly kind: "broken"; readonly problem: string };

interface Curve {
  readonly jwk: string;
  readonly ssh: string;
  readonly hash: string;
  readonly bytes: number;
}
const ecdsaCurves: readonly Curve[] = [
  { jwk: "P-256", ssh: "nistp256", hash: "sha256", bytes: 32 },
  { jwk: "P-384", ssh: "nistp384", hash: "sha384", bytes: 48 },
  { jwk: "P-521", ssh: "nistp521", hash: "sha512", bytes: 66 },
];

/** Wraps a Node KeyObject. Returns null for a key type that SSH does not support or no longer accepts (DSA). */
export function toPrivateKey(key: KeyObject): PrivateKey | null {
  const publicKey = exportWirePublicKey(key);
  if (publicKey === null) return null;
  return { publicKey, sign: (data, hash) => createSignature(key, getKeyType(publicKey), data, hash) };
}

function createSignature(key: KeyObject, keyType: string, data: Buffer, hash: "sha256" | "sha512"): Buffer {
  if (keyType === "ssh-ed25519") return signWith(null, data, key);
  if (keyType === "ssh-rsa") return signWith(hash, data, key);
  const curve = ecdsaCurves.find(({ ssh }) => keyType === `ecdsa-sha2-${ssh}`);
  if (curve === undefined) throw new TypeError(`no signature of ${keyType}`);
  const pair = signWith(curve.hash, data, { key, dsaEncoding: "ieee-p1363" });
  return Buffer.concat([encodeMpint(pair.subarray(0, curve.bytes)), encodeMpint(pair.subarray(curve.bytes))]);
}

function exportWirePublicKey(key: KeyObject): Buffer | null {
  if (!["rsa", "ec", "ed25519"].includes(key.asymmetricKeyType ?? "")) return null;
  const jwk = createPublicKey(key).export({ format: "jwk" });
  if (jwk.kty === "RSA")
    return Buffer.concat([
      encodeSshString("ssh-rsa"),
      encodeMpint(decodeBase64Url(jwk.e)),
      encodeMpint(decodeBase64Url(jwk.n)),
    ]);
  if (jwk.kty === "OKP")
    return Buffer.concat([encodeSshString("ssh-ed25519"), encodeSshString(decodeBase64Url(jwk.x))]);
  const curve = ecdsaCurves.find((one) => one.jwk === jwk.crv);
  if (curve === undefined) return null;
  const point = Buffer.concat([Buffer.from([4]), decodeBase64Url(jwk.x), decodeBase64Url(jwk.y)]);
  return Buffer.concat([
    encodeSshString(`ecdsa-sha2-${curve.ssh}`),
    encodeSshString(curve.ssh),
    encodeSshString(point),
  ]);
}

function decodeBase64Url(text: string | undefined): Buffer {
  return Buffer.from(text ?? "", "base64url");
}

export interface RsaKeyComponents {
  readonly n: Buffer;
  readonly e: Buffer;
  readonly d: Buffer;
  readonly p: Buffer;
  readonly q: Buffer;
  /** The RSA CRT coefficient: the inverse of the prime q modulo the prime p. */
  readonly qi: Buffer;
}

export function createRsaKey({ n, e, d, p, q, qi }: RsaKeyComponents): PrivateKey | null {
  const computeCrtExponent = (prime: Buffer): Buffer => hexToBytes((toBigInt(d) % (toBigInt(prime) - 1n)).toString(16));
  return importJwk({
    kty: "RSA",
    ...encodeJwkNumbers({ n, e, d, p, q, dp: computeCrtExponent(p), dq: computeCrtExponent(q), qi }),
  });
}

export function createEd25519Key(publicHalf: Buffer, seed: Buffer): PrivateKey | null {
  const jwk = { kty: "OKP", crv: "Ed25519", x: publicHalf.toString("base64url"), d: seed.toString("base64url") };
  return importJwk(jwk);
}

/**
 * Builds an ECDSA key. `point` is in uncompressed form (0x04, x, y). Returns null for a curve that SSH does not use.
 */
export function createEcdsaKey(curveName: string, point: Buffer, scalar: Buffer): PrivateKey | null {
  const curve = ecdsaCurves.find(({ ssh }) => ssh === curveName);
  if (curve === undefined || point[0] !== 4) return null;
  const short = stripLeadingZeros(scalar);
  const d = Buffer.concat([Buffer.alloc(Math.max(0, curve.bytes - short.length)), short]);
  const half = (point.length - 1) / 2;
  const numbers = { x: point.subarray(1, 1 + half), y: point.subarray(1 + half), d };
  return importJwk({
    kty: "EC",
    crv: curve.jwk,
    ...Object.fromEntries(Object.entries(numbers).map(([name, bytes]) => [name, bytes.toString("base64url")])),
  });
}

function importJwk(jwk: webcrypto.JsonWebKey): PrivateKey | null {
  return toPrivateKey(createPrivateKey({ key: jwk, format: "jwk" }));
}

function encodeJwkNumbers(numbers: Readonly<Record<string, Buffer>>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(numbers).map(([name, bytes]) => [name, stripLeadingZeros(bytes).toString("base64url")]),
  );
}

function toBigInt(bytes: Buffer): bigint {
  return BigInt(`0x${bytes.toString("hex") || "0"}`);
}

function hexToBytes(hex: string): Buffer {
  return Buffer.from(hex.length % 2 === 0 ? hex : `0${hex}`, "hex");
}
