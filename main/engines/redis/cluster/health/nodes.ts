// The findings about the nodes' membership, and what their peers say of them.
import type { FindingGroup } from "../../../api/findings";
import { createProbeFailureRule } from "../../../shared/health/member-rule";
import { describeMemberFindings } from "../../server/health/findings";
import { toAffectedMember } from "../../server/health/servers";
import { joinMemberNames } from "../../server/model/server";
import { busChecks, topology } from "./diagnostics";
import {
  getNodeName,
  type ClusterSnapshot,
  isOutsideCluster,
  isForgottenNode,
  type ClusterNode,
  findNodeById,
} from "../snapshot";
import type { ClusterNodesEntry } from "../model/topology";
import { reportsClusterDown, listClusterStateResponseIds, type RedisClusterRule } from "./views";

/**
 * Lists the nodes that have the given failure flag in CLUSTER NODES, each with the peers that flag it. A `fail` flag
 * counts only as `suspected` if fewer than half of the responding peers report it.
 */
function listFlaggedNodes(
  snapshot: ClusterSnapshot,
  failure: ClusterNodesEntry["failure"],
): readonly { readonly node: ClusterNodesEntry; readonly by: readonly ClusterNode[] }[] {
  const byId = new Map<string, { node: ClusterNodesEntry; by: ClusterNode[] }>();
  for (const viewer of snapshot.nodes) {
    if (viewer.nodes.kind !== "value") continue;
    for (const node of viewer.nodes.value.filter((one) => resolveFailureState(snapshot, one) === failure)) {
      const entry = byId.get(node.id) ?? { node, by: [] };
      entry.by.push(viewer);
      byId.set(node.id, entry);
    }
  }
  return [...byId.values()];
}

function resolveFailureState(
  snapshot: ClusterSnapshot,
  { id, failure }: ClusterNodesEntry,
): ClusterNodesEntry["failure"] {
  if (failure !== "agreed") return failure;
  const reports = snapshot.nodes.flatMap(({ nodes }) =>
    nodes.kind === "value" ? nodes.value.filter((one) => one.id === id && !one.isMyself) : [],
  );
  const agreeing = reports.filter((one) => one.failure === "agreed").length;
  return agreeing * 2 >= reports.length ? "agreed" : "suspected";
}

function createPeerFailureRule(failure: ClusterNodesEntry["failure"]): RedisClusterRule {
  return (snapshot) =>
    listFlaggedNodes(snapshot, failure).map(({ node, by }) => ({
      subject: { kind: "object", object: node.id, member: getNodeName(snapshot, node) },
      facts: { member: getNodeName(snapshot, node), by: joinMemberNames(by), count: by.length },
      evidence: by.map((viewer) => viewer.nodes.evidence.id),
    }));
}

export const membershipFindings = {
  // Reports a node that knows none of the other nodes: it was reset with CLUSTER RESET, lost its nodes.conf or belongs to
  // another cluster. Such a node may still report a healthy state.
  "redis-cluster/NodeOutside": {
    level: "degraded",
    consequences: ["replication-stops now"],
    explains: ["redis-cluster/NodeCutOff", "redis-cluster/ViewsDiffer", "redis-cluster/NodeUnwatched"],
    checks: "states-its-cause",
    find: (snapshot) =>
      snapshot.nodes
        .filter((node) => isOutsideCluster(snapshot, node))
        .map((node) => ({
          subject: toAffectedMember(node),
          facts: { member: node.member },
          evidence: listClusterStateResponseIds(node),
        })),
  },
  "redis-cluster/NodeForgotten": {
    level: "degraded",
    consequences: [],
    explains: ["redis-cluster/NodeCutOff", "redis-cluster/ViewsDiffer"],
    checks: "states-its-cause",
    find: (snapshot) =>
      snapshot.nodes
        .filter((node) => isForgottenNode(snapshot, node))
        .map((node) => ({
          subject: toAffectedMember(node),
          facts: { member: node.member },
          evidence: listClusterStateResponseIds(node),
        })),
  },
  // Reports a node with `cluster_state:fail` and lists the peers that it cannot reach. The list is empty if the cause is
  // unassigned slots or a partition that healed a few seconds ago.
  "redis-cluster/NodeCutOff": {
    level: "degraded",
    kind: "data",
    consequences: ["some-clients-refused now"],
    checks: busChecks,
    find: (snapshot) =>
      snapshot.nodes.filter(reportsClusterDown).map((node) => {
        const known = node.nodes.kind === "value" ? node.nodes.value : [];
        const lost = known.filter(({ failure }) => failure !== "none").map((one) => getNodeName(snapshot, one));
        const params = { member: node.member, lost: lost.join(", ") };
        return { subject: toAffectedMember(node), facts: params, evidence: listClusterStateResponseIds(node) };
      }),
  },
} satisfies FindingGroup<"redis-cluster", ClusterSnapshot>;

export const peerFindings = {
  "redis-cluster/PeerFailed": {
    level: "degraded",
    traits: ["absence-effect"],
    consequences: ["replication-stops now"],
    checks: busChecks,
    find: createPeerFailureRule("agreed"),
  },
  "redis-cluster/PeerSuspected": {
    level: "watch",
    consequences: [],
    checks: busChecks,
    find: createPeerFailureRule("suspected"),
  },
  "redis-cluster/NodeUnwatched": {
    level: "watch",
    consequences: [],
    findsUnmonitored: true,
    find: (snapshot) =>
      (snapshot.leading?.known ?? [])
        .filter((node) => findNodeById(snapshot, node.id) === null)
        .map((node) => ({
          subject: { kind: "object", object: node.id, member: getNodeName(snapshot, node) },
          facts: { member: getNodeName(snapshot, node), id: node.id },
          evidence: [snapshot.leading?.node.nodes.evidence.id ?? ""],
        })),
  },
  "redis-cluster/NodePartlyRead": {
    ...describeMemberFindings(topology).NodePartlyRead,
    find: createProbeFailureRule<ClusterSnapshot>(({ nodes }) =>
      nodes
        .filter(({ info }) => info.kind === "value")
        .map((node) => ({ member: node.member, readings: [node.nodes, node.state, node.settings, node.replicas] })),
    ),
  },
} satisfies FindingGroup<"redis-cluster", ClusterSnapshot>;
