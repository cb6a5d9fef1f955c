import type { NodeAccess } from "../../ssh/access";
import type { ZnodeCall } from "../probe";
import { WireError } from "../wire-error";
import { untilClosed } from "./words";

/** ZooKeeper's opcodes. */
const requests = { getData: 4, closeSession: -11 } as const;
const questionId = 1;

/**
 * Reads a znode by sending the connect, getData and close requests in one write. ZooKeeper client libraries are not
 * used, because they open their own sockets and cannot use an SSH-forwarded stream.
 */
export async function readZnode(
  access: NodeAccess,
  call: ZnodeCall,
  deadlineMs: number,
  maxBytes: number,
): Promise<string> {
  const no = Buffer.from([0]);
  const request = Buffer.concat([
    // The connect request: protocol version, last zxid seen, session timeout, session ID, password and read-only flag.
    sized(integers(0, 0, 0, deadlineMs, 0, 0), sized(Buffer.alloc(16)), no),
    // The getData request, without a watch.
    sized(integers(questionId, requests.getData), sized(Buffer.from(call.path)), no),
    sized(integers(questionId + 1, requests.closeSession)),
  ]);
  const said = await untilClosed(access, call, request, deadlineMs, maxBytes);
  const about = { service: call.service, node: access.node };
  if (said.length === 0)
    throw new WireError("connection-lost", { ...about, problem: "it closed before the answer was whole" });
  try {
    return textOf(said.subarray(4 + said.readUInt32BE()));
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new WireError("garbled", { ...about, problem: error.message }, error);
  }
}

/** The byte offsets of the fields in a reply. */
const at = { id: 4, error: 16, length: 20, data: 24 } as const;

function textOf(reply: Buffer): string {
  if (reply.readInt32BE(at.id) !== questionId) throw new RangeError("the answer to another question");
  const error = reply.readInt32BE(at.error);
  const length = error === 0 ? Math.max(0, reply.readInt32BE(at.length)) : 0;
  const data = reply.subarray(at.data, at.data + length);
  if (data.length < length) throw new RangeError("the message ends too early");
  return JSON.stringify({ error, data: data.toString("hex") });
}

function integers(...values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(4 * values.length);
  for (const [index, value] of values.entries()) bytes.writeInt32BE(value, 4 * index);
  return bytes;
}

function sized(...parts: readonly Buffer[]): Buffer {
  const body = Buffer.concat(parts);
  return Buffer.concat([integers(body.length), body]);
}
