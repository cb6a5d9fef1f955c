import type { Duplex } from "node:stream";
import { ServiceProtocolError } from "../wire-error";

/** Identifies a service in error messages. */
export interface ServiceErrorContext {
  readonly service: string;
  readonly node: string;
}

export interface StreamSizeLimiter {
  /** Starts counting the bytes of a new response, with a limit of `maxBytes`. */
  await(maxBytes: number): void;
}

/**
 * Protects the host's shared SSH connection from failures in one forwarded stream. If a listener throws or a response
 * is too large, only this stream is destroyed, with a ServiceProtocolError. Pass the stream that the protocol decoder
 * reads, and set the size limit through the returned object.
 */
export function catchStreamListenerErrors(stream: Duplex, about: ServiceErrorContext): StreamSizeLimiter {
  const emit = stream.emit.bind(stream);
  let leftBytes = Infinity;
  let limitBytes = Infinity;
  stream.emit = (event: string | symbol, ...args: unknown[]): boolean => {
    if (event === "data") {
      leftBytes -= (args[0] as Buffer).length;
      // Data that arrives after the stream was destroyed is not passed to the decoder.
      if (stream.destroyed) return true;
      if (leftBytes < 0) {
        stream.destroy(new ServiceProtocolError("too-large", { ...about, maxBytes: limitBytes }));
        return true;
      }
    }
    try {
      return emit(event, ...args);
    } catch (error) {
      stream.destroy(error instanceof ServiceProtocolError ? error : createGarbledError(error, about));
      return true;
    }
  };
  // Attach an empty error listener, so that an error after the reader has stopped listening does not crash the process.
  stream.on("error", () => undefined);
  return {
    await: (maxBytes) => {
      limitBytes = maxBytes;
      leftBytes = maxBytes;
    },
  };
}

/**
 * Passes incoming data to `read`, and reports any error or close to `end` as a ServiceProtocolError. Returns a function
 * that reports the connection as lost. Call `catchStreamListenerErrors` on the stream first.
 */
export function attachStreamListeners(
  stream: Duplex,
  about: ServiceErrorContext,
  read: (chunk: Buffer) => void,
  end: (error: ServiceProtocolError) => void,
): (problem: string) => void {
  const reportLost = (problem: string): void => end(new ServiceProtocolError("connection-lost", { ...about, problem }));
  stream.on("data", read);
  stream.on("error", (error: Error) =>
    error instanceof ServiceProtocolError ? end(error) : reportLost(error.message),
  );
  // Also handle "end", because an SSH channel stays half open after the server closes its side.
  for (const event of ["end", "close"]) stream.on(event, () => reportLost("the server closed the connection"));
  return reportLost;
}

function createGarbledError(error: unknown, about: ServiceErrorContext): ServiceProtocolError {
  const problem = (error instanceof Error ? error.message : String(error)).slice(0, 200);
  return new ServiceProtocolError("garbled", { ...about, problem }, error);
}
