import { sentence } from "../../../contract/i18n/message";
import { NotThere, ParseError, type Probe, type Reading } from "../../probe/probe";
import { livenessScript, type WantedProcess } from "./process-liveness";

/** Whether the processes of a member that answers nobody still do anything, by their host's own count. */
export interface Activity {
  readonly pid: number;
  /** Microseconds on a processor since they started, children and threads included: it stands still only while all of them do. */
  readonly ranMicroseconds: number;
  /** Clients connected to its port. */
  readonly clientCount: number;
}

/**
 * Defines the shell function `activity PID PORT`, of builtins only. `schedstat` is one line, `run-time wait-time times-run` in nanoseconds: the
 * time and not the times, because a script that never ends may have a processor to itself and is then given it but once. All are 0 where the
 * kernel does not count. `children` has no newline at its end, which `read` takes for an error.
 */
const activityFunction = `activity() { pid=$1 port=$2 runs=0 next=$1
 while [ "$next" ]; do found=
  for q in $next; do for t in "/proc/$q/task/"*; do
   ran=; read -r ran _ <"$t/schedstat"; [ "$ran" ] && runs=$((runs+ran/1000)) || { [ -e "$t" ] && runs=none; }
   own=; read -r own <"$t/children"; found="$found $own"; [ -e "$t/children" ] || [ ! -e "$t" ] || runs=none
   [ "$runs" = none ] && { echo hidden; return; }
  done; done; set -- $found; next=$*
 done
 [ "$runs" = 0 ] && { echo hidden; return; }
 clients=0; for table in "/proc/$pid/net/tcp" "/proc/$pid/net/tcp6"; do [ -r "$table" ] && while read -r _ from _ state _; do
  case $from:$state in *:$port:01) clients=$((clients+1)) ;; esac; done <"$table"; done
 echo "activity $pid $runs $clients"; }`;

/** The script's line about one process; \`pid\` is a word of the shell that names it. */
export function activityScript(pid: string, port: number): string {
  return `{ ${activityFunction}\nactivity ${pid} ${port.toString(16).toUpperCase().padStart(4, "0")}; } 2>/dev/null`;
}

/**
 * ```
 * activity 214 90311 12
 * ```
 * `hidden` where the host does not count, or not for this login.
 */
export function parseActivity(text: string): Activity {
  const line = text.trim();
  if (line === "" || line === "hidden") throw new NotThere(sentence("probe/processes-hidden"));
  const found = /^activity (\d+) (\d+) (\d+)$/.exec(line);
  if (found === null) throw new ParseError("what the processes do", text);
  return { pid: Number(found[1]), ranMicroseconds: Number(found[2]), clientCount: Number(found[3]) };
}

/** The probe of a member whose process is found as its liveness is. */
export function activityProbe(wanted: WantedProcess, port: number): Probe<Activity> {
  const script = activityBehind("process", livenessScript(wanted), port);
  return { ask: { kind: "read", script }, parse: parseActivity, asked: "when-silent" };
}

/** The script on the process that another one names in its line `<word> <pid> …`. */
export function activityBehind(word: string, script: string, port: number): string {
  return `found=; while read -r word number _; do [ "$word" = ${word} ] && found=$number; done <<END
$(${script})
END
[ -z "$found" ] || ${activityScript('"$found"', port)}`;
}

/** Two looks further apart than this say nothing of what went on between them. */
const longestGapMs = 120_000;

/** What two looks at a silent member's processes show. */
export type Standstill =
  | { readonly kind: "still" }
  | { readonly kind: "working"; readonly clientCount: number }
  /** It was looked at once, or nothing was counted. */
  | { readonly kind: "unproven" };

export function standstill(before: Reading<Activity> | undefined, now: Reading<Activity>): Standstill {
  if (before?.kind !== "value" || now.kind !== "value") return { kind: "unproven" };
  const gapMs = now.evidence.takenAt - before.evidence.takenAt;
  if (before.value.pid !== now.value.pid || gapMs <= 0 || gapMs > longestGapMs) return { kind: "unproven" };
  return before.value.ranMicroseconds === now.value.ranMicroseconds
    ? { kind: "still" }
    : { kind: "working", clientCount: now.value.clientCount };
}
