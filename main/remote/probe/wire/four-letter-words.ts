import type { HostSshClient } from "../../ssh/access";
import type { FourLetterWordCall } from "../probe";
import { ServiceProtocolError } from "../wire-error";
import { catchStreamListenerErrors } from "./stream-guard";
import { withDeadline } from "./deadline";

const maxSummaryBytes = 1 << 16;
const tlsAlertType = 21;

/**
 * Sends a command such as a ZooKeeper four-letter word, and reads until the service closes the connection. Use it only
 * for read-only commands.
 */
export async function sendFourLetterWord(
  access: HostSshClient,
  call: FourLetterWordCall,
  deadlineMs: number,
  maxBytes: number,
): Promise<string> {
  return (await sendAndReadUntilClose(access, call, call.word, deadlineMs, maxBytes)).toString("utf8");
}

/**
 * Tells a port that waits for TLS from a slow server, which would log a handshake as an oversized request. A fifth byte completes
 * the header of a TLS record, so such a port ends the connection without a word's response, and ZooKeeper ignores that byte.
 */
export async function rejectsPlainText(
  access: HostSshClient,
  call: FourLetterWordCall,
  deadlineMs: number,
): Promise<boolean> {
  try {
    const response = await sendAndReadUntilClose(access, call, "srvr\n", deadlineMs, maxSummaryBytes);
    return response.length === 0 || response[0] === tlsAlertType;
  } catch (error) {
    // The call itself reports any other failure.
    return error instanceof ServiceProtocolError && error.kind === "connection-lost";
  }
}

/** Sends one request and returns all data received until the service closes the connection. */
export async function sendAndReadUntilClose(
  access: HostSshClient,
  call: Pick<FourLetterWordCall, "service" | "target">,
  request: string | Buffer,
  deadlineMs: number,
  maxBytes: number,
): Promise<Buffer> {
  const stream = await access.dial(call.target, { deadlineMs });
  const about = { service: call.service, node: access.node };
  catchStreamListenerErrors(stream, about).await(maxBytes);
  const chunks: Buffer[] = [];
  let bytes = 0;
  const responsePromise = new Promise<Buffer>((resolve, reject) => {
    stream.on("data", (chunk: Buffer) => {
      chunks.push(chunk);
      bytes += chunk.length;
    });
    const lost = (error: Error): void =>
      reject(
        error instanceof ServiceProtocolError
          ? error
          : new ServiceProtocolError("connection-lost", { ...about, problem: error.message }),
      );
    stream.on("error", lost);
    stream.once("end", () => resolve(Buffer.concat(chunks)));
    stream.once("close", () => lost(new Error("the connection closed before the response was complete")));
  });
  stream.write(request);
  try {
    return await withDeadline(responsePromise, deadlineMs, about, () => undefined);
  } catch (error) {
    // If the read timed out (`silent`) after some data had arrived, a different service is using this port, so report a
    // protocol error. Rethrow every other error.
    if (!(error instanceof ServiceProtocolError) || error.kind !== "silent" || bytes === 0) throw error;
    const received = Buffer.concat(chunks).toString("utf8").slice(0, 100).trim();
    throw new ServiceProtocolError("garbled", {
      ...about,
      problem: `the server sent ${JSON.stringify(received)} and did not close the connection`,
    });
  } finally {
    stream.destroy();
  }
}
