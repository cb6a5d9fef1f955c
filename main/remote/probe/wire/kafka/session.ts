import type { Duplex } from "node:stream";
import { ServiceProtocolError } from "../../wire-error";
import { createFrameSplitter } from "../frames";
import { catchStreamListenerErrors, attachStreamListeners, type ServiceErrorContext } from "../stream-guard";
import {
  decodeResponse,
  encodeRequest,
  getSupportedApiVersions,
  decodeResponseToJson,
  type KafkaMessageFields,
  type KafkaRequestName,
  type KafkaFieldSelection,
} from "./codec";

/** A connection to one broker or controller. It never retries and sends no background requests. */
export interface KafkaSession {
  /**
   * Sends a request once and resolves with the response fields. Uses the newest version that both sides support, up to
   * `newest`.
   */
  ask(
    request: KafkaRequestName,
    body?: KafkaMessageFields,
    limits?: { readonly maxBytes?: number; readonly newest?: number; readonly wanted?: KafkaFieldSelection },
  ): Promise<KafkaMessageFields>;
  /** Like `ask`, but resolves with the selected response fields as JSON text. */
  requestJson(
    request: KafkaRequestName,
    body: KafkaMessageFields,
    selection: KafkaFieldSelection,
    maxBytes: number,
  ): Promise<string>;
  readonly isUsable: () => boolean;
  /** Closes the session because a request timed out, and rejects all pending requests with a timeout error. */
  silence(deadlineMs: number): void;
  drop(): void;
}

interface Pending {
  readonly maxBytes: number;
  /** Decodes a response frame and returns a function that delivers the result. Throws if the frame is malformed. */
  readonly read: (frame: Buffer) => () => void;
  readonly lost: (error: ServiceProtocolError) => void;
}

/** The size limit for the ApiVersions response and for unsolicited data. */
const maxHandshakeBytes = 64 << 10;
const maxResponseBytes = 16 << 20;

interface VersionRange {
  readonly min: number;
  readonly max: number;
}

/**
 * Opens a Kafka session on the stream and queries which API versions the server supports. `onClosed` is called once
 * when the session ends.
 */
export async function openKafkaSession(
  stream: Duplex,
  about: ServiceErrorContext,
  onClosed: () => void = () => undefined,
): Promise<KafkaSession> {
  const serverVersions = new Map<number, VersionRange>();
  const { send, ...session } = createConnection(stream, about, onClosed);
  // Every server answers ApiVersions version 0, even before authentication.
  const greeting = await send("ApiVersions", 0, {}, maxHandshakeBytes, (frame) =>
    decodeResponse("ApiVersions", 0, frame),
  );
  for (const { apiKey, minVersion, maxVersion } of greeting["apiKeys"] as readonly Record<string, number>[])
    serverVersions.set(apiKey ?? -1, { min: minVersion ?? 0, max: maxVersion ?? 0 });
  const negotiateVersion = (request: KafkaRequestName, newest = Infinity): number => {
    const here = getSupportedApiVersions(request);
    const serverRange = serverVersions.get(here.key);
    const version = Math.min(serverRange?.max ?? -1, here.max, newest);
    if (serverRange === undefined || version < Math.max(serverRange.min, here.min))
      throw new ServiceProtocolError("request-unknown", { ...about, request });
    return version;
  };
  return {
    ...session,
    ask: async (request, body = {}, { maxBytes = maxResponseBytes, newest, wanted } = {}) => {
      const version = negotiateVersion(request, newest);
      return send(request, version, body, maxBytes, (frame) => decodeResponse(request, version, frame, wanted));
    },
    requestJson: async (request, body, selection, maxBytes) => {
      const version = negotiateVersion(request);
      return send(request, version, body, maxBytes, (frame) =>
        decodeResponseToJson(request, version, frame, selection),
      );
    },
  };
}

interface KafkaConnection extends Omit<KafkaSession, "ask" | "requestJson"> {
  send<T>(
    request: KafkaRequestName,
    version: number,
    body: KafkaMessageFields,
    maxBytes: number,
    read: (frame: Buffer) => T,
  ): Promise<T>;
}

function createConnection(stream: Duplex, about: ServiceErrorContext, onClosed: () => void): KafkaConnection {
  // The pending requests, oldest first. Kafka responds in the same order.
  const waiting: Pending[] = [];
  let responseCount = 0;
  let usable = true;
  const end = (error: ServiceProtocolError): void => {
    if (!usable) return;
    usable = false;
    onClosed();
    stream.destroy();
    const [first, ...others] = waiting.splice(0);
    first?.lost(error);
    const affectsOnlyFirst = error.kind === "garbled" || error.kind === "too-large";
    for (const pending of others)
      pending.lost(affectsOnlyFirst ? new ServiceProtocolError("interrupted", { ...about }) : error);
  };
  const contained = catchStreamListenerErrors(stream, about);
  // Sets the size limit for the next response to the `maxBytes` of the oldest pending request, plus four bytes for the
  // length prefix.
  const awaitNext = (): void => contained.await((waiting[0]?.maxBytes ?? maxHandshakeBytes) + 4);
  const take = createFrameSplitter((frame) => {
    const pending = waiting[0];
    if (pending === undefined) throw new Error("an unsolicited response");
    if (frame.readInt32BE() !== responseCount + 1) throw new Error("a response to a different request");
    const response = pending.read(frame.subarray(4));
    responseCount += 1;
    waiting.shift();
    awaitNext();
    response();
  });
  const lose = attachStreamListeners(stream, about, take, end);
  return {
    send: (request, version, body, maxBytes, read) =>
      new Promise((resolve, lost) => {
        if (!usable)
          return lost(
            new ServiceProtocolError("connection-lost", { ...about, problem: "the connection had just closed" }),
          );
        const frame = encodeRequest(request, version, responseCount + waiting.length + 1, body);
        waiting.push({
          maxBytes,
          read: (buffer) => {
            const value = read(buffer);
            return () => resolve(value);
          },
          lost,
        });
        if (waiting.length === 1) awaitNext();
        stream.write(frame);
      }),
    isUsable: () => usable,
    silence: (deadlineMs) => end(new ServiceProtocolError("silent", { ...about, deadlineMs: Math.round(deadlineMs) })),
    drop: () => lose("given up"),
  };
}
