import ssh2, { type IdentityCallback, type ParsedKey, type SignCallback, type SigningRequestOptions } from "ssh2";
import { getKeyType } from "./public-key";
import { getBaseKeyType, type UserCertificate } from "./user-certificate";

type Hash = "sha256" | "sha512";

/**
 * A key or certificate to offer to an SSH server. The user is asked for the passphrase, or the agent for a signature,
 * only after the server accepts the public key.
 */
export interface SshIdentity {
  /** Where the key came from: a file path, or the key's comment in the SSH agent. */
  readonly from: string;
  /**
   * The public key, without any certificate, in SSH wire format. Empty if the private key must first be decrypted by
   * calling `reveal`.
   */
  readonly publicKey: Buffer;
  /**
   * Unlocks an encrypted private key and returns its public key. Set only if the public key cannot be read without the
   * passphrase.
   */
  readonly reveal?: () => Promise<Buffer>;
  readonly certificate: UserCertificate | null;
  /** Returns the raw signature, without the algorithm name. `hash` applies only to RSA. Rejects if signing fails. */
  sign(data: Buffer, hash: Hash | null): Promise<Buffer>;
}

/** Wraps one SSH key as an ssh2 agent, because the agent interface is ssh2's only way to sign asynchronously. */
export class IdentityAgent extends ssh2.BaseAgent<ParsedKey> {
  constructor(private readonly identity: SshIdentity) {
    super();
  }

  getIdentities(callback: IdentityCallback<ParsedKey>): void {
    const key = toOfferedKey(this.identity);
    callback(undefined, key === null ? [] : [key]);
  }

  sign(
    _key: ParsedKey,
    data: Buffer,
    options: SigningRequestOptions | SignCallback | undefined,
    callback?: SignCallback,
  ): void {
    const settle = typeof options === "function" ? options : callback;
    const requestedHash = typeof options === "object" ? options.hash : undefined;
    const hash = getKeyType(this.identity.publicKey) === "ssh-rsa" ? chooseRsaHash(requestedHash) : null;
    this.identity.sign(data, hash).then(
      (signature) => settle?.(undefined, signature),
      (error: unknown) => settle?.(error instanceof Error ? error : new Error(String(error))),
    );
  }
}

/**
 * Chooses the hash for an RSA signature: SHA-256 if ssh2 requests it, otherwise SHA-512. ssh2 requests no hash for a
 * certificate, whose algorithm name already specifies one, so certificates get SHA-512.
 */
function chooseRsaHash(requestedHash: string | undefined): Hash {
  return requestedHash === "sha256" ? "sha256" : "sha512";
}

/**
 * Converts an identity into the key object that ssh2 offers to the server. For a certificate, the object carries the
 * certificate's data and signature algorithm.
 */
function toOfferedKey({ publicKey, certificate }: SshIdentity): ParsedKey | null {
  const line = `${getKeyType(publicKey)} ${publicKey.toString("base64")}`;
  const parsed = ssh2.utils.parseKey(line);
  if (parsed instanceof Error) return null;
  if (certificate === null) return parsed;
  const type = getKeyType(certificate.blob);
  const algorithm = getBaseKeyType(type) === "ssh-rsa" ? "rsa-sha2-512-cert-v01@openssh.com" : type;
  return Object.create(parsed, {
    type: { value: algorithm },
    getPublicSSH: { value: () => certificate.blob },
  }) as ParsedKey;
}
