import { computeKeyFingerprint, isCertificateType, getKeyType } from "./public-key";
import { SshWireReader, encodeSshString } from "./wire-format";

/** An OpenSSH user certificate (PROTOCOL.certkeys). */
export interface UserCertificate {
  /** The complete certificate in SSH wire format. */
  readonly blob: Buffer;
  /** The certified public key in SSH wire format. */
  readonly publicKey: Buffer;
  readonly keyId: string;
  readonly isForUsers: boolean;
  /** The accounts that the certificate is valid for. An empty list means any account. */
  readonly principals: readonly string[];
  /** The start of the certificate's validity period, in milliseconds since the Unix epoch. */
  readonly validAfter: number;
  /**
   * The end of the certificate's validity period, in milliseconds since the Unix epoch, or Infinity if it never
   * expires.
   */
  readonly validBefore: number;
  readonly authority: string;
}

/** The number of public key fields between the nonce and the serial number, for each key type. */
const keyFieldCounts: Readonly<Record<string, number>> = {
  "ssh-ed25519": 1,
  "ssh-rsa": 2,
  "ecdsa-sha2-nistp256": 2,
  "ecdsa-sha2-nistp384": 2,
  "ecdsa-sha2-nistp521": 2,
};
const userCertificateKind = 1;
const forever = 0xffff_ffff_ffff_ffffn;

/**
 * Parses a certificate. Returns null if the data is not a certificate or the built-in client does not support its type
 * (FIDO, DSA). The layout is:
 * ```
 * string type, string nonce, the key's fields, uint64 serial, uint32 kind, string key id, string { string principal … },
 * uint64 valid after, uint64 valid before, string critical options, string extensions, string reserved, string authority, string signature
 * ```
 */
export function readUserCertificate(blob: Buffer): UserCertificate | null {
  const type = getKeyType(blob);
  const base = getBaseKeyType(type);
  const fields = keyFieldCounts[base];
  if (!isCertificateType(type) || fields === undefined) return null;
  try {
    const reader = new SshWireReader(blob);
    reader.string();
    reader.string();
    const key = Array.from({ length: fields }, () => encodeSshString(reader.string()));
    reader.uint64();
    const isForUsers = reader.uint32() === userCertificateKind;
    const keyId = reader.text();
    const principals = readStringList(reader.string());
    const [after, before] = [reader.uint64(), reader.uint64()];
    for (let option = 0; option < 3; option += 1) reader.string();
    return {
      blob,
      publicKey: Buffer.concat([encodeSshString(base), ...key]),
      keyId,
      isForUsers,
      principals,
      validAfter: Number(after) * 1000,
      validBefore: before === forever ? Number.POSITIVE_INFINITY : Number(before) * 1000,
      authority: computeKeyFingerprint(reader.string()),
    };
  } catch (error) {
    if (error instanceof RangeError) return null;
    throw error;
  }
}

/** Returns the key type of a certificate type, such as `ssh-ed25519` for `ssh-ed25519-cert-v01@openssh.com`. */
export function getBaseKeyType(certificateType: string): string {
  return certificateType.replace(/-cert-v01@openssh\.com$/, "");
}

function readStringList(bytes: Buffer): readonly string[] {
  const reader = new SshWireReader(bytes);
  const values: string[] = [];
  while (!reader.isAtEnd) values.push(reader.text());
  return values;
}

export type CertificateProblem = "expired" | "not-yet-valid" | "not-for-users" | "other-accounts";

/** Returns the reason that a server would reject this certificate, or null if no problem can be detected locally. */
export function findCertificateProblem(
  certificate: UserCertificate,
  user: string,
  nowMs: number,
): CertificateProblem | null {
  if (!certificate.isForUsers) return "not-for-users";
  if (nowMs >= certificate.validBefore) return "expired";
  if (nowMs < certificate.validAfter) return "not-yet-valid";
  const { principals } = certificate;
  return principals.length > 0 && !principals.includes(user) ? "other-accounts" : null;
}
