import * as crypto from "node:crypto";
import { closeSync, openSync, readSync } from "node:fs";

/** The value of `previous` in the first line of a hash chain. */
export const chainStart = "0".repeat(64);

/**
 * Builds one line of a hash-chained log and returns it with its digest. The line's JSON object holds the previous
 * line's digest, followed by the fields of `content`.
 */
export function chainedLine(previous: string, content: object): { readonly digest: string; readonly line: Buffer } {
  const body = Buffer.from(JSON.stringify({ previous, ...content }));
  const digest = digestOf(body);
  return { digest, line: Buffer.concat([Buffer.from(`${digest} `), body, Buffer.from("\n")]) };
}

export interface ChainPlace {
  /**
   * The digest of the last complete line. Before the first line, this is the digest that the first line must refer to,
   * or null if that is unknown.
   */
  readonly head: string | null;
  readonly lineCount: number;
  /** The byte offset of the end of the last complete line. */
  readonly wholeBytes: number;
}

export interface Chain extends ChainPlace {
  /** The `previous` digest of the first line that was read, or null if no line was read. */
  readonly follows: string | null;
  /** The 1-based number of the first corrupt or modified line, or null if all lines are intact. */
  readonly damagedLine: number | null;
  /** The number of bytes after the last complete line, left by an interrupted write. */
  readonly tornBytes: number;
  /** True if the trailing bytes are a valid line that lacks only its newline, which some editors remove. */
  readonly isUnended: boolean;
}

export const beginning: ChainPlace = { head: null, lineCount: 0, wholeBytes: 0 };

const pieceBytes = 2 ** 20;
const longestLineBytes = 2 ** 28;

/**
 * Reads a hash-chained log in chunks, starting at `from`, and verifies each line's digest and its link to the previous
 * line. `each` receives each line's JSON in a buffer that is valid only during the call, and returns false if the
 * record is invalid.
 * ```
 * 5f0c…9a {"previous":"0000…00","wallMs":1790000000000,…}
 * ```
 */
export function readChain(path: string, from: ChainPlace, each: (body: Buffer, digest: string) => boolean): Chain {
  const handle = openSync(path, "r");
  try {
    const piece = Buffer.allocUnsafe(pieceBytes);
    let { head, lineCount, wholeBytes } = from;
    let follows: string | null = null;
    let rest: Buffer = Buffer.alloc(0);
    const isRight = (line: Buffer): boolean =>
      namesBefore(line, head) && digestOf(line.subarray(65)) === line.toString("latin1", 0, 64);
    const chain = (damagedLine: number | null): Chain => ({
      head,
      lineCount,
      wholeBytes,
      follows,
      damagedLine,
      tornBytes: damagedLine === null ? rest.length : 0,
      isUnended: damagedLine === null && isRight(rest),
    });
    for (;;) {
      const count = readSync(handle, piece, 0, pieceBytes, wholeBytes + rest.length);
      if (count === 0) break;
      const text = rest.length === 0 ? piece.subarray(0, count) : Buffer.concat([rest, piece.subarray(0, count)]);
      let at = 0;
      for (let end = text.indexOf(0x0a); end >= 0; end = text.indexOf(0x0a, at)) {
        const line = text.subarray(at, end);
        const digest = line.toString("latin1", 0, 64);
        if (!isRight(line) || !each(line.subarray(65), digest)) return chain(lineCount + 1);
        follows ??= line.toString("latin1", previousAt, previousAt + 64);
        head = digest;
        lineCount += 1;
        wholeBytes += end + 1 - at;
        at = end + 1;
      }
      rest = Buffer.from(text.subarray(at));
      if (rest.length > longestLineBytes) return chain(lineCount + 1);
    }
    return chain(isTorn(rest, head) ? null : lineCount + 1);
  } finally {
    closeSync(handle);
  }
}

const opening = ' {"previous":"';
const openingBytes = Buffer.from(opening);
const previousAt = 64 + opening.length;

/**
 * Returns true if the line links to the digest `head`. Compares bytes instead of decoding the line, because a journal
 * may have a million lines.
 */
function namesBefore(line: Buffer, head: string | null): boolean {
  const isOne =
    line.length > previousAt + 64 && line.compare(openingBytes, 0, openingBytes.length, 64, previousAt) === 0;
  return isOne && (head === null || line.toString("latin1", previousAt, previousAt + 64) === head);
}

/**
 * Returns true if unterminated bytes can be the result of an interrupted write. A power failure may leave zeros in
 * place of unflushed data. Any other content, such as a log with converted line endings, must not be truncated.
 */
export function isTorn(bytes: Buffer, head: string | null): boolean {
  let length = bytes.length;
  while (length > 0 && bytes[length - 1] === 0) length -= 1;
  if (length === 0) return bytes.length <= longestZeros;
  const begun = bytes.subarray(0, length);
  const expected = `${opening}${head ?? ""}`;
  return (
    /^[0-9a-f]+$/.test(begun.toString("latin1", 0, 64)) &&
    expected.startsWith(begun.toString("latin1", 64, 64 + expected.length)) &&
    begun.indexOf(opening, previousAt) < 0 &&
    begun.every((byte) => byte >= 0x20)
  );
}

const longestZeros = 2 ** 22;

/** The one-shot `crypto.hash` takes half the time, but the app's bundled runtime may be too old to have it. */
const hashAtOnce = Reflect.get(crypto, "hash") as ((algorithm: string, data: Buffer) => string) | undefined;

function digestOf(body: Buffer): string {
  return hashAtOnce?.("sha256", body) ?? crypto.createHash("sha256").update(body).digest("hex");
}
