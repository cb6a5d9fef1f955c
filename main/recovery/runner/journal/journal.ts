import {
  closeSync,
  existsSync,
  fstatSync,
  fsyncSync,
  mkdirSync,
  openSync,
  rmSync,
  statSync,
  truncateSync,
} from "node:fs";
import { dirname } from "node:path";
import { type RunRecord, runRecordSchema } from "../../../../contract/model/recovery";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Clock } from "../../../base/clock";
import {
  buildHashChainedLine,
  hashChainStartPosition,
  initialChainDigest,
  readHashChainedLog,
} from "../../../base/files/hash-chain";
import { renameWithRetry } from "../../../base/files/file-in-use";
import { readFileVersion } from "../../../base/files/file-version";
import { currentFormatVersion } from "../../../base/files/format-version";
import { writeWithReserve } from "../../../base/files/reserve";
import { requireReadable } from "../../../base/files/storable-json";
import { syncDirectory, writeAllBytes } from "../../../base/files/durable-write";
import { listClosedSegments, getNextSegmentPath, readJournalSegment, type JournalSegment } from "./journal-segments";
import { RecoveryError } from "../recovery-error";
import { isRunUnresolved } from "./run-state";

/** An append-only, hash-chained log of recovery runs. Each change is written to disk before any command is sent. */
export interface Journal {
  /**
   * Returns once the record is on disk. Throws a RecoveryError of kind `journal` on failure, after which no command may
   * be sent.
   */
  write(run: RunRecord): void;
  /**
   * Returns the latest record of each recent run, oldest first. Runs that are unfinished or have an unacknowledged
   * unknown outcome are included however old they are.
   */
  runs(): readonly RunRecord[];
  /**
   * Returns the hash of the journal's last line. Each line's hash includes the previous one, so this value covers the
   * whole journal.
   */
  head(): string;
  /** Returns the reason that `runs` and `head` are incomplete, or null if the whole journal could be read. */
  problem(): Message | null;
  /** Returns a message if the file no longer holds what this process has written. It is read only after it has changed. */
  findDamage(): Message | null;
  close(): void;
}

/** The journal file is rotated when it exceeds this size. A switchover of three servers writes about 360 KB. */
const defaultSegmentBytes = 2 ** 24;

/**
 * Opens or creates a journal for writing. A last line left incomplete by a crash is removed; this is safe, because
 * commands are sent only after their line is fully written. Corruption anywhere else throws a RecoveryError of kind
 * `journal`, because later lines cannot be trusted.
 */
