/**
 * The frames of Cassandra's native protocol, version 4, which every server from 2.2 to 5 speaks. Only what reads is spoken: a statement that
 * begins with `SELECT JSON` lets the node itself turn each row into text, so that no type of Cassandra is decoded here.
 */
export const opcodes = {
  error: 0,
  startup: 1,
  ready: 2,
  authenticate: 3,
  query: 7,
  result: 8,
  authResponse: 15,
  authSuccess: 16,
} as const;

export interface Frame {
  readonly id: number;
  readonly opcode: number;
  readonly body: Buffer;
}

const headerBytes = 9;
const hasWarnings = 8;
/** Not `LOCAL_ONE`: `system_distributed` places its copies without regard to data centres, so that one may have none of some rows. */
const levelOne = 1;
/** Rows come in pages, so that no answer costs a node more memory than this many rows. */
const pageRows = 1_000;

export function requestFrame(id: number, opcode: number, body: Buffer): Buffer {
  const header = Buffer.from([4, 0, id >> 8, id & 255, opcode, 0, 0, 0, 0]);
  header.writeInt32BE(body.length, 5);
  return Buffer.concat([header, body]);
}

/** Hands on each whole frame as it arrives. Throws on what is no frame of an answer, or one of more than `mostBytes`. */
export function createFrameReader(mostBytes: number, take: (frame: Frame) => void): (chunk: Buffer) => void {
  let chunks: Buffer[] = [];
  let unreadBytes = 0;
  let neededBytes = headerBytes;
  return (chunk) => {
    chunks.push(chunk);
    unreadBytes += chunk.length;
    // Another service is told by its first byte; nobody waits for nine of it.
    if (((chunks[0] ?? chunk)[0] ?? 128) < 128) throw new Error(JSON.stringify(chunk.toString("latin1", 0, 60)));
    while (unreadBytes >= neededBytes) {
      const all = chunks.length === 1 ? (chunks[0] ?? chunk) : Buffer.concat(chunks);
      chunks = [all];
      const length = all.readInt32BE(5);
      if ((all[0] ?? 0) < 128 || length < 0 || length > mostBytes)
        throw new Error(`a frame of ${length} bytes, version ${all[0] ?? 0}`);
      neededBytes = headerBytes + length;
      if (unreadBytes < neededBytes) return;
      const [id, opcode] = [all.readInt16BE(2), all[4] ?? 0];
      const body = withoutWarnings(all[1] ?? 0, all.subarray(headerBytes, neededBytes));
      const rest = all.subarray(neededBytes);
      chunks = rest.length === 0 ? [] : [rest];
      unreadBytes = rest.length;
      neededBytes = headerBytes;
      take({ id, opcode, body });
    }
  };
}

/** A server's warnings stand before its answer: of tombstones, or of a count over all partitions. */
function withoutWarnings(flags: number, body: Buffer): Buffer {
  if ((flags & hasWarnings) === 0) return body;
  let at = 2;
  for (let left = body.readUInt16BE(); left > 0; left -= 1) at += 2 + body.readUInt16BE(at);
  return body.subarray(at);
}

export function startupBody(): Buffer {
  const options = ["CQL_VERSION", "3.0.0", "DRIVER_NAME", "evenkeel"];
  return Buffer.concat([short(options.length / 2), ...options.map(text)]);
}

/** SASL PLAIN, which every password authenticator of Cassandra takes. */
export function plainBody(user: string, password: string): Buffer {
  return bytes(Buffer.from(`\0${user}\0${password}`));
}

/** `page` is where the answer before ended; null for the first. */
export function queryBody(statement: string, page: Buffer | null): Buffer {
  const withPageSize = 4;
  const withPage = 8;
  return Buffer.concat([
    bytes(Buffer.from(statement)),
    short(levelOne),
    Buffer.from([page === null ? withPageSize : withPageSize | withPage]),
    int(pageRows),
    ...(page === null ? [] : [bytes(page)]),
  ]);
}

export interface Page {
  /** Each is one JSON object, as the node wrote it. */
  readonly rows: readonly string[];
  /** Where the next page begins; null after the last. */
  readonly next: Buffer | null;
}

/** Reads the rows of a `SELECT JSON`, which have one column of text. Throws on any other result. */
export function pageOf(body: Buffer): Page {
  const rows = 2;
  if (body.readInt32BE() !== rows) throw new Error("an answer without rows");
  const [flags, columns] = [body.readInt32BE(4), body.readInt32BE(8)];
  if (columns !== 1) throw new Error(`rows of ${columns} columns`);
  let at = 12;
  const read = (length: number): Buffer => {
    if (length < 0 || at + length > body.length) throw new Error("a row beyond its frame");
    at += length;
    return body.subarray(at - length, at);
  };
  const next = (flags & 2) === 0 ? null : read(read(4).readInt32BE());
  // Keyspace and table, the column's name, and its type, which is text.
  for (let names = 3; names > 0; names -= 1) read(read(2).readUInt16BE());
  read(2);
  const count = read(4).readInt32BE();
  const found: string[] = [];
  while (found.length < count) found.push(read(read(4).readInt32BE()).toString("utf8"));
  return { rows: found, next };
}

export interface CqlProblem {
  readonly code: number;
  readonly message: string;
}

export function problemOf(body: Buffer): CqlProblem {
  return { code: body.readInt32BE(), message: body.toString("utf8", 6, 6 + body.readUInt16BE(4)) };
}

const short = (value: number): Buffer => Buffer.from([value >> 8, value & 255]);
const int = (value: number): Buffer => {
  const four = Buffer.alloc(4);
  four.writeInt32BE(value);
  return four;
};
const bytes = (value: Buffer): Buffer => Buffer.concat([int(value.length), value]);
const text = (value: string): Buffer => Buffer.concat([short(Buffer.byteLength(value)), Buffer.from(value)]);
