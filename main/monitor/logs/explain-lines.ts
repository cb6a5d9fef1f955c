import { reduceClientText } from "../../../contract/logic/client-text";
import { findLogMark } from "../../../contract/logic/log-entries";
import { filterLogLines } from "../../../contract/logic/log-filter";
import { translateLabel } from "../../../contract/logic/postgresql-labels";
import { redactPossibleSecrets } from "../../../contract/logic/redact";
import type { HostTimeZone, LogLine, LogSeverity } from "../../../contract/model/logs";
import type { EngineLogs, LogSource } from "../../engines/api/logs";
import type { SettingFields } from "../../engines/api/member";
import { parseLogTimestamp } from "./host-zone";

export interface LogOrigin {
  readonly member: string;
  readonly node: string;
  readonly kind: LogSource["kind"];
  /** How far the host's clock is ahead of this computer's. If null (unknown), timestamps are not corrected. */
  readonly clockOffsetMs: number | null;
  /** The host's time zone, used to convert local timestamps in log files. Not needed for the systemd journal. */
  readonly zone: HostTimeZone;
  /** The timestamp of the last line of the previous read. Leading lines that have no timestamp inherit it. */
  readonly lastAt?: number | null;
  /** Removes only secrets. */
  readonly isWhole?: boolean | undefined;
}

/** A stack trace and the lines of other threads may lie between two lines about one connection. */
const nearbyLineCount = 40;

/**
 * Parses log text into lines, oldest first, each with its timestamp and an explanation if it matches a known pattern. A
 * line without a timestamp, such as part of a stack trace, inherits that of the previous line. Every log enters
 * here, and this is where its secrets and row values are removed.
 */
export function parseLogLines(
  log: string,
  logs: Pick<
    EngineLogs<SettingFields>,
    "parseTime" | "marks" | "patterns" | "clientErrors" | "serverErrors" | "clientText"
  >,
  origin: LogOrigin,
): readonly LogLine[] {
  const lines = explainLines(log, logs, origin);
  const { clientText = logs.clientErrors ?? null } = logs;
  return origin.isWhole === true ? lines : reduceClientText(lines, clientText);
}

function explainLines(log: string, logs: Parameters<typeof parseLogLines>[1], origin: LogOrigin): readonly LogLine[] {
  let last: number | null = origin.lastAt ?? null;
  const all = log.split("\n").filter((line) => line !== "");
  const bodies = origin.kind === "journal" ? all.map(stripJournalPrefix) : all;
  const texts = origin.isWhole === true ? bodies.map(redactPossibleSecrets) : filterLogLines(bodies);
  return all.flatMap((line, at): readonly LogLine[] => {
    const text = texts[at];
    if (text == null) return [];
    const timestampMs =
      origin.kind === "journal" ? parseJournalTime(line) : parseLogTimestamp(logs.parseTime(line) ?? "", origin.zone);
    if (timestampMs !== null) last = timestampMs - (origin.clockOffsetMs ?? 0);
    const labelled = translateLabel(line);
    const found = logs.patterns.find(({ pattern }) => pattern.test(labelled));
    const severity = origin.kind === "journal" ? parseJournalSeverity(line) : undefined;
    const fault = findFault(labelled, logs);
    const mark = findLogMark(text, logs.marks, () =>
      all.slice(Math.max(0, at - nearbyLineCount), at + nearbyLineCount),
    );
    return [
      {
        member: origin.member,
        node: origin.node,
        at: last,
        text,
        explanation:
          found === undefined
            ? null
            : {
                code: found.code,
                level: found.level,
                ...((found.noticesLoss === true || found.noticesLoss?.test(line)) && { noticesLoss: true }),
                ...(found.keepsRunning && { keepsRunning: true }),
                ...(found.failsRequests && { failsRequests: true }),
              },
        ...(severity && { severity }),
        ...(fault && { fault }),
        ...(mark && { mark }),
      },
    ];
  });
}

function findFault(
  line: string,
  { clientErrors, serverErrors }: Pick<EngineLogs<SettingFields>, "clientErrors" | "serverErrors">,
): LogLine["fault"] {
  if (clientErrors?.test(line)) return "client";
  return serverErrors?.test(line) ? "server" : undefined;
}

/**
 * The output of a command that a server runs has no time, and belongs to the server's report after it. With that line's time,
 * no line of another log comes between them.
 */
export function dateCommandOutput(
  lines: readonly LogLine[],
  logs: Pick<EngineLogs<SettingFields>, "parseTime">,
): readonly LogLine[] {
  let nextAt: number | null = null;
  const date = (line: LogLine): LogLine => {
    if (logs.parseTime(line.text) === null)
      return line.text.startsWith("\t") ? line : { ...line, at: nextAt ?? line.at };
    nextAt = line.at;
    return line;
  };
  return lines.toReversed().map(date).toReversed();
}

/** Merges several logs by timestamp and returns the last `maxLines` lines. Lines from the same log keep their order. */
export function mergeLogLines(logs: readonly (readonly LogLine[])[], maxLines: number): readonly LogLine[] {
  const all = logs.flat();
  // Lines without a timestamp sort first. The sort is stable, so those lines keep their original order.
  return [...all].sort((one, other) => (one.at ?? 0) - (other.at ?? 0)).slice(-maxLines);
}

// Matches the prefix of a converted journal or container line: 1795517995.773 - etcd[98]: the message
const journalPrefixPattern = /^(\d{9,11})\.(\d{3})\d* \S+ /;

function parseJournalTime(line: string): number | null {
  const found = journalPrefixPattern.exec(line);
  return found === null ? null : Number(found[1]) * 1000 + Number(found[2]);
}

/** By syslog's priority, from 0 to 7. */
const journalSeverities: readonly LogSeverity[] = [
  "fatal",
  "fatal",
  "fatal",
  "error",
  "warning",
  "info",
  "info",
  "info",
];

function parseJournalSeverity(line: string): LogSeverity | undefined {
  return journalSeverities[Number(/^[\d.]+ <(\d)> /.exec(line)?.[1])];
}

function stripJournalPrefix(line: string): string {
  return line.replace(journalPrefixPattern, "");
}
