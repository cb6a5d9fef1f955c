// Whether a cluster serves, as the clusters that depend on it need to know.
import { getFindingKind, hasRoleTrait } from "../../../contract/logic/traits";
import { isFindingSeenOnlyOnce } from "../../../contract/logic/findings";
import { plannedStopCode } from "../../../contract/logic/platform";
import type { Assessment } from "../../../contract/model/assessment";
import type { Finding } from "../../../contract/model/health";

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
export function isAboutService({ engine }: Assessment, finding: Finding): boolean {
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
