import { randomBytes } from "node:crypto";
import type { Duplex } from "node:stream";
import type { HostSshClient } from "../../ssh/access";
import type { HadoopCall, HadoopLogin } from "../probe";
import { ServiceProtocolError } from "../wire-error";
import { catchStreamListenerErrors } from "./stream-guard";
import { withDeadline } from "./deadline";
import {
  decodeProtobufFields,
  addLengthPrefix,
  encodeProtobufFields,
  readLengthPrefixed,
  type DecodedProtobufFields,
} from "../parse/protobuf";
import { OutcomeUnknownError } from "./service-login";

/**
 * The connection header: RPC version 9, default service class and no authentication, so the server trusts the given
 * user name.
 */
const connectionHeader = Buffer.concat([Buffer.from("hrpc"), Buffer.from([9, 0, 0])]);
/**
 * The Hadoop RPC header values for the connection context message. They are zigzag-encoded: call ID -3 is written as 5,
 * and retry count -1 as 1.
 */
const connectionContextCall = { callId: 5, retryCount: 1 };
const firstCall = { callId: 0, retryCount: 0 };
const protobufRpcKind = 2;

/**
 * Sends one RPC call to a Hadoop daemon over a dedicated connection, as `hdfs haadmin` and `dfsadmin` do, but without
 * starting a JVM.
 */
export async function sendHadoopRpc(
  access: HostSshClient,
  call: HadoopCall,
  deadlineMs: number,
  maxBytes: number,
  beforeSend: () => void,
): Promise<string> {
  const about = { service: call.login.service, node: access.node };
  const packet = await exchangePackets(access, call.login, buildRequest(call), { deadlineMs, maxBytes, beforeSend });
  return decodeResponse(packet, call, about);
}

/** Sends a request over a dedicated connection, and returns the first length-prefixed packet of the response. */
export async function exchangePackets(
  access: HostSshClient,
  { service, target }: HadoopLogin,
  request: Buffer,
  limits: { readonly deadlineMs: number; readonly maxBytes: number; beforeSend(): void },
): Promise<Buffer> {
  const about = { service, node: access.node };
  const { deadlineMs } = limits;
  const stream = await access.dial(target, { deadlineMs });
  catchStreamListenerErrors(stream, about).await(limits.maxBytes);
  try {
    limits.beforeSend();
    stream.write(request);
    const responsePromise = withDeadline(readResponsePacket(stream, about), deadlineMs, about, () => undefined);
    return await responsePromise.catch((error: unknown) => {
      throw error instanceof ServiceProtocolError ? new OutcomeUnknownError(error) : error;
    });
  } finally {
    stream.destroy();
  }
}

export function buildPacket(...parts: readonly Buffer[]): Buffer {
  const body = Buffer.concat(parts);
  const length = Buffer.alloc(4);
  length.writeUInt32BE(body.length);
  return Buffer.concat([length, body]);
}

function buildRequest({ login, protocol, method, request }: HadoopCall): Buffer {
  // The protocol requires a 16-byte client ID.
  const clientId = randomBytes(8).toString("hex");
  const packet = (header: typeof firstCall, ...parts: readonly Buffer[]): Buffer => {
    const head = { 1: protobufRpcKind, 2: 0, 3: header.callId, 4: clientId, 5: header.retryCount };
    return buildPacket(addLengthPrefix(encodeProtobufFields(head)), ...parts.map(addLengthPrefix));
  };
  return Buffer.concat([
    connectionHeader,
    packet(connectionContextCall, encodeProtobufFields({ 2: { 1: login.user }, 3: protocol })),
    packet(firstCall, encodeProtobufFields({ 1: method, 2: protocol, 3: 1 }), encodeProtobufFields(request ?? {})),
  ]);
}

interface ErrorContext {
  readonly service: string;
  readonly node: string;
}

/**
 * Reads one length-prefixed Hadoop RPC response packet from the stream. Rejects if the stream fails or closes first.
 */
function readResponsePacket(stream: Duplex, about: ErrorContext): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    let received = Buffer.alloc(0);
    const lost = (error: Error): void =>
      reject(
        error instanceof ServiceProtocolError
          ? error
          : new ServiceProtocolError("connection-lost", { ...about, problem: error.message }),
      );
    stream.on("error", lost);
    // An SSH channel stays half open after the server has closed its side.
    for (const event of ["end", "close"])
      stream.once(event, () => lost(new Error("the connection closed before the response was complete")));
    stream.on("data", (chunk: Buffer) => {
      received = Buffer.concat([received, chunk]);
      if (received.length >= 4 && received.length - 4 >= received.readUInt32BE())
        resolve(received.subarray(4, 4 + received.readUInt32BE()));
    });
  });
}

/** The field numbers of the RPC response header. */
const head = { status: 2, exceptionClass: 4, problem: 5 } as const;

function decodeResponse(packet: Buffer, { login }: HadoopCall, about: ErrorContext): string {
  const { inside, after } = decodeOrThrow(about, () => readLengthPrefixed(packet));
  const responseFields = decodeOrThrow(about, () => decodeProtobufFields(inside));
  if ((responseFields.get(head.status) ?? 0) === 0) {
    const body = decodeOrThrow(about, () =>
      decodeProtobufFields(after.length === 0 ? after : readLengthPrefixed(after).inside),
    );
    return JSON.stringify(Object.fromEntries([...body].map(([field, value]) => [field, toJsonValue(value)])));
  }
  const thrown = readStringField(responseFields, head.exceptionClass).split(".").at(-1) ?? "";
  // Keep only the first line, because the rest is a stack trace.
  const problem = `${thrown}: ${readStringField(responseFields, head.problem).split("\n")[0] ?? ""}`;
  if (thrown === "AccessControlException" || thrown === "AuthorizationException")
    throw new ServiceProtocolError("permission-denied", { ...about, user: login.user, problem });
  throw new ServiceProtocolError("statement-failed", { ...about, problem });
}

export function decodeOrThrow<T>(about: ErrorContext, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    // The daemon responded, but the response cannot be decoded, so the outcome is unknown.
    throw new OutcomeUnknownError(new ServiceProtocolError("garbled", { ...about, problem: error.message }, error));
  }
}

function toJsonValue(value: number | Buffer): number | string {
  return typeof value === "number" ? value : value.toString("utf8");
}

function readStringField(fields: DecodedProtobufFields, field: number): string {
  return String(toJsonValue(fields.get(field) ?? Buffer.alloc(0)));
}
