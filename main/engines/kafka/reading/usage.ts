import { createMessage } from "../../../../contract/i18n/message";
import { ValueUnavailableError, ParseError, type Probe, type Reading } from "../../../remote/probe/probe";
import { buildForEachProcessScript, type ProcessMatcher } from "../../shared/process/process-liveness";

/** A server's resource usage, read from /proc because Kafka exposes these values only through JMX. */
export interface ProcessResourceUsage {
  readonly pid: number;
  /** The number of open file descriptors. Each log segment and each connection uses one. */
  readonly openFiles: number;
  readonly maxFiles: number;
  /** The bytes read from disk (page cache misses) since the process started. Null if the kernel does not report it. */
  readonly diskReadBytes: number | null;
}

const usageScript = `[ -r "$p/fd" ] || continue; set -- "$p/fd/"*; most= cold=
 while read -r _ what _ soft _; do [ "$what" = open ] && most=$soft; done <"$p/limits"
 [ -r "$p/io" ] && while read -r what count; do [ "$what" = read_bytes: ] && cold=$count; done <"$p/io"
 echo "usage \${p#/proc/} $# $most \${cold:--}"; set --; break`;

export function createProcessResourceUsageProbe(process: ProcessMatcher): Probe<ProcessResourceUsage> {
  return {
    ask: { kind: "read", script: `${buildForEachProcessScript(process, usageScript)}\n:` },
    parse: parseUsage,
    // Poll infrequently, because a large broker has about 100,000 file descriptors to count.
    everyMs: 60_000,
    asked: "in-cycles",
  };
}

/** Parses a line of PID, open files, file limit and bytes read, such as `usage 214 187 524288 4096`. */
function parseUsage(text: string): ProcessResourceUsage {
  if (text.trim() === "") throw new ValueUnavailableError(createMessage("kafka/usage-closed"));
  const [, pid, openFiles, maxFiles, read] = /^usage (\d+) (\d+) (\d+) (\d+|-)$/.exec(text.trim()) ?? [];
  if (pid === undefined) throw new ParseError("the process's resource usage", text);
  const diskReadBytes = read === "-" ? null : Number(read);
  return { pid: Number(pid), openFiles: Number(openFiles), maxFiles: Number(maxFiles), diskReadBytes };
}

/**
 * Returns a counter's increase per second between two samples. Returns null if a sample is missing or `getIncrease`
 * cannot compare the two.
 */
export function computeRatePerSecond<T>(
  before: Reading<T> | undefined,
  now: Reading<T>,
  getIncrease: (before: T, now: T) => number | null,
): number | null {
  if (before?.kind !== "value" || now.kind !== "value") return null;
  const seconds = (now.evidence.takenAt - before.evidence.takenAt) / 1000;
  const amount = seconds > 0 ? getIncrease(before.value, now.value) : null;
  return amount === null || amount < 0 ? null : amount / seconds;
}

export function computeDiskReadDelta(before: ProcessResourceUsage, now: ProcessResourceUsage): number | null {
  if (before.pid !== now.pid || before.diskReadBytes === null || now.diskReadBytes === null) return null;
  return now.diskReadBytes - before.diskReadBytes;
}
