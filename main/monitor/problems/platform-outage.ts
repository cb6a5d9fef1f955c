// Puts the findings of clusters that depend on each other under one cause.
import { isFindingSeenOnlyOnce } from "../../../contract/logic/findings";
import { findPlannedStop } from "../../../contract/logic/platform";
import { withChanges } from "../../../contract/logic/with-changes";
import type { Assessment } from "../../../contract/model/assessment";
import type { DependencyFacts } from "../../../contract/model/finding-facts";
import type { Finding } from "../../../contract/model/health";
import { hostUnreachableCode } from "../../../contract/model/host-codes";
import { lookUpConsequences } from "../../engines/api/consequences";
import { commonConsequences } from "../assess/common-findings";
import type { Scene } from "./scene";
import { findServiceFault, isAboutService, listStoppedMembers, measureAbsence } from "./service-fault";

/** A confirmed fault counts with any absent member, since the one that matters may be a single primary among its replicas. */
function isDown(assessment: Assessment): boolean {
  const [fault, absence] = [findServiceFault(assessment), measureAbsence(assessment)];
  return fault !== undefined && (absence >= 0.5 || (absence > 0 && fault.level === "critical"));
}

const outageCodes: readonly string[] = ["platform/Outage", "platform/DependencyDown", "platform/DependencyStopped"];

export function isPlatformOutage({ code }: Finding): boolean {
  return outageCodes.includes(code);
}

/** Puts one finding first if a cluster that this one relies on is down, or if all of its own servers are. */
export function addPlatformOutage(findings: readonly Finding[], scene: Scene): readonly Finding[] {
  const { required = [], dependentNames } = scene.platform;
  if (dependentNames === undefined || findings.some(isFindingSeenOnlyOnce)) return findings;
  const assessment = withChanges(scene.assessment, { findings: [...findings] });
  const fault = findServiceFault(assessment);
  const root = required.find(isDown);
  if (fault === undefined || (root === undefined && measureAbsence(assessment) < 1)) return findings;

  const { code, facts } = root === undefined ? describeOwnOutage(dependentNames) : describeDependency(root);
  const isCertain = fault.level === "critical" || listStoppedMembers(assessment).length === assessment.members.length;
  const outage: Finding = {
    code,
    consequences: lookUpConsequences(commonConsequences, { code, level: "critical" }),
    kind: "other",
    ...(isCertain ? { level: "critical" } : { level: "unknown", mayBeCritical: true }),
    ...(fault.isCorroborated && { isCorroborated: true }),
    subject: { kind: "cluster" },
    facts: { ...facts, name: assessment.name },
    evidence: fault.evidence,
    firstSeenAt: fault.firstSeenAt,
    causedBy: null,
    explainedBy: null,
  };
  return [outage, ...findings];
}

export function followsFromPlatformOutage(_outage: Finding, finding: Finding, { assessment }: Scene): boolean {
  const isOwn = finding.code.startsWith(`${assessment.engine}/`);
  if (isAboutService(assessment, finding) || (isOwn && measureAbsence(assessment) === 1))
    return finding.level !== "watch";
  return finding.code === hostUnreachableCode || finding.code.startsWith("safety/");
}

function describeOwnOutage(dependentNames: readonly string[]): Pick<Finding, "code" | "facts"> {
  const alone = dependentNames.length === 0 && { headline: "platform/outage-alone", topology: "alone" };
  return { code: "platform/Outage", facts: { dependents: dependentNames.join(", "), ...alone } };
}

function describeDependency(root: Assessment): Pick<Finding, "code" | "facts"> {
  const facts = { root: root.name, engine: `${root.engine}/title` };
  const stop = findPlannedStop(root.findings);
  // A stopped cluster raises no alarm, so the one that it has taken down must raise its own.
  return stop === undefined
    ? { code: "platform/DependencyDown", facts: { ...facts, rootId: root.clusterId } satisfies DependencyFacts }
    : { code: "platform/DependencyStopped", facts: { ...stop.facts, ...facts } };
}
