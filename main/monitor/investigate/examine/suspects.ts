// The stages that compare each server with its last good state, and suspect what has changed.
import { getNamedMember, readFacts, type ErrorFacts, readSubject } from "../../../../contract/i18n/facts";
import { createMessage } from "../../../../contract/i18n/message";
import { explainExit } from "../../../../contract/logic/exit-cause";
import { isDoubt } from "../../../../contract/logic/findings";
import type { Cause } from "../../../../contract/model/diagnosis";
import type { OnsetFacts } from "../../../../contract/model/finding-facts";
import type { QuotedRepairFacts } from "../../../../contract/model/message-facts";
import type { CheckResult, Inquiry } from "../../../engines/api/investigation";
import { listServiceLogSources } from "../../../engines/shared/control/logs";
import { hasCause, maxServersPerCheck as maxServers, mergeResults } from "../../../engines/shared/investigate/causes";
import { isPlainStop } from "../../../engines/shared/investigate/check-exit";
import { checkLogs } from "../../../engines/shared/investigate/check-logs";
import { addSuspects, type Suspect } from "./combine";
import type { ServerComparison } from "./compare";
import { rankDifferences, type Symptom } from "./rank";
import { isAboutExit, isFailure, selectConcerned, selectExamined, selectOthers } from "./scope";
import type { ExaminationFacts, ExaminationResult } from "./stage";

/** Drops what a log suggested and the host contradicts. */
export async function dropOutdated(
  inquiry: Inquiry<unknown>,
  found: CheckResult,
  { compare }: ExaminationFacts,
): Promise<CheckResult> {
  const comparisons = await Promise.all(selectExamined(inquiry).map((one) => compare(inquiry, one)));
  const causes = (found.causes ?? []).map((cause) => dropNeedlessHint(cause, comparisons));
  return dropOutdatedStop({ ...found, causes }, comparisons);
}

/** Servers on other hosts are compared only if the examined ones show nothing. */
export async function addDifferences(
  inquiry: Inquiry<unknown>,
  found: CheckResult,
  { compare }: ExaminationFacts,
): Promise<ExaminationResult> {
  const servers = selectExamined(inquiry);
  const comparisons = await Promise.all(servers.map((one) => compare(inquiry, one)));
  const suspects = (await Promise.all(comparisons.map((one) => listSuspects(inquiry, one, found)))).flat();
  const isOpen = !hasCause(found) && suspects.every(({ certainty }) => certainty === null);
  const others = isOpen ? await Promise.all(selectOthers(inquiry, servers).map((one) => compare(inquiry, one))) : [];
  const known = mergeResults([found, ...comparisons.map(describeCoverage)]);
  return addSuspects(known, [...suspects, ...others.flatMap(listLosses)]);
}

/**
 * A finding that states its cause, such as two leaders, may still follow from a server that has started without its
 * configuration or its disk. Only the servers that have restarted since they were healthy are read.
 */
export async function addLossesOfRestarted(
  inquiry: Inquiry<unknown>,
  found: CheckResult,
  { compare, readBaselines }: ExaminationFacts,
): Promise<ExaminationResult> {
  const baselines = readBaselines();
  const restarted = selectConcerned(inquiry).filter(({ member, pid }) =>
    baselines.some((one) => one.member === member && pid != null && one.latest.pid !== pid),
  );
  const comparisons = await Promise.all(restarted.slice(0, maxServers).map((one) => compare(inquiry, one)));
  return addSuspects(found, comparisons.flatMap(listLosses));
}

/** A server that fails before it opens its log leaves the requested shutdown as the log's last word. */
function dropOutdatedStop(found: CheckResult, comparisons: readonly ServerComparison[]): CheckResult {
  const causes = (found.causes ?? []).flatMap((cause): readonly Cause[] => {
    const state = comparisons.find(({ server }) => server.member === getNamedMember(cause.message.facts));
    if (state === undefined || !isPlainStop(cause)) return [cause];
    if (state.isUnread) return [{ ...cause, certainty: "likely" }];
    return state.hasFailed || state.isStarting === true ? [] : [cause];
  });
  return { ...found, causes };
}

