// Lets proved causes decide how severe a problem is, and which server it is about.
import { findOrigin, serverAtFaultCode } from "../../../contract/logic/findings";
import { getMostSevereLevel } from "../../../contract/logic/level";
import { groupBy } from "../../../contract/logic/lists";
import type { Assessment } from "../../../contract/model/assessment";
import type { Finding } from "../../../contract/model/health";
import { getMemberLevel } from "../assess/levels";
import { findMember } from "./scene";

/** It can be applied again after the diagnoses have changed. */
export function addServersAtFault(before: readonly Finding[]): readonly Finding[] {
  if (before.every((one) => one.code !== serverAtFaultCode && findOrigin(one) === null)) return before;
  const findings = removeServersAtFault(before).map(raiseLevel);
  const symptoms = findings.filter((one) => blamesOtherServer(one, findings));
  return [
    ...groupBy(symptoms, (one) => findOrigin(one) ?? "").map(describeServerAtFault),
    ...findings.map((one) => (symptoms.includes(one) ? linkToOrigin(one) : one)),
  ];
}

/** For a command that looks for the causes after its poll. */
export function applyOrigins(assessment: Assessment): Assessment {
  const findings = addServersAtFault(assessment.findings);
  if (findings === assessment.findings) return assessment;
  const members = assessment.members.map((one) => ({
    ...one,
    level: getMostSevereLevel([one, { level: getMemberLevel(one, findings, true) }]),
  }));
  return { ...assessment, findings: [...findings], members, level: getMostSevereLevel([assessment, ...findings]) };
}

/** A server that is proved unable to write or to be reached needs an operator. It is critical only if clients are affected. */
function raiseLevel(finding: Finding): Finding {
  if (finding.level !== "watch" || findOrigin(finding) === null) return finding;
  return { ...finding, level: "degraded", threshold: undefined };
}

function removeServersAtFault(findings: readonly Finding[]): Finding[] {
  return findings
    .filter(({ code }) => code !== serverAtFaultCode)
    .map((one) =>
      (one.causedBy?.code ?? one.explainedBy) === serverAtFaultCode
        ? { ...one, causedBy: null, explainedBy: null }
        : one,
    );
}

function linkToOrigin(finding: Finding): Finding {
  const subject = { kind: "member", member: findOrigin(finding) ?? "" } as const;
  return { ...finding, causedBy: { code: serverAtFaultCode, subject }, explainedBy: serverAtFaultCode };
}

/** An outage keeps its place at the top, and a server that has a problem of its own needs no second one. */
function blamesOtherServer(finding: Finding, findings: readonly Finding[]): boolean {
  const origin = findOrigin(finding);
  if (origin === null || finding.level !== "degraded" || finding.explainedBy !== null) return false;
  if (findMember(finding) === null) return false;
  return !findings.some((one) => findMember(one) === origin && ["degraded", "critical"].includes(one.level));
}

function describeServerAtFault(symptoms: readonly [Finding, ...Finding[]]): Finding {
  const member = findOrigin(symptoms[0]) ?? "";
  const collect = (select: (one: Finding) => readonly string[] | string): string[] => [
    ...new Set(symptoms.flatMap(select)),
  ];
  return {
    code: serverAtFaultCode,
    kind: "other",
    level: "degraded",
    subject: { kind: "member", member },
    facts: { member, affected: collect((one) => findMember(one) ?? []).join(", ") },
    traits: [],
    consequences: collect(({ consequences = [] }) => consequences),
    evidence: collect(({ evidence }) => evidence),
    firstSeenAt: Math.min(...symptoms.map(({ firstSeenAt }) => firstSeenAt)),
    causedBy: null,
    explainedBy: null,
  };
}