export function openJournal(path: string, clock: Clock, segmentBytes = defaultSegmentBytes): Journal {
  const before = readPreviousSegment(path);
  let { handle, length, head, runs: latest } = openActiveSegment(path, before.head);
  /** The runs from the most recently closed journal file, keyed by run ID. */
  let earlier: ReadonlyMap<string, RunRecord> = before.runs;
  let hasFailed = false;
  let isClosed = false;
  let checked = { version: readFileVersion(path), isIntact: true };

  const buildLine = (previous: string, run: RunRecord): ReturnType<typeof buildHashChainedLine> =>
    buildHashChainedLine(previous, {
      format: currentFormatVersion,
      wallMs: clock.nowMs(),
      monotonicMs: Math.round(clock.monotonicMs()),
      run: requireReadable(run, (stored) => runRecordSchema.safeParse(stored).success),
    });

  /**
   * Rotates the journal, copying unresolved runs into the new file. If anything fails, writing continues in the old
   * file and rotation is retried later.
   */
  function rotateSegment(): void {
    const next = `${path}.next`;
    const unresolvedRuns = [...new Map([...earlier, ...latest]).values()].filter(isRunUnresolved);
    let newHandle: number | null = null;
    try {
      rmSync(next, { force: true });
      newHandle = openSync(next, "ax", 0o600);
      let [newHead, newLength] = [head, 0];
      for (const run of unresolvedRuns) {
        const { digest, line } = buildLine(newHead, run);
        writeAllBytes(newHandle, line);
        [newHead, newLength] = [digest, newLength + line.length];
      }
      fsyncSync(newHandle);
      // Archive the active journal file under its numbered name. The file may be missing if an earlier rotation renamed
      // it and then failed.
      if (existsSync(path)) renameWithRetry(path, getNextSegmentPath(path));
      renameWithRetry(next, path);
      syncDirectory(dirname(path));
      closeSync(handle);
      earlier = latest;
      latest = new Map(unresolvedRuns.map((run) => [run.runId, run]));
      [handle, head, length] = [newHandle, newHead, newLength];
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      if (newHandle !== null) closeSync(newHandle);
      rmSync(next, { force: true });
    }
  }

  function appendLine(line: Buffer): void {
    try {
      // A line after the remains of a failed write would make the whole journal unreadable.
      if (hasFailed && fstatSync(handle).size !== length) throw new Error("an earlier write could not be removed");
      writeAllBytes(handle, line);
      fsyncSync(handle);
      hasFailed = false;
    } catch (error) {
      hasFailed = true;
      truncatePartialLine(path, handle, length);
      throw error;
    }
  }

  function isFileIntact(): boolean {
    const stat = statSync(path, { throwIfNoEntry: false });
    if (stat?.ino !== fstatSync(handle).ino || stat.size !== length) return false;
    const chain = readHashChainedLog(path, hashChainStartPosition, () => true);
    return chain.completeBytes === length && (chain.head ?? head) === head;
  }

  if (length > segmentBytes) rotateSegment();
  return {
    write: (run) => {
      // Reject writes after the journal is closed. A poll can finish after shutdown, when the file descriptor may
      // already belong to another file.
      if (isClosed) throw createWriteError(path, new Error("the journal is closed"));
      try {
        const { digest, line } = buildLine(head, run);
        writeWithReserve(dirname(path), line.length, () => appendLine(line));
        [head, length] = [digest, length + line.length];
      } catch (error) {
        throw createWriteError(path, error);
      }
      latest.set(run.runId, run);
      if (length > segmentBytes) rotateSegment();
    },
    runs: () => [...new Map([...earlier, ...latest]).values()],
    head: () => head,
    problem: () => before.problem,
    findDamage: () => {
      try {
        const version = readFileVersion(path);
        if (version !== checked.version) checked = { version, isIntact: isFileIntact() };
        return checked.isIntact ? null : createMessage("recovery/journal-changed", { path });
      } catch (error) {
        return describeReadError(path, error);
      }
    },
    close: () => {
      isClosed = true;
      closeSync(handle);
    },
  };
}

interface PreviousSegment extends Pick<JournalSegment, "runs"> {
  /**
   * The hash of the previous journal file's last line, from which the active file's hash chain must continue. Null if
   * it is unknown.
   */
  readonly head: string | null;
  readonly problem: Message | null;
}

const noPreviousSegment: PreviousSegment = {
  runs: new Map(),
  head: initialChainDigest,
  problem: null,
};

/** Reads the most recently closed segment. Corruption there hides old runs but does not block recoveries. */
function readPreviousSegment(path: string): PreviousSegment {
  const last = listClosedSegments(path).at(-1);
  if (last === undefined) return noPreviousSegment;
  try {
    const { runs, head, corruptLine, isNewer } = readJournalSegment(last);
    if (corruptLine === null) return { runs, head, problem: null };
    const code = isNewer ? "store/journal-newer" : "recovery/journal-part-damaged";
    return { runs, head: null, problem: createMessage(code, { path: last, line: corruptLine }) };
  } catch (error) {
    return { ...noPreviousSegment, head: null, problem: describeReadError(last, error) };
  }
}

interface ActiveSegment {
  readonly handle: number;
  readonly length: number;
  readonly head: string;
  readonly runs: Map<string, RunRecord>;
}

