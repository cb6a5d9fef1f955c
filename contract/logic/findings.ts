import { getNamedNode, readFacts } from "../i18n/facts";
import type { LostHostFacts, FencedFacts, WordingFacts } from "../model/finding-facts";
import { getFindingKind, hasFindingTrait, isSharedMessage } from "./traits";
import type { AffectedResource, ExitKind, Finding, FindingIdentity, HealthLevel } from "../model/health";
import { hostUnreachableCode } from "../model/host-codes";
import { compareSeverity, getMostSevereLevel } from "./level";
import type { Message } from "../i18n/message";

export function identifyFinding({ code, subject }: FindingIdentity): string {
  return JSON.stringify([code, subject]);
}

/** Returns the start to show. Nobody may have watched all of the time since, so no hold counts from it. */
export function getStandingSinceMs({ firstSeenAt, standingSince }: Finding): number {
  return standingSince ?? firstSeenAt;
}

export function isSameFinding(one: FindingIdentity, other: FindingIdentity): boolean {
  return one.code === other.code && isSameSubject(one.subject, other.subject);
}

export function isSameSubject(one: AffectedResource, other: AffectedResource): boolean {
  if (one.kind === "cluster") return other.kind === "cluster";
  if (one.kind === "node") return other.kind === "node" && one.node === other.node;
  if (one.kind === "member") return other.kind === "member" && one.member === other.member;
  return other.kind === "object" && one.member === other.member && one.object === other.object;
}

/** Until the problems are built, a finding names only the code of its cause. */
export function isSymptom({ causedBy, explainedBy }: Finding): boolean {
  return (causedBy === undefined ? explainedBy : causedBy) !== null;
}

export function mayBeOutage({ level, mayBeCritical }: Finding): boolean {
  return level === "critical" || mayBeCritical === true;
}

/** Work that is on course explains it, so it needs no repair. An outage stays in sight, unless a run has caused it. */
export function isSideEffect(finding: Finding): boolean {
  return finding.expected !== undefined && (finding.expected.during === "run" || !mayBeOutage(finding));
}

export function isCrash(exit: ExitKind | undefined): boolean {
  return exit === "killed" || exit === "out-of-memory" || exit === "crashed" || exit === "host-crashed";
}

/**
 * Returns the roots of the problems, worst first. A symptom whose cause is not in the list counts as a root, and so does
 * the first finding of a cycle of codes.
 */
export function listRootCauseFindings(findings: readonly Finding[]): readonly Finding[] {
  const shown = findings.filter((one) => !isSymptom(one));
  const covered = new Set(shown.flatMap((one) => [one, ...listFindingsCausedBy(one, findings)]));
  for (const one of findings) {
    if (covered.has(one)) continue;
    shown.push(one);
    for (const other of [one, ...listFindingsCausedBy(one, findings)]) covered.add(other);
  }
  const possibleOutage = findSuspectedOutageFinding(findings);
  const getRank = (root: Finding): number => {
    if (root.level === "critical") return hasFindingTrait(root, "past-event") ? 2 : 0;
    return root === possibleOutage ? 1 : 3;
  };
  const levels = new Map(shown.map((root) => [root, getProblemLevel(root, findings)]));
  const getLevel = (root: Finding): HealthLevel => levels.get(root) ?? root.level;
  return shown.sort((one, other) => getRank(one) - getRank(other) || compareSeverity(getLevel(one), getLevel(other)));
}

/** Returns the level in which a problem is drawn. A lost host is unknown, but what the cluster lacks without it is not. */
export function getProblemLevel(root: Finding, findings: readonly Finding[]): HealthLevel {
  if (root.level !== "unknown" || isProbablyDown(root) || isFindingSeenOnlyOnce(root)) return getShownLevel(root);
  return getMostSevereLevel([root, ...listFindingsCausedBy(root, findings)]);
}

/** Lists the confirmed symptoms that say something beyond their cause, such as the same fault on a second server. */
export function listCompanions(root: Finding, findings: readonly Finding[]): readonly Finding[] {
  const namesWeakness = root.diagnosis?.causes.some(({ isWeakness }) => isWeakness) === true;
  return listFindingsCausedBy(root, findings)
    .filter((one) => one.explainedBy === null && one.level !== "unknown")
    .filter((one) => !namesWeakness || !hasFindingTrait(one, "blocks-takeover"));
}

