// Which finding is a symptom of which. The rules are tried in the order of these two lists, and the first that fits wins.
import { doesHarm, leadsTo, listConsequences } from "../../../contract/logic/consequences";
import {
  failoverUnfinishedCode,
  isDoubt,
  isFindingSeenOnlyOnce,
  isProbablyDown,
  isSameSubject,
  isServerFailure,
  mayBeOutage,
} from "../../../contract/logic/findings";
import { compareSeverity } from "../../../contract/logic/level";
import { newLogErrorCode } from "../../../contract/logic/log-memory";
import { refusesClients } from "../../../contract/logic/service";
import { hasFindingTrait } from "../../../contract/logic/traits";
import type { Harm } from "../../../contract/model/consequence";
import type { Finding } from "../../../contract/model/health";
import type { SymptomRule } from "./link";
import { keepsFromReading, listUnreadHostFindings } from "./lost-hosts";
import { followsFromPlatformOutage, isPlatformOutage } from "./platform-outage";
import { beganTogether, isClusterWide, isOnSameServer, reaches, spreadMs } from "./reach";
import { comesWithAbsence, findMember, isAboutReplacedLeader, isOnLostHost, listServers, type Scene } from "./scene";

export const effectRules: readonly SymptomRule[] = [
  // An engine has declared the effect, as that of a paused replay on the same standby's lag.
  { kind: "effect", listCauses: listDeclaredCauses, explains: isDeclaredEffect },
  // A server cannot be read, because its host cannot be reached.
  { kind: "effect", listCauses: (all) => all.filter(isHostDoubt), explains: keepsFromReading },
  // Requests are slow or fail, because their server refuses clients for a known reason.
  { kind: "effect", listCauses: (all) => all.filter(isRefusal), explains: explainsMeasurement },
  // A server logs errors about a fault that a poll shows too.
  { kind: "effect", listCauses: (all) => all.filter(isAlerting), explains: explainsLogError, adjust: rateLogError },
  // The cluster is down with its platform.
  { kind: "effect", listCauses: (all) => all.filter(isPlatformOutage), explains: followsFromPlatformOutage },
];

export const companionRules: readonly SymptomRule[] = [
  // The old leader of a failover is still away.
  { kind: "companion", listCauses: (roots) => roots.filter(isUnfinishedFailover), explains: awaitsOldLeader },
  // Each side of a split brain misses the other, and disagrees with it.
  { kind: "companion", listCauses: (roots) => roots.filter(isSplit).slice(0, 1), explains: comesWithSplit },
  // An outage stands for the servers that failed, and for what the others lack without a leader.
  { kind: "companion", listCauses: listOutages, explains: comesWithOutage },
  // What is known about a server stands for the rest that cannot be read of it.
  { kind: "companion", listCauses: (roots) => roots.filter(isServerWarning), explains: explainsDoubt },
  // A server that is away stands for what the cluster lacks without it.
  { kind: "companion", listCauses: listAbsences, explains: followsFromAbsence },
  // So does a server that runs, but keeps no copy.
  { kind: "companion", listCauses: (roots) => roots.filter(stopsCopy), explains: lacksCopyOf },
  // A source without a usable backup stands for what is wrong with its backups.
  { kind: "companion", listCauses: (roots) => roots.filter(lacksBackup), explains: isFaultOfSource },
  // The same fault has struck several servers, or several parts of one, in the same poll.
  { kind: "companion", listCauses: (roots) => roots.filter(isAlerting), explains: isSameFault },
];

const refusalHarms: readonly Harm[] = ["clients-refused", "some-clients-refused"];
/** A log is read once a minute, and an error must repeat before it counts. */
const sameOnsetMs = 10 * 60_000;

function isAlerting({ level }: Finding): boolean {
  return level === "degraded" || level === "critical";
}

function listDeclaredCauses(findings: readonly Finding[], { causeRules }: Scene): readonly Finding[] {
  const confirmed = findings.filter((one) => !isDoubt(one));
  const rules = causeRules.filter(({ explains = [] }) => explains.length > 0);
  return rules.flatMap(({ code }) => confirmed.filter((one) => one.code === code));
}

function isDeclaredEffect(cause: Finding, finding: Finding, scene: Scene): boolean {
  const isDeclared = scene.causeRules.some(
    ({ code, explains }) => code === cause.code && explains?.includes(finding.code),
  );
  return isDeclared && reaches(cause, finding, scene);
}

/** All findings that await their second poll have the same reason, which does not relate them. */
function isHostDoubt({ subject, reason }: Finding): boolean {
  return subject.kind === "node" && reason !== undefined && !isFindingSeenOnlyOnce({ reason });
}

export function isRefusal(finding: Finding): boolean {
  const isReported = isAlerting(finding) || isProbablyDown(finding);
  return isReported && refusesClients(finding) && !hasFindingTrait(finding, "measured");
}

