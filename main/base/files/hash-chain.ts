import * as crypto from "node:crypto";
import { closeSync, openSync, readSync } from "node:fs";

/** The value of `previous` in the first line of a hash chain. */
export const initialChainDigest = "0".repeat(64);

/**
 * Builds one line of a hash-chained log and returns it with its digest. The line's JSON object holds the previous
 * line's digest, followed by the fields of `content`.
 */
export function buildHashChainedLine(
  previous: string,
  content: object,
): { readonly digest: string; readonly line: Buffer } {
  const body = Buffer.from(JSON.stringify({ previous, ...content }));
  const digest = computeDigest(body);
  return { digest, line: Buffer.concat([Buffer.from(`${digest} `), body, Buffer.from("\n")]) };
}

export interface HashChainPosition {
  /**
   * The digest that the next line must link to, which is the digest of the last complete line read. Null if no line has
   * been read and the starting digest is unknown.
   */
  readonly head: string | null;
  readonly lineCount: number;
  /** The byte offset of the end of the last complete line. */
  readonly completeBytes: number;
}

export interface HashChainReadResult extends HashChainPosition {
  /** The digest that the first line read links back to (its `previous` field), or null if no line was read. */
  readonly follows: string | null;
  /** The 1-based number of the first corrupt or modified line, or null if all lines are intact. */
  readonly corruptLine: number | null;
  /** The number of bytes after the last complete line, left by an interrupted write. */
  readonly tornBytes: number;
  /** True if the trailing bytes are a valid line that lacks only its newline, which some editors remove. */
  readonly isUnended: boolean;
}

export const hashChainStartPosition: HashChainPosition = { head: null, lineCount: 0, completeBytes: 0 };

const chunkBytes = 2 ** 20;
const maxLineBytes = 2 ** 28;

/**
 * Reads a hash-chained log in chunks, starting at `from`, and verifies each line's digest and its link to the previous
 * line. `each` receives each line's JSON in a buffer that is valid only during the call, and returns false if the
 * record is invalid.
 * ```
 * 5f0c…9a {"previous":"0000…00","wallMs":1790000000000,…}
 * ```
 */
export function readHashChainedLog(
  path: string,
  from: HashChainPosition,
  each: (body: Buffer, digest: string) => boolean,
): HashChainReadResult {
  const handle = openSync(path, "r");
  try {
    const chunk = Buffer.allocUnsafe(chunkBytes);
    let { head, lineCount, completeBytes } = from;
    let follows: string | null = null;
    let rest: Buffer = Buffer.alloc(0);
    const isValidLine = (line: Buffer): boolean =>
      linksToPrevious(line, head) && computeDigest(line.subarray(65)) === line.toString("latin1", 0, 64);
    const buildResult = (corruptLine: number | null): HashChainReadResult => ({
      head,
      lineCount,
      completeBytes,
      follows,
      corruptLine,
      tornBytes: corruptLine === null ? rest.length : 0,
      isUnended: corruptLine === null && isValidLine(rest),
    });
    for (;;) {
      const count = readSync(handle, chunk, 0, chunkBytes, completeBytes + rest.length);
      if (count === 0) break;
      const text = rest.length === 0 ? chunk.subarray(0, count) : Buffer.concat([rest, chunk.subarray(0, count)]);
      let at = 0;
      for (let end = text.indexOf(0x0a); end >= 0; end = text.indexOf(0x0a, at)) {
        const line = text.subarray(at, end);
        const digest = line.toString("latin1", 0, 64);
        if (!isValidLine(line) || !each(line.subarray(65), digest)) return buildResult(lineCount + 1);
        follows ??= line.toString("latin1", previousDigestOffset, previousDigestOffset + 64);
        head = digest;
        lineCount += 1;
        completeBytes += end + 1 - at;
        at = end + 1;
      }
      rest = Buffer.from(text.subarray(at));
      if (rest.length > maxLineBytes) return buildResult(lineCount + 1);
    }
    return buildResult(isTornWrite(rest, head) ? null : lineCount + 1);
  } finally {
    closeSync(handle);
  }
}

const previousKeyPrefix = ' {"previous":"';
const previousKeyPrefixBytes = Buffer.from(previousKeyPrefix);
const previousDigestOffset = 64 + previousKeyPrefix.length;

/**
 * Returns true if the line links to the digest `head`. Compares bytes instead of decoding the line, because a journal
 * may have a million lines.
 */
function linksToPrevious(line: Buffer, head: string | null): boolean {
  const hasChainFormat =
    line.length > previousDigestOffset + 64 &&
    line.compare(previousKeyPrefixBytes, 0, previousKeyPrefixBytes.length, 64, previousDigestOffset) === 0;
  return (
    hasChainFormat &&
    (head === null || line.toString("latin1", previousDigestOffset, previousDigestOffset + 64) === head)
  );
}

/**
 * Returns true if the bytes after the log's last newline look like an interrupted write, so that they can safely be
 * truncated. They must be the start of a valid line, or the zeros that a power failure can leave. Other content, such
 * as a log with converted line endings, must be kept.
 */
export function isTornWrite(bytes: Buffer, head: string | null): boolean {
  let length = bytes.length;
  while (length > 0 && bytes[length - 1] === 0) length -= 1;
  if (length === 0) return bytes.length <= maxZeroBytes;
  const partialLine = bytes.subarray(0, length);
  const expected = `${previousKeyPrefix}${head ?? ""}`;
  return (
    /^[0-9a-f]+$/.test(partialLine.toString("latin1", 0, 64)) &&
    expected.startsWith(partialLine.toString("latin1", 64, 64 + expected.length)) &&
    partialLine.indexOf(previousKeyPrefix, previousDigestOffset) < 0 &&
    partialLine.every((byte) => byte >= 0x20)
  );
}

const maxZeroBytes = 2 ** 22;

/** Node's `crypto.hash`, or undefined if the runtime is too old to have it. It is twice as fast as `createHash`. */
const oneShotHash = Reflect.get(crypto, "hash") as ((algorithm: string, data: Buffer) => string) | undefined;

function computeDigest(body: Buffer): string {
  return oneShotHash?.("sha256", body) ?? crypto.createHash("sha256").update(body).digest("hex");
}