/**
 * Returns a suspected critical problem, such as an unreachable primary, that is probably a real outage. It probably is
 * if other hosts also fail to reach the affected host, or if the cluster is known to be degraded. Otherwise this
 * computer has more likely lost its own connection.
 */
export function findSuspectedOutageFinding(findings: readonly Finding[]): Finding | undefined {
  const isDegraded = findings.some((one) => one.level === "degraded" && !hasFindingTrait(one, "about-job"));
  return findings.find((one) => one.mayBeCritical && (isDegraded || one.isCorroborated));
}

/** Returns true for a suspected outage whose leader's host neither this computer nor the cluster's other hosts can reach. */
export function isProbablyDown({ level, mayBeCritical, isCorroborated }: Finding): boolean {
  return level === "unknown" && mayBeCritical === true && isCorroborated === true;
}

/** Lists the root causes for a reader. */
export function listDistinctRootCauses(findings: readonly Finding[]): readonly Finding[] {
  return mergeRepeatedUnknowns(listRootCauseFindings(findings));
}

/** Each failed reading of a server has a finding. Those that read the same become one, with the evidence of all. */
function mergeRepeatedUnknowns(findings: readonly Finding[]): readonly Finding[] {
  const merged = new Map<Finding | string, Finding>();
  for (const finding of findings) {
    const { level, subject, code, facts, reason, evidence } = finding;
    const key = level === "unknown" && subject.kind === "object" ? JSON.stringify([code, facts, reason]) : finding;
    const first = merged.get(key);
    merged.set(key, first === undefined ? finding : { ...first, evidence: [...first.evidence, ...evidence] });
  }
  return [...merged.values()];
}

/** Returns the level in which a finding is drawn. A lost host can never be confirmed, but it needs an operator now. */
export function getShownLevel(finding: Finding): HealthLevel {
  return isProbablyDown(finding) ? "critical" : finding.level;
}

/** Returns the level in which a cluster is drawn. */
export function getShownClusterLevel({ level, findings }: Parameters<typeof getAlarmLevel>[0]): HealthLevel {
  return findings.some(isProbablyDown) ? "critical" : level;
}

/**
 * Returns the level at which a monitoring system should treat a cluster. The loss of a leader's host can never be
 * confirmed, so a probable outage counts as critical, as it does for alerts.
 */
export function getAlarmLevel({
  level,
  findings,
}: {
  readonly level: HealthLevel;
  readonly findings: readonly Finding[];
}): HealthLevel {
  return findSuspectedOutageFinding(findings) === undefined ? level : "critical";
}

/** Returns all findings that are caused by the given finding, directly or indirectly. */
export function listFindingsCausedBy(finding: Finding, findings: readonly Finding[]): readonly Finding[] {
  const reached = new Set([finding]);
  // Iterating a Set also visits the items that are added during the loop, so this loop finds indirect consequences too.
  // Each finding is visited only once.
  for (const above of reached) for (const one of findings) if (isDirectConsequence(one, above)) reached.add(one);
  return findings.filter((one) => one !== finding && reached.has(one));
}

/**
 * Returns the findings that the given finding caused, in the order in which they were first seen. Among findings first
 * seen in the same poll, those about a stopped or hung server come first.
 */
export function listConsequentFindingsChronologically(
  finding: Finding,
  findings: readonly Finding[],
): readonly Finding[] {
  const getRank = (one: Finding): number => {
    if (one.subject.kind !== "member") return 3;
    if (!isAboutDownServer(one)) return 2;
    return one.explainedBy === finding.code ? 0 : 1;
  };
  return listFindingsCausedBy(finding, findings).toSorted(
    (one, other) => one.firstSeenAt - other.firstSeenAt || getRank(one) - getRank(other),
  );
}

function isDirectConsequence(one: Finding, cause: Finding): boolean {
  if (one.causedBy === undefined) return isExplainedByCode(one, cause);
  return one.causedBy !== null && isSameFinding(one.causedBy, cause);
}

/** All unreachable hosts share one code, so the error or the host must match too. */
function isExplainedByCode(one: Finding, { code, reason, subject }: Finding): boolean {
  if (one.explainedBy !== code) return false;
  if (code === serverAtFaultCode) return subject.kind === "member" && findOrigin(one) === subject.member;
  if (reason === undefined || JSON.stringify(one.reason) === JSON.stringify(reason)) return true;
  return subject.kind === "node" && getNamedNode(one.reason?.facts) === subject.node;
}

