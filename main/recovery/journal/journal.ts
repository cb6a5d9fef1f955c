import {
  closeSync,
  existsSync,
  fsyncSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  renameSync,
  rmSync,
  statSync,
} from "node:fs";
import { dirname } from "node:path";
import type { RunRecord } from "../../../contract/model/recovery";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { Clock } from "../../clock";
import { chainedLine, chainStart } from "../../files/chained-lines";
import { currentFormat } from "../../files/format-version";
import { restoreUnknownKeys } from "../../files/unknown-keys";
import { syncDirectory, writeWhole } from "../../files/synced";
import { closedParts, nextPart, readPart, type Part } from "./journal-parts";
import { RecoveryError } from "../recovery-error";
import { isUnsettled } from "./run-state";

/** Says what became of runs, on disk before anything is sent; each line is chained to the one before it. */
export interface Journal {
  /** Returns when the line is on the disk; throws RecoveryError `journal`, and then nothing may be sent. */
  write(run: RunRecord): void;
  /** The last word on each run that is not long past, oldest run first; every one that is owed an answer is among them. */
  runs(): readonly RunRecord[];
  /** The digest of the last line, which stands for the whole journal. */
  head(): string;
  /** Why `runs` and `head` do not tell all that was written; null when they do. */
  problem(): Sentence | null;
  close(): void;
}

/** A file is closed when it is larger. A switchover of three servers writes some 360 KB. */
const standardPartBytes = 2 ** 24;

/**
 * Opens or begins a journal to write it; throws RecoveryError `journal`. A last line cut short by a crash was never acknowledged and is cut
 * off; damage anywhere else is refused, because what follows it can no longer be trusted.
 */
export function openJournal(path: string, clock: Clock, partBytes = standardPartBytes): Journal {
  const before = recentBefore(path);
  const { stored, ...first } = opened(path, before.head);
  let { handle, length, head, runs: latest } = first;
  /** Runs as they were found, so that a later line of the same run keeps the keys that this version does not know. */
  const found = { known: new Map([...before.runs, ...latest]), stored: new Map([...before.stored, ...stored]) };
  /** What stands in the file before this one. */
  let earlier: ReadonlyMap<string, RunRecord> = before.runs;
  let broken = false;
  let isClosed = false;

  const lineOf = (previous: string, run: RunRecord): ReturnType<typeof chainedLine> =>
    chainedLine(previous, {
      format: currentFormat,
      wallMs: clock.nowMs(),
      monotonicMs: Math.round(clock.monotonicMs()),
      run: restoreUnknownKeys(found.stored.get(run.runId), found.known.get(run.runId), run),
    });

  /** Runs that are owed an answer are taken along. Whatever goes wrong, the old file is written on, and closed another time. */
  function beginPart(): void {
    const next = `${path}.next`;
    const taken = [...new Map([...earlier, ...latest]).values()].filter(isUnsettled);
    let newHandle: number | null = null;
    try {
      rmSync(next, { force: true });
      newHandle = openSync(next, "ax", 0o600);
      let [newHead, newLength] = [head, 0];
      for (const run of taken) {
        const { digest, line } = lineOf(newHead, run);
        writeWhole(newHandle, line);
        [newHead, newLength] = [digest, newLength + line.length];
      }
      fsyncSync(newHandle);
      // After a rename that was not followed by the second the file has its closed name already.
      if (existsSync(path)) renameSync(path, nextPart(path));
      renameSync(next, path);
      syncDirectory(dirname(path));
      closeSync(handle);
      earlier = latest;
      latest = new Map(taken.map((run) => [run.runId, run]));
      [handle, head, length] = [newHandle, newHead, newLength];
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      if (newHandle !== null) closeSync(newHandle);
      rmSync(next, { force: true });
    }
  }

  if (length > partBytes) beginPart();
  return {
    write: (run) => {
      // A look may outlast the app's end, and by then the handle may be another file's.
      if (isClosed) throw unwritable(path, new Error("it is closed"));
      const { digest, line } = lineOf(head, run);
      try {
        if (broken) throw new Error("an earlier write failed");
        writeWhole(handle, line);
        fsyncSync(handle);
      } catch (error) {
        broken = true;
        cutBack(handle, length);
        throw unwritable(path, error);
      }
      length += line.length;
      head = digest;
      latest.set(run.runId, run);
      if (length > partBytes) beginPart();
    },
    runs: () => [...new Map([...earlier, ...latest]).values()],
    head: () => head,
    problem: () => before.problem,
    close: () => {
      isClosed = true;
      closeSync(handle);
    },
  };
}

