import { createMessage, type Message } from "../../../../../../contract/i18n/message";
import { ParseError, type Reading } from "../../../../../remote/probe/probe";
import type { Command } from "../../../../../remote/ssh/access";
import { loadScript } from "../../../../../remote/ssh/script";
import type { PlanLookup } from "../../../../api/recovery";
import { buildHostOrContainerCommand } from "../../../../shared/control/container";
import { parseServiceControl } from "../../../../shared/control/service-control";
import { getSegmentStartBytes, walPageBytes, walRangeFunctions } from "./wal-files";
import { usersWalWalkerProgram, walWalkerProgram } from "./wal-walker";

/** The WAL of one timeline on the disk of a stopped or hung server. */
export interface StoredWal {
  readonly member: string;
  readonly node: string;
  readonly settings: Readonly<Record<"control" | "account" | "binDirectory" | "dataDirectory", string>>;
  readonly timeline: number;
  readonly process: "stopped" | "running";
  readonly mayHaveCanary: boolean;
}

/** What the WAL of a server that is down holds after a given position. */
export interface WalTail {
  /** Includes PREPARE TRANSACTION, which a client also relies on, and leaves out the commits of a canary. */
  readonly commitCount: number;
  /** Where the last commit ends, even a canary's, not counting page headers inside it. */
  readonly lastCommitBytes: number;
  /** True if the WAL is known to have no record after the position. */
  readonly isEmpty: boolean;
  /** True if there is more WAL than was read. */
  readonly isTruncated: boolean;
  /** The WAL ends here or earlier. Null if a start would fetch more from an archive. */
  readonly endBytes: number | null;
  /** A page boundary after the last commit and the last record's start. Null if the WAL was not read to its end. */
  readonly readToBytes: number | null;
  readonly segmentBytes: number;
  readonly oldestBytes: number;
  /** The segments before this position are marked as archived. */
  readonly archivedBytes: number;
  /** True if processes of the server remain, which may still commit. */
  readonly hasProcesses: boolean;
  /** What pg_waldump said, if it failed for another reason than the end of the WAL. */
  readonly failure: string | null;
}

export const maxWalReadBytes = 512 << 20;
/** pg_waldump shows a message's prefix only from version 14, and awk is slow. A canary writes this much in several hours. */
const maxWalkedBytes = 4 << 20;
/** Short for a hung server, because its disk may hang too and clients are waiting for the failover. */
const deadlinesMs = { stopped: 15_000, running: 3_000 };

const script = `${walRangeFunctions}\n${loadScript(new URL("./wal-tail.sh", import.meta.url))}`;

/**
 * Parses output such as:
 * ```
 * files 83886080 16777216 000000010000000000000002 000000010000000000000003.done
 * pg_waldump: error: error in WAL record at 0/401BE90: invalid record length at 0/401BEB8: wanted 24, got 0
 * 2
 * rmgr: Transaction len (rec/tot):     34/    34, tx:        731, lsn: 0/0401BE90, prev 0/0401BE50, desc: COMMIT
 * ```
 */
function parseWalTail(text: string): WalTail {
  const [, files, size, oldest = "", archived = ""] = /^files (\d+) (\d+) (\w+) (\w*)/m.exec(text) ?? [];
  if (files === undefined) throw new ParseError("the end of the WAL", text);
  const [filesEndBytes, segmentBytes] = [Number(files), Number(size)];
  const [, count = "0", length = "0", last = "0/0"] =
    /^(\d+)\nrmgr: .*\/ *(\d+), tx: .* lsn: (\w+\/\w+)/m.exec(text) ?? [];
  const lastCommitBytes = parseLsn(last) + Number(length);
  const end = /invalid record length at (\w+\/\w+)/.exec(text)?.[1];
  const stop = end ?? /(?:error in WAL record at|could not find a valid record after) (\w+\/\w+)/.exec(text)?.[1];
  const reached = /^reached (\d+)$/m.exec(text)?.[1];
  const stopBytes = reached === files ? filesEndBytes : stop === undefined ? null : parseLsn(stop);
  const isRestoring = /^restoring$/m.test(text);
  const maxHeaderBytes = 40 * (1 + Number(length) / walPageBytes);
  const roundUp = (bytes: number): number => Math.min(filesEndBytes, Math.ceil(bytes / walPageBytes) * walPageBytes);
  return {
    commitCount: Number(count),
    lastCommitBytes,
    isEmpty: /could not find a valid record after/.test(text) && !isRestoring,
    isTruncated: reached !== undefined && reached !== files,
    endBytes: isRestoring ? null : end === undefined ? filesEndBytes : parseLsn(end),
    readToBytes: stopBytes === null ? null : roundUp(Math.max(stopBytes, lastCommitBytes + maxHeaderBytes)),
    segmentBytes,
    oldestBytes: getSegmentStartBytes(oldest, segmentBytes),
    archivedBytes: archived === "" ? 0 : getSegmentStartBytes(archived, segmentBytes) + segmentBytes,
    hasProcesses: /^processes$/m.test(text),
    failure: stopBytes === null ? (/^pg_waldump: (?:error: |fatal: |FATAL: +)?(.+)/m.exec(text)?.[1] ?? null) : null,
  };
}

/** Says why the WAL was not read to its end. */
export function describeWalGap({ failure }: WalTail, primary: string, member: string): Message {
  return failure === null
    ? createMessage("postgresql/salvage.gap", { primary, member })
    : createMessage("postgresql/wal-dump-failed", { primary, problem: failure });
}

export function parseLsn(text: string): number {
  return text.split("/").reduce((bytes, half) => bytes * 2 ** 32 + Number.parseInt(half, 16), 0);
}

function buildWalTailCommand({ settings, process }: StoredWal, isForUsers: boolean): Command {
  const { binDirectory, dataDirectory, control, account } = settings;
  const args = isForUsers
    ? ["", dataDirectory, `${maxWalkedBytes}`, `${walPageBytes}`, usersWalWalkerProgram]
    : [`${binDirectory}/pg_waldump`, dataDirectory, `${maxWalReadBytes}`, `${walPageBytes}`, walWalkerProgram];
  return buildHostOrContainerCommand(
    parseServiceControl(control),
    account,
    ["/bin/sh", "-c", script, "sh", ...args],
    process,
  );
}

/** Reads the WAL from a position on. Returns null if no read was made. */
export function lookUpWalTail(wal: StoredWal, fromBytes: number, lookUp: PlanLookup): Reading<WalTail> | null {
  const read = (isForUsers: boolean): Reading<WalTail> | null =>
    lookUp(wal.node, {
      ask: {
        kind: "run",
        command: { ...buildWalTailCommand(wal, isForUsers), stdin: `${wal.timeline} ${fromBytes}\n` },
      },
      parse: parseWalTail,
      deadlineMs: deadlinesMs[wal.process],
    });
  const all = read(false);
  if (!wal.mayHaveCanary || all?.kind !== "value" || all.value.commitCount === 0) return all;
  // Unless the second reading gets past the last commit, the canary's commits stay in the count.
  const users = read(true);
  const isComplete = users?.kind === "value" && (users.value.readToBytes ?? 0) >= all.value.lastCommitBytes;
  return isComplete ? { ...all, value: { ...all.value, commitCount: users.value.commitCount } } : all;
}
