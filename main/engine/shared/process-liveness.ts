import { sentence } from "../../../contract/i18n/message";
import { NotThere, ParseError, type Reading } from "../../probe/probe";
import { countOf } from "../../probe/parse/key-values";
import { quote } from "../../ssh/quote";
import { listCommandFragments, ownsProcessScript } from "./control/identity";
import { controlOf } from "./service-control";

/** Whether a member's process is running according to its host, regardless of whether the service responds. */
export type Liveness =
  | { readonly kind: "not-running" }
  | {
      readonly kind: "running";
      readonly pid: number;
      /** True if a signal has suspended the process. It keeps its ports open but does not respond. */
      readonly isStopped: boolean;
      /** The time since the process started; null if the host does not report it. */
      readonly ageMs: number | null;
    };

export interface WantedProcess {
  /** The process name, as in /proc/<pid>/comm. */
  readonly name: string;
  /** Strings that must all appear in the command line. */
  readonly words: readonly string[];
  /** The member's `control` setting, which distinguishes processes that have the same name. */
  readonly control: string;
}

/**
 * Uses only shell builtins. The command line is read as one word, because `read` drops the NUL bytes between arguments.
 */
export function livenessScript(wanted: WantedProcess): string {
  return `${ofEachProcess(wanted, 'line=; read -r line <"$p/stat" && echo "process $line"')}\n${uptimeScript}`;
}

/** Builds a script that runs `script` for each matching process, with its /proc directory in `$p`. */
export function ofEachProcess({ name, words, control }: WantedProcess, script: string): string {
  const kept = controlOf(control);
  const lines = [...words, ...listCommandFragments(kept)].map(
    (word) => `line=; read -r line <"$p/cmdline"; case $line in *${quote([word])}*) ;; *) continue;; esac`,
  );
  const owns = ownsProcessScript(kept, "$p");
  return `for p in /proc/[0-9]*; do
 name=; read -r name <"$p/comm" || continue; [ "$name" = ${quote([name])} ] || continue
${[...lines, ...(owns === null ? [] : [`${owns} || continue`])].map((line) => ` ${line}\n`).join("")} ${script}
done 2>/dev/null`;
}

/**
 * Prints the data needed to compute process ages, or `hidden` if the login user cannot see other accounts' processes.
 */
export const uptimeScript = `read -r line </proc/uptime; echo "uptime $line"
if [ -r /proc/1/stat ]; then read -r line </proc/1/stat; echo "first $line"; else echo hidden; fi`;

/**
 * ```
 * process 214 (etcd) S 1 214 214 0 -1 4194560 3471 0 9 0 12 6 0 0 20 0 9 0 81253 11194412 8102 …
 * uptime 812.90 1603.12
 * first 1 (systemd) S 0 1 1 0 -1 4194560 …
 * ```
 */
export function parseLiveness(text: string): Liveness {
  const lines = text.trim().split("\n");
  if (uptimeTicks(lines) === null) throw new ParseError("whether the process runs", text);
  const found = lines.map((line) => /^process (\d+) \(.*\) (\w) /.exec(line)).find((one) => one !== null);
  if (found == null) {
    if (lines.includes("hidden")) throw new NotThere(sentence("probe/processes-hidden"));
    return { kind: "not-running" };
  }
  return {
    kind: "running",
    pid: countOf("process id", found[1]),
    isStopped: found[2] === "T" || found[2] === "t",
    ageMs: processAgeMs(found.input, lines),
  };
}

/**
 * Computes a process's age from its stat line and the accompanying `uptime` and `first` lines; null if they are not
 * enough.
 */
export function processAgeMs(statLine: string, lines: readonly string[]): number | null {
  const uptime = uptimeTicks(lines);
  return uptime === null ? null : ageOf(uptime, startedTicks(statLine), firstTicks(lines));
}

function uptimeTicks(lines: readonly string[]): number | null {
  const found = lines.map((line) => /^uptime (\d+)\.(\d\d) /.exec(line)).find((one) => one !== null);
  return found == null ? null : Number(`${found[1] ?? ""}${found[2] ?? ""}`);
}

/** The 22nd field of a stat line: when the process started, in hundredths of a second since the boot. */
function startedTicks(line: string): number {
  return countOf("when the process started", /\) (.*)$/.exec(line)?.[1]?.split(" ")[19]);
}

function firstTicks(lines: readonly string[]): number | null {
  const line = lines.find((one) => one.startsWith("first "));
  return line === undefined ? null : startedTicks(line);
}

/**
 * A container may have its own uptime while start times still count from the machine's boot. The start time of PID 1
 * then gives the offset.
 */
function ageOf(uptimeTicks: number, started: number, first: number | null): number | null {
  if (uptimeTicks >= started) return (uptimeTicks - started) * 10;
  const age = first === null ? -1 : uptimeTicks - (started - first);
  return age < 0 ? null : age * 10;
}

const youngMs = 60_000;

type Process =
  | { readonly kind: "not-running" }
  | { readonly kind: "running"; readonly pid: number; readonly ageMs: number | null };

/** Returns true if two consecutive polls saw different, recently started processes, which indicates a crash loop. */
export function keepsRestarting(before: Reading<Process> | undefined, now: Reading<Process>): boolean {
  if (before?.kind !== "value" || now.kind !== "value") return false;
  const [one, other] = [before.value, now.value];
  if (one.kind !== "running" || other.kind !== "running" || one.pid === other.pid) return false;
  return one.ageMs !== null && other.ageMs !== null && one.ageMs < youngMs && other.ageMs < youngMs;
}
