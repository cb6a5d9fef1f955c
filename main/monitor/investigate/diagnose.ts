// The examination of one finding: which stages it gets, in which order, and what of the result is shown.
import { getNamedMember } from "../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { isProved, selectBestCauses, withoutRepair } from "../../../contract/logic/diagnoses";
import { isDoubt } from "../../../contract/logic/findings";
import { groupBy, removeDuplicates } from "../../../contract/logic/lists";
import { redact } from "../../../contract/logic/redact";
import { hasFindingTrait } from "../../../contract/logic/traits";
import type { Cause, Diagnosis, Quote } from "../../../contract/model/diagnosis";
import type { Finding } from "../../../contract/model/health";
import type { Check, CheckResult, Inquiry, Investigation } from "../../engines/api/investigation";
import { hostInvestigations } from "../../engines/registry";
import { hasCause, hasProvedCause, isReadFromError, mergeResults } from "../../engines/shared/investigate/causes";
import { checkHungProcess } from "../../engines/shared/investigate/check-process";
import { getErrorText } from "../../remote/ssh/ssh-error";
import { addObstacles, addProcessFaults, checkUnreadProcess } from "./examine/host-faults";
import { addLoggedErrors } from "./examine/logged-errors";
import { explainOpenFiles } from "./examine/open-files";
import { followsFromStop } from "./examine/scope";
import type { ExaminationFacts, ExaminationResult, Stage } from "./examine/stage";
import { addDifferences, addLossesOfRestarted, dropOutdated } from "./examine/suspects";
import { addRecentChanges } from "./recent-changes";

const maxQuoteLength = 400;

/** `declared` is what the engine contributes: the checks that only it knows, or that the finding states its cause. */
export async function diagnose<S>(
  inquiry: Inquiry<S>,
  declared: Investigation<S> | undefined,
  facts: ExaminationFacts,
): Promise<Diagnosis> {
  const checked = await runChecks(inquiry, listChecks(inquiry.finding, declared));
  let found: ExaminationResult = checked;
  for (const stage of listStages(inquiry, declared)) {
    // Further reads would hang on the same disk.
    if (waitsForDisk(found)) break;
    const before = found;
    found = await stage(inquiry, before, facts).catch((error: unknown) => addFault(before, error));
  }
  const diagnosis = buildDiagnosis(selectShown(inquiry.finding, declared, checked, found), inquiry.nowMs);
  return isDoubt(inquiry.finding) ? { ...diagnosis, explainsDoubt: true } : diagnosis;
}

/** The checks come first, because they know most. A hung server's process comes before them, since it may explain all that they find. */
function listChecks<S>(finding: Finding, declared: Investigation<S> | undefined): readonly Check<S>[] {
  if (isDoubt(finding)) return [checkUnreadProcess];
  if (typeof declared !== "object") return [];
  return finding.kind === "unresponsive" ? [checkHungProcess, ...declared] : declared;
}

/** The stages that follow the checks are the same for every engine. Each may correct what was found before it. */
function listStages<S>(inquiry: Inquiry<S>, declared: Investigation<S> | undefined): readonly Stage[] {
  const { finding } = inquiry;
  const onHosts = [dropOutdated, addObstacles, addDifferences, addLoggedErrors];
  if (!needsCause(finding, declared)) return followsFromStop(inquiry) ? [] : [addLossesOfRestarted];
  if (finding.code in hostInvestigations) return [addRecentChanges];
  if (followsFromStop(inquiry)) return [explainOpenFiles, addRecentChanges];
  if (isDoubt(finding)) return [...onHosts, addRecentChanges];
  return [explainOpenFiles, addProcessFaults, ...onHosts, addRecentChanges];
}

/** A warning without checks is taken to state its cause. */
function needsCause<S>(finding: Finding, declared: Investigation<S> | undefined): boolean {
  if (isDoubt(finding)) return true;
  return declared === undefined ? finding.level !== "watch" : declared !== "states-its-cause";
}

/**
 * 1. A finding with checks is a symptom. It shows its causes, or else the evidence.
 * 2. A measurement may state a likely cause. Only its checks or a proof replace that.
 * 3. Any other finding has its own explanation, beside which only a cause is worth saying.
 * 4. If it has its own remedy too, it keeps that unless another cause is proved.
 */
