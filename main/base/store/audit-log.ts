import { createHash } from "node:crypto";
import { closeSync, existsSync, fsyncSync, mkdirSync, openSync, readFileSync, truncateSync } from "node:fs";
import { dirname } from "node:path";
import type { z } from "zod";
import { writeAllBytes } from "../files/durable-write";
import { isTornWrite } from "../files/hash-chain";
import { currentFormatVersion, isRecord, readFormatVersion } from "../files/format-version";
import { writeWithReserve } from "../files/reserve";
import { requireReadable } from "../files/storable-json";
import { NewerFormatError, StoreError } from "./store-error";

/** An append-only log of who did what. Each line is hash-chained to the previous one. */
export interface AuditLog<T> {
  /**
   * Appends a record and flushes it to disk. Throws StoreError on failure, in which case the action must not be
   * performed.
   */
  append(record: T): void;
  /** Returns all records, oldest first. */
  records(): readonly T[];
}

const chainStart = "0".repeat(64);

/**
 * Opens a persistent audit log. The file is verified again before every append, so that no line is chained to modified
 * content. A last line left incomplete by a crash was never acknowledged and is truncated.
 * ```
 * 5f0c…9a {"previous":"0000…00","format":4,"record":{…}}
 * ```
 */
export function openAuditLog<T>(path: string, schema: z.ZodType<T>): AuditLog<T> {
  const read = (): Chain<T> => {
    const bytes = existsSync(path) ? readFileSync(path) : Buffer.alloc(0);
    const completeLines = bytes.subarray(0, bytes.lastIndexOf(0x0a) + 1);
    const chain = verifyAuditLog(completeLines.toString("utf8"), schema);
    if (chain.unknown !== null) {
      const { line, format } = chain.unknown;
      if (format > currentFormatVersion) throw new NewerFormatError(path, format, currentFormatVersion);
      throw new StoreError("audit-unknown-record", { path, line });
    }
    const tail = bytes.subarray(completeLines.length);
    const corruptLine = chain.corruptLine ?? (isTornWrite(tail, chain.head) ? null : chain.records.length + 1);
    if (corruptLine !== null) throw new StoreError("audit-damaged", { path, line: corruptLine });
    return { ...chain, completeBytes: completeLines.length };
  };
  return {
    records: () => read().records,
    append: (record) => {
      mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
      const { head, completeBytes } = read();
      try {
        const stored = requireReadable(record, (one) => schema.safeParse(one).success);
        const body = JSON.stringify({ previous: head, format: currentFormatVersion, record: stored });
        const line = Buffer.from(`${computeDigest(body)} ${body}\n`);
        // An automatic recovery starts only after it has been logged.
        writeWithReserve(dirname(path), line.length, () => appendAt(path, completeBytes, line));
      } catch (error) {
        throw new StoreError("unwritable", { path, problem: (error as Error).message });
      }
    },
  };
}

/** A complete line after `completeBytes` is another process's, and must stay. */
function isTorn(path: string, completeBytes: number): boolean {
  const tail = readFileSync(path).subarray(completeBytes);
  return tail.length > 0 && !tail.includes(0x0a);
}

function appendAt(path: string, completeBytes: number, line: Buffer): void {
  const handle = openSync(path, "a", 0o600);
  try {
    // Remove an incomplete last line, left by a crash or a full disk. Truncate by path, because Windows cannot truncate
    // through a handle opened for appending.
    if (isTorn(path, completeBytes)) truncateSync(path, completeBytes);
    writeAllBytes(handle, line);
    fsyncSync(handle);
  } finally {
    closeSync(handle);
  }
}

interface Chain<T> {
  readonly records: readonly T[];
  readonly head: string;
  readonly completeBytes: number;
}

interface VerificationResult<T> extends Omit<Chain<T>, "completeBytes"> {
  readonly corruptLine: number | null;
  /**
   * The first line that passes the integrity check but has a format that this version cannot read, or null if there is
   * none.
   */
  readonly unknown: { readonly line: number; readonly format: number } | null;
}

/** Verifies each line's digest and its link to the previous line. Line numbers start at 1. */
export function verifyAuditLog<T>(text: string, schema: z.ZodType<T>): VerificationResult<T> {
  const records: T[] = [];
  let head = chainStart;
  for (const [index, line] of text.split("\n").slice(0, -1).entries()) {
    const body = parseLine(line, head);
    if (body === null) return { records, head, corruptLine: index + 1, unknown: null };
    const format = readFormatVersion(body);
    const record = format > currentFormatVersion ? null : schema.safeParse(body.record);
    if (record?.success !== true) return { records, head, corruptLine: null, unknown: { line: index + 1, format } };
    head = line.slice(0, 64);
    records.push(record.data);
  }
  return { records, head, corruptLine: null, unknown: null };
}

/** Parses one line. Returns null if it is not a JSON object, or its digest or its link to the previous line is wrong. */
function parseLine(line: string, previous: string): { readonly record?: unknown } | null {
  const body = line.slice(65);
  if (line[64] !== " " || computeDigest(body) !== line.slice(0, 64)) return null;
  try {
    const parsed: unknown = JSON.parse(body);
    return isRecord(parsed) && parsed["previous"] === previous ? parsed : null;
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
}

function computeDigest(body: string): string {
  return createHash("sha256").update(body).digest("hex");
}
