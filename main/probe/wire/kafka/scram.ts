import { createHash, createHmac, pbkdf2, timingSafeEqual } from "node:crypto";
import { promisify } from "node:util";

export type ScramHash = "sha256" | "sha512";

/** The client's side of one login by SCRAM, as RFC 5802 has it, without channel binding. */
export interface Scram {
  readonly first: string;
  /** From the server's first message to the client's last. Throws on one that is no such message. */
  reply(serverFirst: string): Promise<string>;
  /** Whether the server knows the password too. */
  isProven(serverLast: string): boolean;
}

/** Fewer would give the password away to whoever listens; more are only there to keep this side busy. */
const fewestRounds = 4_096;
const mostRounds = 1_000_000;

/** `nonce` is random text without commas, new for each login. */
export function scram(hash: ScramHash, user: string, password: string, nonce: string): Scram {
  const bare = `n=${user.replaceAll("=", "=3D").replaceAll(",", "=2C")},r=${nonce}`;
  const keyed = (key: Buffer, text: string): Buffer => createHmac(hash, key).update(text).digest();
  let expected: Buffer | null = null;
  return {
    first: `n,,${bare}`,
    reply: async (serverFirst) => {
      const [, joint, salt, rounds] = /^r=([^,]+),s=([^,]+),i=(\d+)/.exec(serverFirst) ?? [];
      const count = Number(rounds);
      if (joint === undefined || salt === undefined || !joint.startsWith(nonce) || joint === nonce)
        throw new Error(`an answer to another login: ${serverFirst}`);
      if (!(count >= fewestRounds && count <= mostRounds)) throw new Error(`${rounds} rounds of hashing`);
      const bytes = createHash(hash).digest().length;
      // The RFC would have the password normalised; Kafka takes its bytes as they are.
      const salted = await promisify(pbkdf2)(password, Buffer.from(salt, "base64"), count, bytes, hash);
      const clientKey = keyed(salted, "Client Key");
      const last = `c=biws,r=${joint}`;
      const said = `${bare},${serverFirst},${last}`;
      const signature = keyed(createHash(hash).update(clientKey).digest(), said);
      const proof = clientKey.map((byte, at) => byte ^ (signature[at] ?? 0));
      expected = keyed(keyed(salted, "Server Key"), said);
      return `${last},p=${Buffer.from(proof).toString("base64")}`;
    },
    isProven: (serverLast) => {
      const told = Buffer.from(/^v=([^,]+)/.exec(serverLast)?.[1] ?? "", "base64");
      return expected !== null && told.length === expected.length && timingSafeEqual(told, expected);
    },
  };
}
