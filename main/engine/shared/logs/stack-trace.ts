import { redact } from "../../../../contract/logic/redact";

const maxCauseLength = 300;
const maxScannedLength = 2_000;

/** How jobs print a whole record. The first group is kept. */
const recordPatterns: readonly RegExp[] = [
  // Flink: Failed to write +I[7, ann]
  /(^|[\s:='"])(?:[+-][IUD]|Row|\w*RowData)[[({].*/,
  // JSON, Avro or a toString: {"id":7}, Order{id=7}, Order(id=7)
  /()\{\s*\\?["']?\w+\\?["']?\s*[:=].*/,
  /(\b[A-Z]\w*)\(\w+=.*/,
  // Invalid record: 7,ann
  /(\b(?:record|row|input|value|payload|element|tuple)s?\s?[:=] ?).+/i,
];
/** An error of these kinds quotes the data that it rejects, as in `Text '31/02' could not be parsed`. */
const dataErrorPattern =
  /pars(?:e|ing)|serializ|malformed|convert|\bcast\b|decod|token|duplicate|constraint|\bvalue\b/i;

/** Removes the data from a line of a job's exception. A job chooses its own words, so this knows only the usual forms. */
export function removeRecordValues(line: string): string {
  const text = recordPatterns.reduce(
    (rest, pattern) => rest.replace(pattern, "$1[removed]"),
    redact(line.slice(0, maxScannedLength)),
  );
  const isAboutData = dataErrorPattern.test(text) && !text.includes("Configuration");
  return isAboutData ? text.replace(/(?<!\w)(["'`]).*(?:\1|$)/, "[removed]") : text;
}

/** Returns the line that names the root cause, without secrets and records. */
export function summarizeStackTrace(trace: string): string {
  const causeAt = trace.lastIndexOf("\nCaused by: ");
  const cause = trace.slice(causeAt < 0 ? 0 : causeAt + "\nCaused by: ".length);
  const [line = ""] = cause.split("\n", 1);
  // YARN puts the reason for a container's end on a later line.
  const exitCode = /\n(Exit code: -?\d+)/.exec(cause)?.slice(1) ?? [];
  return [removeRecordValues(line).slice(0, maxCauseLength), ...exitCode].join(" ");
}
