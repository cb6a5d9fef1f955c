import { sentence } from "../../../contract/i18n/message";
import { NotThere, ParseError, type Probe, type Reading } from "../../probe/probe";
import { ofEachProcess, type WantedProcess } from "../shared/process-liveness";

/** What a server takes of its host, by the kernel's count: Kafka itself tells such things by JMX alone. */
export interface Usage {
  readonly pid: number;
  /** Each segment and each connection is one. */
  readonly openFiles: number;
  readonly maxFiles: number;
  /** Since its start, what the page cache did not have; null where the kernel does not count. */
  readonly diskReadBytes: number | null;
}

const usageScript = `[ -r "$p/fd" ] || continue; set -- "$p/fd/"*; most= cold=
 while read -r _ what _ soft _; do [ "$what" = open ] && most=$soft; done <"$p/limits"
 [ -r "$p/io" ] && while read -r what count; do [ "$what" = read_bytes: ] && cold=$count; done <"$p/io"
 echo "usage \${p#/proc/} $# $most \${cold:--}"; set --; break`;

export function usageProbe(process: WantedProcess): Probe<Usage> {
  return {
    ask: { kind: "read", script: `${ofEachProcess(process, usageScript)}\n:` },
    parse: parseUsage,
    // A large broker has a hundred thousand files to count.
    everyMs: 60_000,
    asked: "in-cycles",
  };
}

/** `usage 214 187 524288 4096` */
function parseUsage(text: string): Usage {
  if (text.trim() === "") throw new NotThere(sentence("kafka/usage-closed"));
  const [, pid, openFiles, maxFiles, read] = /^usage (\d+) (\d+) (\d+) (\d+|-)$/.exec(text.trim()) ?? [];
  if (pid === undefined) throw new ParseError("what the process takes of its host", text);
  const diskReadBytes = read === "-" ? null : Number(read);
  return { pid: Number(pid), openFiles: Number(openFiles), maxFiles: Number(maxFiles), diskReadBytes };
}

/** Pure. How fast something grew between two readings; null where there are not two, or `grown` cannot compare them. */
export function perSecond<T>(
  before: Reading<T> | undefined,
  now: Reading<T>,
  grown: (before: T, now: T) => number | null,
): number | null {
  if (before?.kind !== "value" || now.kind !== "value") return null;
  const seconds = (now.evidence.takenAt - before.evidence.takenAt) / 1000;
  const amount = seconds > 0 ? grown(before.value, now.value) : null;
  return amount === null || amount < 0 ? null : amount / seconds;
}

export function readFromDisk(before: Usage, now: Usage): number | null {
  if (before.pid !== now.pid || before.diskReadBytes === null || now.diskReadBytes === null) return null;
  return now.diskReadBytes - before.diskReadBytes;
}
