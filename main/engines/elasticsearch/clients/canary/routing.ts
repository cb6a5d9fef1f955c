// Finds the IDs of documents that a given shard holds.

/** The index has as many routing shards as shards, so the hash of an ID modulo their number is its shard. */
export function findDocumentId(slot: number, shard: number, shardCount: number): string {
  for (let attempt = 0; ; attempt += 1) {
    const id = `${slot}-${attempt}`;
    if (((hashRouting(id) % shardCount) + shardCount) % shardCount === shard) return id;
  }
}

/** MurmurHash3 with 32 bits and the seed 0, of the text in UTF-16. */
export function hashRouting(text: string): number {
  const rotate = (value: number, bits: number): number => (value << bits) | (value >>> (32 - bits));
  let hash = 0;
  for (let at = 0; at < text.length; at += 2) {
    const isWhole = at + 1 < text.length;
    const block = text.charCodeAt(at) | (isWhole ? text.charCodeAt(at + 1) << 16 : 0);
    hash ^= Math.imul(rotate(Math.imul(block, 0xcc9e2d51), 15), 0x1b873593);
    if (isWhole) hash = (Math.imul(rotate(hash, 13), 5) + 0xe6546b64) | 0;
  }
  hash ^= 2 * text.length;
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}
