// Groups the entries of a log into patterns, and says which of them are errors of the server.
import type { LogPatternKind, LogSeverity } from "../model/logs";
import { getLineBody, listExceptionChain, splitIntoEntries, type LogEntry, type PlainLogLine } from "./log-entries";
import { isClientErrorLine, isMonitoringTrace } from "./log-errors";
import { parseLogHead, type LogHead } from "./log-head";
import { digestTemplate, toLogTemplate } from "./log-template";
import { translateLabel } from "./postgresql-labels";

/** The entries that have the same level, template and innermost exception. */
export interface EntryGroup<L> {
  readonly id: string;
  readonly template: string;
  /** The template without the exception's message, which a job or a client may have worded. */
  readonly summary: string;
  readonly severity: LogSeverity | null;
  readonly kind: LogPatternKind;
  /** True if each entry is a request that failed through the server's fault. */
  readonly failsRequests: boolean;
  /** True if the entries were logged for PostgreSQL's sessions, whose errors are counted among the failed requests. */
  readonly isOfSession: boolean;
  readonly explanation: PlainLogLine["explanation"];
  /** Oldest first. */
  readonly entries: readonly [LogEntry<L>, ...LogEntry<L>[]];
}

type Description = Omit<EntryGroup<never>, "id" | "entries">;

const maxParsedLength = 2_000;
/** An exception's first words say what failed, and the rest mostly to what. */
const maxExceptionWords = 8;
/** Start scripts and libraries add a few lines without a level to any log. */
const minUnderstoodShare = 0.5;

/** PostgreSQL gives each further part of an entry a line with its own time. */
const detailPattern = /^(?:(?!: {2}).){0,300}\b(?:DETAIL|HINT|QUERY|CONTEXT|STATEMENT|LOCATION): {2}/;
/** Only a client's session has an account in its prefix or a statement. RAISE is the application's own word. */
const sessionPattern = /^(?:(?!: {2}).){0,300}(?:\S@\S{1,80} [A-Z]+: {2}|STATEMENT: {2}|CONTEXT: {2}.{0,300} RAISE\b)/;
/** A warning is an error if it reports a failure, and not only advice or a slow operation. */
const failurePattern =
  /\b(?:errors?|fail(?:s|ed|ure|ing)?|fatal|critical|cannot|can ?not|can't|could ?n[o']t|unable|denied|refus(?:ed|ing)|reject(?:ed|ing)|corrupt\w*|timed out|invalid|too many|out of|not enough|mismatch|unexpected|abort(?:ed|ing)|dropp(?:ed|ing)|lost|missing|stuck|killed|overflow|unavailable|unreachable|no such|does not exist|not (?:found|available|responding|allowed))\b|Exception\b/i;
/** Spanish and Japanese keep the English levels, but no English message has such letters outside its quoted names. */
const foreignLetterPattern = /[^\P{L}a-zA-Z]/u;

/** Returns the groups in the order of their first entries. */
export function groupLogEntries<L extends PlainLogLine>(log: readonly L[]): readonly EntryGroup<L>[] {
  const groups = new Map<string, EntryGroup<L> & { entries: [LogEntry<L>, ...LogEntry<L>[]] }>();
  for (const entry of listWholeEntries(log)) {
    const description = describeEntry(entry);
    const key = [description.severity, description.kind, description.explanation?.code, description.template].join(" ");
    const group = groups.get(key);
    if (group === undefined) groups.set(key, { ...description, id: digestTemplate(key), entries: [entry] });
    else group.entries.push(entry);
  }
  return [...groups.values()];
}

/** Returns a group's last entry. */
export function getLastEntry<L>({ entries }: EntryGroup<L>): LogEntry<L> {
  return entries.at(-1) ?? entries[0];
}

/** Joins PostgreSQL's details to their entry, and leaves out the rest of an entry whose start was not read. */
export function listWholeEntries<L extends PlainLogLine>(log: readonly L[]): readonly LogEntry<L>[] {
  const entries: [L, ...L[]][] = [];
  for (const entry of splitIntoEntries(log.filter(({ text }) => text !== "")).flatMap(splitUnknownFormat)) {
    const body = getLineBody(entry[0]);
    if (/^\s|^Caused by: /.test(body) || (body.includes(":  ") && detailPattern.test(body)))
      entries.at(-1)?.push(...entry);
    else entries.push([...entry]);
  }
  return entries;
}

/**
 * Without a level, nothing shows where an entry ends, so each line that is not indented begins one. A known fatal error stays
 * whole, because MySQL's report of a crash goes on with paragraphs about possible corruption.
 */
function splitUnknownFormat<L extends PlainLogLine>(entry: LogEntry<L>): readonly LogEntry<L>[] {
  const [head] = entry;
  const isWhole = entry.length === 1 || head.explanation?.level === "critical" || readHead(head).severity !== null;
  return isWhole ? [entry] : entry.map((line) => [line]);
}

function readHead(line: PlainLogLine): LogHead {
  const { severity, message } = parseLogHead(getLineBody(line).slice(0, maxParsedLength));
  return { severity: severity ?? line.severity ?? null, message };
}

