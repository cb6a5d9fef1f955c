import { Duplex } from "node:stream";
import type { SshError } from "../ssh-error";

/**
 * Wraps an SSH channel so that database client libraries can use it as a socket. This wrapper closes immediately when
 * destroyed. A bare ssh2 channel first waits for the server and for its data to be read, so it never closes on a dead
 * connection.
 */
export class TunnelSocket extends Duplex {
  /** The callback of the write in progress. It is stored so that it can be failed if the SSH channel closes first. */
  private written: ((error?: Error) => void) | null = null;
  private isClosed = false;

  constructor(
    private readonly channel: Duplex & { close(): void },
    stopListening: () => void = () => undefined,
  ) {
    super({ allowHalfOpen: false });
    channel.on("data", (chunk: Buffer) => void (this.push(chunk) || channel.pause()));
    channel.on("end", () => this.push(null));
    channel.on("error", (error: Error) => this.destroy(error));
    channel.on("close", () => {
      this.isClosed = true;
      if (!this.readableEnded && this.readable) this.push(null);
      this.written?.(new Error("ssh/connection-closed"));
    });
    this.once("close", stopListening);
  }

  /** Destroys the socket with the given error, because the underlying SSH connection was lost. */
  lose(error: SshError): void {
    // An error without a listener would end the process, and the socket may have no user yet. The connection reports
    // the same loss.
    this.once("error", () => undefined);
    this.destroy(error);
  }

  override _read(): void {
    this.channel.resume();
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: (error?: Error | null) => void): void {
    if (this.isClosed) return done(new Error("ssh/connection-closed"));
    this.written = (error) => {
      this.written = null;
      done(error);
    };
    this.channel.write(chunk, (error) => this.written?.(error ?? undefined));
  }

  /** Combines buffered writes into one SSH packet, which saves encryption work and system calls on both ends. */
  override _writev(waiting: { readonly chunk: Buffer }[], done: (error?: Error | null) => void): void {
    this._write(Buffer.concat(waiting.map(({ chunk }) => chunk)), "binary", done);
  }

  override _final(done: (error?: Error | null) => void): void {
    this.channel.end();
    done();
  }

  override _destroy(error: Error | null, done: (error?: Error | null) => void): void {
    this.channel.close();
    // Drain any remaining data. Otherwise the channel's window stays full and its close message never arrives.
    this.channel.resume();
    done(error);
  }

  // A no-op. Nagle's algorithm and keepalives are configured on the SSH connection itself.
  setNoDelay(): this {
    return this;
  }
  setKeepAlive(): this {
    return this;
  }
  setTimeout(): this {
    return this;
  }
  ref(): this {
    return this;
  }
  unref(): this {
    return this;
  }
  destroySoon(): void {
    if (this.writable) this.end();
    else this.destroy();
  }
}
