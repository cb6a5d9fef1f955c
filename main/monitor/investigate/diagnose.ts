// Runs the checks of one finding, and turns their results into its diagnosis.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { isProved, selectBestCauses, withoutRepair } from "../../../contract/logic/diagnoses";
import { isDoubt } from "../../../contract/logic/findings";
import { groupBy } from "../../../contract/logic/lists";
import { redact } from "../../../contract/logic/redact";
import { hasFindingTrait } from "../../../contract/logic/traits";
import type { Cause, Diagnosis, Quote } from "../../../contract/model/diagnosis";
import type { Check, CheckResult, Inquiry, Investigation } from "../../engines/api/investigation";
import { hasCause, hasProvedCause, isReadFromError, mergeResults } from "../../engines/shared/investigate/causes";
import { getErrorText } from "../../remote/ssh/ssh-error";
import type { Examination, ExaminationResult } from "./examine/examine";

const maxQuoteLength = 400;

/**
 * 1. A finding with checks is a symptom. It gets them and the examination, and without a cause the evidence.
 * 2. A measurement may state a likely cause. The examination then replaces that only with a proof.
 * 3. Any other finding states its cause, and keeps its own remedy unless another cause is proved.
 */
export function diagnoseAsDeclared<S>(
  inquiry: Inquiry<S>,
  declared: Investigation<S> | undefined,
  { full, ofRestarted }: Readonly<Record<"full" | "ofRestarted", Examination>>,
): Promise<Diagnosis> {
  const { finding } = inquiry;
  if (isDoubt(finding)) return diagnose(inquiry, null, full);
  if (typeof declared === "object")
    return diagnose(inquiry, declared, hasFindingTrait(finding, "states-cause") ? requireProof(full) : full);
  const examine = declared === undefined && finding.level !== "watch" ? full : ofRestarted;
  return diagnose(inquiry, null, hasFindingTrait(finding, "measured") ? examine : keepOwnRemedy(examine));
}

function requireProof(examine: Examination): Examination {
  return async (inquiry, found) => {
    const result = await examine(inquiry, found);
    if (hasProvedCause(result)) return result;
    return hasCause(found) ? found : {};
  };
}

function keepOwnRemedy(examine: Examination): Examination {
  return async (inquiry, found) => {
    const result = await examine(inquiry, found);
    return { ...result, causes: (result.causes ?? []).map((one) => (isProved(one) ? one : withoutRepair(one))) };
  };
}

/** `checks` is null for a finding that has its own explanation, beside which only a cause is worth saying. */
export async function diagnose<S>(
  inquiry: Inquiry<S>,
  checks: readonly Check<S>[] | null,
  examine: Examination,
): Promise<Diagnosis> {
  const results: CheckResult[] = [];
  for (const check of checks ?? []) {
    const result = await Promise.resolve(inquiry).then(check).catch(describeFault);
    results.push(result);
    if (hasProvedCause(result)) break;
  }
  const merged = mergeResults(results);
  const found = { ...merged, causes: keepFirstOfChain(selectBestCauses(merged.causes ?? [])) };
  const examined = await examine(inquiry, found).catch((error: unknown) => mergeResults([found, describeFault(error)]));
  const diagnosis = buildDiagnosis(checks !== null || hasCause(examined) ? examined : {}, inquiry.nowMs);
  return isDoubt(inquiry.finding) ? { ...diagnosis, explainsDoubt: true } : diagnosis;
}

/** A server logs one failure in several steps. The first is its cause, and the others are only quoted. */
function keepFirstOfChain(causes: readonly Cause[]): readonly Cause[] {
  const logged = causes.filter((one) => isReadFromError(one) && one.quotes.length > 0);
  const chains = groupBy(logged, ({ message }) => String(message.facts["member"] ?? message.code));
  return causes.flatMap((cause) => {
    const chain = chains.find((one) => one.includes(cause));
    if (chain === undefined) return [cause];
    return chain[0] === cause ? [{ ...cause, quotes: chain.flatMap((one) => one.quotes) }] : [];
  });
}

/** A fault in one check is reported as what could not be checked, and the other checks still run. */
function describeFault(error: unknown): CheckResult {
  return { unread: [createMessage("investigate/fault", { problem: getErrorText(error) })] };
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
