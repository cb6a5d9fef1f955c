// Puts the findings of clusters that depend on each other under one cause.
import { getFindingKind, hasRoleTrait } from "../../contract/logic/traits";
import { isFindingSeenOnlyOnce } from "../../contract/logic/findings";
import { getMostSevereLevel } from "../../contract/logic/level";
import { findPlannedStop, plannedStopCode } from "../../contract/logic/platform";
import type { Assessment } from "../../contract/model/assessment";
import type { Finding } from "../../contract/model/health";
import { commonConsequences, lookUpConsequences } from "../engine/api/consequences";
import { hostUnreachableCode } from "../../contract/model/host-codes";

export function listStoppedMembers({ members }: Assessment): readonly string[] {
  return members.filter((one) => hasRoleTrait(one, "stopped")).map(({ member }) => member);
}

/** Lists the members that are stopped, or whose hosts are unreachable. */
export function listAbsentMembers(assessment: Assessment): readonly string[] {
  const stopped = new Set(listStoppedMembers(assessment));
  const unreachable = new Set(
    assessment.nodes.filter(({ reachability }) => reachability.state === "unreachable").map(({ node }) => node),
  );
  return assessment.members
    .filter(({ member, node }) => stopped.has(member) || unreachable.has(node))
    .map(({ member }) => member);
}

/** Returns the share of the members that are absent. */
export function measureAbsence(assessment: Assessment): number {
  return listAbsentMembers(assessment).length / assessment.members.length;
}

/** Lists the findings together with those that a planned stop has set aside. */
export function listUnderlyingFindings({ findings, setAside }: Assessment): readonly Finding[] {
  return [...findings, ...setAside.filter(({ explainedBy }) => explainedBy === plannedStopCode)];
}

function isCritical(finding: Finding): boolean {
  return finding.level === "critical" || isFindingSeenOnlyOnce(finding);
}

/** A fault in the data, such as two primaries or missing blocks, is not explained by an outage and does not end with it. */
function isAboutService({ engine }: Assessment, finding: Finding): boolean {
  return finding.code.startsWith(`${engine}/`) && (getFindingKind(finding) !== "data" || finding.level === "unknown");
}

/** Returns the finding that says that the cluster does not serve. A suspicion counts if half of its members are absent. */
export function findServiceFault(assessment: Assessment): Finding | undefined {
  const own = listUnderlyingFindings(assessment).filter((one) => isAboutService(assessment, one));
  const absence = measureAbsence(assessment);
  return (
    own.find(isCritical) ??
    own.find(({ mayBeCritical }) => mayBeCritical && absence >= 0.5) ??
    (absence === 1 ? own[0] : undefined)
  );
}

/** A confirmed fault counts with any absent member, since the one that matters may be a single primary among its replicas. */
function isDown(assessment: Assessment): boolean {
  const [fault, absence] = [findServiceFault(assessment), measureAbsence(assessment)];
  return fault !== undefined && (absence >= 0.5 || (absence > 0 && fault.level === "critical"));
}

export interface PlatformContext {
  /** The current assessments of the clusters that this one relies on, directly or not, in the order in which they start. */
  readonly required: readonly Assessment[];
  readonly dependentNames: readonly string[];
}

export function addOutageCause(assessment: Assessment, { required, dependentNames }: PlatformContext): Assessment {
  const fault = findServiceFault(assessment);
  if (fault === undefined || assessment.findings.some(isFindingSeenOnlyOnce)) return assessment;
  const root = required.find(isDown);
  const isAllAbsent = measureAbsence(assessment) === 1;
  if (root === undefined && !isAllAbsent) return assessment;
  const { code, facts }: Pick<Finding, "code" | "facts"> =
    root === undefined ? describeOwnOutage(dependentNames) : describeDependency(root);
  const isConsequence = (one: Finding): boolean =>
    isAboutService(assessment, one) || (isAllAbsent && one.code.startsWith(`${assessment.engine}/`))
      ? one.level !== "watch"
      : one.code === hostUnreachableCode || one.code.startsWith("safety/");
  const isCertain = fault.level === "critical" || listStoppedMembers(assessment).length === assessment.members.length;
  const cause: Finding = {
    code,
    consequences: lookUpConsequences(commonConsequences, { code, level: "critical" }),
    kind: "other",
    ...(isCertain ? { level: "critical" } : { level: "unknown", mayBeCritical: true }),
    ...(fault.isCorroborated && { isCorroborated: true }),
    subject: { kind: "cluster" },
    facts: { ...facts, name: assessment.name },
    evidence: fault.evidence,
    firstSeenAt: fault.firstSeenAt,
    explainedBy: null,
  };
  const findings = assessment.findings.map((one): Finding =>
    isConsequence(one) ? { ...one, explainedBy: one.explainedBy ?? code } : one,
  );
  return { ...assessment, level: getMostSevereLevel([assessment, cause]), findings: [cause, ...findings] };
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
    ? { code: "platform/DependencyDown", facts: { ...facts, rootId: root.clusterId } }
    : { code: "platform/DependencyStopped", facts: { ...stop.facts, ...facts } };
}
