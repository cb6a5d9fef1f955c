// Brings every finding into the answers that its declared consequences contradict, so that readiness knows what `check` knows.
import { readFacts } from "../../../../contract/i18n/facts";
import { createMessage } from "../../../../contract/i18n/message";
import { listConsequences, type DeclaredHarm } from "../../../../contract/logic/consequences";
import { groupBy, removeDuplicates } from "../../../../contract/logic/lists";
import { findPlannedStop } from "../../../../contract/logic/platform";
import type { ShortfallFacts } from "../../../../contract/model/finding-facts";
import type { Finding } from "../../../../contract/model/health";
import type { ReadinessQuestion } from "../../../../contract/model/readiness";
import type { ReadinessFacts } from "../facts";
import { createHarmFix, describeFinding, describeHarm, formatCommand, type FoundRisk, type Verdict } from "./parts";

export type Verdicts = Readonly<Record<ReadinessQuestion, Verdict>>;

/** Occurrences of one finding with the same consequences. */
type FindingGroup = readonly [Finding, ...Finding[]];

const maxReasons = 6;

export function heedFindings(facts: ReadinessFacts, verdicts: Verdicts): Verdicts {
  const { findings } = facts.assessment;
  if (findPlannedStop(findings) !== undefined) return verdicts;
  const quoted = Object.values(verdicts).flatMap(({ risks = [] }) => risks.flatMap((risk) => risk.findings ?? []));
  const others = findings.filter((one) => one.level !== "unknown" && !quoted.includes(one));
  const isLossExplained = verdicts["host-loss"].answer === "no";
  return groupBy(others, ({ code, consequences }) => JSON.stringify([code, consequences])).reduce(
    (heeded, group) => heedGroup(facts, heeded, group, isLossExplained),
    verdicts,
  );
}

/** Returns the question that cannot be answered with yes. Null means a risk that contradicts no answer. */
function findContradictedQuestion({ harm, occasion }: DeclaredHarm): ReadinessQuestion | null {
  switch (occasion) {
    case "on-restart":
      return "reboot";
    case "on-leader-change":
      return "recovery";
    case "on-restore":
      return "backup";
    case "on-failure":
      return harm === "clients-refused" || harm === "some-clients-refused" ? "host-loss" : null;
    case "now":
      if (harm === "start-fails") return "reboot";
      if (harm === "data-lost") return "copies";
      return harm === "clients-refused" ? "host-loss" : null;
    case "during-run":
    case "eventually":
    case "unchecked":
      return null;
  }
}

/** A finding is one risk, under the first question that it contradicts. The other questions quote it as a detail. */
function heedGroup(facts: ReadinessFacts, verdicts: Verdicts, group: FindingGroup, isLossExplained: boolean): Verdicts {
  const harms = listConsequences(group[0]).filter((one) => isNews(group[0], one, isLossExplained));
  const main = harms.find((one) => findContradictedQuestion(one) !== null) ?? harms[0];
  if (main === undefined) return verdicts;
  const risk = buildRisk(facts, group, main);
  const home = isQuotedByPredictor(verdicts, group) ? null : (findContradictedQuestion(main) ?? "host-loss");
  const heeded = { ...verdicts };
  if (home !== null) heeded[home] = { ...verdicts[home], risks: [...(verdicts[home].risks ?? []), risk] };
  for (const one of harms) {
    const question = findContradictedQuestion(one);
    if (question !== null) heeded[question] = contradict(heeded[question], one, question === home ? [] : risk.reasons);
  }
  return heeded;
}

/** The shortfalls of successors are the predictor's reasons if they leave none that could take over. */
function isQuotedByPredictor(verdicts: Verdicts, group: FindingGroup): boolean {
  const reasons = verdicts["host-loss"].risks?.flatMap((risk) => risk.reasons ?? []) ?? [];
  return group.every(({ facts }) => reasons.some(({ code }) => code === readFacts<ShortfallFacts>(facts).shortfall));
}

/** The predictor's "no" already names the servers that are down or missing, and a symptom is named by its cause. */
function isNews({ explainedBy }: Finding, declared: DeclaredHarm, isLossExplained: boolean): boolean {
  const question = findContradictedQuestion(declared);
  if (question !== null) return question !== "host-loss" || !isLossExplained;
  if (explainedBy !== null || declared.occasion === "unchecked") return false;
  return declared.occasion === "eventually" || !isLossExplained;
}

function contradict(verdict: Verdict, { harm }: DeclaredHarm, reasons: FoundRisk["reasons"] = []): Verdict {
  if (verdict.answer === "not-applicable") return verdict;
  if (verdict.answer === "no") return { ...verdict, details: [...(verdict.details ?? []), ...reasons] };
  // The details of a yes say why all is well, which no longer holds.
  return {
    answer: "no",
    summary: createMessage(`readiness/short.${harm}`),
    details: reasons,
    risks: verdict.risks ?? [],
  };
}

function buildRisk(facts: ReadinessFacts, group: FindingGroup, { harm, occasion }: DeclaredHarm): FoundRisk {
  const { cluster } = facts;
  const [first] = group;
  return {
    identity: [first.code, removeDuplicates(group.map(({ facts }) => readFacts<ShortfallFacts>(facts).shortfall))],
    findings: group,
    level: group.some(({ level }) => level === "critical") ? "critical" : "watch",
    problem: describeHarm({ harm, occasion }),
    reasons: removeDuplicates(group.map((one) => describeFinding(facts, one))).slice(0, maxReasons),
    fix: createHarmFix(cluster, harm, {
      advice: [describeFinding(facts, first, "remedy")],
      command: formatCommand("status", cluster.name),
      opens: { kind: "tab", tab: "overview" },
    }),
  };
}
