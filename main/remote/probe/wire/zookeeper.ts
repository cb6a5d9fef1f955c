// Keeps one ZooKeeper session for each server, because opening and closing a session are both writes.
import type { Duplex } from "node:stream";
import type { HostSshClient } from "../../ssh/access";
import type { ZookeeperCall } from "../probe";
import { ServiceProtocolError } from "../wire-error";
import { withDeadline } from "./deadline";
import { createFrameSplitter } from "./frames";
import { OutcomeUnknownError } from "./service-login";
import { createSessionCache } from "./session-cache";
import { attachStreamListeners, catchStreamListenerErrors, type ServiceErrorContext } from "./stream-guard";
import { addLengthPrefix, encodeConnectRequest, encodeInt32s, opcodes } from "./znode";

export interface ZookeeperClient {
  call(access: HostSshClient, call: ZookeeperCall, deadlineMs: number, beforeSend: () => void): Promise<string>;
  close(): void;
}

interface Session {
  /** Sends a frame, and resolves with what `read` makes of the reply. A server replies in the order of the requests. */
  send<T>(frame: Buffer, read: (reply: Buffer) => T): Promise<T>;
  drop(): void;
  close(): void;
}

const sessionTimeoutMs = 30_000;
const closeWaitMs = 1_000;
/** A little more than the default of `jute.maxbuffer`. */
const maxReplyBytes = 2 << 20;
const requestId = 1;
const pingId = -2;
/** In the order of their bits. */
const permissionLetters = ["r", "w", "c", "d", "a"];
const errorNames: Readonly<Record<number, string>> = {
  [-101]: "NoNode",
  [-102]: "NoAuth",
  [-103]: "BadVersion",
  [-110]: "NodeExists",
  [-111]: "NotEmpty",
  [-112]: "SessionExpired",
  [-119]: "NotReadOnly",
  [-124]: "SessionClosedRequireAuthScheme",
  [-125]: "QuotaExceeded",
  [-127]: "Throttled",
};

export function createZookeeperClient(): ZookeeperClient {
  const sessions = createSessionCache<Session>((session) => session.close());
  return {
    call: async (access, call, deadlineMs, beforeSend) => {
      const about = { service: call.service, node: access.node };
      const session = await sessions.getOrOpen(JSON.stringify([access.node, call.target, call.tls]), async (forget) =>
        openSession(await access.dial(call.target, { deadlineMs }), about, deadlineMs, forget),
      );
      beforeSend();
      return withDeadline(perform(session, call), deadlineMs, about, () => session.drop()).catch((error: unknown) => {
        throw error instanceof ServiceProtocolError ? new OutcomeUnknownError(error) : error;
      });
    },
    close: sessions.close,
  };
}

async function perform(session: Session, { request, path }: ZookeeperCall): Promise<string> {
  const encode = (opcode: number, ...rest: readonly Buffer[]): Buffer =>
    addLengthPrefix(encodeInt32s(requestId, opcode), encodeText(path), ...rest);
  const syncs = request.name === "get" && request.syncsFirst;
  const [synced, reply] = await Promise.all([
    syncs ? session.send(encode(opcodes.sync), (frame) => decodeReply("sync", frame)) : null,
    session.send(encode(...encodeRequest(request)), (frame) => decodeReply(request.name, frame)),
  ]);
  return JSON.stringify(synced?.error == null ? reply : synced);
}

function encodeRequest(request: ZookeeperCall["request"]): readonly [opcode: number, ...rest: Buffer[]] {
  const [anyVersion, persistent, noWatch] = [encodeInt32s(-1), encodeInt32s(0), Buffer.from([0])];
  switch (request.name) {
    case "get":
      return [opcodes.getData, noWatch];
    case "getAcl":
      return [opcodes.getAcl];
    case "delete":
      return [opcodes.delete, anyVersion];
    case "set":
      return [opcodes.setData, encodeText(request.data), encodeInt32s(request.version)];
    case "create": {
      const bits = permissionLetters.reduce(
        (sum, one, at) => sum + (request.permissions.includes(one) ? 1 << at : 0),
        0,
      );
      const acl = [encodeInt32s(1, bits), encodeText("world"), encodeText("anyone")];
      return [opcodes.create, encodeText(""), ...acl, persistent];
    }
  }
}

function encodeText(text: string): Buffer {
  return addLengthPrefix(Buffer.from(text));
}

/** A reply has the request's ID, a zxid and an error code. The version follows four 64-bit fields of the stat. */
function decodeReply(name: string, frame: Buffer) {
  let at = 12;
  const readInt = (): number => frame.readInt32BE((at += 4) - 4);
  const readText = (): string => {
    const length = Math.max(0, readInt());
    return frame.toString("utf8", at, (at += length));
  };
  const code = readInt();
  if (code !== 0) return { error: errorNames[code] ?? `error ${code}` };
  if (name === "get") return { error: null, data: readText(), version: frame.readInt32BE(at + 32) };
  if (name !== "getAcl") return { error: null };
  let bits = 0;
  for (let left = readInt(); left > 0; left -= 1) {
    const [granted, scheme] = [readInt(), readText(), readText()];
    if (scheme === "world") bits |= granted;
  }
  return { error: null, permissions: permissionLetters.filter((_, bit) => (bits & (1 << bit)) !== 0).join("") };
}

async function openSession(
  stream: Duplex,
  about: ServiceErrorContext,
  deadlineMs: number,
  onClosed: () => void,
): Promise<Session> {
  const session = createSession(stream, about, onClosed);
  const connected = session.send(encodeConnectRequest(sessionTimeoutMs), (reply) => reply.readInt32BE(4));
  const timeoutMs = await withDeadline(connected, deadlineMs, about, () => session.drop());
  // A failed ping has ended the session, and the next call opens another.
  const ping = (): void =>
    void session
      .send(addLengthPrefix(encodeInt32s(pingId, opcodes.ping)), () => null)
      .catch(() => clearInterval(timer));
  const timer = setInterval(ping, Math.max(1_000, timeoutMs / 3)).unref();
  return session;
}

function createSession(stream: Duplex, about: ServiceErrorContext, onClosed: () => void): Session {
  const waiting: { readonly take: (frame: Buffer) => void; readonly lost: (error: Error) => void }[] = [];
  let ended: ServiceProtocolError | null = null;
  const limiter = catchStreamListenerErrors(stream, about);
  limiter.await(maxReplyBytes);
  const read = createFrameSplitter((frame) => {
    limiter.await(maxReplyBytes);
    waiting[0]?.take(frame);
    waiting.shift();
  });
  const lose = attachStreamListeners(stream, about, read, (error) => {
    if (ended !== null) return;
    ended = error;
    onClosed();
    stream.destroy();
    for (const { lost } of waiting.splice(0)) lost(error);
  });
  return {
    send: (frame, decode) =>
      new Promise((resolve, lost) => {
        if (ended !== null) return lost(ended);
        waiting.push({ take: (reply) => resolve(decode(reply)), lost });
        stream.write(frame);
      }),
    drop: () => lose("given up"),
    // The server closes the connection after its reply. It logs a warning if the client does so first.
    close: () => {
      if (ended !== null) return;
      stream.write(addLengthPrefix(encodeInt32s(requestId, opcodes.closeSession)));
      setTimeout(lose, closeWaitMs, "given up").unref();
    },
  };
}
