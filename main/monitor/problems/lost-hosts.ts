// What a host that cannot be reached means for the findings about it, and about a suspected outage.
import { getNamedNode } from "../../../contract/i18n/facts";
import { createMessage } from "../../../contract/i18n/message";
import { isProbablyDown } from "../../../contract/logic/findings";
import { findSubjectHost } from "../../../contract/logic/subjects";
import { hasFindingTrait } from "../../../contract/logic/traits";
import type { LostHostFacts } from "../../../contract/model/finding-facts";
import type { Finding } from "../../../contract/model/health";
import { hostUnreachableCode } from "../../../contract/model/host-codes";
import { isAbsent } from "./memory";
import { getAgeMs, isAboutReplacedLeader, isReplaced, type Scene } from "./scene";

/** Words a suspected outage by its evidence, once the cluster's other hosts have tried to reach the leader's host. */
export function addPeerEvidence(findings: readonly Finding[], scene: Scene): readonly Finding[] {
  const { isUpstreamLost, heardLeader } = scene;
  if (isUpstreamLost) return corroborateFindings(findings, scene);
  if (heardLeader === null) return findings;
  const reason = createMessage("assess/still-heard", heardLeader);
  return findings.map((one) =>
    one.mayBeCritical === true && one.subject.kind === "cluster" ? { ...one, reason } : one,
  );
}

function isLostToPeers({ code, reason }: Finding): boolean {
  return code === hostUnreachableCode && reason?.code === "ssh/lost-to-peers";
}

/**
 * A lost host corroborates its own finding, which is all that remains once the cluster has elected another leader. It
 * corroborates a suspected outage only until its leader is replaced, because a later outage has another cause.
 */
function corroborateFindings(findings: readonly Finding[], scene: Scene): readonly Finding[] {
  const marked = findings.map((one): Finding => (isLostToPeers(one) ? { ...one, isCorroborated: true } : one));
  const lostHosts = marked.filter(isLostToPeers);
  const causes = lostHosts.filter((one) => !isAboutReplacedLeader(one, scene));
  if (lostHosts.length > 0 && causes.length === 0) return marked.map((one) => confirmLaterOutage(one, scene));

  const corroborated = marked.map((one): Finding => (one.mayBeCritical ? { ...one, isCorroborated: true } : one));
  const outage = corroborated.find(isProbablyDown);
  return corroborated.map((one) => (one === outage ? nameLostHosts(one, causes) : one));
}

function nameLostHosts(outage: Finding, hostFindings: readonly Finding[]): Finding {
  const reason = hostFindings[0]?.reason;
  if (reason === undefined) return outage;
  const nodes = hostFindings.flatMap(({ subject }) => (subject.kind === "node" ? [subject.node] : []));
  return {
    ...outage,
    reason,
    facts: { ...outage.facts, lostHosts: nodes.join(", "), lostHostCount: nodes.length } satisfies LostHostFacts,
  };
}

/**
 * An engine doubts an outage while any server is unreadable, because that server might lead. A replaced one does not, so
 * the failure of its successor is certain. Like every critical finding, it needs a second poll.
 */
function confirmLaterOutage(finding: Finding, scene: Scene): Finding {
  const { mayBeCritical, reason: _doubt, ...confirmed } = finding;
  if (mayBeCritical !== true || !hasFindingTrait(finding, "interruption") || getAgeMs(finding, scene) === 0)
    return finding;
  const others = scene.assessment.members.filter(({ member }) => !isReplaced(member, scene));
  const isCertain = others.every(({ role }) => role.state === "known") && others.some(isAbsent);
  return isCertain ? { ...confirmed, level: "critical" } : finding;
}

/** The server's error is the host's, or names that host, as it does if the host is a jump host. */
export function keepsFromReading(host: Finding, { subject, reason }: Finding): boolean {
  if (subject.kind !== "member" || reason === undefined || host.subject.kind !== "node") return false;
  if (reason.code.startsWith("ssh/") && getNamedNode(reason.facts) === host.subject.node) return true;
  return JSON.stringify(reason) === JSON.stringify(host.reason);
}

/** Selects one root for each host that has an unreadable server. A suspected outage has its own alert. */
export function listUnreadHostFindings(roots: readonly Finding[], { assessment, windows }: Scene): readonly Finding[] {
  if (roots.some(({ mayBeCritical, expected }) => mayBeCritical && expected === undefined)) return [];
  const unread = assessment.members.filter(({ role }) => role.state === "missing");
  const unreachable = assessment.nodes.filter(({ reachability }) => reachability.state !== "reachable");
  const hosts = new Set([...unread, ...unreachable].map(({ node }) => node));
  const doubts = roots.filter(({ level, mayBeCritical }) => level === "unknown" && mayBeCritical === undefined);
  const own = [...hosts].flatMap(
    (host) => doubts.find(({ subject }) => findSubjectHost(subject, assessment) === host) ?? [],
  );
  if (own.length > 0 || unread.every(({ node }) => windows.has(node))) return own;
  // Some engines report unreadable masters only as a doubt about the whole cluster.
  return doubts.filter((one) => one.subject.kind === "cluster" && !hasFindingTrait(one, "absence-effect")).slice(0, 1);
}
