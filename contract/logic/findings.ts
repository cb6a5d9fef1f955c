import type { Finding } from "../model/health";
import { bySeverity } from "./level";
import type { Sentence } from "../i18n/message";

/** What is told of itself, the worst first; the rest stands under what explains it. Of findings that explain one another the first is told. */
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
 * The doubt that may be an outage, where something is wrong for certain beside it: a primary's host that lost its power shows as no more than
 * standbys that receive nothing. With nothing certain it is more likely this desktop that is cut off.
 */
export function fearedAmong(findings: readonly Finding[]): Finding | undefined {
  return findings.some(({ level }) => level === "degraded") ? findings.find((one) => one.mayBeCritical) : undefined;
}

/** What stands under a finding: what it explains, what that explains in turn, and so on. */
export function explainedBy(finding: Finding, findings: readonly Finding[]): readonly Finding[] {
  const reached = new Set([finding]);
  // A set gives what is added to it while it is walked, and nothing twice.
  for (const above of reached) for (const one of findings) if (standsRightUnder(one, above)) reached.add(one);
  return findings.filter((one) => one !== finding && reached.has(one));
}

/**
 * What stands under a finding, in the order in which it was seen. One reading tells no order: there a server that is gone comes before what
 * the others make of it.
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

/** Of several hosts that are not reached, each has its own members: the way to them is named by the host, whatever cut the asking. */
function standsRightUnder(one: Finding, { code, reason, subject }: Finding): boolean {
  if (one.explainedBy !== code) return false;
  if (reason === undefined || JSON.stringify(one.reason) === JSON.stringify(reason)) return true;
  return subject.kind === "node" && one.reason?.facts["node"] === subject.node;
}

/** The members that are proven to be stopped, hung or dead. */
export function listDownMembers(findings: readonly Finding[]): readonly string[] {
  const names = findings.flatMap(({ code, level, subject }) =>
    level !== "unknown" && subject.kind === "member" && /(?:(?<!Gossip)Stopped|Hung|Dead)$/.test(code)
      ? [subject.member]
      : [],
  );
  return [...new Set(names)];
}

const seenOnce = "assess/seen-once";

/** One look may be wrong: what turned critical in the last one is no verdict yet, and the next one is under way. */
export function isSeenOnce({ reason }: Pick<Finding, "reason">): boolean {
  return reason?.code === `${seenOnce}.reason`;
}

/** A process runs and left one question unanswered: the next look tells whether it hangs, as far as that can be told. */
function isSilentOnce({ reason }: Finding): boolean {
  return reason?.code.endsWith("/silent.once") === true;
}

/** Whether another look right away may settle what the last one left in doubt; a silence that two looks did not explain, a third will not. */
export function wantsAnotherLook(findings: readonly Finding[], before: readonly Finding[]): boolean {
  const silentBefore = new Set(before.filter(isSilentOnce).map(({ subject }) => JSON.stringify(subject)));
  return findings.some(
    (one) => isSeenOnce(one) || (isSilentOnce(one) && !silentBefore.has(JSON.stringify(one.subject))),
  );
}

/**
 * What is said of a finding. One that cannot be told has words of its own where the same could also be certain: they claim nothing, and
 * their remedy changes no cluster.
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
