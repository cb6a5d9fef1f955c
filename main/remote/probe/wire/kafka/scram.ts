import { createHash, createHmac, pbkdf2, timingSafeEqual } from "node:crypto";
import { promisify } from "node:util";

export type ScramHash = "sha256" | "sha512";

/** The client side of one SCRAM login (RFC 5802), without channel binding. */
export interface ScramClient {
  readonly first: string;
  /** Computes the client-final message from the server-first message. Throws if the server's message is invalid. */
  reply(serverFirst: string): Promise<string>;
  /** Returns true if the server-final message proves that the server also knows the password. */
  isProven(serverLast: string): boolean;
}

/**
 * The lowest SCRAM iteration count accepted from the server, because a lower count would help an eavesdropper crack the
 * password. The count also has an upper limit, so that a server cannot waste CPU time.
 */
const minIterations = 4_096;
const maxIterations = 1_000_000;

/** Starts a SCRAM login. `nonce` must be a new random string without commas. */
export function createScramClient(hash: ScramHash, user: string, password: string, nonce: string): ScramClient {
  const bare = `n=${user.replaceAll("=", "=3D").replaceAll(",", "=2C")},r=${nonce}`;
  const computeHmac = (key: Buffer, text: string): Buffer => createHmac(hash, key).update(text).digest();
  let expected: Buffer | null = null;
  return {
    first: `n,,${bare}`,
    reply: async (serverFirst) => {
      const [, joint, salt, rounds] = /^r=([^,]+),s=([^,]+),i=(\d+)/.exec(serverFirst) ?? [];
      const count = Number(rounds);
      if (joint === undefined || salt === undefined || !joint.startsWith(nonce) || joint === nonce)
        throw new Error(`an answer to another login: ${serverFirst}`);
      if (!(count >= minIterations && count <= maxIterations)) throw new Error(`${rounds} rounds of hashing`);
      const bytes = createHash(hash).digest().length;
      // Hash the password as is. RFC 5802 requires SASLprep normalization first, but Kafka skips that step, so the
      // client must too.
      const salted = await promisify(pbkdf2)(password, Buffer.from(salt, "base64"), count, bytes, hash);
      const clientKey = computeHmac(salted, "Client Key");
      const last = `c=biws,r=${joint}`;
      const authMessage = `${bare},${serverFirst},${last}`;
      const signature = computeHmac(createHash(hash).update(clientKey).digest(), authMessage);
      const proof = clientKey.map((byte, at) => byte ^ (signature[at] ?? 0));
      expected = computeHmac(computeHmac(salted, "Server Key"), authMessage);
      return `${last},p=${Buffer.from(proof).toString("base64")}`;
    },
    isProven: (serverLast) => {
      const serverSignature = Buffer.from(/^v=([^,]+)/.exec(serverLast)?.[1] ?? "", "base64");
      return (
        expected !== null && serverSignature.length === expected.length && timingSafeEqual(serverSignature, expected)
      );
    },
  };
}
