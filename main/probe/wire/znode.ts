import type { HostSshClient } from "../../ssh/access";
import type { ZnodeCall } from "../probe";
import { ServiceProtocolError } from "../wire-error";
import { sendAndReadUntilClose } from "./four-letter-words";

/** ZooKeeper's opcodes. */
const opcodes = { getData: 4, closeSession: -11 } as const;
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
  const request = Buffer.concat([
    // The connect request: protocol version, last zxid seen, session timeout, session ID, password and read-only flag.
    addLengthPrefix(encodeInt32s(0, 0, 0, deadlineMs, 0, 0), addLengthPrefix(Buffer.alloc(16)), falseByte),
    // The getData request, without a watch.
    addLengthPrefix(encodeInt32s(requestId, opcodes.getData), addLengthPrefix(Buffer.from(call.path)), falseByte),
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
    return decodeReply(response.subarray(4 + response.readUInt32BE()));
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new ServiceProtocolError("garbled", { ...about, problem: error.message }, error);
  }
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

function encodeInt32s(...values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(4 * values.length);
  for (const [index, value] of values.entries()) bytes.writeInt32BE(value, 4 * index);
  return bytes;
}

function addLengthPrefix(...parts: readonly Buffer[]): Buffer {
  const body = Buffer.concat(parts);
  return Buffer.concat([encodeInt32s(body.length), body]);
}