export const serverAtFaultCode = "investigate/ServerAtFault";

/** Lists the findings that a `ServerAtFault` stands for, oldest first. Scripts and alert routes match their codes. */
export function listReplacedSymptoms(finding: Finding, findings: readonly Finding[]): readonly Finding[] {
  if (finding.code !== serverAtFaultCode) return [];
  return findings
    .filter((one) => isDirectConsequence(one, finding))
    .toSorted((one, other) => one.firstSeenAt - other.firstSeenAt);
}

/** Returns the member whose fault is proved to cause a confirmed finding, unless planned work explains that. */
export function findOrigin({ diagnosis, level, expected }: Finding): string | null {
  if (level === "unknown" || expected !== undefined) return null;
  return (
    diagnosis?.causes.find(({ origin, certainty }) => origin !== undefined && certainty !== "likely")?.origin ?? null
  );
}

/** Lists the members that are confirmed to be stopped, hung or dead. */
export function listDownMembers(findings: readonly Finding[]): readonly string[] {
  const names = findings.flatMap(({ level, subject, ...finding }) =>
    level !== "unknown" && subject.kind === "member" && isAboutDownServer(finding) ? [subject.member] : [],
  );
  return [...new Set(names)];
}

export function isServerFailure(finding: Finding): boolean {
  return finding.code === hostUnreachableCode || listDownMembers([finding]).length > 0;
}

/** Returns the refusal of Evenkeel's login, if nothing else keeps a server from being read. It then explains a suspected outage. */
export function findRejectedLogin(findings: readonly Finding[]): Message | undefined {
  if (findings.some(isServerFailure)) return undefined;
  const unread = findings.filter(({ level, subject }) => level === "unknown" && subject.kind === "member");
  const rejected = unread.filter(
    ({ reason }) => reason?.code === "wire/password-missing" || reason?.code === "wire/login-refused",
  );
  const countMembers = (some: readonly Finding[]): number =>
    new Set(some.map((one) => JSON.stringify(one.subject))).size;
  return countMembers(rejected) === countMembers(unread) ? rejected[0]?.reason : undefined;
}

/** A server that its manager is stopping or starting has not failed. */
export function failsToStart(finding: Finding): boolean {
  return finding.kind === "start-failure" && !hasFindingTrait(finding, "in-transition");
}

function isAboutDownServer(finding: Pick<Finding, "kind" | "code">): boolean {
  return ["stopped", "unresponsive"].includes(getFindingKind(finding));
}

const probablyDownCode = "assess/probably-down";
const seenOnceCode = "assess/seen-once";

/**
 * Returns true if a finding became critical in the last poll and is not yet confirmed. A single poll can be wrong, so
 * the cluster is polled again immediately.
 */
export function isFindingSeenOnlyOnce({ reason }: Pick<Finding, "reason">): boolean {
  return reason?.code === `${seenOnceCode}.reason`;
}

/** Returns true for a finding that stays unconfirmed for lack of a reading, and not just until the next poll. */
export function isDoubt(finding: Finding): boolean {
  return finding.level === "unknown" && !isFindingSeenOnlyOnce(finding);
}

/**
 * Returns true if the finding says that a running server timed out for the first time. Another poll can show whether
 * the server is hung.
 */
function isFirstTimeout({ reason }: Finding): boolean {
  return reason !== undefined && isSharedMessage(reason, "silent.once");
}

/**
 * Returns true if polling again immediately could confirm or clear a finding. A timeout triggers only one such extra
 * poll.
 */
export function shouldRepollToConfirmFindings(findings: readonly Finding[], before: readonly Finding[]): boolean {
  const timedOutBefore = new Set(before.filter(isFirstTimeout).map(({ subject }) => JSON.stringify(subject)));
  return findings.some(
    (one) => isFindingSeenOnlyOnce(one) || (isFirstTimeout(one) && !timedOutBefore.has(JSON.stringify(one.subject))),
  );
}

/**
 * Returns the title, explanation or remedy of a finding. For an unconfirmed finding, the message variant with the
 * `.doubt` suffix is preferred. That variant describes the problem as a possibility and suggests no change to the
 * cluster.
 */
