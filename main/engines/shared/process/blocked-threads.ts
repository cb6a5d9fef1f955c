import { createMessage } from "../../../../contract/i18n/message";
import type { EvidenceId } from "../../../../contract/model/metric";
import { ParseError, ValueUnavailableError, type Probe, type Reading } from "../../../remote/probe/probe";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import { buildForEachProcessScript, type ProcessMatcher } from "./process-liveness";

/** The threads in uninterruptible sleep, by thread ID, each with the number of times that it has gone to sleep. */
export type BlockedThreads = ReadonlyMap<string, number>;

/** The kernel truncates a thread's name to this length. */
const maxThreadNameLength = 15;

function buildThreadScanScript(threadNames: readonly string[]): string {
  const patterns = threadNames.map((name) => `${quoteShellArgs([name.slice(0, maxThreadNameLength)])}*`);
  return `echo process; for t in "$p"/task/*; do while read -r key value; do case $key in
 Name:) case $value in ${patterns.join("|")}) ;; *) break;; esac;;
 State:) case $value in D*) ;; *) break;; esac;;
 voluntary_ctxt_switches:) echo "blocked \${t##*/} $value";;
 esac; done <"$t/status"; done; break`;
}

/** Lists the blocked threads of a process whose names start with one of `threadNames`, using only shell builtins. */
export function createBlockedThreadsProbe(
  process: ProcessMatcher,
  threadNames: readonly string[],
): Probe<BlockedThreads> {
  const script = `${buildForEachProcessScript(process, buildThreadScanScript(threadNames))}\n[ -r /proc/1/stat ] || echo hidden`;
  // The interval is also the shortest wait that is reported.
  return { ask: { kind: "read", script }, parse: parseBlockedThreads, everyMs: 15_000, asked: "in-cycles" };
}

/** Parses the line `process`, followed by a line such as `blocked 412 9071` for each blocked thread. */
export function parseBlockedThreads(text: string): BlockedThreads {
  if (text.trim() === "hidden") throw new ValueUnavailableError(createMessage("probe/processes-hidden"));
  const lines = text.split("\n").filter((line) => !["", "process", "hidden"].includes(line));
  return new Map(
    lines.map((line) => {
      const [, id, sleeps] = /^blocked (\d+) (\d+)$/.exec(line) ?? [];
      if (id === undefined) throw new ParseError("the blocked threads", line);
      return [id, Number(sleeps)];
    }),
  );
}

/**
 * Finds the threads that have not woken up between two samples; null if there are none. A slow disk wakes a thread
 * after every operation, which changes the thread's count.
 */
export function findDiskStall(
  before: Reading<BlockedThreads> | undefined,
  now: Reading<BlockedThreads> | undefined,
): DiskStall | null {
  if (before?.kind !== "value" || now?.kind !== "value") return null;
  const threads = [...now.value].filter(([id, sleeps]) => before.value.get(id) === sleeps).length;
  const forMs = now.evidence.takenAt - before.evidence.takenAt;
  return threads === 0 || forMs <= 0 ? null : { threads, forMs, evidence: now.evidence.id };
}

export interface DiskStall {
  readonly threads: number;
  readonly forMs: number;
  readonly evidence: EvidenceId;
}
