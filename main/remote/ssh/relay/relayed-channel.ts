import { Duplex } from "node:stream";
import { encodeUint32 } from "../keys/wire-format";
import { frameTypes, maxBodyBytes, windowBytes, type Frame } from "./relay-frames";

/** One connection through a relay, with flow control in both directions. */
export class RelayedChannel extends Duplex {
  private sendableBytes = windowBytes;
  private unacknowledgedBytes = 0;
  private continueWriting: (() => void) | null = null;

  constructor(private readonly send: (type: string, body?: Buffer) => void) {
    super({ allowHalfOpen: true });
  }

  /** Throws RangeError if the relay breaks the protocol. */
  receive({ type, body }: Frame): void {
    switch (type) {
      case frameTypes.data:
        this.unacknowledgedBytes += body.length;
        if (this.unacknowledgedBytes > windowBytes) throw new RangeError("the window is exceeded");
        if (this.push(body)) this.acknowledge();
        return;
      case frameTypes.end:
        this.push(null);
        return;
      case frameTypes.window:
        this.sendableBytes += body.readUInt32BE();
        this.continueWriting?.();
        return;
      default:
        throw new RangeError("a frame has an unknown type");
    }
  }

  close(): void {
    this.destroy();
  }

  override _read(): void {
    this.acknowledge();
  }

  override _write(chunk: Buffer, encoding: BufferEncoding, done: (error?: Error | null) => void): void {
    this.continueWriting = null;
    let rest = chunk;
    while (rest.length > 0 && this.sendableBytes > 0) {
      const body = rest.subarray(0, Math.min(this.sendableBytes, maxBodyBytes));
      this.sendableBytes -= body.length;
      this.send(frameTypes.data, body);
      rest = rest.subarray(body.length);
    }
    if (rest.length === 0) done();
    else this.continueWriting = () => this._write(rest, encoding, done);
  }

  override _final(done: (error?: Error | null) => void): void {
    this.send(frameTypes.end);
    done();
  }

  override _destroy(error: Error | null, done: (error?: Error | null) => void): void {
    this.send(frameTypes.close);
    done(error);
  }

  private acknowledge(): void {
    if (this.unacknowledgedBytes < windowBytes / 4) return;
    this.send(frameTypes.window, encodeUint32(this.unacknowledgedBytes));
    this.unacknowledgedBytes = 0;
  }
}
