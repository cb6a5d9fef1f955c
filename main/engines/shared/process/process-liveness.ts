import { createMessage, type Message } from "../../../../contract/i18n/message";
import { justStartedCode, ValueUnavailableError, ParseError, type Reading } from "../../../remote/probe/probe";
import { parseNonNegativeInt } from "../../../remote/probe/parse/key-values";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import { listProcessIdentifyingArguments, buildProcessInServiceTest } from "../control/identity";
import { parseServiceControl } from "../control/service-control";
import { buildReadCommandLineScript } from "../control/portable-shell";

/** Whether a member's process is running according to its host, regardless of whether the service responds. */
export type ProcessRunningState =
  | {
      readonly kind: "not-running";
      /** Set by the preflight check, which only pretends that the process was killed. */
      readonly isSimulated?: true;
    }
  | {
      readonly kind: "running";
      readonly pid: number;
      /** True if a signal has suspended the process. It keeps its ports open but does not respond. */
      readonly isStopped: boolean;
      /** The time since the process started; null if the host does not report it. */
      readonly ageMs: number | null;
      /** The time since the host booted. It is set only shortly after a boot. */
      readonly bootAgeMs?: number;
    };

export interface ProcessMatcher {
  /** The process name, as in /proc/<pid>/comm. */
  readonly name: string;
  /** Strings that must all appear in the command line. */
  readonly words: readonly string[];
  /** A command line that ends with this is a tool that has the server's main class. */
  readonly toolEnding?: string;
  /**
   * The member's `control` setting, which says how it is run, for example as a systemd unit or container. It is used to
   * tell apart processes that have the same name.
   */
  readonly control: string;
}

/**
 * Builds a script that finds a member's process and prints its /proc stat line and the host's uptime, using only shell
 * builtins.
 */
export function buildLivenessScript(matcher: ProcessMatcher): string {
  return `${buildForEachProcessScript(matcher, processStatScript)}\n${uptimeScript}`;
}

/** Prints the line that `parseLiveness` reads for the process in `$p`. */
export const processStatScript = 'line=; read -r line <"$p/stat" && echo "process $line"';

/** Builds a script that runs `script` for each matching process, with its /proc directory in `$p`. */
export function buildForEachProcessScript(
  { name, words, toolEnding, control }: ProcessMatcher,
  script: string,
): string {
  const serviceControl = parseServiceControl(control);
  const tests = [...words, ...listProcessIdentifyingArguments(serviceControl)].map(
    (word) => `case $line in *${quoteShellArgs([word])}*) ;; *) continue;; esac`,
  );
  if (toolEnding !== undefined) tests.push(`case $line in *${quoteShellArgs([toolEnding])}) continue;; esac`);
  const lines = tests.length === 0 ? [] : [buildReadCommandLineScript("$p"), ...tests];
  const owns = buildProcessInServiceTest(serviceControl, "$p");
  return `for p in /proc/[0-9]*; do
 name=; read -r name <"$p/comm" || continue; [ "$name" = ${quoteShellArgs([name])} ] || continue
${[...lines, ...(owns === null ? [] : [`${owns} || continue`])].map((line) => ` ${line}\n`).join("")} ${script}
done 2>/dev/null`;
}

/**
 * Prints the data needed to compute process ages, or `hidden` if the login user cannot see other accounts' processes.
 * The kernel's files have no size. One that has is a container's, from lxcfs 4.0.7 or later.
 */
export const uptimeScript = `read -r line </proc/uptime; echo "uptime $line"
if [ -s /proc/uptime ]; then echo lxcfs; fi
if [ -r /proc/1/stat ]; then read -r line </proc/1/stat; echo "first $line"; else echo hidden; fi`;

/**
 * Parses the output of `buildLivenessScript`, for example:
 * ```
 * process 214 (etcd) S 1 214 214 0 -1 4194560 3471 0 9 0 12 6 0 0 20 0 9 0 81253 11194412 8102 …
 * uptime 812.90 1603.12
 * first 1 (systemd) S 0 1 1 0 -1 4194560 …
 * ```
 */
export function parseLiveness(text: string): ProcessRunningState {
  const lines = text.trim().split("\n");
  if (parseUptimeTicks(lines) === null) throw new ParseError("whether the process runs", text);
  const found = lines.map((line) => /^process (\d+) \(.*\) (\w) /.exec(line)).find((one) => one !== null);
  if (found == null) {
    if (lines.includes("hidden")) throw new ValueUnavailableError(createMessage("probe/processes-hidden"));
    return { kind: "not-running" };
  }
  return {
    kind: "running",
    pid: parseNonNegativeInt("process id", found[1]),
    isStopped: found[2] === "T" || found[2] === "t",
    ageMs: getProcessAgeMs(found.input, lines),
    ...findRecentBoot(lines),
  };
}