/** A repair points to the file that was edited last, which misleads if the server has run well with every line of it. */
function dropNeedlessHint(cause: Cause, comparisons: readonly ServerComparison[]): Cause {
  const { message, repair } = cause;
  const comparison = comparisons.find(({ server }) => server.member === getNamedMember(message.facts));
  if (repair?.code !== "investigate/repair-after-edit" || comparison?.wellAtMs == null) return cause;
  if (comparison.own.some(({ facts }) => readSubject(facts).path === readSubject(repair.facts).path)) return cause;
  return { ...cause, repair: { code: readFacts<QuotedRepairFacts>(repair.facts).repair ?? "", facts: repair.facts } };
}

async function listSuspects(
  inquiry: Inquiry<unknown>,
  comparison: ServerComparison,
  known: CheckResult,
): Promise<readonly Suspect[]> {
  const { server, own } = comparison;
  // A server that only Evenkeel cannot read may be as healthy as its peer.
  const peer = isDoubt(inquiry.finding) ? null : comparison.peer;
  if (own.length === 0 && !peer?.differences.length) return [];
  const symptom = await describeSymptom(inquiry, comparison, known);
  return [
    ...rankDifferences(own, symptom, false).map((one) => ({ ...one, server, peer: null })),
    ...rankDifferences(peer?.differences ?? [], symptom, true).map((one) => ({
      ...one,
      server,
      peer: peer?.member ?? null,
    })),
  ];
}

async function describeSymptom(
  inquiry: Inquiry<unknown>,
  { server, hasFailed, hasRestarted }: ServerComparison,
  known: CheckResult,
): Promise<Symptom> {
  const { firstSeenAt, facts } = inquiry.finding;
  const beganAtMs = Math.min(firstSeenAt, readFacts<OnsetFacts>(facts).onsetAt ?? firstSeenAt);
  const { causes = [], lastErrors = [] } =
    isAboutExit(inquiry) || hasCause(known)
      ? known
      : mergeResults([known, await checkLogs({ of: () => [server] })(inquiry)]);
  const quotes = [...causes.flatMap((one) => one.quotes), ...lastErrors].filter(
    ({ member }) => member === server.member,
  );
  const said = [
    ...quotes.map(({ text }) => text),
    ...causes.map(({ message }) => readFacts<ErrorFacts>(message.facts).error ?? ""),
  ];
  if (!isAboutExit(inquiry) && !hasFailed)
    return { beganAtMs, hasRestarted, errors: said.join("\n"), server: isFailure(inquiry) ? "failing" : "running" };

  const [service] = listServiceLogSources(server.control);
  const output = hasFailed && service !== undefined ? explainExit(await inquiry.readLog(server, service)).lines : [];
  const hasEndedInError = hasFailed || (quotes.length > 0 && !causes.some(isPlainStop));
  return {
    beganAtMs,
    errors: [...said, ...output.map(({ text }) => text)].join("\n"),
    server: hasEndedInError ? "failed" : "ended",
  };
}

/** A running server notices a change in the network at once, and most other losses only when it restarts. */
function listLosses({ server, own, hasRestarted }: ServerComparison): readonly Suspect[] {
  return own
    .filter(({ breaks }) => breaks === "connections" || (breaks === "server" && hasRestarted === true))
    .filter(({ isLongStanding, requiredError }) => isLongStanding !== true && requiredError === undefined)
    .map((one) => ({ ...one, server, peer: null, certainty: "likely" }));
}

function describeCoverage({ server: { member }, own, wellAtMs, unread }: ServerComparison): CheckResult {
  const isSame = wellAtMs !== null && own.every(({ requiredError }) => requiredError !== undefined);
  return { unread, ruledOut: isSame ? [createMessage("investigate/unchanged", { member, at: wellAtMs })] : [] };
}
