import { Writable } from "node:stream";

/** A message from the CLI process that asks Electron's main process to write or flush its standard output and error. */
export type OutputRelayRequest =
  | { readonly kind: "output"; readonly stream: "stdout" | "stderr"; readonly bytes: Uint8Array }
  | { readonly kind: "flush" };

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
