// A symptom needs a cause that reaches its subject, and that was there in time.
import { isSameSubject, isServerFailure, mayBeOutage } from "../../../contract/logic/findings";
import { findSubjectHost } from "../../../contract/logic/subjects";
import { hasFindingTrait } from "../../../contract/logic/traits";
import type { Finding } from "../../../contract/model/health";
import { findMember, listServers, type Scene } from "./scene";

/** A cluster's own timeouts spread the signs of one problem over this long. A later sign is a problem of its own. */
export const spreadMs = 120_000;
/** The servers that fail in one event, such as a power cut, are noticed within this time. */
const sameFailureMs = 15_000;

export function beganTogether(one: Finding, other: Finding): boolean {
  return Math.abs(one.firstSeenAt - other.firstSeenAt) <= spreadMs;
}

/** Returns true for a finding about the cluster, about an object that no one server holds, or about a shard's outage. */
export function isClusterWide(finding: Finding): boolean {
  const { kind } = finding.subject;
  if (hasFindingTrait(finding, "whole-cluster")) return true;
  return kind === "cluster" || (kind === "object" && (findMember(finding) === null || mayBeOutage(finding)));
}

/** Two objects of one server, such as two slots, have nothing to do with each other. */
export function isOnSameServer({ subject }: Finding, other: Finding, { assessment }: Scene): boolean {
  if (subject.kind === "cluster" || other.subject.kind === "cluster") return false;
  if (subject.kind === "node" || other.subject.kind === "node")
    return findSubjectHost(subject, assessment) === findSubjectHost(other.subject, assessment);
  if (subject.kind === "object" && other.subject.kind === "object") return isSameSubject(subject, other.subject);
  return subject.member === other.subject.member;
}

/** One server's fault reaches that server and the cluster as a whole. A leader's also reaches its followers. */
export function reaches(cause: Finding, finding: Finding, scene: Scene): boolean {
  if (isOnSameServer(cause, finding, scene)) return true;
  const mayFollowFailure = isClusterWide(cause) || hasFindingTrait(cause, "absence-effect");
  if (isServerFailure(finding)) return mayFollowFailure && hadFailedBy(cause, finding, scene);
  const isLeader = cause.subject.kind === "member" && scene.memory.leaders.includes(cause.subject.member);
  return isClusterWide(cause) || isClusterWide(finding) || (isLeader && !mayBeOutage(finding));
}

/** A failed server is a part of an outage only if it can have led to it. One that fails later is a second fault. */
function hadFailedBy(outage: Finding, failure: Finding, scene: Scene): boolean {
  const absences = listServers(failure, scene).flatMap((member) => scene.memory.absences.get(member) ?? []);
  const failedAtMs = Math.min(failure.firstSeenAt, ...absences.map(({ sinceMs }) => sinceMs));
  return failedAtMs <= outage.firstSeenAt + sameFailureMs;
}
