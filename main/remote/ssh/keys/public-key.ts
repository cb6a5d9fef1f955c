import { createHash, createPublicKey } from "node:crypto";
import { SshWireReader, stripLeadingZeros } from "./wire-format";

/** Returns a key's SHA-256 fingerprint, as `ssh-keygen -l` prints it. */
export function computeKeyFingerprint(key: Buffer): string {
  return `SHA256:${createHash("sha256").update(key).digest("base64").replace(/=+$/, "")}`;
}

/** Returns the type name of a key in SSH wire format, or an empty string if the data is too short. */
export function getKeyType(key: Buffer): string {
  return key.length < 4 ? "" : key.subarray(4, 4 + key.readUInt32BE(0)).toString("latin1");
}

/** The curve name and coordinate size of each ECDSA key type. */
const curves: Readonly<Record<string, { readonly name: string; readonly jwk: string; readonly bytes: number }>> = {
  "ecdsa-sha2-nistp256": { name: "nistp256", jwk: "P-256", bytes: 32 },
  "ecdsa-sha2-nistp384": { name: "nistp384", jwk: "P-384", bytes: 48 },
  "ecdsa-sha2-nistp521": { name: "nistp521", jwk: "P-521", bytes: 66 },
  "sk-ecdsa-sha2-nistp256@openssh.com": { name: "nistp256", jwk: "P-256", bytes: 32 },
};
const minRsaBits = 1024;
const maxRsaBits = 16_384;
const dsaBits = 1024;

/** The type names that OpenSSH accepts for an RSA key in a file. */
const rsaNames = new Set(["ssh-rsa", "rsa-sha2-256", "rsa-sha2-512"]);

/**
 * Decodes a base64 public key from known_hosts or a .pub file. Returns null if OpenSSH would reject it: invalid base64
 * or padding, a mismatched type, a short RSA key, a point that is not on its curve, or trailing bytes.
 */
export function readPublicKey(typeName: string, base64: string): Buffer | null {
  const text = base64.replace(/[\r\v\f]/g, "");
  const key = Buffer.from(text, "base64");
  if (key.toString("base64") !== text) return null;
  const type = getKeyType(key);
  if (type !== typeName && !(type === "ssh-rsa" && rsaNames.has(typeName))) return null;
  return isWellFormedKey(key) ? key : null;
}

function isWellFormedKey(key: Buffer): boolean {
  try {
    const reader = new SshWireReader(key);
    return hasValidFields(reader.text(), reader) && reader.isAtEnd;
  } catch (error) {
    // Reading past the end of a Buffer throws RangeError or TypeError, which means that the key data is truncated.
    if (error instanceof RangeError || error instanceof TypeError) return false;
    throw error;
  }
}

/**
 * Validates the fields that follow the type name in an SSH public key. A certificate need only be non-empty, because it
 * is compared only with plain keys and can never match one.
 */
function hasValidFields(type: string, reader: SshWireReader): boolean {
  if (isCertificateType(type)) return reader.string().length > 0 && reader.rest().length > 0;
  switch (type) {
    case "ssh-ed25519":
      return reader.string().length === 32;
    case "sk-ssh-ed25519@openssh.com":
      return reader.string().length === 32 && reader.string().length >= 0;
    case "ssh-rsa": {
      const exponent = reader.string();
      const bits = getBitLength(reader.string());
      return exponent.length > 0 && bits >= minRsaBits && bits <= maxRsaBits;
    }
    case "ssh-dss":
      return [reader.string(), reader.string(), reader.string(), reader.string()].map(getBitLength)[0] === dsaBits;
    case "sk-ecdsa-sha2-nistp256@openssh.com":
      return isValidCurvePoint(type, reader) && reader.string().length >= 0;
    default:
      return curves[type] !== undefined && isValidCurvePoint(type, reader);
  }
}

export function isCertificateType(type: string): boolean {
  return type.endsWith("-cert-v01@openssh.com");
}

function getBitLength(number: Buffer): number {
  const bytes = stripLeadingZeros(number);
  return bytes.length === 0 ? 0 : bytes.length * 8 - (Math.clz32(bytes[0] ?? 0) - 24);
}

function isValidCurvePoint(type: string, reader: SshWireReader): boolean {
  const curve = curves[type];
  if (curve === undefined || reader.text() !== curve.name) return false;
  const point = reader.string();
  if (point[0] !== 4 || point.length !== 1 + 2 * curve.bytes) return false;
  const [x, y] = [point.subarray(1, 1 + curve.bytes), point.subarray(1 + curve.bytes)];
  try {
    createPublicKey({
      key: { kty: "EC", crv: curve.jwk, x: x.toString("base64url"), y: y.toString("base64url") },
      format: "jwk",
    });
    return true;
  } catch {
    // `createPublicKey` throws here only if the point is not on the curve.
    return false;
  }
}
