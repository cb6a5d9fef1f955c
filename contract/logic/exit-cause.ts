import { getFindingKind } from "./finding-kinds";
import type { Finding } from "../model/health";
import type { LogLine } from "../model/logs";

/** Lines that are this much older than the end of the log belong to an earlier event, not to the exit. */
const exitWindowMs = 2 * 60_000;
const maxLines = 3;

/** The number of log lines to read, which is enough for the Java stack traces that follow an error. */
export const exitLogLineCount = 1_000;
/** The number of exited servers whose logs are offered beside the findings. */
export const maxExitCauses = 3;

/** Lists the members that have exited, cannot start or keep restarting, according to these findings. */
export function listExitedMembers(findings: readonly Finding[]): readonly string[] {
  const names = findings.flatMap(({ level, subject, ...finding }) =>
    level !== "unknown" && subject.kind === "member" && ["stopped", "start-failure"].includes(getFindingKind(finding))
      ? [subject.member]
      : [],
  );
  return [...new Set(names)];
}

/**
 * Selects the lines at the end of one server's log that say why it exited: the last line of each critical kind that
 * Evenkeel can explain, or else the last errors. The result is empty if the server logged no error, as after SIGKILL.
 */
export function selectExitCauseLines(log: readonly LogLine[]): readonly LogLine[] {
  const endMs = log.at(-1)?.at ?? null;
  const recent = log.filter(({ at }) => endMs === null || (at !== null && endMs - at <= exitWindowMs));
  const explained = recent.filter(({ explanation }) => explanation?.level === "critical");
  // A Java server ends with a general line, so the root cause in its stack trace takes precedence.
  const rootCauses = explained.filter(({ text }) => text.includes("Caused by: "));
  const lastOfKind = new Map([...explained, ...rootCauses].map((line) => [line.explanation?.code, line]));
  // Servers also log errors that they survive, such as a lost client.
  const suspects = dropHandledExceptions(recent).filter(
    ({ explanation }) => explanation?.level !== "ok" && explanation?.level !== "watch",
  );
  const causes =
    explained.length > 0
      ? explained.filter((line) => lastOfKind.get(line.explanation?.code) === line)
      : suspects.filter(({ text }) =>
          /\b(?:FATAL|PANIC|ERROR)\b|^Caused by: |^panic: |"level":"(?:fatal|panic)"| C \| /.test(text),
        );
  return causes.slice(-maxLines);
}

/** Leaves out the stack traces that a Java server logged as information or as a warning, because it survived those. */
function dropHandledExceptions(log: readonly LogLine[]): readonly LogLine[] {
  let isHandled = false;
  return log.filter(({ text }) => {
    const level = /^\[?\d{4}-\d\d-\d\d[ T][\d:,.]+\]? +([A-Z]+) /.exec(text)?.[1];
    if (level !== undefined) isHandled = level === "INFO" || level === "WARN";
    if (text.startsWith("Exception in thread ")) isHandled = false;
    return !isHandled || !text.startsWith("Caused by: ");
  });
}
