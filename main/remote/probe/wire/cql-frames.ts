/**
 * The frame opcodes of Cassandra's native protocol version 4, which all servers from 2.2 to 5 support. Queries use
 * `SELECT JSON`, so the server formats each row as text and no CQL types need decoding.
 */
export const cqlOpcodes = {
  error: 0,
  startup: 1,
  ready: 2,
  authenticate: 3,
  query: 7,
  result: 8,
  authResponse: 15,
  authSuccess: 16,
} as const;

export interface CqlFrame {
  readonly id: number;
  readonly opcode: number;
  readonly body: Buffer;
}

const headerBytes = 9;
const warningsFlag = 8;
/**
 * The protocol codes of the consistency levels. The default is not `LOCAL_ONE`, because the local data centre may hold no
 * replica of some `system_distributed` rows.
 */
const consistencyCodes = { ONE: 1, QUORUM: 4, LOCAL_QUORUM: 6, LOCAL_ONE: 10 };
/** The number of rows per CQL result page, which limits the memory that one response uses on the server. */
const pageRows = 1_000;

export function buildCqlRequestFrame(id: number, opcode: number, body: Buffer): Buffer {
  const header = Buffer.from([4, 0, id >> 8, id & 255, opcode, 0, 0, 0, 0]);
  header.writeInt32BE(body.length, 5);
  return Buffer.concat([header, body]);
}

/**
 * Returns a function that buffers bytes from a Cassandra connection and calls `take` with each complete CQL frame. That
 * function throws if the bytes are not a CQL response or a frame exceeds `maxBytes`.
 */
export function createCqlFrameReader(maxBytes: number, take: (frame: CqlFrame) => void): (chunk: Buffer) => void {
  let chunks: Buffer[] = [];
  let unreadBytes = 0;
  let neededBytes = headerBytes;
  return (chunk) => {
    chunks.push(chunk);
    unreadBytes += chunk.length;
    // Fail at once if the first byte lacks the high bit that marks a CQL response. If another service owns this port,
    // it may never send the nine bytes of a full header.
    if (((chunks[0] ?? chunk)[0] ?? 128) < 128) throw new Error(JSON.stringify(chunk.toString("latin1", 0, 60)));
    while (unreadBytes >= neededBytes) {
      const all = chunks.length === 1 ? (chunks[0] ?? chunk) : Buffer.concat(chunks);
      chunks = [all];
      const length = all.readInt32BE(5);
      if ((all[0] ?? 0) < 128 || length < 0 || length > maxBytes)
        throw new Error(`a frame of ${length} bytes, version ${all[0] ?? 0}`);
      neededBytes = headerBytes + length;
      if (unreadBytes < neededBytes) return;
      const [id, opcode] = [all.readInt16BE(2), all[4] ?? 0];
      const body = stripWarnings(all[1] ?? 0, all.subarray(headerBytes, neededBytes));
      const rest = all.subarray(neededBytes);
      chunks = rest.length === 0 ? [] : [rest];
      unreadBytes = rest.length;
      neededBytes = headerBytes;
      take({ id, opcode, body });
    }
  };
}

/**
 * Skips the warnings that precede a response body, such as those about tombstones or aggregation over all partitions.
 */
function stripWarnings(flags: number, body: Buffer): Buffer {
  if ((flags & warningsFlag) === 0) return body;
  let at = 2;
  for (let left = body.readUInt16BE(); left > 0; left -= 1) at += 2 + body.readUInt16BE(at);
  return body.subarray(at);
}

export function buildCqlStartupBody(): Buffer {
  const options = ["CQL_VERSION", "3.0.0", "DRIVER_NAME", "evenkeel"];
  return Buffer.concat([encodeShort(options.length / 2), ...options.map(encodeString)]);
}

/** Builds a SASL PLAIN response, which every Cassandra password authenticator accepts. */
export function buildSaslPlainBody(user: string, password: string): Buffer {
  return encodeBytes(Buffer.from(`\0${user}\0${password}`));
}

/**
 * Builds the body of a QUERY frame. `page` is the paging state of the previous response, or null for the first page.
 */
export function buildCqlQueryBody(
  statement: string,
  page: Buffer | null,
  consistency: keyof typeof consistencyCodes = "ONE",
): Buffer {
  const withPageSize = 4;
  const withPage = 8;
  return Buffer.concat([
    encodeBytes(Buffer.from(statement)),
    encodeShort(consistencyCodes[consistency]),
    Buffer.from([page === null ? withPageSize : withPageSize | withPage]),
    encodeInt(pageRows),
    ...(page === null ? [] : [encodeBytes(page)]),
  ]);
}

export interface CqlResultPage {
  /** Each row is a JSON object, as formatted by the server. */
  readonly rows: readonly string[];
  /** The paging state for the next page, or null on the last page. */
  readonly next: Buffer | null;
}

/** Parses the result of a `SELECT JSON`, which has a single text column. Throws for any other result. */
export function parseResultPage(body: Buffer): CqlResultPage {
  const rows = 2;
  if (body.readInt32BE() !== rows) throw new Error("a response without rows");
  const [flags, columns] = [body.readInt32BE(4), body.readInt32BE(8)];
  if (columns !== 1) throw new Error(`rows of ${columns} columns`);
  let at = 12;
  const read = (length: number): Buffer => {
    if (length < 0 || at + length > body.length) throw new Error("a row extends beyond its frame");
    at += length;
    return body.subarray(at - length, at);
  };
  const next = (flags & 2) === 0 ? null : read(read(4).readInt32BE());
  // Skip the keyspace, table and column names, and the column type, which is always text.
  for (let names = 3; names > 0; names -= 1) read(read(2).readUInt16BE());
  read(2);
  const count = read(4).readInt32BE();
  const found: string[] = [];
  while (found.length < count) found.push(read(read(4).readInt32BE()).toString("utf8"));
  return { rows: found, next };
}

export interface CqlServerError {
  readonly code: number;
  readonly message: string;
}

export function parseCqlError(body: Buffer): CqlServerError {
  return { code: body.readInt32BE(), message: body.toString("utf8", 6, 6 + body.readUInt16BE(4)) };
}

const encodeShort = (value: number): Buffer => Buffer.from([value >> 8, value & 255]);
const encodeInt = (value: number): Buffer => {
  const four = Buffer.alloc(4);
  four.writeInt32BE(value);
  return four;
};
const encodeBytes = (value: Buffer): Buffer => Buffer.concat([encodeInt(value.length), value]);
const encodeString = (value: string): Buffer =>
  Buffer.concat([encodeShort(Buffer.byteLength(value)), Buffer.from(value)]);
