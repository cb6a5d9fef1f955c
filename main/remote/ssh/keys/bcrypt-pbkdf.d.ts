declare module "bcrypt-pbkdf" {
  /** The size of one bcrypt hash, in bytes. */
  export const HASHSIZE: number;
  /** Computes one bcrypt hash from a 64-byte secret and a 64-byte salt, and writes the 32-byte result to `out`. */
  export function hash(secret: Uint8Array, salt: Uint8Array, out: Uint8Array): void;
}
