// What clients get from a cluster. Availability counts this, and not the level.
import type { Assessment } from "../model/assessment";
import type { Finding, MemberHealthAndMetrics, Service } from "../model/health";
import { leadsTo } from "./consequences";
import { hasFindingTrait, hasRoleTrait } from "./traits";

export function refusesClients(finding: Finding): boolean {
  return leadsTo(finding, "clients-refused now", "some-clients-refused now");
}

type Poll = Pick<Assessment, "findings" | "setAside" | "members" | "takenAt" | "clientCheck">;

/** Every engine gives up on a silent server within this time by default. One that it keeps for longer answers it. */
export const maxAwaitedMs = 120_000;

export function judgeService(poll: Poll): Service {
  const { failure = null } = poll.clientCheck?.canary ?? {};
  if (isServiceMeasured(poll)) return failure?.service ?? "all";
  const inferred = inferService(poll);
  return failure === null || inferred === "none" ? inferred : failure.service;
}

/** A canary feels a lost leader or quorum as every client does. It does not feel a refused account, or another table's fault. */
export function isServiceMeasured(poll: Poll): boolean {
  const state = poll.clientCheck?.canary?.state;
  if (state !== "writing" && state !== "failing") return false;
  return poll.clientCheck?.query?.state !== "failing" && listRefusals(poll).every(isFeltByCanary);
}

function isFeltByCanary(finding: Finding): boolean {
  if (hasFindingTrait(finding, "interruption")) return true;
  return finding.causedBy != null && hasFindingTrait(finding, "measured");
}

/**
 * A finding that maintenance has set aside counts, because clients feel it all the same. A warning does not: it is a state
 * that clients ride out, or a limit that someone chose.
 */
function listRefusals({ findings, setAside }: Poll): readonly Finding[] {
  return [...findings, ...setAside].filter((one) => one.level !== "watch" && refusesClients(one));
}

function inferService(poll: Poll): Service {
  const { members } = poll;
  const refusals = listRefusals(poll);
  const confirmed = refusals.filter(({ level }) => level !== "unknown");
  if (confirmed.some((one) => leadsTo(one, "clients-refused now"))) return "none";
  if (confirmed.length > 0) return "part";
  if (members.some((one) => one.isAwaited === true && (hasRoleTrait(one, "stopped") || hasRoleTrait(one, "hung"))))
    return "part";
  if (refusals.length > 0 || members.some((one) => isAwaitedUnread(one) && isNewlyUnread(one, poll))) return "unknown";
  return members.some((one) => one.role.state === "known" && !hasRoleTrait(one, "stopped")) ? "all" : "unknown";
}

/** Either clients wait for this server, or only Evenkeel cannot reach it. */
export function isAwaitedUnread({ isAwaited, role }: MemberHealthAndMetrics): boolean {
  return isAwaited === true && role.state !== "known";
}

function isNewlyUnread({ member, node }: MemberHealthAndMetrics, { findings, setAside, takenAt }: Poll): boolean {
  const isOwn = ({ subject }: Finding): boolean =>
    subject.kind === "node" ? subject.node === node : subject.kind === "member" && subject.member === member;
  const own = [...findings, ...setAside].filter((one) => one.level === "unknown" && isOwn(one));
  return own.every(({ firstSeenAt }) => takenAt - firstSeenAt < maxAwaitedMs);
}
