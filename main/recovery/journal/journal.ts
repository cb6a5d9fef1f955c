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

/** An append-only, hash-chained log of recovery runs. Each change is written to disk before any command is sent. */
export interface Journal {
  /**
   * Returns once the record is on disk. Throws a RecoveryError of kind `journal` on failure, after which no command may
   * be sent.
   */
  write(run: RunRecord): void;
  /** Returns the latest record of each recent run, oldest first. Unresolved runs are always included. */
  runs(): readonly RunRecord[];
  /** Returns the digest of the last line, which covers the whole journal. */
  head(): string;
  /** Returns the reason that `runs` and `head` are incomplete, or null if the whole journal could be read. */
  problem(): Sentence | null;
  close(): void;
}

/** The journal file is rotated when it exceeds this size. A switchover of three servers writes about 360 KB. */
const standardPartBytes = 2 ** 24;

/**
 * Opens or creates a journal for writing. A last line torn by a crash was never acknowledged, so it is truncated.
 * Corruption anywhere else throws a RecoveryError of kind `journal`, because the lines after it cannot be trusted.
 */
export function openJournal(path: string, clock: Clock, partBytes = standardPartBytes): Journal {
  const before = recentBefore(path);
  const { stored, ...first } = opened(path, before.head);
  let { handle, length, head, runs: latest } = first;
  /**
   * The runs as read from disk, so that a later record of the same run preserves the keys that this version does not
   * know.
   */
  const found = { known: new Map([...before.runs, ...latest]), stored: new Map([...before.stored, ...stored]) };
  /** The runs in the previous segment. */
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

  /**
   * Rotates the journal, copying unresolved runs into the new file. If anything fails, writing continues in the old
   * file and rotation is retried later.
   */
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
      // The file is already renamed if an earlier rotation failed between its two renames.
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
      // A poll can finish after shutdown, and by then the file descriptor may have been reused for another file.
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
  /** The digest that the first line of the active file must chain to, or null if it is unknown. */
  readonly head: string | null;
  readonly problem: Sentence | null;
}

const nothingBefore: Before = { runs: new Map(), stored: new Map(), head: chainStart, problem: null };

/** Reads the most recently closed segment. Corruption there hides old runs but does not block recoveries. */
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

/** Returns the reason that the active journal file cannot be trusted, or null if it is intact. */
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
 * Opens a journal read-only and returns the runs before the first corrupt line. Used if the journal is not writable, or
 * if another process is writing it, because a second writer would fork the hash chain.
 */
export function readJournal(path: string): Journal {
  let seen = "";
  let before = nothingBefore;
  let part: Part | null = null;
  let runs = new Map<string, RunRecord>();
  let problem: Sentence | null = null;
  // Reads the lines that the writer has appended since the last call. A partly written line is ignored.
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

/** Removes a partial line, such as one left by a full disk, so that the rest of the journal stays readable. */
function cutBack(handle: number, length: number): void {
  try {
    ftruncateSync(handle, length);
  } catch (error) {
    // The torn line is the last one, so it is truncated the next time the journal is opened.
    if (!(error instanceof Error)) throw error;
  }
}