interface Before extends Pick<Part, "runs" | "stored"> {
  /** What the first line of the written file follows; null where that cannot be told. */
  readonly head: string | null;
  readonly problem: Sentence | null;
}

const nothingBefore: Before = { runs: new Map(), stored: new Map(), head: chainStart, problem: null };

/** The file that was closed last. One that is damaged hides runs that are past, and bars nothing. */
function recentBefore(path: string): Before {
  const last = closedParts(path).at(-1);
  if (last === undefined) return nothingBefore;
  try {
    const { runs, stored, head, damagedLine, isNewer } = readPart(last);
    if (damagedLine === null) return { runs, stored, head, problem: null };
    const code = isNewer ? "store/journal-newer" : "recovery/journal-part-damaged";
    return { runs, stored, head: null, problem: sentence(code, { path: last, line: damagedLine }) };
  } catch (error) {
    return { ...nothingBefore, head: null, problem: unreadable(last, error) };
  }
}

interface Opened extends Pick<Part, "stored"> {
  readonly handle: number;
  readonly length: number;
  readonly head: string;
  readonly runs: Map<string, RunRecord>;
}

function opened(path: string, follows: string | null): Opened {
  try {
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    const handle = openSync(path, "a", 0o600);
    try {
      let part = readPart(path);
      if (part.isUnended) {
        writeWhole(handle, Buffer.from("\n"));
        part = readPart(path);
      }
      const problem = problemOf(path, part, follows);
      if (problem !== null) throw new RecoveryError("journal", problem);
      if (part.tornBytes > 0) ftruncateSync(handle, part.wholeBytes);
      return {
        handle,
        length: part.wholeBytes,
        head: part.head ?? follows ?? chainStart,
        runs: new Map(part.runs),
        stored: part.stored,
      };
    } catch (error) {
      closeSync(handle);
      throw error;
    }
  } catch (error) {
    throw error instanceof RecoveryError ? error : unwritable(path, error);
  }
}

/** Why a file that is written cannot be trusted; null where it can. */
function problemOf(path: string, part: Part, follows: string | null): Sentence | null {
  if (part.damagedLine !== null)
    return sentence(part.isNewer ? "store/journal-newer" : "recovery/journal-damaged", {
      path,
      line: part.damagedLine,
    });
  const isNext = part.follows === null || follows === null || part.follows === follows;
  return isNext ? null : sentence("recovery/journal-damaged", { path, line: 1 });
}

function unreadable(path: string, error: unknown): Sentence {
  return sentence("recovery/journal-unreadable", { path, problem: (error as Error).message });
}

function unwritable(path: string, error: unknown): RecoveryError {
  const { message } = error as Error;
  return new RecoveryError("journal", sentence("recovery/journal-unwritable", { path, problem: message }));
}

/**
 * A journal that is only read: beside its writer, such as the command line beside an open app, where a second writer would fork the chain,
 * or one that cannot be written. It tells what stands before the first damage.
 */
export function readJournal(path: string): Journal {
  let seen = "";
  let before = nothingBefore;
  let part: Part | null = null;
  let runs = new Map<string, RunRecord>();
  let problem: Sentence | null = null;
  // Its writer goes on writing; a line it has only half written is not there yet.
  const look = (): void => {
    try {
      const stat = statSync(path, { throwIfNoEntry: false });
      const now = `${stat?.ino ?? 0}`;
      if (now === seen && part !== null && part.wholeBytes + part.tornBytes === (stat?.size ?? 0)) return;
      if (now !== seen || part === null || (stat?.size ?? 0) < part.wholeBytes) {
        before = recentBefore(path);
        part = readPart(path);
        runs = new Map([...before.runs, ...part.runs]);
      } else {
        const { runs: more, ...chain } = readPart(path, part);
        part = { ...chain, follows: part.follows ?? chain.follows, runs: more };
        for (const [runId, run] of more) runs.set(runId, run);
      }
      seen = now;
      problem = problemOf(path, part, before.head) ?? before.problem;
    } catch (error) {
      problem = unreadable(path, error);
    }
  };
  return {
    write: () => {
      throw unwritable(path, new Error("it was opened for reading"));
    },
    runs: () => {
      look();
      return [...runs.values()];
    },
    head: () => {
      look();
      return part?.head ?? before.head ?? chainStart;
    },
    problem: () => {
      look();
      return problem;
    },
    close: () => undefined,
  };
}

/** A full disk may take a part of a line; the rest of the journal must stay readable. */
function cutBack(handle: number, length: number): void {
  try {
    ftruncateSync(handle, length);
  } catch (error) {
    // The torn line is the last one, and the next opening cuts it off.
    if (!(error instanceof Error)) throw error;
  }
}
