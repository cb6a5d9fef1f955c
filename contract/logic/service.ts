// What clients get from a cluster. Availability counts this, and not the level.
import type { Assessment } from "../model/assessment";
import type { FeltTime, Finding, MemberHealthAndMetrics, Service } from "../model/health";
import { leadsTo } from "./consequences";
import { hasFindingTrait, hasRoleTrait } from "./traits";

/** Returns true if the finding makes clients fail or wait. */
export function refusesClients(finding: Finding): boolean {
  return leadsTo(finding, "clients-refused now", "some-clients-refused now");
}

type Poll = Pick<Assessment, "findings" | "setAside" | "members" | "takenAt" | "clientCheck" | "lostWork">;

/** Every engine gives up on a silent server within this time by default. One that it keeps for longer answers it. */
export const maxAwaitedMs = 120_000;

const servicesBestFirst: readonly Service[] = ["all", "slow", "unknown", "part", "none"];

/** A partial outage is not uptime, and slowness is. */
export function isDowntime({ service }: { readonly service: Service }): boolean {
  return service === "none" || service === "part";
}

export function isServed(service: Service): boolean {
  return service === "all" || service === "slow";
}

export function getWorseService(one: Service, other: Service): Service {
  return servicesBestFirst.indexOf(one) > servicesBestFirst.indexOf(other) ? one : other;
}

/** Returns what clients get now. */
export function judgeService(poll: Poll): Service {
  const isWorkLost = poll.lostWork?.some(({ untilMs }) => untilMs === null) === true && !isServiceMeasured(poll);
  return isWorkLost ? "none" : judgeFindings(poll, listRefusals(poll));
}

/** Returns what the servers' states show. The history gets the rest from `listFeltTimes`, with its own times. */
export function judgePolledService(poll: Poll): Service {
  const states = listRefusals(poll).filter(({ felt }) => felt === undefined);
  return judgeFindings(poll, states);
}

/** Lists what the servers' counters and logs show of the clients' present and recent trouble. */
export function listFeltTimes(poll: Poll): readonly (FeltTime & { readonly service: Service })[] {
  const ofFindings = listRefusals(poll).flatMap((one) => {
    if (one.felt === undefined) return [];
    // A finding refuses all clients only for as long as their work is lost, which has times of its own.
    return { ...one.felt, service: hasFindingTrait(one, "slowness") ? ("slow" as const) : ("part" as const) };
  });
  return [...ofFindings, ...(poll.lostWork ?? []).map((one) => ({ ...one, service: "none" as const }))];
}

function judgeFindings(poll: Poll, refusals: readonly Finding[]): Service {
  const { failure = null } = poll.clientCheck?.canary ?? {};
  const isSlow = refusals.some((one) => getServiceOf(one) === "slow");
  if (isServiceMeasured(poll)) return failure?.service ?? (isSlow ? "slow" : "all");
  return getWorseService(inferService(poll, refusals), failure?.service ?? "all");
}

function getServiceOf(finding: Finding): Service {
  const isWhole = leadsTo(finding, "clients-refused now");
  if (hasFindingTrait(finding, "slowness") && !isWhole) return "slow";
  if (finding.level === "unknown") return "unknown";
  return isWhole ? "none" : "part";
}

/** A canary feels a lost leader or quorum as every client does. It does not feel a refused account, or another table's fault. */
export function isServiceMeasured(poll: Poll): boolean {
  const state = poll.clientCheck?.canary?.state;
  if (state !== "writing" && state !== "failing") return false;
  return poll.clientCheck?.query?.state !== "failing" && listRefusals(poll).every(isFeltByCanary);
}

function isFeltByCanary(finding: Finding): boolean {
  if (hasFindingTrait(finding, "interruption") || getServiceOf(finding) === "slow") return true;
  return finding.causedBy != null && hasFindingTrait(finding, "measured");
}

/**
 * A finding that maintenance has set aside counts, because clients feel it all the same. A warning does not: it is a state
 * that clients ride out, or a limit that someone chose.
 */
function listRefusals({ findings, setAside }: Poll): readonly Finding[] {
  return [...findings, ...setAside].filter((one) => one.level !== "watch" && refusesClients(one));
}

function inferService(poll: Poll, refusals: readonly Finding[]): Service {
  return refusals.map(getServiceOf).reduce(getWorseService, inferFromServers(poll));
}

function inferFromServers(poll: Poll): Service {
  const { members } = poll;
  if (members.some((one) => one.isAwaited === true && (hasRoleTrait(one, "stopped") || hasRoleTrait(one, "hung"))))
    return "part";
  if (members.some((one) => isAwaitedUnread(one) && isNewlyUnread(one, poll))) return "unknown";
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
