import { randomBytes } from "node:crypto";
import type { Duplex } from "node:stream";
import type { NodeAccess } from "../../ssh/access";
import type { HadoopCall } from "../probe";
import { WireError } from "../wire-error";
import { contain } from "./contain";
import { withDeadline } from "./deadline";
import { decodeFields, delimited, encodeFields, takeDelimited, type DecodedFields } from "../parse/protobuf";
import { OutcomeUnknown } from "./service-login";

/** Version 9 of the protocol, no service class, no authentication: the server takes the name it is given. */
const greeting = Buffer.concat([Buffer.from("hrpc"), Buffer.from([9, 0, 0])]);
/** Signed numbers are folded: -3 introduces the connection and is written 5, a retry count of -1 is none and is written 1. */
const introduction = { callId: 5, retryCount: 1 };
const firstCall = { callId: 0, retryCount: 0 };
const protocolBuffers = 2;

/** Puts one call to a daemon of Hadoop over a connection of its own, as `hdfs haadmin` and `dfsadmin` do with a JVM. */
export async function callHadoop(
  access: NodeAccess,
  call: HadoopCall,
  deadlineMs: number,
  maxBytes: number,
  mayLeave: () => void,
): Promise<string> {
  const about = { service: call.login.service, node: access.node };
  const stream = await access.dial(call.login.target, { deadlineMs });
  contain(stream, about).await(maxBytes);
  try {
    mayLeave();
    stream.write(requestOf(call));
    const answered = withDeadline(answerOn(stream, about), deadlineMs, about, () => undefined);
    const packet = await answered.catch((error: unknown) => {
      throw error instanceof WireError ? new OutcomeUnknown(error) : error;
    });
    return textOf(packet, call, about);
  } finally {
    stream.destroy();
  }
}

function requestOf({ login, protocol, method, request }: HadoopCall): Buffer {
  // Sixteen bytes, by the protocol.
  const clientId = randomBytes(8).toString("hex");
  const packet = (header: typeof firstCall, ...parts: readonly Buffer[]): Buffer => {
    const head = { 1: protocolBuffers, 2: 0, 3: header.callId, 4: clientId, 5: header.retryCount };
    const body = Buffer.concat([delimited(encodeFields(head)), ...parts.map(delimited)]);
    const length = Buffer.alloc(4);
    length.writeUInt32BE(body.length);
    return Buffer.concat([length, body]);
  };
  return Buffer.concat([
    greeting,
    packet(introduction, encodeFields({ 2: { 1: login.user }, 3: protocol })),
    packet(firstCall, encodeFields({ 1: method, 2: protocol, 3: 1 }), encodeFields(request ?? {})),
  ]);
}

interface About {
  readonly service: string;
  readonly node: string;
}

/** The packet behind its length; `contain` turns what a listener throws into an error of the stream. */
function answerOn(stream: Duplex, about: About): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    let got = Buffer.alloc(0);
    const lost = (error: Error): void =>
      reject(
        error instanceof WireError ? error : new WireError("connection-lost", { ...about, problem: error.message }),
      );
    stream.on("error", lost);
    stream.once("close", () => lost(new Error("it closed before the answer was whole")));
    stream.on("data", (chunk: Buffer) => {
      got = Buffer.concat([got, chunk]);
      if (got.length >= 4 && got.length - 4 >= got.readUInt32BE()) resolve(got.subarray(4, 4 + got.readUInt32BE()));
    });
  });
}

/** Fields of the answer's head. */
const head = { status: 2, exceptionClass: 4, problem: 5 } as const;

function textOf(packet: Buffer, { login }: HadoopCall, about: About): string {
  const { inside, after } = readable(about, () => takeDelimited(packet));
  const answered = readable(about, () => decodeFields(inside));
  if ((answered.get(head.status) ?? 0) === 0) {
    const body = readable(about, () => decodeFields(after.length === 0 ? after : takeDelimited(after).inside));
    return JSON.stringify(Object.fromEntries([...body].map(([field, value]) => [field, shown(value)])));
  }
  const thrown = nameOf(answered, head.exceptionClass).split(".").at(-1) ?? "";
  // A stack trace follows the first line.
  const problem = `${thrown}: ${nameOf(answered, head.problem).split("\n")[0] ?? ""}`;
  if (thrown === "AccessControlException" || thrown === "AuthorizationException")
    throw new WireError("permission-denied", { ...about, user: login.user, problem });
  throw new WireError("statement-failed", { ...about, problem });
}

function readable<T>(about: About, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    // It answered, and nobody can tell what.
    throw new OutcomeUnknown(new WireError("garbled", { ...about, problem: error.message }, error));
  }
}

function shown(value: number | Buffer): number | string {
  return typeof value === "number" ? value : value.toString("utf8");
}

function nameOf(fields: DecodedFields, field: number): string {
  return String(shown(fields.get(field) ?? Buffer.alloc(0)));
}
