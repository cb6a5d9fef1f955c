import type { Subject } from "../../../../contract/model/health";
import { sentence } from "../../../../contract/i18n/message";
import type { Detection, HealthRule } from "../../engine";
import { wherePartlyRead } from "../../shared/member-rule";
import { memberSubject } from "../../shared/redis-server/health";
import { isUndetermined, namesOf, isGone } from "../../shared/redis-server/server";
import { contested, nameOf, isOutside, nodeById, type ClusterNode, type ClusterSnapshot } from "../snapshot";
import { showRanges, type KnownNode } from "../topology";
import { markUnmonitoredRule } from "../../shared/unmonitored";

export const cluster: Subject = { kind: "cluster" };

export type Rule = HealthRule<ClusterSnapshot>;

export function viewEvidence(node: ClusterNode): readonly string[] {
  return [node.nodes.evidence.id, node.state.evidence.id];
}

export function saysFail(node: ClusterNode): boolean {
  return node.state.kind === "value" && !node.state.value.isOk;
}

export const clusterDown: Rule = {
  code: "redis-cluster/ClusterDown",
  level: "critical",
  explains: ["redis-cluster/NodeCutOff"],
  find: ({ nodes }) => {
    const failing = nodes.filter(saysFail);
    const isServedSomewhere = nodes.some((node) => node.state.kind === "value" && node.state.value.isOk);
    if (failing.length === 0 || isServedSomewhere) return [];
    const unseen = nodes.filter(isUndetermined);
    return [
      {
        subject: cluster,
        facts: { members: namesOf(failing) },
        evidence: nodes.flatMap(viewEvidence),
        // The nodes that Evenkeel cannot reach may be the partition that is still serving.
        ...(unseen.length > 0 && { cannotTell: sentence("redis-cluster/not-all-seen", { members: namesOf(unseen) }) }),
      },
    ];
  },
};

/** Reports that every node is down. No shard is known in that case, so no other rule detects the outage. */
export const allNodesDown: Rule = {
  code: "redis-cluster/AllNodesDown",
  level: "critical",
  find: ({ nodes }) =>
    nodes.length > 0 && nodes.every(isGone)
      ? [{ subject: cluster, facts: { members: namesOf(nodes) }, evidence: nodes.flatMap(viewEvidence) }]
      : [],
};

/**
 * Reports a node with `cluster_state:fail`. A node also reports that state when slots are unassigned, and for a few
 * seconds after a partition heals. The list of unreachable peers is empty in those cases.
 */
export const nodeCutOff: Rule = {
  code: "redis-cluster/NodeCutOff",
  level: "degraded",
  find: (snapshot) =>
    snapshot.nodes.filter(saysFail).map((node) => {
      const known = node.nodes.kind === "value" ? node.nodes.value : [];
      const lost = known.filter(({ failure }) => failure !== "none").map((one) => nameOf(snapshot, one));
      const facts = { member: node.member, lost: lost.join(", ") };
      return { subject: memberSubject(node), facts, evidence: viewEvidence(node) };
    }),
};

/**
 * Reports a node that knows none of the other nodes: it was reset with CLUSTER RESET, lost its nodes.conf or belongs to
 * another cluster. Such a node may still report a healthy state.
 */
export const nodeOutside: Rule = {
  code: "redis-cluster/NodeOutside",
  level: "degraded",
  explains: ["redis-cluster/NodeCutOff", "redis-cluster/ViewsDiffer", "redis-cluster/NodeUnwatched"],
  find: (snapshot) =>
    snapshot.nodes
      .filter((node) => isOutside(snapshot, node))
      .map((node) => ({ subject: memberSubject(node), facts: { member: node.member }, evidence: viewEvidence(node) })),
};

/** Reports slots that two masters both claim in their own CLUSTER NODES entries. */
export const splitView: Rule = {
  code: "redis-cluster/SplitView",
  level: "critical",
  explains: [
    "redis-cluster/NodeCutOff",
    "redis-cluster/PeerSuspected",
    "redis-cluster/PeerFailed",
    "redis-cluster/ViewsDiffer",
  ],
  find: (snapshot) => {
    const pairs = new Map(contested(snapshot).map((one) => [namesOf(one.by), one.by] as const));
    return [...pairs.values()].map((by) => {
      const ranges = contested(snapshot)
        .filter((one) => namesOf(one.by) === namesOf(by))
        .map(({ range }) => range);
      const epochs = by.map((node) => `${node.member} ${node.own?.configEpoch ?? 0}`).join(", ");
      const serving = namesOf(by.filter((node) => !saysFail(node)));
      return {
        subject: { kind: "object", object: showRanges(ranges), member: by[0]?.member ?? "" },
        facts: { members: namesOf(by), slots: showRanges(ranges), epochs, serving },
        evidence: by.flatMap(viewEvidence),
      };
    });
  },
};

