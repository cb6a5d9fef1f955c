import { formatMessage, listUnfilledPlaceholders } from "../../../../contract/i18n/format-message";
import { catalogues } from "../../../../main/catalogue";
import { assessReadiness } from "../../../../main/operations/readiness/assess";
import { buildCaseFacts } from "../../../../tools/gallery/example-readiness";

export const nowMs = Date.UTC(2026, 11, 30);
export const dayMs = 86_400_000;

export function say(message) {
  const unfilled = listUnfilledPlaceholders(catalogues.en, message);
  if (!(message.code in catalogues.en) || unfilled.length > 0) throw new Error(`${message.code} lacks ${unfilled}`);
  return formatMessage(catalogues.en, "en", message);
}

/** Assesses a recorded cluster, with the facts that `change` returns in place of the sound ones. */
export function assess(clusterId: string, change = (_facts) => ({})) {
  const facts = buildCaseFacts(clusterId, nowMs);
  return assessReadiness({ ...facts, ...change(facts) });
}

/** Returns one answer with its risks, as text. */
export function ask(question: string, clusterId: string, change?) {
  const { answers, risks } = assess(clusterId, change);
  const { answer, summary, atMs, details } = answers.find((one) => one.question === question);
  const own = risks.filter((one) => one.question === question);
  return {
    said: `${answer}: ${summary === null ? `${Math.round((nowMs - atMs) / 3_600_000)} h` : say(summary)}`,
    details: details.map(say),
    risks: own.map(({ level, problem, fix }) => `${level}: ${say(problem)} -> ${say(fix.title)}`),
    reasons: own.flatMap(({ reasons }) => reasons.map(say)),
    fix: own[0]?.fix,
  };
}