function openActiveSegment(path: string, follows: string | null): ActiveSegment {
  try {
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    const handle = openSync(path, "a", 0o600);
    try {
      let segment = readJournalSegment(path);
      if (segment.isUnended) {
        writeAllBytes(handle, Buffer.from("\n"));
        segment = readJournalSegment(path);
      }
      const problem = checkSegment(path, segment, follows);
      if (problem !== null) throw new RecoveryError("journal", problem);
      // Remove a partly written last line. Truncate by path, because Windows cannot truncate a file through a handle
      // opened for appending.
      if (segment.tornBytes > 0) truncateSync(path, segment.completeBytes);
      return {
        handle,
        length: segment.completeBytes,
        head: segment.head ?? follows ?? initialChainDigest,
        runs: new Map(segment.runs),
      };
    } catch (error) {
      closeSync(handle);
      throw error;
    }
  } catch (error) {
    throw error instanceof RecoveryError ? error : createWriteError(path, error);
  }
}

/** Returns the reason that the active journal file cannot be trusted, or null if it is intact. */
function checkSegment(path: string, segment: JournalSegment, follows: string | null): Message | null {
  if (segment.corruptLine !== null)
    return createMessage(segment.isNewer ? "store/journal-newer" : "recovery/journal-damaged", {
      path,
      line: segment.corruptLine,
    });
  const isNext = segment.follows === null || follows === null || segment.follows === follows;
  return isNext ? null : createMessage("recovery/journal-damaged", { path, line: 1 });
}

function describeReadError(path: string, error: unknown): Message {
  return createMessage("recovery/journal-unreadable", { path, problem: (error as Error).message });
}

function createWriteError(path: string, error: unknown): RecoveryError {
  const { message } = error as Error;
  return new RecoveryError("journal", createMessage("recovery/journal-unwritable", { path, problem: message }));
}

/**
 * Opens a journal read-only, providing the runs before the first corrupt line. Used if the journal is not writable, or
 * if another process is writing to it (two writers would break the hash chain).
 */
export function readJournal(path: string): Journal {
  let seen = "";
  let before = noPreviousSegment;
  let segment: JournalSegment | null = null;
  let runs = new Map<string, RunRecord>();
  let problem: Message | null = null;
  // Reads the lines that the writer has appended since the last call. A partly written line is ignored.
  const refresh = (): void => {
    try {
      const stat = statSync(path, { throwIfNoEntry: false });
      const now = `${stat?.ino ?? 0}`;
      if (now === seen && segment !== null && segment.completeBytes + segment.tornBytes === (stat?.size ?? 0)) return;
      if (now !== seen || segment === null || (stat?.size ?? 0) < segment.completeBytes) {
        before = readPreviousSegment(path);
        segment = readJournalSegment(path);
        runs = new Map([...before.runs, ...segment.runs]);
      } else {
        const { runs: more, ...chain } = readJournalSegment(path, segment);
        segment = { ...chain, follows: segment.follows ?? chain.follows, runs: more };
        for (const [runId, run] of more) runs.set(runId, run);
      }
      seen = now;
      problem = checkSegment(path, segment, before.head) ?? before.problem;
    } catch (error) {
      problem = describeReadError(path, error);
    }
  };
  return {
    write: () => {
      throw createWriteError(path, new Error("the journal is open read-only"));
    },
    runs: () => {
      refresh();
      return [...runs.values()];
    },
    head: () => {
      refresh();
      return segment?.head ?? before.head ?? initialChainDigest;
    },
    problem: () => {
      refresh();
      return problem;
    },
    findDamage: () => null,
    close: () => undefined,
  };
}

/** Removes a partial line, such as one left by a full disk, so that the rest of the journal stays readable. */
function truncatePartialLine(path: string, handle: number, length: number): void {
  try {
    // Truncate only if the path still refers to the open file, which may not be true after a failed rotation.
    if (statSync(path).ino === fstatSync(handle).ino) truncateSync(path, length);
  } catch (error) {
    // Ignore I/O errors here. The partial line is removed the next time the journal is opened.
    if (!(error instanceof Error)) throw error;
  }
}
