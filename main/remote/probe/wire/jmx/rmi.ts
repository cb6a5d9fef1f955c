import { createHash } from "node:crypto";
import type { Duplex } from "node:stream";
import type { ServiceProtocolError } from "../../wire-error";
import { catchStreamListenerErrors, attachStreamListeners, type ServiceErrorContext } from "../stream-guard";
import {
  IncompleteInputError,
  JavaObject,
  JavaSerializationReader,
  encodeJavaString,
  javaTypeCodes,
  type DeserializedJavaValue,
} from "./java-objects";

/**
 * A Java RMI connection, which calls remote objects over one stream, one call at a time (RMI Specification, chapter
 * 10).
 */
export interface RmiConnection {
  /**
   * Calls a remote method. Rejects with `RmiRefusedError` if the method throws, and with ServiceProtocolError for any
   * other failure.
   */
  call<T>(
    objectId: Buffer,
    method: Buffer,
    args: readonly Buffer[],
    read: (reader: JavaSerializationReader) => T,
  ): Promise<T>;
  /**
   * Sends an RMI DgcAck for each response received so far. The JVM may then garbage-collect the remote objects that it
   * returned, so call this only after using them.
   */
  release(): void;
}

/** Thrown when the JVM responds but refuses the call. */
export class RmiRefusedError extends Error {}

export const rmiRegistryObjectId = Buffer.alloc(22);
/** The RMI identifier of the registry's `lookup` method: its method number followed by the interface hash. */
export const rmiRegistryLookupMethodId = Buffer.from("0000000244154dc9d4e63bdf", "hex");

/**
 * Computes the RMI identifier of a remote method from the SHA-1 hash of its signature. Only registry methods are
 * identified differently.
 */
export function computeRmiMethodId(signature: string): Buffer {
  const hash = createHash("sha1").update(encodeJavaString(signature)).digest().subarray(0, 8);
  return Buffer.concat([Buffer.alloc(4, 0xff), hash.toReversed()]);
}

const messages = { welcome: 0x4e, call: 0x50, answer: 0x51, release: 0x54 } as const;
const objectStreamHeader = [0xac, 0xed, 0, 5, javaTypeCodes.bytes];
/** The handshake: protocol version 2 over a stream, from a client without a callback address. */
const handshakeRequest = Buffer.concat([Buffer.from("JRMI\x00\x02K"), encodeJavaString(""), Buffer.alloc(4)]);

export async function openRmiConnection(
  stream: Duplex,
  about: ServiceErrorContext,
  maxBytes: number,
): Promise<RmiConnection> {
  catchStreamListenerErrors(stream, about).await(maxBytes);
  const exchange = createExchange(stream, about);
  await exchange(handshakeRequest, (reader) => {
    reader.expect([messages.welcome]);
    return [reader.text(), reader.bytes(4)];
  });
  const responseIds: Buffer[] = [];
  return {
    call: async (objectId, method, args, read) => {
      const head = Buffer.from([messages.call, ...objectStreamHeader, objectId.length + method.length]);
      const { id, value } = await exchange(Buffer.concat([head, objectId, method, ...args]), (reader) => {
        reader.expect([messages.answer, ...objectStreamHeader, 15]);
        const hasReturned = reader.bytes(1)[0] === 1;
        return { id: reader.bytes(14), value: hasReturned ? read(reader) : toRefusedError(reader.value()) };
      });
      responseIds.push(id);
      if (value instanceof RmiRefusedError) throw value;
      return value;
    },
    release: () => void stream.write(Buffer.from(responseIds.splice(0).flatMap((id) => [messages.release, ...id]))),
  };
}

const maxChunks = 256;

function createExchange(
  stream: Duplex,
  about: ServiceErrorContext,
): <T>(sent: Buffer, read: (reader: JavaSerializationReader) => T) => Promise<T> {
  let waiting: {
    readonly onData: (chunk: Buffer) => void;
    readonly lose: (error: ServiceProtocolError) => void;
  } | null = null;
  let ended: ServiceProtocolError | null = null;
  const end = (error: ServiceProtocolError): void => {
    ended ??= error;
    waiting?.lose(ended);
  };
  attachStreamListeners(stream, about, (chunk) => waiting?.onData(chunk), end);
  return (sent, read) =>
    new Promise((resolve, lose) => {
      if (ended !== null) return lose(ended);
      const chunks: Buffer[] = [];
      const onData = (chunk: Buffer): void => {
        // Limit the number of chunks, because the whole response is parsed again after each one.
        if (chunks.push(chunk) > maxChunks) throw new Error("a response with too many fragments");
        try {
          resolve(read(new JavaSerializationReader(Buffer.concat(chunks))));
          waiting = null;
        } catch (error) {
          if (!(error instanceof IncompleteInputError)) throw error;
        }
      };
      waiting = { onData, lose };
      stream.write(sent);
    });
}

export function requireJavaObject(value: DeserializedJavaValue | undefined): JavaObject {
  if (!(value instanceof JavaObject)) throw new Error("no Java object where one belongs");
  return value;
}

function toRefusedError(thrown: DeserializedJavaValue): RmiRefusedError {
  const { className, fields } = requireJavaObject(thrown);
  const words = fields.get("detailMessage");
  return new RmiRefusedError(typeof words === "string" ? `${className}: ${words.slice(0, 200)}` : className);
}

export interface RemoteObjectRef {
  readonly port: number;
  readonly objectId: Buffer;
  /** The socket factory class needed to reach the object, such as the one for TLS. Null for plain sockets. */
  readonly sockets: string | null;
}

/**
 * Reads a remote object reference. The host name in the stub is ignored, so that a response can never choose which host
 * Evenkeel connects to.
 */
export function readRemoteObjectRef(reader: JavaSerializationReader): RemoteObjectRef {
  const stub = requireJavaObject(reader.value());
  // The stub may be a dynamic proxy, whose invocation handler `h` holds the reference.
  const { written } = requireJavaObject(stub.fields.get("h") ?? stub);
  const refReader = new JavaSerializationReader(Buffer.concat(written.filter((one) => Buffer.isBuffer(one))));
  if (refReader.text() === "UnicastRef2") refReader.bytes(1);
  refReader.text();
  const sockets = written.find((one) => one instanceof JavaObject)?.className ?? null;
  return { port: refReader.bytes(4).readUInt16BE(2), objectId: refReader.bytes(22), sockets };
}
