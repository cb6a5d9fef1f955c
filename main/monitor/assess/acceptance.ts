// The one rule for whether a finding, a risk or a difference is accepted.
import { createHash } from "node:crypto";
import { readFacts } from "../../../contract/i18n/facts";
import {
  buildSubjectKey,
  canBeAccepted,
  getAcceptanceTerms,
  getFindingSubjectKey,
} from "../../../contract/logic/acceptance";
import type { Acceptance } from "../../../contract/model/accepted-warnings";
import type { Assessment } from "../../../contract/model/assessment";
import type { ShortfallFacts } from "../../../contract/model/finding-facts";
import type { Finding } from "../../../contract/model/health";
import type { ReadinessRisk } from "../../../contract/model/readiness";
import type { DriftEntry } from "../../../contract/model/verification";
import type { DetectedProblem } from "../../engines/api/rules";
import { identifySuccessorDifference } from "../../engines/shared/verify/known-differences";

/**
 * Health, readiness and drift can show one fact in three ways. Each subject therefore names the facts that it rests on,
 * and is accepted when all of them are, wherever that was done.
 */
export interface AcceptanceSubject {
  readonly key: string;
  /** For each fact, the digests of its keys. The first is stored, and any of them matches. */
  readonly restsOn?: string[][] | undefined;
}

/** Keys quote servers' text, which must not spread to readiness results and their reports. */
export function digestKey(key: string): string {
  return createHash("sha256").update(key).digest("hex").slice(0, 16);
}

/** A successor's shortfall also has a key without the leader's name, which outlasts a switchover. */
export function identifyFact(key: string, problem: Pick<DetectedProblem, "subject" | "facts">): string[] {
  const keys =
    readFacts<ShortfallFacts>(problem.facts).shortfall !== undefined
      ? [identifySuccessorDifference(problem), key]
      : [key];
  return keys.map(digestKey);
}

export function getFindingSubject(finding: Finding): { key: string; restsOn: string[][] } {
  const key = getFindingSubjectKey(finding);
  return { key, restsOn: [identifyFact(key, finding)] };
}

export function getRiskSubject({ code, restsOn }: ReadinessRisk): AcceptanceSubject {
  return { key: buildSubjectKey("risk", code), restsOn };
}

export function getDifferenceSubject({ code, restsOn }: Pick<DriftEntry, "code" | "restsOn">): AcceptanceSubject {
  return { key: buildSubjectKey("difference", code), restsOn };
}

/** A subject that rests on nothing else is a fact itself. */
export function listFacts({ key, restsOn = [] }: AcceptanceSubject): string[][] {
  return restsOn.length > 0 ? restsOn : [[digestKey(key)]];
}

function coversFact({ key, covers = [] }: Acceptance, fact: readonly string[]): boolean {
  return fact.includes(digestKey(key)) || covers.some((one) => fact.includes(one));
}

/** Returns true if the acceptance covers the subject, or a part of it. */
export function concernsSubject(acceptance: Acceptance, subject: AcceptanceSubject): boolean {
  return acceptance.key === subject.key || listFacts(subject).some((fact) => coversFact(acceptance, fact));
}

const getEndMs = ({ untilMs }: Acceptance): number => untilMs ?? Number.MAX_SAFE_INTEGER;

export function isInForce(acceptance: Acceptance, nowMs: number): boolean {
  return getEndMs(acceptance) > nowMs;
}

/** Returns the acceptance with whose end the subject counts again, or null if it counts now. */
export function findAcceptance(subject: AcceptanceSubject, inForce: readonly Acceptance[]): Acceptance | null {
  const longestFirst = inForce.toSorted((one, other) => getEndMs(other) - getEndMs(one));
  const coversWhole = ({ key, covers }: Acceptance): boolean => key === subject.key && covers === undefined;
  const needed = listFacts(subject).map((fact) =>
    longestFirst.find((one) => coversWhole(one) || coversFact(one, fact)),
  );
  if (needed.includes(undefined)) return null;
  return longestFirst.findLast((one) => needed.includes(one)) ?? null;
}

export function markAcceptedRisks(risks: readonly ReadinessRisk[], inForce: readonly Acceptance[]): ReadinessRisk[] {
  return risks.map((risk) => {
    const found = findAcceptance(getRiskSubject(risk), inForce);
    return { ...risk, acceptance: found && getAcceptanceTerms(found) };
  });
}

export function separateAccepted(
  findings: readonly Finding[],
  inForce: readonly Acceptance[],
): { open: readonly Finding[]; accepted: NonNullable<Assessment["accepted"]> } {
  if (inForce.length === 0) return { open: findings, accepted: [] };
  const accepted = findings.filter(canBeAccepted).flatMap((finding) => {
    const found = findAcceptance(getFindingSubject(finding), inForce);
    if (found === null) return [];
    const { title: _title, covers: _covers, ...acceptance } = found;
    return { finding, acceptance };
  });
  return { open: findings.filter((one) => !accepted.some(({ finding }) => finding === one)), accepted };
}