export function explainsMeasurement(cause: Finding, finding: Finding): boolean {
  if (!hasFindingTrait(finding, "measured")) return false;
  // Of a logged error and the failing requests, the one that was noticed first keeps its alert.
  if (cause.code === newLogErrorCode && cause.firstSeenAt >= finding.firstSeenAt) return false;
  const isEverywhere = cause.subject.kind === "cluster" || hasFindingTrait(cause, "whole-cluster");
  return isEverywhere || findMember(cause) === findMember(finding);
}

/** An error that fails requests needs a cause on its own server, or one that refuses clients. Peers log any other loss. */
function explainsLogError(cause: Finding, finding: Finding, scene: Scene): boolean {
  if (finding.code !== newLogErrorCode || cause.code === newLogErrorCode) return false;
  if (Math.abs(cause.firstSeenAt - finding.firstSeenAt) > sameOnsetMs || hasFindingTrait(cause, "past-event"))
    return false;
  if (cause.subject.kind === "node" && cause.level !== "critical") return false;
  if (listServers(cause, scene).some((member) => member === findMember(finding))) return true;
  if (refusesClients(finding)) return isClusterWide(cause) && refusesClients(cause);
  return isClusterWide(cause) || isServerFailure(cause) || leadsTo(cause, "replication-stops now");
}

function rateLogError(_finding: Finding, cause: Finding): Partial<Finding> {
  return { consequences: [], ...(refusesClients(cause) && { level: "degraded" }) };
}

function isUnfinishedFailover({ code }: Finding): boolean {
  return code === failoverUnfinishedCode;
}

/**
 * A failover explains only the redundancy that was lost with it. What is lost later is a new problem. What the new leader
 * keeps for the old one, such as a slot, is a warning that ends when it rejoins.
 */
function awaitsOldLeader(failover: Finding, finding: Finding, scene: Scene): boolean {
  if (mayBeOutage(finding) || isFindingSeenOnlyOnce(finding) || isUnfinishedFailover(finding)) return false;
  if (isOnSameServer(failover, finding, scene)) return comesWithAbsence(finding);
  if (finding.level === "watch") return hasFindingTrait(finding, "run-effect");
  const replacedAtMs = scene.memory.absences.get(findMember(failover) ?? "")?.replacedAtMs ?? failover.firstSeenAt;
  return isAbsenceEffect(finding) && finding.firstSeenAt <= replacedAtMs + spreadMs;
}

function isSplit(finding: Finding): boolean {
  return isAlerting(finding) && hasFindingTrait(finding, "split-brain");
}

function comesWithSplit(split: Finding, finding: Finding): boolean {
  const isNoWorse = isAlerting(finding) && compareSeverity(split.level, finding.level) <= 0;
  if (!isNoWorse || !beganTogether(finding, split)) return false;
  const signs = ["handover", "interruption", "absence-effect"] as const;
  return signs.some((trait) => hasFindingTrait(finding, trait)) || onlyThreatensService(finding);
}

/** Clients feel nothing of it yet, and no data is at stake. */
function onlyThreatensService(finding: Finding): boolean {
  const consequences = listConsequences(finding);
  const isThreat = consequences.every(({ harm, occasion }) => refusalHarms.includes(harm) && occasion !== "now");
  return consequences.length > 0 && isThreat;
}

/** Selects the first outage. A confirmed one comes before a suspected one, whose alert waits. */
function listOutages(roots: readonly Finding[]): readonly Finding[] {
  const outages = roots
    .filter((one) => mayBeOutage(one) && !isSplit(one))
    .filter((one) => hasFindingTrait(one, "interruption") || refusesClients(one))
    .toSorted((one, other) => one.firstSeenAt - other.firstSeenAt);
  const selectFirst = (some: readonly Finding[]): readonly Finding[] =>
    [...some.filter(({ level }) => level === "critical"), ...some].slice(0, 1);
  const expected = outages.filter((one) => one.expected !== undefined);
  return [...selectFirst(outages.filter((one) => !expected.includes(one))), ...selectFirst(expected)];
}

function comesWithOutage(outage: Finding, finding: Finding, scene: Scene): boolean {
  if (finding.subject.kind === "node" && finding.isCorroborated === true)
    return isProbablyDown(outage) && !isAboutReplacedLeader(finding, scene);
  if (isSplit(finding) || !beganTogether(finding, outage)) return false;
  if (mayBeOutage(finding) && isSameOutage(outage, finding)) return true;
  if (isAbsenceEffect(finding)) return true;
  if (hasFindingTrait(finding, "blocks-takeover") && finding.level === "degraded") return true;
  if (!reaches(outage, finding, scene)) return false;
  if (isSecondFault(finding, outage)) return false;
  // A suspected outage covers only suspicions of this kind.
  const isCovered = isAlerting(finding) ? outage.level === "critical" : mayBeOutage(finding);
  if (isCovered && (hasComeTrue(finding, outage, scene) || isPartOf(finding, outage))) return true;
  if (finding.level === "unknown" || finding.level === "critical") return false;
  // A probable outage offers only its failover, which would hide the start of a server on another host.
  if (isServerFailure(finding)) return !isProbablyDown(outage) || isOnLostHost(finding, scene);
  if (hasFindingTrait(finding, "absence-effect") || refusesClients(finding)) return true;
  return hasFindingTrait(finding, "run-effect") && leadsTo(finding, "replication-stops now");
}

