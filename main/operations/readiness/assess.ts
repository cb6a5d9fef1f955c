// Turns the facts about one cluster into its answers, risks and losses.
import { createHash } from "node:crypto";
import { compareSeverity } from "../../../contract/logic/level";
import { findPlannedStop } from "../../../contract/logic/platform";
import { readinessQuestions } from "../../../contract/model/choices";
import type {
  ClusterReadiness,
  ReadinessFix,
  ReadinessQuestion,
  ReadinessRisk,
} from "../../../contract/model/readiness";
import { buildSubjectKey, canBeAccepted, includeAccepted } from "../../../contract/logic/acceptance";
import { getDifferenceSubject, getFindingSubject, listFacts } from "../../monitor/assess/acceptance";
import { answerBackup } from "./answers/backup";
import { addBlindSpots } from "./answers/blind-spots";
import { answerOldLeader, answerReboot } from "./answers/boot";
import { offerCanary } from "./answers/canary";
import { answerClients } from "./answers/clients";
import { answerCopies, answerSettings } from "./answers/comparisons";
import { answerHostLoss, type DomainPrediction, predictDomainLosses } from "./answers/host-loss";
import { heedFindings, type Verdicts } from "./answers/findings";
import { addLimits } from "./answers/limits";
import type { FoundRisk } from "./answers/parts";
import { answerRecovery, findFailoverFix } from "./answers/recovery";
import { answerRehearsal } from "./answers/rehearsal";
import type { ReadinessFacts } from "./facts";
import { explainLoss } from "./loss";

export function assessReadiness(collected: ReadinessFacts): ClusterReadiness {
  const facts = { ...collected, assessment: includeAccepted(collected.assessment) };
  const { clusterId, name, engine, environment = null } = facts.cluster;
  const failoverFix = findFailoverFix(facts);
  const predictions = predictDomainLosses(facts);
  const verdicts = mergeUnreadRisks(heedFindings(facts, answerQuestions(facts, predictions, failoverFix)), facts);
  const answers = readinessQuestions.map((question) => {
    const { answer, summary, details = [], evidence = [], atMs = facts.assessment.takenAt } = verdicts[question];
    return { question, answer, summary, details: [...details], atMs, evidence: [...evidence] };
  });
  const risks = readinessQuestions
    .flatMap((question) => (verdicts[question].risks ?? []).map((risk) => completeRisk(question, risk)))
    .sort((one, other) => compareSeverity(one.level, other.level));
  const losses = predictions.map(({ domain, loss }) => ({
    domain,
    effect: loss.effect,
    reasons: loss.effect === "none" ? [] : explainLoss(loss),
  }));
  return { clusterId, name, engine, environment, checkedAt: facts.nowMs, answers, risks, losses };
}

function answerQuestions(
  facts: ReadinessFacts,
  predictions: readonly DomainPrediction[],
  failoverFix: ReadinessFix | null,
): Verdicts {
  return {
    "host-loss": addBlindSpots(facts, addLimits(facts, answerHostLoss(facts, predictions, failoverFix))),
    recovery: answerRecovery(facts),
    clients: offerCanary(facts, answerClients(facts)),
    backup: answerBackup(facts),
    reboot: answerReboot(facts),
    "old-leader": answerOldLeader(facts),
    copies: answerCopies(facts),
    settings: answerSettings(facts),
    rehearsal: answerRehearsal(facts),
  };
}

/**
 * An unreachable host leaves most questions open, and is one risk. A planned stop is none. The other answers keep their
 * reasons as details.
 */
function mergeUnreadRisks(verdicts: Verdicts, { assessment }: ReadinessFacts): Verdicts {
  const isUnreadRisk = ({ level }: FoundRisk): boolean => level === "unknown";
  const hasUnreachableHost = assessment.nodes.some(({ reachability }) => reachability.state === "unreachable");
  const isReported = hasUnreachableHost && verdicts["host-loss"].risks?.some(isUnreadRisk) === true;
  if (!isReported && findPlannedStop(assessment.findings) === undefined) return verdicts;
  const merged = { ...verdicts };
  for (const question of readinessQuestions.filter((one) => one !== "host-loss")) {
    const { risks = [], details = [] } = verdicts[question];
    const reasons = risks.filter(isUnreadRisk).flatMap((risk) => risk.reasons ?? []);
    merged[question] = {
      ...verdicts[question],
      risks: risks.filter((one) => !isUnreadRisk(one)),
      details: [...details, ...reasons],
    };
  }
  return merged;
}

function completeRisk(question: ReadinessQuestion, found: FoundRisk): ReadinessRisk {
  const { identity, level, problem, fix, reasons = [] } = found;
  const digest = createHash("sha256").update(JSON.stringify(identity)).digest("hex").slice(0, 6);
  const code = `${question}-${digest}`;
  return {
    level,
    problem,
    fix,
    code,
    question,
    reasons: [...reasons],
    restsOn: listRiskFacts(code, found),
    acceptance: null,
  };
}

/** A finding that is too severe to be accepted keeps counting, and its risk then needs an acceptance of its own. */
function listRiskFacts(code: string, { findings = [], differences = [] }: FoundRisk): string[][] {
  const parts = [...findings.filter(canBeAccepted).map(getFindingSubject), ...differences.map(getDifferenceSubject)];
  const own = findings.every(canBeAccepted) ? [] : [{ key: buildSubjectKey("risk", code) }];
  return [...parts, ...own].flatMap(listFacts);
}