export function getFindingMessage(
  finding: Finding,
  has: (code: string) => boolean,
  part: "title" | "meaning" | "remedy" = "title",
): Message {
  const { code, facts, level } = finding;
  if (isFindingSeenOnlyOnce(finding))
    return { code: part === "title" ? seenOnceCode : `${seenOnceCode}.${part}`, facts: { ...facts, seenOnce: code } };
  if (isProbablyDown(finding) && readFacts<LostHostFacts>(facts).lostHosts !== undefined) {
    // An engine has its own advice if the leader's return can do harm.
    const owner =
      has(`${code}.probably-down.${part}`) && part === "remedy" ? `${code}.probably-down` : probablyDownCode;
    return { code: part === "title" ? owner : `${owner}.${part}`, facts };
  }
  if (part === "remedy" && finding.expected !== undefined) {
    const { work } = finding.expected;
    return { code: "assess/expected", facts: { ...work.facts, work: work.code } };
  }
  if (part === "remedy" && readFacts<FencedFacts>(facts).fencedAt !== undefined)
    return { code: "assess/stays-fenced", facts };
  const { remedy, headline } = readFacts<WordingFacts>(facts);
  if (part === "remedy" && remedy !== undefined && has(remedy)) return { code: remedy, facts };
  const messageCode = level === "unknown" && has(`${code}.doubt`) ? `${code}.doubt` : code;
  // A rule can word one situation differently without changing the message of stored findings.
  if (part === "title" && headline !== undefined) {
    if (level !== "unknown") return { code: headline, facts };
    if (has(`${headline}.doubt`)) return { code: `${headline}.doubt`, facts };
  }
  if (part === "remedy") return getOwnAdvice(finding, `${messageCode}.remedy`, has);
  return { code: part === "title" ? messageCode : `${messageCode}.${part}`, facts };
}

const thingsToCheckCode = "investigate/things-to-check";

/** A symptom has no remedy, because a wrong repair is worse than none. It has up to three things to check instead. */
function getOwnAdvice({ code, facts }: Finding, remedy: string, has: (code: string) => boolean): Message {
  // Some remedies only quote the advice for a cause.
  const { advice } = readFacts<WordingFacts>(facts);
  const needed = typeof advice === "string" && advice.endsWith(".remedy") ? advice : remedy;
  if (has(needed)) return { code: remedy, facts };
  const checks = `${code}.check`;
  return has(checks) ? { code: thingsToCheckCode, facts: { ...facts, checks } } : { code: needed, facts };
}

/** Such advice has its own label, and must never be called a repair. */
export function isThingsToCheck({ code }: Message): boolean {
  return code === thingsToCheckCode;
}

/**
 * Returns the error that the server gave as the cause of a finding, or null if there is none. A finding that can have
 * one has the fact `error` and the message `<code>.cause`.
 */
export function getFindingCause({ code, facts, level }: Finding, has: (code: string) => boolean): Message | null {
  const hasError = level !== "unknown" && (readFacts<WordingFacts>(facts).error ?? "") !== "";
  return hasError && has(`${code}.cause`) ? { code: `${code}.cause`, facts } : null;
}

/** Returns the code with which an operator dismisses a finding, or null if the finding cannot be dismissed. */
export function getDismissalCode({ facts, level }: Finding): string | null {
  const code = readFacts<WordingFacts>(facts).dismissalCode;
  return level !== "unknown" && typeof code === "string" ? code : null;
}

/** Returns a finding's title without the server's own error text, for places that have one line for it. */
export function getShortFindingMessage(finding: Finding, has: (code: string) => boolean): Message {
  const { summary, detail } = readFacts<WordingFacts>(finding.facts);
  return finding.level !== "unknown" && detail !== undefined && typeof summary === "string" && has(summary)
    ? { code: summary, facts: finding.facts }
    : getFindingMessage(finding, has);
}

export const strandedWritesCode = "team/StrandedWrites";
export const inMaintenanceCode = "assess/InMaintenance";
export const crashedCode = "problem/Crashed";
export const dataLostCode = "problem/DataLost";
export const failoverUnfinishedCode = "problem/FailoverUnfinished";

/** Returns the level that the event history records. Lost and stranded writes are urgent, but they are no downtime. */
export function getServiceLevel({
  level,
  findings,
}: {
  readonly level: HealthLevel;
  readonly findings: readonly Finding[];
}): HealthLevel {
  const critical = findings.filter((one) => one.level === "critical");
  return critical.length > 0 && critical.every((one) => hasFindingTrait(one, "past-event")) ? "degraded" : level;
}
