import { Readable, Writable } from "node:stream";

/** A message from the CLI process that asks Electron's main process to write or flush its output, or to pass on its input. */
export type OutputRelayRequest =
  | { readonly kind: "output"; readonly stream: "stdout" | "stderr"; readonly bytes: Uint8Array }
  | { readonly kind: "flush" }
  | { readonly kind: "open-input" };

/** A piece of standard input, or null at its end. */
export interface RelayedInput {
  readonly kind: "input";
  readonly bytes: Uint8Array | null;
}

/** The response to `flush`. `isOutputLost` is true if standard output could not be written. */
export interface OutputFlushResponse {
  readonly kind: "flushed";
  readonly isOutputLost: boolean;
}

export interface OutputStreams {
  readonly stdout: Writable;
  readonly stderr: Writable;
  /** Waits until everything is written, because process.exit() drops pending writes. Returns false if output was lost. */
  readonly flush: () => Promise<boolean>;
}

/**
 * Attaches write-error handlers to standard output and standard error, and returns the streams with a `flush` function.
 */
export function watchStreamErrors(stdout: Writable, stderr: Writable): OutputStreams {
  let isOutputLost = false;
  // Ignore a closed pipe or terminal (such as `| head`), which must not abort a recovery. Any other write error, such
  // as a full disk, makes the command fail.
  stdout.on("error", ({ code }: NodeJS.ErrnoException) => (isOutputLost ||= code !== "EPIPE" && code !== "EIO"));
  stderr.on("error", () => undefined);
  const drain = (stream: Writable): Promise<void> =>
    new Promise((resolve) => stream.write("", () => setImmediate(resolve)));
  return { stdout, stderr, flush: () => Promise.all([drain(stdout), drain(stderr)]).then(() => !isOutputLost) };
}

/**
 * Returns output streams that forward to Electron's main process through a message port. Direct output does not work:
 * on Windows, a utility process has no output handles, and with `stdio: "pipe"` Electron discards unread output when
 * the process exits.
 */
export function openStreamsToParentProcess(port: typeof process.parentPort): OutputStreams {
  const send = (request: OutputRelayRequest): void => port.postMessage(request);
  const open = (stream: "stdout" | "stderr"): Writable =>
    new Writable({
      write: (chunk: Buffer, _encoding, done) => {
        // Copy the bytes, because a small Buffer is a view into Node's shared memory pool, and sending the view would
        // send the entire pool.
        send({ kind: "output", stream, bytes: new Uint8Array(chunk) });
        done();
      },
    });
  const flush = (): Promise<boolean> =>
    new Promise((resolve) => {
      port.on("message", ({ data }: { data: OutputFlushResponse | { readonly kind: "shell-answer" } }) => {
        if (data.kind === "flushed") resolve(!data.isOutputLost);
      });
      send({ kind: "flush" });
    });
  return { stdout: open("stdout"), stderr: open("stderr"), flush };
}

/** Returns the standard input of Electron's main process, because a utility process has none. */
export function openInputFromParentProcess(port: typeof process.parentPort): Readable {
  const input = new Readable({ read: () => undefined });
  port.on("message", ({ data }: { data: RelayedInput | OutputFlushResponse }) => {
    if (data.kind === "input") input.push(data.bytes);
  });
  port.postMessage({ kind: "open-input" } satisfies OutputRelayRequest);
  return input;
}
