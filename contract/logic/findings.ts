import type { Finding } from "../model/health";
import { bySeverity } from "./level";
import type { Sentence } from "../i18n/message";

/**
 * Returns the findings that no other finding explains, worst first. If findings explain each other in a cycle, the
 * first of them is returned.
 */
export function worstFirst(findings: readonly Finding[]): readonly Finding[] {
  const shown = findings.filter((one) => one.explainedBy === null);
  const told = new Set(shown.flatMap((one) => [one, ...explainedBy(one, findings)]));
  for (const one of findings) {
    if (told.has(one)) continue;
    shown.push(one);
    for (const other of [one, ...explainedBy(one, findings)]) told.add(other);
  }
  const feared = fearedAmong(shown);
  const place = (one: Finding): number => (one.level === "critical" ? 0 : one === feared ? 1 : 2);
  return shown.sort((one, other) => place(one) - place(other) || bySeverity(one.level, other.level));
}

/**
 * Returns an unconfirmed finding that may be an outage, but only if a confirmed degraded finding also exists. A primary
 * whose host lost power shows up only as standbys that receive nothing. With no confirmed finding, it is more likely
 * that this computer has lost its connection.
 */
export function fearedAmong(findings: readonly Finding[]): Finding | undefined {
  return findings.some(({ level }) => level === "degraded") ? findings.find((one) => one.mayBeCritical) : undefined;
}

/** Returns all findings that a finding explains, directly or indirectly. */
export function explainedBy(finding: Finding, findings: readonly Finding[]): readonly Finding[] {
  const reached = new Set([finding]);
  // Iterating a Set also visits items added during the iteration, each only once.
  for (const above of reached) for (const one of findings) if (standsRightUnder(one, above)) reached.add(one);
  return findings.filter((one) => one !== finding && reached.has(one));
}

/**
 * Returns the consequences of a finding in the order in which they were first seen. Within one poll, a stopped server
 * comes before its effects on other servers.
 */
export function chainUnder(finding: Finding, findings: readonly Finding[]): readonly Finding[] {
  const place = ({ code, subject, explainedBy: above }: Finding): number => {
    if (subject.kind !== "member") return 3;
    if (!/(?:Stopped|Hung)$/.test(code)) return 2;
    return above === finding.code ? 0 : 1;
  };
  return explainedBy(finding, findings).toSorted(
    (one, other) => one.firstSeenAt - other.firstSeenAt || place(one) - place(other),
  );
}

/**
 * If several hosts are unreachable, a member's finding belongs under its own host. The reason names that host, even if
 * the errors differ.
 */
function standsRightUnder(one: Finding, { code, reason, subject }: Finding): boolean {
  if (one.explainedBy !== code) return false;
  if (reason === undefined || JSON.stringify(one.reason) === JSON.stringify(reason)) return true;
  return subject.kind === "node" && one.reason?.facts["node"] === subject.node;
}

/** Lists the members that are confirmed to be stopped, hung or dead. */
export function listDownMembers(findings: readonly Finding[]): readonly string[] {
  const names = findings.flatMap(({ code, level, subject }) =>
    level !== "unknown" && subject.kind === "member" && /(?:(?<!Gossip)Stopped|Hung|Dead)$/.test(code)
      ? [subject.member]
      : [],
  );
  return [...new Set(names)];
}

const seenOnce = "assess/seen-once";

/**
 * Returns true if a finding became critical in the last poll and is not yet confirmed. A single poll can be wrong, so a
 * second one follows at once.
 */
export function isSeenOnce({ reason }: Pick<Finding, "reason">): boolean {
  return reason?.code === `${seenOnce}.reason`;
}

/** Returns true if a running process has failed to respond once. The next poll may show whether it is hung. */
function isSilentOnce({ reason }: Finding): boolean {
  return reason?.code.endsWith("/silent.once") === true;
}

/**
 * Returns true if polling again immediately could confirm or clear a finding. A timeout that two polls did not explain
 * is not retried a third time.
 */
export function wantsAnotherLook(findings: readonly Finding[], before: readonly Finding[]): boolean {
  const silentBefore = new Set(before.filter(isSilentOnce).map(({ subject }) => JSON.stringify(subject)));
  return findings.some(
    (one) => isSeenOnce(one) || (isSilentOnce(one) && !silentBefore.has(JSON.stringify(one.subject))),
  );
}

/**
 * Returns the title, meaning or remedy message of a finding. An unconfirmed finding uses its `.doubt` variant if there
 * is one; that text asserts nothing, and its remedy does not change the cluster.
 */
export function saidOf(
  finding: Finding,
  has: (code: string) => boolean,
  part: "title" | "meaning" | "remedy" = "title",
): Sentence {
  const { code, facts, level } = finding;
  if (isSeenOnce(finding))
    return { code: part === "title" ? seenOnce : `${seenOnce}.${part}`, facts: { ...facts, seenOnce: code } };
  const said = level === "unknown" && has(`${code}.doubt`) ? `${code}.doubt` : code;
  return { code: part === "title" ? said : `${said}.${part}`, facts };
}
