import { existsSync, readdirSync, statSync } from "node:fs";
import { basename, dirname, extname, join } from "node:path";
import { runRecordSchema, type RunRecord } from "../../../contract/model/recovery";
import { beginning, chainStart, readChain, type Chain, type ChainPlace } from "../../files/chained-lines";
import { currentFormat, readFormat } from "../../files/format-version";

/**
 * Lists the closed segments of a journal, oldest first. A journal is one hash chain that spans its closed segments and
 * the active file, `journal.log`:
 * ```
 * journal-0001.log journal-0002.log journal.log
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

/** Returns the path that `journal.log` is renamed to when it is rotated. */
export function nextPart(path: string): string {
  const end = extname(path);
  const last = closedParts(path).at(-1);
  const number = last === undefined ? 0 : Number(/-(\d+)$/.exec(basename(last, end))?.[1] ?? 0);
  return join(dirname(path), `${basename(path, end)}-${String(number + 1).padStart(4, "0")}${end}`);
}

/** The latest record of each run in one journal file, with the position where the file ends. */
export interface Part extends Chain {
  readonly runs: ReadonlyMap<string, RunRecord>;
  /** The same runs in raw form, including keys that this version does not know. */
  readonly stored: ReadonlyMap<string, unknown>;
  /** Reading stopped at `damagedLine`, but that line is intact: a newer version wrote it. */
  readonly isNewer: boolean;
}

/**
 * Earlier versions let the journal grow without limit. Runs are parsed only from this many bytes at the end of a file,
 * but the whole hash chain is verified.
 */
const mostRecentBytes = 2 ** 25;

/**
 * Reads one journal file from the given position. A missing file is treated as empty. Throws if the file cannot be
 * read.
 */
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

/** Maps the keys that earlier versions used for a step's conditions to the current keys. */
const formerNames: Readonly<Partial<Record<string, string>>> = {
  stillSafe: "preconditions",
  achieved: "postconditions",
};

/** A JSON reviver that renames the legacy keys of a step. The journal line and its digest are not modified. */
function named(_key: string, value: unknown): unknown {
  if (typeof value !== "object" || value === null || !("stillSafe" in value)) return value;
  return Object.fromEntries(Object.entries(value).map(([name, own]) => [formerNames[name] ?? name, own]));
}

/**
 * Parses a journal line. `run` is null if the line holds no run, which means that another program wrote it, even if its
 * digest is valid.
 */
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
      /** The digest of the last line, which covers the whole journal. */
      readonly head: string;
      /** True if the digest that the caller supplied matches a line of the journal. */
      readonly holdsKept: boolean;
    }
  | { readonly kind: "damaged"; readonly path: string; readonly line: number }
  /** This file does not continue the hash chain of the previous file, so an earlier segment is missing. */
  | { readonly kind: "gap"; readonly path: string };

/**
 * Verifies the hash chain of a journal and all its closed segments, using bounded memory. Throws if a file cannot be
 * read.
 */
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