/**
 * Reports a node whose slot map differs from the reference view. Slots claimed by two masters are reported by
 * `splitView`.
 */
export const viewsDiffer: Rule = {
  code: "redis-cluster/ViewsDiffer",
  level: "watch",
  find: (snapshot) => {
    const { leading } = snapshot;
    if (leading === null) return [];
    const layout = layoutText(snapshot, leading.known);
    return snapshot.nodes.flatMap((node): readonly Detection[] => {
      if (node.nodes.kind !== "value" || layoutText(snapshot, node.nodes.value) === layout) return [];
      const facts = {
        member: node.member,
        says: layoutText(snapshot, node.nodes.value),
        leading: leading.node.member,
        layout,
      };
      return [
        { subject: memberSubject(node), facts, evidence: [node.nodes.evidence.id, leading.node.nodes.evidence.id] },
      ];
    });
  },
};

/** Formats the slots of each master, for example `r1: 0-5460; r2: 5461-10922`. */
export function layoutText(snapshot: ClusterSnapshot, known: readonly KnownNode[]): string {
  return known
    .filter(({ role, ranges }) => role === "master" && ranges.length > 0)
    .sort((one, other) => (one.ranges[0]?.from ?? 0) - (other.ranges[0]?.from ?? 0))
    .map((node) => `${nameOf(snapshot, node)}: ${showRanges(node.ranges)}`)
    .join("; ");
}

/**
 * Lists the nodes in the given failure state, each with the nodes that report it. A fail flag reported by fewer than
 * half of the responding peers counts only as a suspicion.
 */
function accused(
  snapshot: ClusterSnapshot,
  failure: KnownNode["failure"],
): readonly { readonly node: KnownNode; readonly by: readonly ClusterNode[] }[] {
  const byId = new Map<string, { node: KnownNode; by: ClusterNode[] }>();
  for (const viewer of snapshot.nodes) {
    if (viewer.nodes.kind !== "value") continue;
    for (const node of viewer.nodes.value.filter((one) => heldFor(snapshot, one) === failure)) {
      const entry = byId.get(node.id) ?? { node, by: [] };
      entry.by.push(viewer);
      byId.set(node.id, entry);
    }
  }
  return [...byId.values()];
}

function heldFor(snapshot: ClusterSnapshot, { id, failure }: KnownNode): KnownNode["failure"] {
  if (failure !== "agreed") return failure;
  const told = snapshot.nodes.flatMap(({ nodes }) =>
    nodes.kind === "value" ? nodes.value.filter((one) => one.id === id && !one.isMyself) : [],
  );
  const agreeing = told.filter((one) => one.failure === "agreed").length;
  return agreeing * 2 >= told.length ? "agreed" : "suspected";
}

export function accusation(
  code: "PeerSuspected" | "PeerFailed",
  level: "watch" | "degraded",
  failure: KnownNode["failure"],
): Rule {
  return {
    code: `redis-cluster/${code}`,
    level,
    find: (snapshot) =>
      accused(snapshot, failure).map(({ node, by }) => ({
        subject: { kind: "object", object: node.id, member: nameOf(snapshot, node) },
        facts: { member: nameOf(snapshot, node), by: namesOf(by), count: by.length },
        evidence: by.map((viewer) => viewer.nodes.evidence.id),
      })),
  };
}

export const nodeUnwatched = markUnmonitoredRule<ClusterSnapshot>({
  code: "redis-cluster/NodeUnwatched",
  level: "watch",
  find: (snapshot) =>
    (snapshot.leading?.known ?? [])
      .filter((node) => nodeById(snapshot, node.id) === null)
      .map((node) => ({
        subject: { kind: "object", object: node.id, member: nameOf(snapshot, node) },
        facts: { member: nameOf(snapshot, node), id: node.id },
        evidence: [snapshot.leading?.node.nodes.evidence.id ?? ""],
      })),
});

export const nodePartlyRead = wherePartlyRead<ClusterSnapshot>("redis-cluster/NodePartlyRead", ({ nodes }) =>
  nodes
    .filter(({ info }) => info.kind === "value")
    .map((node) => ({ member: node.member, readings: [node.nodes, node.state, node.settings, node.replicas] })),
);