/** An outage such as a used-up quota or a write lock neither follows from another server's failure nor leads to one. */
function isSecondFault(finding: Finding, outage: Finding): boolean {
  const signs = ["interruption", "absence-effect", "ends-servers"] as const;
  if (!isOnOtherServer(outage, finding) || signs.some((trait) => hasFindingTrait(outage, trait))) return false;
  // While no client is served, it is no news that another server refuses some.
  return isServerFailure(finding) || (refusesClients(finding) && !leadsTo(outage, "clients-refused now"));
}

function isOnOtherServer(one: Finding, other: Finding): boolean {
  const [member, otherMember] = [findMember(one), findMember(other)];
  return member !== null && otherMember !== null && member !== otherMember;
}

function isSameOutage(outage: Finding, finding: Finding): boolean {
  if (finding.code === outage.code) return isClusterWide(finding) || finding.firstSeenAt === outage.firstSeenAt;
  return [finding, outage].every((one) => hasFindingTrait(one, "interruption"));
}

/** A threat, such as a filling disk, can have ended a leader. On a follower that still runs, it has not. */
function hasComeTrue(threat: Finding, outage: Finding, scene: Scene): boolean {
  if (!onlyThreatensService(threat)) return false;
  // One shard's outage says nothing about the master of another.
  if (isOnOtherServer(outage, threat) && !hasFindingTrait(outage, "whole-cluster")) return false;
  if (!hasFindingTrait(outage, "interruption") || isClusterWide(threat) || !doesHarm(threat, "eventually")) return true;
  const { leaders, absences } = scene.memory;
  return listServers(threat, scene).some((member) => leaders.includes(member) || absences.has(member));
}

/** While no client is served, it is no news that some are not. A loss of data is. */
function isPartOf(finding: Finding, outage: Finding): boolean {
  const isPartial = leadsTo(finding, "some-clients-refused now") && !leadsTo(finding, "data-lost now");
  return isPartial && outage.level === "critical" && leadsTo(outage, "clients-refused now");
}

function isServerWarning({ level, subject }: Finding): boolean {
  return level === "degraded" && subject.kind === "member";
}

function explainsDoubt(warning: Finding, finding: Finding, scene: Scene): boolean {
  if (finding.level !== "unknown" || mayBeOutage(finding) || finding.subject.kind !== "member") return false;
  const isUnread = scene.memory.absences.has(finding.subject.member);
  return isUnread && isOnSameServer(warning, finding, scene) && !isOnLostHost(finding, scene);
}

/** A lost host comes first. It stands for its servers, which the cluster may declare dead many minutes later. */
function listAbsences(roots: readonly Finding[], scene: Scene): readonly Finding[] {
  const failed = roots.filter((one) => one.level === "degraded" && isServerFailure(one));
  return [...listUnreadHostFindings(roots, scene), ...failed];
}

function followsFromAbsence(absence: Finding, finding: Finding, scene: Scene): boolean {
  if (finding.level === "unknown" || finding.level === "critical" || isUnfinishedFailover(finding)) return false;
  if (hasFindingTrait(finding, "absence-effect")) return beganTogether(finding, absence);
  if (finding.subject.kind !== "member" || finding.level === "watch" || !comesWithAbsence(finding)) return false;
  return absence.subject.kind !== "object" && isOnSameServer(absence, finding, scene);
}

function isAbsenceEffect(finding: Finding): boolean {
  return finding.level === "degraded" && hasFindingTrait(finding, "absence-effect");
}

function stopsCopy(finding: Finding): boolean {
  return isAlerting(finding) && !isAbsenceEffect(finding) && leadsTo(finding, "replication-stops now");
}

function lacksCopyOf(cause: Finding, finding: Finding): boolean {
  return isAbsenceEffect(finding) && beganTogether(finding, cause);
}

function lacksBackup({ code }: Finding): boolean {
  return code === "backup/NoneUsable";
}

function isFaultOfSource(source: Finding, finding: Finding): boolean {
  return hasFindingTrait(finding, "backup-fault") && isSameSubject(source.subject, finding.subject);
}

/**
 * As when every replica is refused by its leader, or STOP REPLICA ends both of MySQL's threads. Failed servers stay apart,
 * because each needs its own command, and so do losses, because each is accepted on its own.
 */
function isSameFault(first: Finding, finding: Finding, scene: Scene): boolean {
  if (finding.firstSeenAt !== first.firstSeenAt || finding.level !== first.level) return false;
  if (finding.code !== first.code)
    return (
      finding.subject.kind === "member" && isOnSameServer(first, finding, scene) && [first, finding].every(stopsCopy)
    );
  if (isServerFailure(finding) || hasFindingTrait(finding, "past-event")) return false;
  return listCauseCodes(finding) === "" || listCauseCodes(finding) === listCauseCodes(first);
}

function listCauseCodes({ diagnosis }: Finding): string {
  return (diagnosis?.causes ?? []).map(({ message }) => message.code).join();
}
