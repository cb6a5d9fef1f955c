// What a host that cannot be reached means for the findings about it, and about a suspected outage.
import { createMessage } from "../../contract/i18n/message";
import { isProbablyDown } from "../../contract/logic/findings";
import { findSubjectHost } from "../../contract/logic/subjects";
import { hasFindingTrait } from "../../contract/logic/traits";
import type { Finding } from "../../contract/model/health";
import { hostUnreachableCode } from "../../contract/model/host-codes";
import type { Scene } from "./scene";

/** Words a suspected outage by its evidence, once the cluster's other hosts have tried to reach the leader's host. */
export function addPeerEvidence(findings: readonly Finding[], scene: Scene): readonly Finding[] {
  const { isUpstreamLost, heardLeader } = scene;
  if (isUpstreamLost) return corroborateFindings(findings);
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
 * Marks the findings that a leader's lost host corroborates: a possible outage, and the host's own finding, which is
 * all that remains if the cluster has already elected another leader. The first outage then names the hosts.
 */
function corroborateFindings(findings: readonly Finding[]): readonly Finding[] {
  const marked = findings.map((one): Finding =>
    one.mayBeCritical === true || isLostToPeers(one) ? { ...one, isCorroborated: true } : one,
  );
  const hostFindings = marked.filter(isLostToPeers);
  const reason = hostFindings[0]?.reason;
  const outage = marked.find(isProbablyDown);
  if (outage === undefined || reason === undefined) return marked;

  const nodes = hostFindings.flatMap(({ subject }) => (subject.kind === "node" ? [subject.node] : []));
  const facts = { ...outage.facts, lostHosts: nodes.join(", "), lostHostCount: nodes.length };
  return marked.map((one) => (one === outage ? { ...one, facts, reason } : one));
}

/** The server's error is the host's, or names that host, as it does if the host is a jump host. */
export function keepsFromReading(host: Finding, { subject, reason }: Finding): boolean {
  if (subject.kind !== "member" || reason === undefined || host.subject.kind !== "node") return false;
  if (reason.code.startsWith("ssh/") && reason.facts["node"] === host.subject.node) return true;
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
