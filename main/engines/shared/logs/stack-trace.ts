import { reduceLogLine } from "../../../../contract/logic/client-text";
import { redact } from "../../../../contract/logic/redact";

const maxCauseLength = 300;
const maxScannedLength = 2_000;

/** A job chooses its own words, so only the pattern of its error is kept. */
export function reduceJobError(line: string): string {
  return reduceLogLine(redact(line.slice(0, maxScannedLength)));
}

/** Returns the line that names the root cause, without secrets and records. */
export function summarizeStackTrace(trace: string): string {
  const causeAt = trace.lastIndexOf("\nCaused by: ");
  const cause = trace.slice(causeAt < 0 ? 0 : causeAt + "\nCaused by: ".length);
  const [line = ""] = cause.split("\n", 1);
  // YARN puts the reason for a container's end on a later line.
  const exitCode = /\n(Exit code: -?\d+)/.exec(cause)?.slice(1) ?? [];
  return [reduceJobError(line).slice(0, maxCauseLength), ...exitCode].join(" ");
}
