// Looks in a server's log for the cause of a finding. A line counts because a sign declares it, never for being near in time.
import { createMessage, type MessageCode } from "../../../../contract/i18n/message";
import {
  findLastError,
  isMonitoringTrace,
  listCommandOutput,
  listRecentEntries,
  listTellingLines,
} from "../../../../contract/logic/log-errors";
import { wasUsualBefore } from "../../../../contract/logic/log-memory";
import {
  findLogObscurity,
  groupLogEntries,
  listUnprecedentedEntries,
  type EntryGroup,
} from "../../../../contract/logic/log-patterns";
import type { LogEntry } from "../../../../contract/logic/log-entries";
import type { Cause, Quote } from "../../../../contract/model/diagnosis";
import type { Finding } from "../../../../contract/model/health";
import type { LogLine } from "../../../../contract/model/logs";
import type { Check, CheckResult, Inquiry, InvestigatedServer } from "../../api/investigation";
import type { LogSource } from "../../api/logs";
import { checkEach, createCause, quoteLine, selectSubject, type Facts, type ServerSelector } from "./causes";
import { explainSystemError } from "./system-errors";

export interface LogSign {
  /** Must run in linear time. Its named groups become parameters, beside the finding's facts, `member` and `node`. */
  readonly pattern: RegExp;
  /** Must match some line of the same entry, such as the heading of a stack trace or one of its frames. */
  readonly within?: RegExp;
  /** The message of the cause. `<code>.remedy` is its repair. */
  readonly code: MessageCode;
  /** Adds commands or recoveries. Null rejects the line, for example because it is about another server. */
  readonly describe?: (facts: Facts, server: InvestigatedServer) => Partial<Cause> | null;
}

export interface LogCheck<S> {
  /** Whose logs to read. The default is the finding's subject. */
  readonly of?: ServerSelector<S>;
  /** The newest entry with a sign decides. Within an entry, the first sign in this list does. */
  readonly signs?: readonly LogSign[];
  /**
   * Matches the lines that report the failure itself. An error of the operating system in or just before the last such line
   * is the cause. Otherwise that line is quoted, in place of the server's last unusual error.
   */
  readonly failure?: RegExp;
  /** Matches a line that shows that the problem was over, such as a successful connection. Earlier lines do not count. */
  readonly endedBy?: RegExp;
  /** Set if the server reports the problem only once, so that all of its current run counts. */
  readonly isLoggedOnce?: true;
}

interface DescribedEntry {
  readonly entry: LogEntry<LogLine>;
  readonly group: EntryGroup<LogLine>;
}

/** A server repeats the report of a lasting problem more often than this. */
const lookBackMs = 10 * 60_000;
/** The output of a command that a server runs comes just before the server's own report. */
const detailWindowMs = 2_000;
const maxDetailEntries = 6;
const maxUnusualEntries = 3;

export function checkLogs<S>(check: LogCheck<S> = {}): Check<S> {
  const select = check.of ?? selectSubject;
  return (inquiry) => checkEach(select(inquiry), (server) => checkLog(inquiry, server, check));
}

/** Checks the log of one server, or another log on its host. */
export async function checkLog<S>(
  inquiry: Inquiry<S>,
  server: InvestigatedServer,
  check: LogCheck<S>,
  source?: LogSource,
): Promise<CheckResult> {
  const { lines, problem, memory } = await inquiry.readLog(server, source);
  if (problem !== null) return { unread: [problem] };
  const sinceMs = check.isLoggedOnce ? -Infinity : inquiry.finding.firstSeenAt - lookBackMs;
  const entries = listRecentEntries(lines, sinceMs, check.endedBy).filter((entry) => !isMonitoringTrace(entry));
  const signed = findSignedCause(entries, check.signs ?? [], server, inquiry.finding.facts);
  if (signed !== null) return { causes: [signed] };

  const failure = listLastFailure(entries, check.failure);
  const systemError = await explainSystemError(inquiry, server, failure.flat());
  if (systemError !== null) return { causes: [systemError] };

  const described = describeEntries(entries);
  const own = described.filter(({ group }) => group.kind !== "client-error");
  const unusual = own.filter(({ group }) => !wasUsualBefore(memory, group, getOnsetMs(inquiry.finding)));
  const reported = failure[0] ?? findLastError(unusual.map(({ entry }) => entry));
  if (reported !== undefined) {
    const whole = described.find(({ entry }) => entry[0] === reported[0])?.entry ?? reported;
    return { lastErrors: quoteEntry(lines, whole) };
  }
  const hasErrors = findLastError(own.map(({ entry }) => entry)) !== undefined;
  const ruledOut = createMessage(hasErrors ? "logs/only-usual-errors" : "investigate/log-has-no-error", {
    member: server.member,
  });
  return describeObscureLog(server, lines, entries[0]?.[0]) ?? { ruledOut: [ruledOut] };
}

