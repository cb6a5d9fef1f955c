import { existsSync, readdirSync, statSync } from "node:fs";
import { basename, dirname, extname, join } from "node:path";
import { runRecordSchema, type RunRecord } from "../../../contract/model/recovery";
import { beginning, chainStart, readChain, type Chain, type ChainPlace } from "../../files/chained-lines";
import { currentFormat, readFormat } from "../../files/format-version";

/**
 * A journal is one chain of lines over several files: `journal.log`, which is written, and what was closed before it, the oldest first.
 * ```
 * journal-0001.log  journal-0002.log  journal.log
 * ```
 */
export function closedParts(path: string): readonly string[] {
  const end = extname(path);
  const name = basename(path, end);
  const numberOf = (file: string): number =>
    file.startsWith(`${name}-`) && file.endsWith(end)
      ? Number(/^\d{4,}$/.exec(file.slice(name.length + 1, file.length - end.length))?.[0] ?? 0)
      : 0;
  const directory = dirname(path);
  const files = existsSync(directory) ? readdirSync(directory) : [];
  return files
    .filter((file) => numberOf(file) > 0)
    .sort((one, other) => numberOf(one) - numberOf(other))
    .map((file) => join(directory, file));
}

/** The name that `journal.log` gets when it is closed. */
export function nextPart(path: string): string {
  const end = extname(path);
  const last = closedParts(path).at(-1);
  const number = last === undefined ? 0 : Number(/-(\d+)$/.exec(basename(last, end))?.[1] ?? 0);
  return join(dirname(path), `${basename(path, end)}-${String(number + 1).padStart(4, "0")}${end}`);
}

/** The last word on each run of one file, with where the file ends. */
export interface Part extends Chain {
  readonly runs: ReadonlyMap<string, RunRecord>;
  /** The same runs as they were written, with the keys that this version does not know. */
  readonly stored: ReadonlyMap<string, unknown>;
  /** Reading stopped at `damagedLine`, but that line is intact: a newer version wrote it. */
  readonly isNewer: boolean;
}

/** Of a file that grew beyond its size in an earlier version only the end is looked at for runs; all of it is checked. */
const mostRecentBytes = 2 ** 25;

/** Reads one file from a place on; none that is there holds nothing. Throws where it cannot be read. */
export function readPart(path: string, from: ChainPlace = beginning): Part {
  const size = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  const runs = new Map<string, RunRecord>();
  const stored = new Map<string, unknown>();
  if (size === 0)
    return {
      ...beginning,
      follows: null,
      damagedLine: null,
      tornBytes: 0,
      isUnended: false,
      runs,
      stored,
      isNewer: false,
    };
  const latest = new Map<string, { readonly run: unknown; readonly line: number }>();
  let line = from.lineCount;
  let read = from.wholeBytes;
  let isNewer = false;
  const chain = readChain(path, from, (body) => {
    line += 1;
    read += body.length + 66;
    if (read < size - mostRecentBytes) return true;
    const { run, format } = parseLine(body);
    isNewer = format > currentFormat;
    if (run === null || isNewer) return false;
    latest.set(run.runId, { run, line });
    return true;
  });
  let { damagedLine } = chain;
  for (const [runId, { run, line: at }] of latest) {
    const parsed = runRecordSchema.safeParse(run);
    if (parsed.success) {
      runs.set(runId, parsed.data);
      stored.set(runId, run);
    } else if (at < (damagedLine ?? Infinity)) [damagedLine, isNewer] = [at, true];
  }
  return { ...chain, damagedLine, runs, stored, isNewer };
}

/** What earlier versions called the conditions of a step. */
const formerNames: Readonly<Partial<Record<string, string>>> = {
  stillSafe: "preconditions",
  achieved: "postconditions",
};

/** Gives a step from an earlier version's line the names of today; the line itself, and its digest, stay as they were written. */
function named(_key: string, value: unknown): unknown {
  if (typeof value !== "object" || value === null || !("stillSafe" in value)) return value;
  return Object.fromEntries(Object.entries(value).map(([name, own]) => [formerNames[name] ?? name, own]));
}

/** A line with a right digest over what is no run was written by somebody else. */
function parseLine(body: Buffer): { readonly run: { readonly runId: string } | null; readonly format: number } {
  try {
    const line = JSON.parse(body.toString("utf8"), body.includes('"stillSafe"') ? named : undefined) as {
      readonly run?: { readonly runId?: unknown };
    };
    const run = typeof line.run?.runId === "string" ? (line.run as { readonly runId: string }) : null;
    return { run, format: readFormat(line) };
  } catch (error) {
    if (error instanceof SyntaxError) return { run: null, format: 0 };
    throw error;
  }
}

export type Verified =
  | {
      readonly kind: "whole";
      readonly lineCount: number;
      /** The digest of the last line, which stands for the whole journal. */
      readonly head: string;
      /** Whether the digest that was asked for is one of its lines'. */
      readonly holdsKept: boolean;
    }
  | { readonly kind: "damaged"; readonly path: string; readonly line: number }
  /** A file does not go on where the one before it ends: one between them, or before the first, is gone. */
  | { readonly kind: "gap"; readonly path: string };

/** Checks a journal with all its closed parts, in bounded memory however long it is. Throws where a file cannot be read. */
export function verifyJournal(path: string, kept: string | null): Verified {
  let [head, lineCount, holdsKept] = [chainStart, 0, kept === chainStart];
  for (const part of [...closedParts(path), path]) {
    if (!existsSync(part)) continue;
    const chain = readChain(part, beginning, (_body, digest) => {
      holdsKept ||= digest === kept;
      return true;
    });
    if (chain.damagedLine !== null) return { kind: "damaged", path: part, line: chain.damagedLine };
    if (chain.follows !== null && chain.follows !== head) return { kind: "gap", path: part };
    head = chain.head ?? head;
    lineCount += chain.lineCount;
  }
  return { kind: "whole", lineCount, head, holdsKept };
}
