import { createHash } from "node:crypto";
import { setImmediate as nextTurn } from "node:timers/promises";
import { hash as bcryptBlock, HASHSIZE as blockBytes } from "bcrypt-pbkdf";

/**
 * Derives a key from a passphrase with OpenSSH's bcrypt_pbkdf. Yields to the event loop between bcrypt hashes, because
 * each takes about 10 ms and one key can need hundreds.
 */
export async function deriveBcryptKey(
  passphrase: Buffer,
  salt: Buffer,
  rounds: number,
  length: number,
): Promise<Buffer> {
  const secret = sha512(passphrase);
  const blocks = Math.ceil(length / blockBytes);
  const key = Buffer.alloc(length);
  for (let block = 0; block < blocks; block += 1) {
    const count = Buffer.alloc(4);
    count.writeUInt32BE(block + 1);
    let hash = await computeBlock(secret, sha512(Buffer.concat([salt, count])));
    const sum = Buffer.from(hash);
    for (let round = 1; round < rounds; round += 1) {
      hash = await computeBlock(secret, sha512(hash));
      for (let at = 0; at < sum.length; at += 1) sum[at] = (sum[at] ?? 0) ^ (hash[at] ?? 0);
    }
    // Interleave this block's bytes into the derived key, as bcrypt_pbkdf specifies, instead of appending them.
    for (const [at, byte] of sum.entries()) if (at * blocks + block < length) key[at * blocks + block] = byte;
    sum.fill(0);
  }
  secret.fill(0);
  return key;
}

async function computeBlock(secret: Buffer, salt: Buffer): Promise<Buffer> {
  await nextTurn();
  const out = Buffer.alloc(blockBytes);
  bcryptBlock(secret, salt, out);
  return out;
}

function sha512(bytes: Buffer): Buffer {
  return createHash("sha512").update(bytes).digest();
}
