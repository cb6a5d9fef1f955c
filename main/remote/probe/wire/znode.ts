import { createHash } from "node:crypto";
import type { HostSshClient } from "../../ssh/access";
import type { ZnodeCall } from "../probe";
import { ServiceProtocolError } from "../wire-error";
import { sendAndReadUntilClose } from "./four-letter-words";

/** ZooKeeper's opcodes. */
export const opcodes = {
  create: 1,
  delete: 2,
  getData: 4,
  setData: 5,
  getAcl: 6,
  getChildren: 8,
  sync: 9,
  ping: 11,
  closeSession: -11,
} as const;
const requestId = 1;

/**
 * Reads a znode by sending the connect, getData and close requests in one write. ZooKeeper client libraries are not
 * used, because they open their own sockets and cannot use an SSH-forwarded stream.
 */
export async function readZnode(
  access: HostSshClient,
  call: ZnodeCall,
  deadlineMs: number,
  maxBytes: number,
): Promise<string> {
  const falseByte = Buffer.from([0]);
  const encode = (opcode: number, path: string, ...rest: readonly Buffer[]): Buffer =>
    addLengthPrefix(encodeInt32s(requestId, opcode), addLengthPrefix(Buffer.from(path)), ...rest);
  const { hashedPaths } = call;
  // The false byte asks for no watch. A server replies in the order of the requests.
  const reads =
    hashedPaths === undefined
      ? [encode(opcodes.getData, call.path, falseByte)]
      : [
          encode(opcodes.sync, call.path),
          ...hashedPaths.flatMap((path) => [
            encode(opcodes.getData, path, falseByte),
            encode(opcodes.getAcl, path),
            encode(opcodes.getChildren, path, falseByte),
          ]),
        ];
  const request = Buffer.concat([
    encodeConnectRequest(deadlineMs),
    ...reads,
    addLengthPrefix(encodeInt32s(requestId + 1, opcodes.closeSession)),
  ]);
  const response = await sendAndReadUntilClose(access, call, request, deadlineMs, maxBytes);
  const about = { service: call.service, node: access.node };
  if (response.length === 0)
    throw new ServiceProtocolError("connection-lost", {
      ...about,
      problem: "the connection closed before the response was complete",
    });
  try {
    const replies = response.subarray(4 + response.readUInt32BE());
    return hashedPaths === undefined ? decodeReply(replies) : hashReplies(replies, hashedPaths);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new ServiceProtocolError("garbled", { ...about, problem: error.message }, error);
  }
}

/** The fields are the protocol version, last zxid seen, session timeout, session ID, password and read-only flag. */
export function encodeConnectRequest(timeoutMs: number): Buffer {
  return addLengthPrefix(encodeInt32s(0, 0, 0, timeoutMs, 0, 0), addLengthPrefix(Buffer.alloc(16)), Buffer.from([0]));
}

/** The byte offsets of the fields in a reply. */
const replyOffsets = { id: 4, error: 16, length: 20, data: 24 } as const;

function decodeReply(reply: Buffer): string {
  if (reply.readInt32BE(replyOffsets.id) !== requestId) throw new RangeError("the response belongs to another request");
  const error = reply.readInt32BE(replyOffsets.error);
  const length = error === 0 ? Math.max(0, reply.readInt32BE(replyOffsets.length)) : 0;
  const data = reply.subarray(replyOffsets.data, replyOffsets.data + length);
  if (data.length < length) throw new RangeError("the message ends too early");
  return JSON.stringify({ error, data: data.toString("hex") });
}

/** The byte offsets in the stat that ends a reply. The fields that change with the children are not hashed. */
const statOffsets = { childVersion: 36, aclVersion: 40, childCount: 56, end: 68 } as const;

function hashReplies(bytes: Buffer, paths: readonly string[]): string {
  const [synced, ...replies] = splitLengthPrefixed(bytes).map((reply) => ({
    error: reply.readInt32BE(replyOffsets.error - 4),
    body: reply.subarray(replyOffsets.length - 4),
  }));
  const znodes = paths.map((path, at) => {
    const [data, acl, children] = replies.slice(3 * at, 3 * at + 3);
    if (synced?.error !== 0 || !data || !acl || !children) throw new RangeError("a request was not answered");
    const stat = data.body.subarray(-statOffsets.end);
    const hashed = [
      data.body.subarray(4, -statOffsets.end),
      acl.body.subarray(0, -statOffsets.end),
      stat.subarray(0, statOffsets.childVersion),
      stat.subarray(statOffsets.aclVersion, statOffsets.childCount),
    ];
    return {
      path,
      errors: [data.error, acl.error, children.error],
      hash: createHash("sha256").update(Buffer.concat(hashed)).digest("base64"),
      children: splitLengthPrefixed(children.body.subarray(4)).map(String),
    };
  });
  return JSON.stringify({ znodes });
}

function splitLengthPrefixed(bytes: Buffer): readonly Buffer[] {
  const parts: Buffer[] = [];
  for (let at = 0; at < bytes.length;) {
    const end = at + 4 + bytes.readUInt32BE(at);
    if (end > bytes.length) throw new RangeError("the message ends too early");
    parts.push(bytes.subarray(at + 4, end));
    at = end;
  }
  return parts;
}

export function encodeInt32s(...values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(4 * values.length);
  for (const [index, value] of values.entries()) bytes.writeInt32BE(value, 4 * index);
  return bytes;
}

export function addLengthPrefix(...parts: readonly Buffer[]): Buffer {
  const body = Buffer.concat(parts);
  return Buffer.concat([encodeInt32s(body.length), body]);
}
