// Decides how a server's process ended, from its log and its service manager.
import { isServiceManagerLine, isStopRequest, type PlainLogLine } from "../../../../contract/logic/log-entries";
import type { ExitKind } from "../../../../contract/model/health";
import type { ProcessExit } from "../../../../contract/model/logs";
import type { UnitExit } from "../../../engines/shared/process/read-exit";
import type { ServerExit } from "./record";

export interface ExitEvidence {
  /** The end of the server's log together with that of its unit's journal. */
  readonly lines: readonly PlainLogLine[];
  /** The unit's journal alone. */
  readonly unitLines: readonly PlainLogLine[];
  /** The engine's `crashes`. */
  readonly crashPattern: RegExp | undefined;
  /** True if the engine logs every request to stop. */
  readonly logsStopRequests: boolean;
  readonly processExit: ProcessExit | undefined;
  /** Null unless a systemd unit runs the server. */
  readonly unit: UnitExit | null;
  readonly hasHostRebooted: boolean;
}

/** The clocks of a log and of a poll agree only this closely. */
const clockSlackMs = 1_500;
/** A server that takes longer than this to shut down is not being restarted. */
const maxShutdownMs = 10 * 60_000;

// systemd[1]: redis-server.service: Main process exited, code=killed, status=9/KILL
// systemd[1]: redis-server.service: A process of this unit has been killed by the OOM killer.
const cleanExitPattern =
  /[Mm]ain process exited, code=\w+,? status=(?:0|2\/INT|15\/TERM|130|143)\b|Deactivated successfully|: Succeeded\./;
const failedExitPattern = /[Mm]ain process exited, code=|Failed with result '(?:signal|core-dump|oom-kill|watchdog)'/;
// systemd[1]: mariadb.service: Sent signal SIGKILL to main process 104 (mariadbd) on client request.
// After `systemctl kill`, a request to stop may be logged before the exit is.
const requestedKillPattern = /Sent signal SIGKILL to main process /;
const outOfMemoryPattern = /killed by the OOM killer|result 'oom-kill'/;
const killPattern = /status=(?:9\/KILL|137)\b|by signal 9\b/;

export function judgeExit(exit: ServerExit, evidence: ExitEvidence): ExitKind {
  const lines = selectLinesOfExit(exit, evidence.lines);
  const kind =
    judgeByLog(exit, lines, evidence) ??
    judgeByManager(exit, evidence) ??
    judgeByStart(exit, lines, evidence) ??
    judgeByBoot(exit, evidence);
  if (kind === undefined) return "unknown";
  return kind === "crashed" && evidence.hasHostRebooted ? "host-crashed" : kind;
}

function isStartLine(line: PlainLogLine): boolean {
  return line.mark === "start" || (isServiceManagerLine(line) && /(?:^|: )Start(?:ing|ed) /.test(line.text));
}

/** Leaves out what was logged before the process started, because its predecessor's shutdown is there. */
function selectLinesOfExit(exit: ServerExit, all: readonly PlainLogLine[]): readonly PlainLogLine[] {
  const { sign, startedAtMs, runningAtMs, noticedAtMs } = exit;
  const lines = all.filter(({ at }) => at !== null).toSorted((one, other) => (one.at ?? 0) - (other.at ?? 0));
  if (runningAtMs === null)
    return lines.slice(lines.findLastIndex((one) => isStartLine(one) && (one.at ?? 0) <= noticedAtMs) + 1);
  if (sign === "reset") return lines.filter(({ at }) => (at ?? 0) >= runningAtMs - clockSlackMs);

  const ownStartByMs = Math.max(runningAtMs - clockSlackMs, Math.min(runningAtMs, (startedAtMs ?? 0) + clockSlackMs));
  const isOwnStart = (one: PlainLogLine): boolean =>
    (isStartLine(one) || one.mark === "ready") && (one.at ?? 0) <= ownStartByMs;
  return lines.slice(lines.findLastIndex(isOwnStart) + 1).filter(({ at }) => (at ?? 0) >= runningAtMs - maxShutdownMs);
}

/** The first line that shows either decides: a slow shutdown may end in a kill, and a crash in a restart by hand. */
function judgeByLog(
  { sign }: ServerExit,
  lines: readonly PlainLogLine[],
  evidence: ExitEvidence,
): ExitKind | undefined {
  const showsShutdown = (line: PlainLogLine): boolean =>
    isStopRequest(line) || (isServiceManagerLine(line) && cleanExitPattern.test(line.text));
  const showsCrash = (line: PlainLogLine): boolean =>
    isServiceManagerLine(line) ? failedExitPattern.test(line.text) : evidence.crashPattern?.test(line.text) === true;
  const showsKill = (line: PlainLogLine): boolean => isServiceManagerLine(line) && requestedKillPattern.test(line.text);
  const first = lines.find((line) => showsShutdown(line) || showsCrash(line) || showsKill(line));
  if (first === undefined) return undefined;
  if (showsShutdown(first)) return "orderly";
  if (showsKill(first)) return "killed";
  if (lines.some(({ text }) => outOfMemoryPattern.test(text)) || evidence.processExit === "out-of-memory")
    return "out-of-memory";
  return killPattern.test(first.text) || (sign === "stopped" && evidence.processExit === "killed")
    ? "killed"
    : "crashed";
}

function judgeByManager(
  { sign }: ServerExit,
  { processExit, unit, hasHostRebooted }: ExitEvidence,
): ExitKind | undefined {
  if (sign === "reset") return undefined;
  if (processExit === "out-of-memory" || processExit === "killed") return processExit;
  if (unit?.reason === "crashed" || unit?.reason === "kept-down" || unit?.wasRestartedAfterExit === true)
    return "crashed";
  // After a boot, a unit says nothing of the run before it.
  return processExit === "timed-out" || (unit?.reason === "asked" && !hasHostRebooted) ? "orderly" : undefined;
}

/** A start that no request to stop precedes follows a crash. The new run's lines show that this log would have had it. */
function judgeByStart(
  { sign }: ServerExit,
  lines: readonly PlainLogLine[],
  evidence: ExitEvidence,
): ExitKind | undefined {
  if (sign === "reset" || !evidence.logsStopRequests) return undefined;
  const startAt = lines.findIndex(({ mark }) => mark === "start");
  const isInLog = startAt >= 0 && lines.slice(startAt).some(({ mark }) => mark === "ready");
  const firstOwnLine = evidence.lines.find((line) => !isServiceManagerLine(line));
  // A log that begins with the start has been rotated, or was lost in a reboot.
  const reachesBack = (firstOwnLine?.at ?? Infinity) < (lines[startAt]?.at ?? 0) - clockSlackMs;
  return isInLog && reachesBack ? "crashed" : undefined;
}

/**
 * A host that shuts down stops its units, and systemd logs that. So a unit that starts after a boot without having stopped
 * shows a power cut. The server's own log is not needed, since each start may open a new file.
 */
function judgeByBoot(
  { startedAtMs, runningAtMs }: ServerExit,
  { unitLines, hasHostRebooted }: ExitEvidence,
): ExitKind | undefined {
  if (!hasHostRebooted || startedAtMs === null || runningAtMs === null) return undefined;
  // Without such a line, the journal was lost in the boot or read only in part, or the process was started by hand.
  const showsThisRun = unitLines.some(({ at }) => at !== null && at >= startedAtMs - clockSlackMs && at <= runningAtMs);
  const next = unitLines.find((one) => isServiceManagerLine(one) && (one.at ?? 0) > runningAtMs);
  return showsThisRun && next !== undefined && isStartLine(next) ? "crashed" : undefined;
}
