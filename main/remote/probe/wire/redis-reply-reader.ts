import { isAscii } from "node:buffer";
import type { RedisReply } from "../parse/redis-reply";

/** The maximum nesting depth. Real Redis replies are only a few levels deep, and each level uses memory. */
const maxNestingDepth = 32;

interface OpenList {
  readonly entries: RedisReply[];
  readonly length: number;
}

type Decode = (from: number, to: number) => string;

type RespElement =
  | { readonly kind: "reply"; readonly reply: RedisReply; readonly end: number }
  | { readonly kind: "list"; readonly length: number; readonly end: number }
  /** The buffer ends in the middle of an element. `neededBytes` is the buffer length needed to continue. */
  | { readonly kind: "cut"; readonly neededBytes: number };

/**
 * Creates an incremental parser for the Redis protocol (RESP2). It passes each complete reply to `take` and throws on
 * invalid input. Unlike common libraries, it does not preallocate an array's declared length, so a corrupt reply cannot
 * exhaust memory.
 */
export function createRespParser(take: (reply: RedisReply) => void): (chunk: Buffer) => void {
  const open: OpenList[] = [];
  const chunks: Buffer[] = [];
  let unreadBytes = 0;
  let neededBytes = 0;

  function add(reply: RedisReply): void {
    let completed = reply;
    for (let list = open.at(-1); list !== undefined; list = open.at(-1)) {
      list.entries.push(completed);
      if (list.entries.length < list.length) return;
      open.pop();
      completed = list.entries;
    }
    take(completed);
  }

  return (chunk) => {
    chunks.push(chunk);
    unreadBytes += chunk.length;
    if (unreadBytes < neededBytes) return;
    const bytes = chunks.length === 1 ? chunk : Buffer.concat(chunks);
    // Searching and slicing one string costs a fraction of the same calls on a buffer. Its offsets are those of the bytes.
    const text = bytes.toString("latin1");
    const decode: Decode = isAscii(bytes)
      ? (from, to) => text.slice(from, to)
      : (from, to) => bytes.toString("utf8", from, to);
    let at = 0;
    for (let next = readElement(text, at, decode); ; next = readElement(text, at, decode)) {
      if (next.kind === "cut") {
        neededBytes = next.neededBytes - at;
        break;
      }
      at = next.end;
      if (next.kind === "reply") add(next.reply);
      else if (next.length === 0) add([]);
      else if (open.push({ entries: [], length: next.length }) > maxNestingDepth)
        throw new Error(`lists within lists, more than ${maxNestingDepth} deep`);
    }
    // An empty remainder would keep the whole buffer alive until the next reply.
    chunks.length = 0;
    if (at < bytes.length) chunks.push(bytes.subarray(at));
    unreadBytes = bytes.length - at;
  };
}

/**
 * Parses one RESP element: `+OK`, `-ERR unknown command`, `:42`, `$5` followed by five bytes, `$-1` for null, or `*2`
 * followed by two elements. Each line ends with CRLF.
 */
function readElement(bytes: string, at: number, decode: Decode): RespElement {
  const lineEnd = bytes.indexOf("\r\n", at);
  const type = bytes.charAt(at);
  if (at < bytes.length && !"+-:$*".includes(type))
    throw new Error(`${JSON.stringify(decode(at, at + 60))} starts no reply`);
  if (lineEnd < 0) return { kind: "cut", neededBytes: bytes.length + 1 };
  const line = decode(at + 1, lineEnd);
  const end = lineEnd + 2;
  if (type === "+") return { kind: "reply", reply: line, end };
  if (type === "-") return { kind: "reply", reply: { error: line }, end };
  if (!/^[+-]?\d{1,20}$/.test(line)) throw new Error(`${JSON.stringify(line.slice(0, 60))} is no number`);
  const number = Number(line);
  if (type === ":") return { kind: "reply", reply: Number.isSafeInteger(number) ? number : line, end };
  if (number === -1) return { kind: "reply", reply: null, end };
  if (number < 0) throw new Error(`${line} is no length`);
  if (type === "*") return { kind: "list", length: number, end };
  if (bytes.length < end + number + 2) return { kind: "cut", neededBytes: end + number + 2 };
  if (!bytes.startsWith("\r\n", end + number)) throw new Error(`a text of ${number} bytes goes on`);
  return { kind: "reply", reply: decode(end, end + number), end: end + number + 2 };
}
