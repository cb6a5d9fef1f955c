/** Stores the start and the end of a stream, up to a size limit, and counts the bytes dropped in between. */
export class CappedBuffer {
  private readonly head: Buffer[] = [];
  private headBytes = 0;
  /**
   * The most recent chunks of the stream, oldest first. They are joined only when the text is read, to avoid repeated
   * copying.
   */
  private readonly tail: Buffer[] = [];
  private tailBytes = 0;
  droppedBytes = 0;

  constructor(private readonly maxBytes: number) {}

  push(chunk: Buffer): void {
    const headCapacity = Math.ceil(this.maxBytes / 2) - this.headBytes;
    if (headCapacity > 0) {
      // Copy the slice, so that it does not keep the whole network buffer in memory.
      this.head.push(Buffer.from(chunk.subarray(0, headCapacity)));
      this.headBytes += Math.min(headCapacity, chunk.length);
    }
    const rest = headCapacity > 0 ? chunk.subarray(headCapacity) : chunk;
    if (rest.length === 0) return;
    this.tail.push(Buffer.from(rest));
    this.tailBytes += rest.length;
    this.trim();
  }

  text(): string {
    return Buffer.concat([...this.head, ...this.tail]).toString("utf8");
  }

  private trim(): void {
    let excess = this.tailBytes - Math.floor(this.maxBytes / 2);
    if (excess <= 0) return;
    this.droppedBytes += excess;
    this.tailBytes -= excess;
    let whole = 0;
    for (; excess > 0 && excess >= (this.tail[whole]?.length ?? Infinity); whole += 1)
      excess -= this.tail[whole]?.length ?? 0;
    this.tail.splice(0, whole);
    const first = this.tail[0];
    if (excess > 0 && first !== undefined) this.tail[0] = first.subarray(excess);
  }
}

/**
 * Extracts one framed response from a byte stream. Anything before the start marker is output from login scripts and is
 * ignored:
 * ```
 * Welcome to db-1
 * 5f0c…+
 * <the response>
 * 5f0c…- 0
 * ```
 * Each marker is on its own line. The newline before the end marker is part of the marker.
 */
export class FrameReader {
  private readonly begin: Buffer;
  private readonly end: Buffer;
  private pending: Buffer = Buffer.alloc(0);
  private started = false;
  /**
   * The exit status printed after the end marker. An empty string if the marker has no status, and null until the
   * marker has been seen.
   */
  status: string | null = null;
  readonly bytes: CappedBuffer;

  constructor(nonce: string, maxBytes: number) {
    this.begin = Buffer.from(`\n${nonce}+\n`);
    this.end = Buffer.from(`\n${nonce}-`);
    this.bytes = new CappedBuffer(maxBytes);
  }

  get hasStarted(): boolean {
    return this.started;
  }

  /** Consumes the next chunk. Returns true once the frame is complete. */
  push(chunk: Buffer): boolean {
    if (this.status !== null) return true;
    this.pending = this.pending.length === 0 ? chunk : Buffer.concat([this.pending, chunk]);
    if (!this.started && !this.skipNoise()) return false;
    const at = this.pending.indexOf(this.end);
    const lineEnd = at < 0 ? -1 : this.pending.indexOf("\n", at + this.end.length);
    if (lineEnd >= 0) {
      this.bytes.push(this.pending.subarray(0, at));
      this.status = this.pending
        .subarray(at + this.end.length, lineEnd)
        .toString("utf8")
        .trim();
      this.pending = this.pending.subarray(lineEnd + 1);
      return true;
    }
    this.keepAllBut(at >= 0 ? this.pending.length - at : this.end.length);
    return false;
  }

  /** Returns what followed the end marker in the chunk that completed the frame. */
  get rest(): Buffer {
    return this.pending;
  }

  /** Flushes the buffered bytes. Called when the stream ends without an end marker. */
  cutOff(): void {
    if (this.started && this.status === null) this.keepAllBut(0);
  }

  private skipNoise(): boolean {
    const at = this.pending.indexOf(this.begin);
    if (at < 0) {
      this.pending = this.pending.subarray(Math.max(0, this.pending.length - this.begin.length));
      return false;
    }
    this.pending = this.pending.subarray(at + this.begin.length);
    this.started = true;
    return true;
  }

  private keepAllBut(count: number): void {
    const keep = Math.max(0, this.pending.length - count);
    if (keep === 0) return;
    this.bytes.push(this.pending.subarray(0, keep));
    this.pending = this.pending.subarray(keep);
  }
}
