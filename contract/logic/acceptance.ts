// Names what can be accepted. An acceptance affects levels, alerts and exit codes, and never an answer.
import { readFacts } from "../i18n/facts";
import { createMessage, type Message } from "../i18n/message";
import type { Acceptance, AcceptanceTerms } from "../model/accepted-warnings";
import type { Assessment } from "../model/assessment";
import type { WordingFacts } from "../model/finding-facts";
import type { Finding } from "../model/health";
import { getDismissalCode } from "./findings";
import { getMostSevereLevel } from "./level";
import type { DriftEntry } from "../model/verification";

const codedKinds = ["event", "risk", "difference"] as const;
type CodedKind = (typeof codedKinds)[number];

export function buildSubjectKey(kind: CodedKind, code: string): string {
  return `${kind} ${code}`;
}

export function getSubjectKind(key: string): CodedKind | "warning" {
  return codedKinds.find((kind) => key.startsWith(`${kind} `)) ?? "warning";
}

/** Returns the codes if all subjects are events, which an operator may accept without being an administrator. */
export function parseEventCodes(keys: readonly string[]): string[] | null {
  if (keys.length === 0 || keys.some((key) => getSubjectKind(key) !== "event")) return null;
  return keys.map((key) => key.slice(buildSubjectKey("event", "").length));
}

export function getFindingSubjectKey(finding: Finding): string {
  const eventCode = getDismissalCode(finding);
  return eventCode === null ? identifyWarning(finding) : buildSubjectKey("event", eventCode);
}

/**
 * A health rule's warning can be accepted, and a finding of any level about an event that may have been intended.
 * Maintenance and planned work end otherwise.
 */
export function canBeAccepted(finding: Finding): boolean {
  if (getDismissalCode(finding) !== null) return true;
  return finding.level === "watch" && finding.kind !== undefined && !finding.code.startsWith("platform/");
}

/** An acceptance lapses if the finding names other settings, values or servers. Sizes and ages may change. */
export function identifyWarning({ code, subject, facts }: Pick<Finding, "code" | "subject" | "facts">): string {
  // The facts that only word a remedy are newer than some acceptances.
  const ignored = readFacts<WordingFacts>(facts).remedy !== undefined ? ["remedy", "cluster"] : [];
  const texts = Object.entries(facts).filter(([name, value]) => typeof value !== "number" && !ignored.includes(name));
  return JSON.stringify([code, subject, texts.sort(([one], [other]) => one.localeCompare(other))]);
}

export function listAllFindings({ findings, accepted = [] }: Pick<Assessment, "findings" | "accepted">): Finding[] {
  return [...findings, ...accepted.map(({ finding }) => finding)];
}

/** Returns the assessment with its accepted findings counted again. Answers and predictions start from this. */
export function includeAccepted(assessment: Assessment): Assessment {
  if (assessment.accepted === undefined) return assessment;
  const findings = listAllFindings(assessment);
  return { ...assessment, findings, level: getMostSevereLevel([assessment, ...findings]), accepted: undefined };
}

export function getAcceptanceTerms({ reason, operator, at, untilMs }: AcceptanceTerms): AcceptanceTerms {
  return { reason, operator, at, untilMs };
}

export function describeAcceptance({ operator, at, untilMs, ...terms }: AcceptanceTerms): Message {
  if (operator === "") return createMessage("assess/accepted.earlier");
  const reason = terms.reason === "" ? "assess/accepted.no-reason" : terms.reason;
  return untilMs === null
    ? createMessage("assess/accepted", { operator, at, reason })
    : createMessage("assess/accepted.until", { operator, untilMs, reason });
}

export function describeSubject({ key, code, title }: Acceptance): Message {
  return title ?? createMessage("assess/accepted.subject", { kind: getSubjectKind(key), code });
}

export function describeDifference({ setting }: Pick<DriftEntry, "setting">): Message {
  return createMessage("assess/accepted.difference", { setting });
}