/** Gives each entry its details and its pattern, in the order of the log. */
function describeEntries(entries: readonly LogEntry<LogLine>[]): readonly DescribedEntry[] {
  const lines = entries.flat();
  const described = groupLogEntries(lines).flatMap((group) => group.entries.map((entry) => ({ group, entry })));
  const byHead = new Map(described.map((one) => [one.entry[0], one]));
  return lines.flatMap((line) => byHead.get(line) ?? []);
}

export function getOnsetMs({ facts: { onsetAt }, firstSeenAt }: Finding): number {
  return typeof onsetAt === "number" ? onsetAt : firstSeenAt;
}

/** Quotes an entry with its details, and with the output of the command whose failure it reports. */
export function quoteEntry(log: readonly LogLine[], entry: LogEntry<LogLine>): readonly Quote[] {
  return [...listCommandOutput(log, entry[0]), ...listTellingLines(entry)].map(quoteLine);
}

/**
 * A log that was not understood rules nothing out. Its last lines from `firstLine` on are quoted, as far as they are of a kind
 * that it does not have earlier. Returns null for a log that was understood.
 */
export function describeObscureLog(
  { member }: InvestigatedServer,
  log: readonly LogLine[],
  firstLine: LogLine | undefined,
): CheckResult | null {
  const obscurity = findLogObscurity(log);
  if (obscurity === null) return null;
  const unusual = firstLine === undefined ? [] : listUnprecedentedEntries(log, firstLine);
  return {
    unread: [createMessage(`logs/not-understood.${obscurity}`, { member })],
    lastErrors: unusual.slice(-maxUnusualEntries).map(([head]) => quoteLine(head)),
  };
}

export function findSignedCause(
  entries: readonly LogEntry<LogLine>[],
  signs: readonly LogSign[],
  server: InvestigatedServer,
  findingFacts: Facts,
): Cause | null {
  for (const entry of entries.toReversed())
    for (const { pattern, within, code, describe } of signs) {
      const line = entry.find(({ text }) => pattern.test(text));
      if (line === undefined || (within !== undefined && !entry.some(({ text }) => within.test(text)))) continue;
      const groups = Object.entries(pattern.exec(line.text)?.groups ?? {}).filter(([, value]) => Boolean(value));
      const facts = { ...findingFacts, member: server.member, node: server.node, ...Object.fromEntries(groups) };
      const rest = describe === undefined ? {} : describe(facts, server);
      if (rest !== null) return createCause(code, facts, { quotes: [quoteLine(line)], ...rest });
    }
  return null;
}

/** Lists the last entry that reports the failure and those just before it, newest first. */
function listLastFailure(entries: readonly LogEntry<LogLine>[], failure?: RegExp): readonly LogEntry<LogLine>[] {
  const lastAt = entries.findLastIndex((entry) => entry.some(({ text }) => failure?.test(text) === true));
  const failedAtMs = entries[lastAt]?.[0].at ?? 0;
  // A command's output has no time of its own, and so counts as part of the entry before it, however old that is.
  return entries
    .slice(Math.max(0, lastAt - maxDetailEntries), lastAt + 1)
    .toReversed()
    .filter(
      (entry, back) => failedAtMs - (entry[0].at ?? failedAtMs) <= detailWindowMs || (back === 1 && entry.length > 1),
    );
}
