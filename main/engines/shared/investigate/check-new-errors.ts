// Looks for an error that a server began to log when a finding began. Nearness in time makes it a likely cause, and no more.
import { getLineBody, listExceptionChain } from "../../../../contract/logic/log-entries";
import { parseLogHead } from "../../../../contract/logic/log-head";
import { findKnownPattern, isUsualAt, newLogErrorCode } from "../../../../contract/logic/log-memory";
import { getLastEntry, groupLogEntries, type EntryGroup } from "../../../../contract/logic/log-patterns";
import { hasFindingTrait } from "../../../../contract/logic/traits";
import type { Cause } from "../../../../contract/model/diagnosis";
import type { Finding } from "../../../../contract/model/health";
import type { LogMemory } from "../../../../contract/model/log-patterns";
import type { LogLine } from "../../../../contract/model/logs";
import type { Check, CheckResult, Inquiry, InvestigatedServer } from "../../api/investigation";
import { checkEach, createCause, selectSubject } from "./causes";
import { findSignedCause, getOnsetMs, quoteEntry, type LogSign } from "./check-logs";
import { explainSystemError } from "./system-errors";

type Group = EntryGroup<LogLine>;

/** A finding may open minutes after its cause, and a server may log the cause only at its next attempt. */
const maxLeadMs = 10 * 60_000;
const maxLagMs = 120_000;
/** Without a memory, the log itself must show this long a time without the error. */
const minCalmMs = 30_000;

/** `signs` give the causes of errors that are a finding themselves. */
export function checkNewLogErrors(signs: readonly LogSign[] = []): Check<unknown> {
  return (inquiry) =>
    checkEach(selectSubject(inquiry), async (server) => {
      // The check of an exit reads the last lines of a stopped server.
      if (server.isStopped) return {};
      // The errors around a split brain are those of the failover before it.
      if (hasFindingTrait(inquiry.finding, "split-brain")) return {};
      const { lines, problem, memory } = await inquiry.readLog(server);
      if (problem !== null) return { unread: [problem] };
      if (inquiry.finding.code === newLogErrorCode) return explainReportedError(inquiry, server, lines, signs);
      const errors = groupLogEntries(lines).filter(({ kind }) => kind === "error");
      const logStartMs = lines.find(({ at }) => at !== null)?.at ?? Infinity;
      const error = selectTelling(errors.filter((one) => isNewAt(one, inquiry.finding, memory, logStartMs)));
      return error === undefined ? {} : { causes: [describeNewError(server, error, lines)] };
    });
}

/** The finding gives the pattern, so this adds the line itself, and what the host or the engine knows about it. */
async function explainReportedError(
  inquiry: Inquiry<unknown>,
  server: InvestigatedServer,
  log: readonly LogLine[],
  signs: readonly LogSign[],
): Promise<CheckResult> {
  const { subject } = inquiry.finding;
  const error = groupLogEntries(log).find(({ id }) => "object" in subject && id === subject.object);
  if (error === undefined) return {};
  const entry = getLastEntry(error);
  const signed = findSignedCause([entry], signs, server, inquiry.finding.facts);
  // An error of the operating system in a client's entry may be that of the client's own job.
  const cause = signed ?? (error.kind === "error" ? await explainSystemError(inquiry, server, entry) : null);
  return cause === null ? { lastErrors: quoteEntry(log, entry) } : { causes: [cause] };
}

function isNewAt(error: Group, finding: Finding, memory: LogMemory | undefined, logStartMs: number): boolean {
  const startMs = getOnsetMs(finding);
  const firstMs = error.entries[0][0].at;
  const lastMs = getLastEntry(error)[0].at;
  if (firstMs === null || lastMs === null) return false;
  if (firstMs < startMs - maxLeadMs || firstMs > startMs + maxLagMs || lastMs < startMs - maxLagMs) return false;
  if (error.entries.length === 1 && error.explanation === null) return false;
  if (memory === undefined) return firstMs - logStartMs >= minCalmMs;
  return !isUsualAt(findKnownPattern(memory, error.id), error.failsRequests, firstMs);
}

/** A known error comes first, and then one with an exception. Of several, the earliest is the likeliest to cause the rest. */
function selectTelling(errors: readonly Group[]): Group | undefined {
  return (
    errors.find(({ explanation }) => explanation !== null) ??
    errors.find((one) => listExceptionChain(getLastEntry(one)).length > 0) ??
    errors[0]
  );
}

function describeNewError({ member }: InvestigatedServer, error: Group, log: readonly LogLine[]): Cause {
  const entry = getLastEntry(error);
  const said = listExceptionChain(entry).at(-1) ?? entry[0];
  const known = error.explanation?.code;
  const facts = { member, at: error.entries[0][0].at ?? 0, error: known ?? readMessage(said) };
  return createCause("logs/cause.new-error", facts, {
    certainty: "likely",
    repair: known === undefined ? null : { code: `${known}.remedy`, facts: {} },
    quotes: quoteEntry(log, entry).filter(({ text }) => known !== undefined || text !== said.text),
  });
}

function readMessage(line: LogLine): string {
  const body = getLineBody(line);
  return listExceptionChain([line]).length > 0 ? body.replace(/^Caused by: /, "") : parseLogHead(body).message;
}