function selectShown<S>(
  finding: Finding,
  declared: Investigation<S> | undefined,
  checked: CheckResult,
  found: ExaminationResult,
): ExaminationResult {
  if (typeof declared === "object" && !isDoubt(finding)) {
    if (!hasFindingTrait(finding, "states-cause") || hasProvedCause(found)) return found;
    return hasCause(checked) ? checked : {};
  }
  if (!hasCause(found)) return {};
  if (isDoubt(finding) || hasFindingTrait(finding, "measured")) return found;
  return { ...found, causes: (found.causes ?? []).map((one) => (isProved(one) ? one : withoutRepair(one))) };
}

/** Runs the checks in order, until one proves a cause. */
async function runChecks<S>(inquiry: Inquiry<S>, checks: readonly Check<S>[]): Promise<CheckResult> {
  const results: CheckResult[] = [];
  for (const check of checks) {
    const result = await Promise.resolve(inquiry)
      .then(check)
      .catch((error: unknown) => addFault({}, error));
    results.push(result);
    if (hasProvedCause(result)) break;
  }
  const merged = mergeResults(results);
  return { ...merged, causes: keepFirstOfChain(selectBestCauses(merged.causes ?? [])) };
}

/** A server logs one failure in several steps. The first is its cause, and the others are only quoted. */
function keepFirstOfChain(causes: readonly Cause[]): readonly Cause[] {
  const logged = causes.filter((one) => isReadFromError(one) && one.quotes.length > 0);
  const chains = groupBy(logged, ({ message }) => getNamedMember(message.facts) ?? message.code);
  return causes.flatMap((cause) => {
    const chain = chains.find((one) => one.includes(cause));
    if (chain === undefined) return [cause];
    return chain[0] === cause ? [{ ...cause, quotes: chain.flatMap((one) => one.quotes) }] : [];
  });
}

function waitsForDisk({ causes = [] }: CheckResult): boolean {
  return causes.some(({ message }) => message.code === "investigate/waits-for-disk");
}

/** A fault in one check or stage is reported as what could not be checked, and the others still run. */
function addFault(found: ExaminationResult, error: unknown): ExaminationResult {
  const fault = createMessage("investigate/fault", { problem: getErrorText(error) });
  return { ...found, unread: removeDuplicates([...(found.unread ?? []), fault]) };
}

function buildDiagnosis(result: ExaminationResult, takenAt: number): Diagnosis {
  const { causes = [], changes = [], diskUsage } = result;
  const { unread = [], lastErrors = [] } = hasProvedCause(result) ? {} : result;
  const { ruledOut = [] } = hasCause(result) ? {} : result;
  return {
    takenAt,
    causes: causes.map(cleanCause),
    ruledOut: ruledOut.map(cleanMessage),
    unread: unread.map(cleanMessage),
    lastErrors: lastErrors.map(cleanQuote),
    changes: changes.map(cleanMessage),
    ...(diskUsage && { diskUsage }),
  };
}

function cleanCause(cause: Cause): Cause {
  const { message, repair, quotes } = cause;
  return {
    ...cause,
    message: cleanMessage(message),
    repair: repair && cleanMessage(repair),
    quotes: quotes.map(cleanQuote),
  };
}

function cleanMessage({ code, facts }: Message): Message {
  const entries = Object.entries(facts).map(
    ([name, value]) => [name, typeof value === "string" ? cleanText(value) : value] as const,
  );
  return { code, facts: Object.fromEntries(entries) };
}

function cleanQuote(quote: Quote): Quote {
  return { ...quote, text: cleanText(quote.text.replace(/,"stacktrace":.*/, "}")) };
}

/** Times and class names come first in a line and the reason often last, so a long one loses its middle. */
function cleanText(text: string): string {
  const clean = redact(text)
    .replace(/\s*\n\s*/g, " ")
    .trim();
  if (clean.length <= maxQuoteLength) return clean;
  return `${clean.slice(0, maxQuoteLength / 2)} … ${clean.slice(-maxQuoteLength / 2)}`;
}
