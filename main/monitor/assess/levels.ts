// The level of a server or a host is that of the worst finding about it.
import { findOrigin } from "../../../contract/logic/findings";
import { getMostSevereLevel } from "../../../contract/logic/level";
import type { Finding, HealthLevel, MemberHealthAndMetrics } from "../../../contract/model/health";
import { isHostFinding } from "../../../contract/model/host-codes";

function findSubjectName({ subject }: Finding): string | null {
  if (subject.kind === "cluster") return null;
  return subject.kind === "node" ? subject.node : subject.member;
}

/** A server whose role could not be read is unknown even without a finding, unless it is away on purpose. */
export function getMemberLevel(
  { member, role }: Pick<MemberHealthAndMetrics, "member" | "role">,
  findings: readonly Finding[],
  isAwayOnPurpose = false,
): HealthLevel {
  const own = findings.filter((one) => findSubjectName(one) === member || findOrigin(one) === member);
  const isUnread = role.state === "missing" && !isAwayOnPurpose;
  return getMostSevereLevel([...own, { level: isUnread ? "unknown" : "ok" }]);
}

export function getHostLevel(node: string, findings: readonly Finding[]): HealthLevel {
  const aboutHosts = findings.filter((one) => one.subject.kind === "node" || isHostFinding(one));
  return getMostSevereLevel(aboutHosts.filter((one) => findSubjectName(one) === node));
}