function describeEntry(entry: LogEntry<PlainLogLine>): Description {
  const head = readHead(entry[0]);
  // A statement can contain any words, including those of a known error.
  const own = entry.slice(0, findDetailIndex(entry));
  const explanation = (own.find(isGrave) ?? entry[0]).explanation;
  const isSession = isOfSession(entry);
  const kind = classifyEntry(own, head, isSession);
  const isFailedSession = isSession && isErrorLevel(head);
  const summary = toLogTemplate(head.message);
  const exception = describeException(own);
  return {
    template: exception === null ? summary : `${summary} (${exception})`,
    summary: exception === null ? summary : `${summary} (${exception.replace(/[:;].*/, "")})`,
    severity: head.severity,
    kind,
    failsRequests: kind === "error" && (explanation?.failsRequests === true || isFailedSession),
    isOfSession: isSession,
    explanation,
  };
}

function isOfSession(entry: LogEntry<PlainLogLine>): boolean {
  return entry.some((line) => line.text.includes(":  ") && sessionPattern.test(getLineBody(line)));
}

function findDetailIndex(entry: LogEntry<PlainLogLine>): number {
  // PostgreSQL continues a message or statement on lines that begin with a tab.
  return entry[0].text.includes(":  ") && listExceptionChain(entry).length === 0 ? 1 : entry.length;
}

function describeException([head, ...rest]: readonly PlainLogLine[]): string | null {
  const innermost = head && listExceptionChain([head, ...rest]).at(-1);
  if (innermost === undefined || innermost === head) return null;
  const message = getLineBody(innermost).slice(0, maxParsedLength);
  return toLogTemplate(message.replace(/^Caused by: /, ""))
    .split(" ", maxExceptionWords)
    .join(" ");
}

function isGrave({ explanation }: PlainLogLine): boolean {
  return explanation?.level === "degraded" || explanation?.level === "critical";
}

/**
 * A known grave error stays one, whoever provoked it. That does not hold for a line that the engine calls a client's fault
 * too, or for an error that would have ended the server: in a client's entry, that is the quoted output of a job.
 */
function outweighsClientFault({ explanation, fault }: PlainLogLine): boolean {
  return explanation?.failsRequests === true || (explanation?.level === "degraded" && fault !== "client");
}

function isErrorLevel({ severity }: LogHead): boolean {
  return severity === "error" || severity === "fatal";
}

/** What an engine declares about a line comes first, then the line's own level. */
function classifyEntry(lines: readonly PlainLogLine[], head: LogHead, isSession: boolean): LogPatternKind {
  if (isMonitoringTrace(lines)) return "monitoring";
  const isFailure = reportsFailure(lines, head);
  if (lines.some(({ fault }) => fault === "client")) {
    // Kafka logs a refused login at INFO.
    if (!isFailure && lines[0]?.explanation?.level !== "watch") return "other";
    return lines.some(outweighsClientFault) ? "error" : "client-error";
  }
  // A logged statement is no error of its session, whatever it says.
  if (isSession && !isErrorLevel(head)) return "other";
  if (lines.some(isGrave)) return "error";
  if (!isFailure || lines[0]?.explanation != null) return "other";
  if (lines[0]?.fault === "server") return "error";
  return isSession || lines.slice(0, 2).some(isClientErrorLine) ? "client-error" : "error";
}

function reportsFailure(lines: readonly PlainLogLine[], head: LogHead): boolean {
  if (head.severity === "info") return false;
  return isErrorLevel(head) || failurePattern.test(head.message) || describeException(lines) !== null;
}

/**
 * Says why the absence of a known error proves nothing about a log: most of its entries have no level that Evenkeel knows
 * (`format`), or their messages are translated (`language`). Returns null for a log that is understood.
 */
export function findLogObscurity(log: readonly PlainLogLine[]): "format" | "language" | null {
  const entries = listWholeEntries(log);
  const known = entries.filter(([line]) => readHead(line).severity !== null);
  if (known.length < entries.length * minUnderstoodShare) return "format";
  const labelled = known.filter(([line]) => /[A-Z]: {2}/.test(getLineBody(line)));
  return labelled.slice(-20).some(isTranslated) ? "language" : null;
}

/** `lc_messages` translates the labels and the server's own messages. A session's message may be an application's words. */
function isTranslated(entry: LogEntry<PlainLogLine>): boolean {
  if (entry.some(({ text }) => translateLabel(text) !== text)) return true;
  return !isOfSession(entry) && foreignLetterPattern.test(toLogTemplate(readHead(entry[0]).message));
}

/** Lists the last entries from `firstLine` on whose patterns the log does not have before that line. */
export function listUnprecedentedEntries<L extends PlainLogLine>(
  log: readonly L[],
  firstLine: L,
): readonly LogEntry<L>[] {
  const positions = new Map(log.map((line, position) => [line, position]));
  const findPosition = ([head]: LogEntry<L>): number => positions.get(head) ?? 0;
  return groupLogEntries(log)
    .filter(
      ({ kind, entries }) =>
        (kind === "error" || kind === "other") && findPosition(entries[0]) >= findPosition([firstLine]),
    )
    .map(getLastEntry)
    .toSorted((one, other) => findPosition(one) - findPosition(other));
}
