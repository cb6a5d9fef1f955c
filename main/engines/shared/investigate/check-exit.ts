// Says why a server's process ended. It is the default investigation of the kinds `stopped` and `start-failure`.
import { createMessage } from "../../../../contract/i18n/message";
import { explainExit } from "../../../../contract/logic/exit-cause";
import {
  isServiceManagerLine,
  isStopRequest,
  listSinceUnitStart,
  splitIntoRuns,
} from "../../../../contract/logic/log-entries";
import type { Cause } from "../../../../contract/model/diagnosis";
import type { LogLine } from "../../../../contract/model/logs";
import type { Check, CheckResult, Inquiry, InvestigatedServer } from "../../api/investigation";
import { checkEach, createCause, quoteLine, selectSubject, type ServerSelector } from "./causes";
import { describeObscureLog } from "./check-logs";
import { explainPathError, explainSystemError, hasSystemError } from "./system-errors";

/** The recoveries that cure an exit, by the code of its log pattern, such as a rebuild for damaged data. */
export type ExitCures = Readonly<Record<string, readonly string[]>>;

/** A server that still logs this long after a shutdown request did not follow it. */
const maxShutdownMs = 10 * 60_000;
const maxLastLines = 3;

export function checkExit<S>(cures: ExitCures = {}, select: ServerSelector<S> = selectSubject): Check<S> {
  return (inquiry) => checkEach(select(inquiry), (server) => explainServerExit(inquiry, server, cures));
}

async function explainServerExit(
  inquiry: Inquiry<unknown>,
  server: InvestigatedServer,
  cures: ExitCures,
): Promise<CheckResult> {
  const log = await inquiry.readLog(server);
  const { member, node } = server;
  const { lines, kill } = explainExit(log);
  const quotes = lines.map(quoteLine);
  if (kill !== null) {
    const repair = { code: `${kill.code}.remedy`, facts: { member, node } };
    return { causes: [{ message: { ...kill, facts: { member } }, repair, quotes, commands: [] }] };
  }
  if (log.problem !== null) return { unread: [log.problem] };

  for (const line of lines) {
    const obstacle = await explainPathError(inquiry, server, line);
    if (obstacle !== null) return { causes: [{ ...obstacle, quotes }] };
  }
  const causes = listExplainedCauses(lines, member, cures);
  if (causes.length > 0) {
    const unexplained = lines.filter((line) => hasSystemError(line) && line.explanation === null);
    const isKnown = lines.some((line) => hasSystemError(line) && line.explanation !== null);
    const first = isKnown ? null : await explainSystemError(inquiry, server, unexplained);
    return { causes: first === null ? causes : [first, ...causes.map((one) => omitQuotes(one, first))] };
  }
  // Hadoop and Spark log the signal that asks them to stop as an error.
  const wasAskedToStop = lines.some(isStopRequest);
  if (lines.length > 0 && !wasAskedToStop) return { lastErrors: quotes };

  const quiet = findRequestedShutdown(log.lines, server) ?? findReboot(log.lines, server);
  if (quiet !== null) return { causes: [quiet] };
  return describeObscureExit(server, log.lines) ?? describeSilentExit(inquiry, server, log.lines);
}

/** Only a service manager can prove a kill. A server that does not start may have failed before it opened its log. */
function describeSilentExit(
  { finding }: Inquiry<unknown>,
  { member, isStopped }: InvestigatedServer,
  log: readonly LogLine[],
): CheckResult {
  if (finding.kind === "stopped" && isStopped && splitIntoRuns(log).length > 0)
    return { causes: [createCause("investigate/looks-killed", { member }, { certainty: "likely", repair: null })] };
  return { ruledOut: [createMessage("investigate/exit-not-logged", { member })] };
}

/** Quotes the unusual lines of the last run, or else its very last ones, as after a start that failed as the one before did. */
function describeObscureExit(server: InvestigatedServer, log: readonly LogLine[]): CheckResult | null {
  const run = (splitIntoRuns(log).at(-1) ?? []).filter((line) => !isServiceManagerLine(line));
  const result = describeObscureLog(server, log, run[0]);
  if (result === null || result.lastErrors?.length !== 0) return result;
  return { ...result, lastErrors: run.slice(-maxLastLines).map(quoteLine) };
}

function omitQuotes(cause: Cause, quoting: Cause): Cause {
  return { ...cause, quotes: cause.quotes.filter(({ text }) => quoting.quotes.every((one) => one.text !== text)) };
}

/** An error of the operating system comes before what the server made of it, and so does an exception's own cause. */
function rankInChain(line: LogLine): number {
  if (hasSystemError(line)) return 0;
  return line.text.includes("Caused by: ") ? 1 : 2;
}

/** Gives one cause for each line that a log pattern explains, the first of the chain first. The other lines are quoted with the last. */
function listExplainedCauses(lines: readonly LogLine[], member: string, cures: ExitCures): readonly Cause[] {
  const explained = lines.filter(({ explanation }) => explanation !== null);
  const chain = explained.toSorted((one, other) => rankInChain(one) - rankInChain(other));
  return chain.map((line): Cause => {
    const code = line.explanation?.code ?? "";
    const quoted = line === explained.at(-1) ? lines.filter((one) => one === line || one.explanation === null) : [line];
    const recoveries = cures[code]?.map((action) => ({ action, target: member }));
    return {
      message: { code, facts: { member } },
      repair: { code: `${code}.remedy`, facts: {} },
      quotes: quoted.map(quoteLine),
      commands: [],
      ...(recoveries && { recoveries }),
    };
  });
}

/** Such a cause is outdated as soon as someone tries a start. */
export function isPlainStop({ message: { code } }: Cause): boolean {
  return ["investigate/shut-down", "investigate/not-started-since-boot", "investigate/looks-killed"].includes(code);
}

function findRequestedShutdown(log: readonly LogLine[], server: InvestigatedServer): Cause | null {
  const run = splitIntoRuns(log).at(-1) ?? listSinceUnitStart(log);
  const request = run.findLast(isStopRequest);
  if (request?.at == null || (run.at(-1)?.at ?? 0) - request.at > maxShutdownMs) return null;
  const rest = { quotes: [quoteLine(request)], repair: null };
  return (
    findReboot(log, server, request.at) ??
    createCause("investigate/shut-down", { member: server.member, at: request.at }, rest)
  );
}

/** If the server was shut down long before the boot, the boot is not why it is down. */
function findReboot(log: readonly LogLine[], server: InvestigatedServer, shutDownAtMs = Infinity): Cause | null {
  const { member, node, bootedAtMs } = server;
  const lastAtMs = log.at(-1)?.at ?? null;
  if (bootedAtMs === null || lastAtMs === null || lastAtMs > bootedAtMs) return null;
  if (bootedAtMs - shutDownAtMs > maxShutdownMs) return null;
  return createCause("investigate/not-started-since-boot", { member, node, at: bootedAtMs }, { repair: null });
}
