import { createHash } from "node:crypto";
import type { Duplex } from "node:stream";
import type { WireError } from "../wire-error";
import { contain, listen, type Service } from "./contain";
import { CutShort, JavaObject, JavaReader, javaText, tags, type JavaValue } from "./java-objects";

/**
 * A Java RMI connection, which calls remote objects over one stream, one call at a time (RMI Specification, chapter
 * 10).
 */
export interface Rmi {
  /** Calls a remote method. Rejects with `Refusal` if the method throws, and with WireError for any other failure. */
  call<T>(objectId: Buffer, method: Buffer, given: readonly Buffer[], read: (answer: JavaReader) => T): Promise<T>;
  /**
   * Acknowledges the responses received so far. Until then, the JVM keeps the returned remote objects alive; nothing
   * else holds a reference to them.
   */
  release(): void;
}

/** Thrown when the JVM responds but refuses the call. */
export class Refusal extends Error {}

export const registryId = Buffer.alloc(22);
/** Identifies the registry's lookup method. Registry methods are addressed by method number and interface hash. */
export const lookup = Buffer.from("0000000244154dc9d4e63bdf", "hex");

/**
 * Computes a method's identifier from the hash of its signature, which is how all methods outside the registry are
 * addressed.
 */
export function methodOf(signature: string): Buffer {
  const hash = createHash("sha1").update(javaText(signature)).digest().subarray(0, 8);
  return Buffer.concat([Buffer.alloc(4, 0xff), hash.toReversed()]);
}

const messages = { welcome: 0x4e, call: 0x50, answer: 0x51, release: 0x54 } as const;
const objectsBegin = [0xac, 0xed, 0, 5, tags.bytes];
/** The handshake: protocol version 2 over a stream, from a client without a callback address. */
const hello = Buffer.concat([Buffer.from("JRMI\x00\x02K"), javaText(""), Buffer.alloc(4)]);

export async function openRmi(stream: Duplex, about: Service, maxBytes: number): Promise<Rmi> {
  contain(stream, about).await(maxBytes);
  const exchange = exchangeOver(stream, about);
  await exchange(hello, (said) => {
    said.expect([messages.welcome]);
    return [said.text(), said.bytes(4)];
  });
  const answerIds: Buffer[] = [];
  return {
    call: async (objectId, method, given, read) => {
      const head = Buffer.from([messages.call, ...objectsBegin, objectId.length + method.length]);
      const { id, value } = await exchange(Buffer.concat([head, objectId, method, ...given]), (said) => {
        said.expect([messages.answer, ...objectsBegin, 15]);
        const hasReturned = said.bytes(1)[0] === 1;
        return { id: said.bytes(14), value: hasReturned ? read(said) : refusalOf(said.value()) };
      });
      answerIds.push(id);
      if (value instanceof Refusal) throw value;
      return value;
    },
    release: () => void stream.write(Buffer.from(answerIds.splice(0).flatMap((id) => [messages.release, ...id]))),
  };
}

const mostPieces = 256;

function exchangeOver(stream: Duplex, about: Service): <T>(sent: Buffer, read: (said: JavaReader) => T) => Promise<T> {
  let waiting: { readonly hear: (chunk: Buffer) => void; readonly lose: (error: WireError) => void } | null = null;
  let ended: WireError | null = null;
  const end = (error: WireError): void => {
    ended ??= error;
    waiting?.lose(ended);
  };
  listen(stream, about, (chunk) => waiting?.hear(chunk), end);
  return (sent, read) =>
    new Promise((resolve, lose) => {
      if (ended !== null) return lose(ended);
      const chunks: Buffer[] = [];
      const hear = (chunk: Buffer): void => {
        // Limit the number of chunks, because the whole response is parsed again after each one.
        if (chunks.push(chunk) > mostPieces) throw new Error("an answer in too many pieces");
        try {
          resolve(read(new JavaReader(Buffer.concat(chunks))));
          waiting = null;
        } catch (error) {
          if (!(error instanceof CutShort)) throw error;
        }
      };
      waiting = { hear, lose };
      stream.write(sent);
    });
}

export function objectOf(value: JavaValue | undefined): JavaObject {
  if (!(value instanceof JavaObject)) throw new Error("no Java object where one belongs");
  return value;
}

function refusalOf(thrown: JavaValue): Refusal {
  const { className, fields } = objectOf(thrown);
  const words = fields.get("detailMessage");
  return new Refusal(typeof words === "string" ? `${className}: ${words.slice(0, 200)}` : className);
}

export interface Remote {
  readonly port: number;
  readonly objectId: Buffer;
  /** The socket factory class needed to reach the object, such as the one for TLS. Null for plain sockets. */
  readonly sockets: string | null;
}

/**
 * Reads a remote object reference. The host name in the stub is ignored, so that a response can never choose which host
 * Evenkeel connects to.
 */
export function readRemote(answer: JavaReader): Remote {
  const { written } = objectOf(answer.value());
  const place = new JavaReader(Buffer.concat(written.filter((one) => Buffer.isBuffer(one))));
  if (place.text() === "UnicastRef2") place.bytes(1);
  place.text();
  const sockets = written.find((one) => one instanceof JavaObject)?.className ?? null;
  return { port: place.bytes(4).readUInt16BE(2), objectId: place.bytes(22), sockets };
}
