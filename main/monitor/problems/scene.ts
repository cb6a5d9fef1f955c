// The questions about servers and hosts that several rules ask of one poll.
import { doesHarm, leadsTo } from "../../../contract/logic/consequences";
import { failsToStart, isServerFailure } from "../../../contract/logic/findings";
import { refusesClients } from "../../../contract/logic/service";
import { findSubjectHost } from "../../../contract/logic/subjects";
import { hasFindingTrait } from "../../../contract/logic/traits";
import type { Finding } from "../../../contract/model/health";
import type { Poll } from "../assess/assess";
import type { Circumstances } from "./circumstances";
import type { ProblemMemory } from "./memory";

/** Everything that a rule may read. `memory` already includes the servers of this poll. */
export interface Scene extends Poll, Circumstances {
  readonly memory: ProblemMemory;
}

export function getAgeMs({ firstSeenAt }: Finding, { assessment }: Scene): number {
  return assessment.takenAt - firstSeenAt;
}

/** Returns null for a finding about a host, the cluster, or an object that no one server holds. */
export function findMember({ subject }: Finding): string | null {
  return "member" in subject && subject.member !== "" ? subject.member : null;
}

/** Lists the server that a finding is about, or all servers of the host that it is about. */
export function listServers(finding: Finding, { assessment }: Scene): readonly string[] {
  const { subject } = finding;
  if (subject.kind === "node")
    return assessment.members.filter(({ node }) => node === subject.node).map(({ member }) => member);
  const member = findMember(finding);
  return member === null ? [] : [member];
}

export function isReplaced(member: string, { memory }: Scene): boolean {
  return memory.absences.get(member)?.replacedAtMs !== undefined;
}

/** Returns true for a finding about a leader that is away and has a successor, or about a host that has no other leader. */
export function isAboutReplacedLeader(finding: Finding, scene: Scene): boolean {
  const servers = listServers(finding, scene);
  const hasLeader = servers.some((member) => scene.memory.leaders.includes(member) && !isReplaced(member, scene));
  return !hasLeader && servers.some((member) => isReplaced(member, scene));
}

export function isOnLostHost({ subject }: Finding, { assessment }: Scene): boolean {
  const host = findSubjectHost(subject, assessment);
  return assessment.nodes.some(({ node, reachability }) => node === host && reachability.state !== "reachable");
}

/**
 * A host that is away is unreadable, and its servers stop and fall behind. A failed start, damaged data or a filling disk
 * is a fault even then, and so is whatever is confirmed about a shard, slot or file.
 */
export function comesWithAbsence(finding: Finding): boolean {
  const { level, subject } = finding;
  if (level === "unknown") return true;
  if (level === "critical" || subject.kind === "object" || failsToStart(finding)) return false;
  if (level === "watch" || isServerFailure(finding) || hasFindingTrait(finding, "run-effect")) return true;
  return !refusesClients(finding) && !leadsTo(finding, "data-lost now") && !doesHarm(finding, "eventually");
}
