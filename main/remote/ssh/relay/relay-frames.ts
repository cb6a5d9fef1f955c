/**
 * The relay's protocol. A frame has a letter for its type, the number of its stream and the length of its body (both
 * 32 bits, big-endian), and then the body.
 */
export const frameTypes = {
  /** To the relay. The body is `PORT HOST`. */
  openTcp: "T",
  /** To the relay. The body is a path. */
  openSocket: "U",
  /** To the relay, which forgets the stream. */
  close: "C",
  /** From the relay. */
  opened: "O",
  /** From the relay. The body is the text of `strerror` or `gai_strerror`, as sshd would report it. */
  failed: "F",
  data: "D",
  /** No more data follows in this direction. */
  end: "E",
  /** The body is the number of further bytes that the other side may send. */
  window: "W",
  /** The relay sends it back. */
  ping: "P",
} as const;

/** The most unacknowledged data of one stream, in each direction. A stream that nobody reads thus holds up no other. */
export const windowBytes = 1 << 20;
export const maxBodyBytes = 65_536;
const headerBytes = 9;

export interface Frame {
  readonly type: string;
  readonly id: number;
  readonly body: Buffer;
}

export function encodeFrame(type: string, id: number, body: Buffer = Buffer.alloc(0)): Buffer {
  const header = Buffer.alloc(headerBytes, type);
  header.writeUInt32BE(id, 1);
  header.writeUInt32BE(body.length, 5);
  return Buffer.concat([header, body]);
}

/** Returns the complete frames and the bytes after them. Throws RangeError for a frame that no relay would send. */
export function splitFrames(bytes: Buffer): { readonly frames: readonly Frame[]; readonly rest: Buffer } {
  const frames: Frame[] = [];
  let rest = bytes;
  while (rest.length >= headerBytes) {
    const end = headerBytes + rest.readUInt32BE(5);
    if (end > headerBytes + maxBodyBytes) throw new RangeError("a frame is too long");
    if (rest.length < end) break;
    frames.push({
      type: rest.toString("latin1", 0, 1),
      id: rest.readUInt32BE(1),
      body: rest.subarray(headerBytes, end),
    });
    rest = rest.subarray(end);
  }
  return { frames, rest };
}