const recentBootMs = 10 * 60_000;

/** A host that is a container may report the uptime of the machine, so the age of PID 1 is preferred. */
export function findRecentBoot(lines: readonly string[]): { readonly bootAgeMs?: number } {
  const uptimeTicks = parseUptimeTicks(lines);
  const initTicks = parseInitStartTicks(lines);
  if (uptimeTicks === null) return {};
  const bootAgeMs = initTicks === null ? uptimeTicks * 10 : computeAgeMs(initTicks, lines);
  return bootAgeMs !== null && bootAgeMs < recentBootMs ? { bootAgeMs } : {};
}

/**
 * Computes how long a process has been running, from its /proc stat line and the output of `uptimeScript`. Returns null
 * if that cannot be determined.
 */
export function getProcessAgeMs(statLine: string, lines: readonly string[]): number | null {
  return computeAgeMs(parseStartTicks(statLine), lines);
}

function parseUptimeTicks(lines: readonly string[]): number | null {
  const found = lines.map((line) => /^uptime (\d+)\.(\d\d) /.exec(line)).find((one) => one !== null);
  return found == null ? null : Number(`${found[1] ?? ""}${found[2] ?? ""}`);
}

/** The 22nd field of a stat line: when the process started, in hundredths of a second since the boot. */
function parseStartTicks(line: string): number {
  return parseNonNegativeInt("when the process started", /\) (.*)$/.exec(line)?.[1]?.split(" ")[19]);
}

function parseInitStartTicks(lines: readonly string[]): number | null {
  const line = lines.find((one) => one.startsWith("first "));
  return line === undefined ? null : parseStartTicks(line);
}

/**
 * Under lxcfs, the uptime counts from the start of the container's PID 1, while start times count from the machine's
 * boot. An older lxcfs shows only by a process that seems to start in the future.
 */
function computeAgeMs(startTicks: number, lines: readonly string[]): number | null {
  const uptimeTicks = parseUptimeTicks(lines);
  if (uptimeTicks === null) return null;
  const isContainerUptime = lines.includes("lxcfs") || uptimeTicks < startTicks;
  const offsetTicks = isContainerUptime ? parseInitStartTicks(lines) : 0;
  if (offsetTicks === null) return null;
  const ageTicks = uptimeTicks + offsetTicks - startTicks;
  return ageTicks < 0 ? null : ageTicks * 10;
}

const recentStartMs = 60_000;

type Process =
  | { readonly kind: "not-running" }
  | { readonly kind: "running"; readonly pid: number; readonly ageMs: number | null; readonly bootAgeMs?: number };

/** Returns true if the process has run for too long to be in a crash loop. */
export function isLongRunning(process: Reading<Process>): boolean {
  return process.kind === "value" && process.value.kind === "running" && (process.value.ageMs ?? 0) >= recentStartMs;
}

/** A server that is still not listening after this long is no longer waited for. */
const awaitedStartMs = 15_000;

/** Replaces the reason why a very young process does not respond. It may exit again, which only a later poll can show. */
export function explainJustStarted(member: string, process: Reading<Process>, reason: Message): Message {
  const ageMs = process.kind === "value" && process.value.kind === "running" ? process.value.ageMs : null;
  const isStarting = ageMs !== null && ageMs < awaitedStartMs && reason.code === "ssh/dial-refused";
  return isStarting ? createMessage(justStartedCode, { member }) : reason;
}

/** Returns true if two consecutive polls saw different, recently started processes, which indicates a crash loop. */
export function isCrashLooping(before: Reading<Process> | undefined, now: Reading<Process>): boolean {
  if (before?.kind !== "value" || now.kind !== "value") return false;
  const [one, other] = [before.value, now.value];
  if (one.kind !== "running" || other.kind !== "running" || one.pid === other.pid) return false;
  const elapsedMs = now.evidence.takenAt - before.evidence.takenAt;
  const hasRebooted = (other.bootAgeMs ?? Infinity) < elapsedMs;
  // Two processes that existed at once are one start. `mysqld --daemonize` exits only when its child is ready.
  const hasForked = (other.ageMs ?? 0) > elapsedMs;
  if (hasRebooted || hasForked) return false;
  return one.ageMs !== null && other.ageMs !== null && one.ageMs < recentStartMs && other.ageMs < recentStartMs;
}
