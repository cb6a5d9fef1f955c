import { createMessage } from "../../../../contract/i18n/message";
import { ValueUnavailableError, ParseError, type Probe, type Reading } from "../../../remote/probe/probe";
import { visitTableScript } from "../../../remote/ssh/visit-table";
import { buildLivenessScript, type ProcessMatcher } from "./process-liveness";

/** The CPU usage and connections of an unresponsive member's processes, as counted by its host. */
export interface ProcessActivityStats {
  readonly pid: number;
  /**
   * The total CPU time in microseconds, including children and threads. It stays constant only if all of them are idle
   * or frozen.
   */
  readonly ranMicroseconds: number;
  /** The number of clients connected to the member's port. */
  readonly clientCount: number;
}

/**
 * Defines the shell function `activity PID PORT`, which prints the CPU time of a process tree and its number of client
 * connections, using only builtins. CPU time is the first field of `schedstat`, in nanoseconds; it is 0 if the kernel
 * does not collect it. The exit status of reading `children` is ignored, because that file has no trailing newline.
 */
const activityFunction = `${visitTableScript}
activity() { pid=$1 port=$2 runs=0 next=$1
 while [ "$next" ]; do found=
  for q in $next; do for t in "/proc/$q/task/"*; do
   ran=; read -r ran _ <"$t/schedstat"; [ "$ran" ] && runs=$((runs+ran/1000)) || { [ -e "$t" ] && runs=none; }
   own=; read -r own <"$t/children"; found="$found $own"; [ -e "$t/children" ] || [ ! -e "$t" ] || runs=none
   [ "$runs" = none ] && { echo hidden; return; }
  done; done; set -- $found; next=$*
 done
 [ "$runs" = 0 ] && { echo hidden; return; }
 ek_client() { case $2:$4 in *:$port:01) clients=$((clients+1)) ;; esac; }
 clients=0; for table in "/proc/$pid/net/tcp" "/proc/$pid/net/tcp6"; do ek_table "$table" ek_client; done
 echo "activity $pid $runs $clients"; }`;

/**
 * Builds a script that prints the CPU time and client count of one process. `pid` is a shell expression for its PID.
 */
export function buildCpuAndConnectionsScript(pid: string, port: number): string {
  return `{ ${activityFunction}\nactivity ${pid} ${port.toString(16).toUpperCase().padStart(4, "0")}; } 2>/dev/null`;
}

/**
 * Parses a line such as `activity 214 90311 12`. The output is `hidden` if the kernel has no statistics or the login
 * user cannot read them.
 */
export function parseActivity(text: string): ProcessActivityStats {
  const line = text.trim();
  if (line === "" || line === "hidden") throw new ValueUnavailableError(createMessage("probe/processes-hidden"));
  const found = /^activity (\d+) (\d+) (\d+)$/.exec(line);
  if (found === null) throw new ParseError("the process activity", text);
  return { pid: Number(found[1]), ranMicroseconds: Number(found[2]), clientCount: Number(found[3]) };
}

/**
 * Creates the probe that reads the CPU time and client count of an unresponsive member, to determine whether it is
 * hung.
 */
export function createActivityProbe(matcher: ProcessMatcher, port: number): Probe<ProcessActivityStats> {
  const script = buildProcessActivityScript("process", buildLivenessScript(matcher), port);
  return { ask: { kind: "read", script }, parse: parseActivity, asked: "when-silent" };
}

/**
 * Builds a shell script that prints a process's CPU time and client count. `script` is the shell code that finds the
 * process; it must print a line with the keyword `word` followed by the PID.
 */
export function buildProcessActivityScript(word: string, script: string, port: number): string {
  return `found=; while read -r word number _; do [ "$word" = ${word} ] && found=$number; done <<END
$(${script})
END
[ -z "$found" ] || ${buildCpuAndConnectionsScript('"$found"', port)}`;
}

/** CPU time readings further apart than this are not used to decide whether a process is hung. */
const maxPollGapMs = 120_000;

/** The result of comparing two activity readings of an unresponsive member. */
export type ProcessProgressBetweenPolls =
  | { readonly kind: "still" }
  | { readonly kind: "working"; readonly clientCount: number }
  /**
   * It cannot be determined whether the process is hung, because there is only one usable CPU time sample or the host
   * provides no statistics.
   */
  | { readonly kind: "unproven" };

export function detectProcessProgress(
  before: Reading<ProcessActivityStats> | undefined,
  now: Reading<ProcessActivityStats>,
): ProcessProgressBetweenPolls {
  if (before?.kind !== "value" || now.kind !== "value") return { kind: "unproven" };
  const gapMs = now.evidence.takenAt - before.evidence.takenAt;
  if (before.value.pid !== now.value.pid || gapMs <= 0 || gapMs > maxPollGapMs) return { kind: "unproven" };
  return before.value.ranMicroseconds === now.value.ranMicroseconds
    ? { kind: "still" }
    : { kind: "working", clientCount: now.value.clientCount };
}
