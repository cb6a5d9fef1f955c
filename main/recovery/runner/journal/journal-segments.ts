import { existsSync, readdirSync, statSync } from "node:fs";
import { basename, dirname, extname, join } from "node:path";
import { runRecordSchema, type RunRecord } from "../../../../contract/model/recovery";
import {
  hashChainStartPosition,
  initialChainDigest,
  readHashChainedLog,
  type HashChainReadResult,
  type HashChainPosition,
} from "../../../base/files/hash-chain";
import { currentFormatVersion, readFormatVersion } from "../../../base/files/format-version";
import { upgradeJournalledRun } from "../../../base/migrations/journal-lines";

/**
 * Lists the closed segments of a journal, oldest first. A journal is one hash chain that spans its closed segments and
 * the active file, `journal.log`:
 * ```
 * journal-0001.log journal-0002.log journal.log
 * ```
 */
export function listClosedSegments(path: string): readonly string[] {
  const end = extname(path);
  const name = basename(path, end);
  const parseSegmentNumber = (file: string): number =>
    file.startsWith(`${name}-`) && file.endsWith(end)
      ? Number(/^\d{4,}$/.exec(file.slice(name.length + 1, file.length - end.length))?.[0] ?? 0)
      : 0;
  const directory = dirname(path);
  const files = existsSync(directory) ? readdirSync(directory) : [];
  return files
    .filter((file) => parseSegmentNumber(file) > 0)
    .sort((one, other) => parseSegmentNumber(one) - parseSegmentNumber(other))
    .map((file) => join(directory, file));
}

/** Returns the path that `journal.log` is renamed to when it is rotated. */
export function getNextSegmentPath(path: string): string {
  const end = extname(path);
  const last = listClosedSegments(path).at(-1);
  const number = last === undefined ? 0 : Number(/-(\d+)$/.exec(basename(last, end))?.[1] ?? 0);
  return join(dirname(path), `${basename(path, end)}-${String(number + 1).padStart(4, "0")}${end}`);
}

/** The latest record of each run in one journal file, with the position where the file ends. */
export interface JournalSegment extends HashChainReadResult {
  readonly runs: ReadonlyMap<string, RunRecord>;
  /**
   * True if the line at `corruptLine` is unreadable because a newer version of Evenkeel wrote it, and not because it is
   * damaged.
   */
  readonly isNewer: boolean;
}

/**
 * Runs are parsed only from this many bytes at the end of a journal file, because a file that was never rotated can
 * be very large. The hash chain is still verified for the whole file.
 */
const maxParsedBytes = 2 ** 25;

/**
 * Reads one journal file from the given position. A missing file is treated as empty. Throws if the file cannot be
 * read.
 */
export function readJournalSegment(path: string, from: HashChainPosition = hashChainStartPosition): JournalSegment {
  const size = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  const runs = new Map<string, RunRecord>();
  if (size === 0)
    return {
      ...hashChainStartPosition,
      follows: null,
      corruptLine: null,
      tornBytes: 0,
      isUnended: false,
      runs,
      isNewer: false,
    };
  const latest = new Map<string, { readonly run: unknown; readonly format: number; readonly line: number }>();
  let line = from.lineCount;
  let read = from.completeBytes;
  let isNewer = false;
  const chain = readHashChainedLog(path, from, (body) => {
    line += 1;
    read += body.length + 66;
    if (read < size - maxParsedBytes) return true;
    const { run, format } = parseLine(body);
    isNewer = format > currentFormatVersion;
    if (run === null || isNewer) return false;
    latest.set(run.runId, { run, format, line });
    return true;
  });
  let { corruptLine } = chain;
  for (const [runId, { run, format, line: at }] of latest) {
    const parsed = runRecordSchema.safeParse(upgradeJournalledRun(run, format));
    if (parsed.success) runs.set(runId, parsed.data);
    else if (at < (corruptLine ?? Infinity)) [corruptLine, isNewer] = [at, true];
  }
  return { ...chain, corruptLine, runs, isNewer };
}

/**
 * Parses one journal line. `run` is null if the line is not a recovery run record. Evenkeel never writes such a line,
 * so a valid digest does not make it trustworthy.
 */
function parseLine(body: Buffer): { readonly run: { readonly runId: string } | null; readonly format: number } {
  try {
    const line = JSON.parse(body.toString("utf8")) as {
      readonly run?: { readonly runId?: unknown };
    };
    const run = typeof line.run?.runId === "string" ? (line.run as { readonly runId: string }) : null;
    return { run, format: readFormatVersion(line) };
  } catch (error) {
    if (error instanceof SyntaxError) return { run: null, format: 0 };
    throw error;
  }
}

export type JournalVerification =
  | {
      readonly kind: "whole";
      readonly lineCount: number;
      /**
       * The hash of the journal's last line. Each line's hash includes the previous one, so this value covers the whole
       * journal.
       */
      readonly head: string;
      /** True if the digest that the caller supplied matches a line of the journal. */
      readonly containsGivenDigest: boolean;
    }
  | { readonly kind: "damaged"; readonly path: string; readonly line: number }
  /** This file does not continue the hash chain of the previous file, so an earlier segment is missing. */
  | { readonly kind: "gap"; readonly path: string };

/**
 * Verifies the hash chain of a journal and all its closed segments, using bounded memory. Throws if a file cannot be
 * read.
 */
export function verifyJournal(path: string, expectedDigest: string | null): JournalVerification {
  let [head, lineCount, containsGivenDigest] = [initialChainDigest, 0, expectedDigest === initialChainDigest];
  for (const segment of [...listClosedSegments(path), path]) {
    if (!existsSync(segment)) continue;
    const chain = readHashChainedLog(segment, hashChainStartPosition, (_body, digest) => {
      containsGivenDigest ||= digest === expectedDigest;
      return true;
    });
    if (chain.corruptLine !== null) return { kind: "damaged", path: segment, line: chain.corruptLine };
    if (chain.follows !== null && chain.follows !== head) return { kind: "gap", path: segment };
    head = chain.head ?? head;
    lineCount += chain.lineCount;
  }
  return { kind: "whole", lineCount, head, containsGivenDigest };
}
