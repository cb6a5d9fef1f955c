// Decides which findings are investigated, and when that is repeated.
import { isProved } from "../../../contract/logic/diagnoses";
import { isDoubt, isFindingSeenOnlyOnce, listRootCauseFindings } from "../../../contract/logic/findings";
import { compareSeverity } from "../../../contract/logic/level";
import type { Assessment } from "../../../contract/model/assessment";
import type { Diagnosis } from "../../../contract/model/diagnosis";
import type { Finding } from "../../../contract/model/health";
import { isPlainStop } from "../../engines/shared/investigate/check-exit";
import { findAnsweredSystemError } from "../../engines/shared/investigate/system-errors";

/** The last investigation of one occurrence of a finding. */
export interface Attempt {
  readonly diagnosis: Diagnosis;
  readonly circumstances: string;
  /** On the monotonic clock. */
  readonly endedAtMs: number;
  /** How often the finding was investigated in all, and under these circumstances. */
  readonly count: number;
  readonly repeatCount: number;
}

const maxFindingsPerCode = 3;
const maxFindingsPerCluster = 8;
/** A server may log the reason only at its next attempt, so an investigation that proved nothing is repeated twice. */
const retryDelaysMs = [15_000, 60_000];
/** A fault that sets a level is tested again, because its symptom may outlast the repair. */
const originDelayMs = 120_000;
const doubtDelayMs = 15_000;
/** Facts that keep changing double the pause between investigations, from the first to the second of these. */
const changeDelayMs = { least: 5_000, most: 15 * 60_000 };

export function getOccurrenceKey({ code, subject, firstSeenAt }: Finding): string {
  return JSON.stringify([code, subject, firstSeenAt]);
}

/** Selects the worst of the confirmed findings that have checks. A new critical finding need not wait for its second poll. */
export function selectInvestigated(findings: readonly Finding[], hasChecks: (one: Finding) => boolean): Finding[] {
  const roots = listRootCauseFindings(findings);
  const getLevel = (one: Finding): Finding["level"] => (isFindingSeenOnlyOnce(one) ? "critical" : one.level);
  const ranked = findings
    .filter((one) => getLevel(one) !== "unknown" && hasChecks(one))
    .sort(
      (one, other) =>
        compareSeverity(getLevel(one), getLevel(other)) || Number(roots.includes(other)) - Number(roots.includes(one)),
    );
  return ranked
    .filter((one) => ranked.filter(({ code }) => code === one.code).indexOf(one) < maxFindingsPerCode)
    .slice(0, maxFindingsPerCluster);
}

/** Selects one finding for each server that cannot be read although its host can, or that answers with an error of that host. */
export function selectUnread({ findings, members, nodes }: Assessment): readonly Finding[] {
  const doubts = findings.filter(isDoubt);
  if (doubts.length === 0) return [];
  const reachable = nodes.filter(({ reachability }) => reachability.state === "reachable").map(({ node }) => node);
  return members
    .filter(({ node }) => reachable.includes(node))
    .flatMap(({ member, role }) => {
      const own = doubts.filter(({ subject }) => subject.kind === "member" && subject.member === member);
      return own.find((one) => role.state !== "known" || findAnsweredSystemError(one) !== null) ?? [];
    })
    .slice(0, maxFindingsPerCode);
}

/** A server is often unreadable for a moment, as while it starts. */
export function isNewDoubt(finding: Finding, nowMs: number): boolean {
  return isDoubt(finding) && nowMs - finding.firstSeenAt < doubtDelayMs;
}

/** Sums up what could change a finding's cause. Its numbers are left out, because ages and sizes differ in every poll. */
export function describeCircumstances(finding: Finding, findings: readonly Finding[]): string {
  const level = isFindingSeenOnlyOnce(finding) ? "critical" : finding.level;
  const texts = Object.entries(finding.facts).filter(([, value]) => typeof value !== "number");
  const processes = findings.filter(({ kind = "other" }) =>
    ["stopped", "unresponsive", "start-failure"].includes(kind),
  );
  return JSON.stringify([level, texts, processes.map(({ code, subject }) => [code, subject])]);
}

export function isDue(last: Attempt | undefined, circumstances: string, nowMs: number): boolean {
  if (last === undefined) return true;
  const ageMs = nowMs - last.endedAtMs;
  if (last.circumstances !== circumstances)
    return ageMs >= Math.min(changeDelayMs.least * 2 ** (last.count - 1), changeDelayMs.most);
  if (last.diagnosis.causes.some((one) => isProved(one) && one.origin !== undefined)) return ageMs >= originDelayMs;
  return !isSettled(last) && ageMs >= (retryDelaysMs[last.repeatCount - 1] ?? Infinity);
}

export function isSettled({ diagnosis }: Attempt): boolean {
  return diagnosis.causes.some((one) => isProved(one) && !isPlainStop(one));
}

export function recordAttempt(
  last: Attempt | undefined,
  attempt: Pick<Attempt, "diagnosis" | "circumstances" | "endedAtMs">,
): Attempt {
  const repeatCount = last?.circumstances === attempt.circumstances ? last.repeatCount + 1 : 1;
  return { ...attempt, count: (last?.count ?? 0) + 1, repeatCount };
}
