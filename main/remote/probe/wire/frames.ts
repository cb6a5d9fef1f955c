/** Splits a stream into frames, each consisting of a four-byte length followed by that many bytes. */
export function createFrameSplitter(take: (frame: Buffer) => void): (chunk: Buffer) => void {
  let chunks: Buffer[] = [];
  let bytes = 0;
  /** The size of the current frame including its length prefix, or 4 until the prefix has been read. */
  let neededBytes = 4;
  return (chunk) => {
    chunks.push(chunk);
    bytes += chunk.length;
    while (bytes >= neededBytes) {
      const buffer = chunks.length === 1 ? (chunks[0] as Buffer) : Buffer.concat(chunks);
      const length = buffer.readInt32BE();
      if (length < 4) throw new Error(`an answer of ${length} bytes`);
      chunks = [buffer];
      neededBytes = 4 + length;
      if (bytes < neededBytes) return;
      const rest = buffer.subarray(neededBytes);
      chunks = rest.length === 0 ? [] : [rest];
      bytes = rest.length;
      const frame = buffer.subarray(4, neededBytes);
      neededBytes = 4;
      take(frame);
    }
  };
}
