import type { AffectedResource } from "../../../../../contract/model/health";
import { createMessage } from "../../../../../contract/i18n/message";
import type { DetectedProblem, FindingRule } from "../../../api/rules";
import { isLoopback } from "../../../shared/network/loopback";
import { createProbeFailureRule } from "../../../shared/health/member-rule";
import { toAffectedMember } from "../../server/health";
import { isServerStateUnknown, joinMemberNames, isServerDown } from "../../server/server";
import { markAsUnmonitoredMemberRule } from "../../../shared/health/unmonitored";
import {
  findSlotConflicts,
  getNodeName,
  isForgottenNode,
  isOutsideCluster,
  findNodeById,
  type ClusterNode,
  type ClusterSnapshot,
} from "../snapshot";
import { formatSlotRanges, type ClusterNodesEntry } from "../topology";

export const wholeClusterResource: AffectedResource = { kind: "cluster" };

export type RedisClusterRule = FindingRule<ClusterSnapshot>;

export function listClusterStateResponseIds(node: ClusterNode): readonly string[] {
  return [node.nodes.evidence.id, node.state.evidence.id];
}

export function reportsClusterDown(node: ClusterNode): boolean {
  return node.state.kind === "value" && !node.state.value.isOk;
}

export const clusterDownRule: RedisClusterRule = {
  code: "redis-cluster/ClusterDown",
  find: ({ nodes }) => {
    const failing = nodes.filter(reportsClusterDown);
    const isServedSomewhere = nodes.some((node) => node.state.kind === "value" && node.state.value.isOk);
    if (failing.length === 0 || isServedSomewhere) return [];
    const unreachable = nodes.filter(isServerStateUnknown);
    return [
      {
        subject: wholeClusterResource,
        facts: { members: joinMemberNames(failing) },
        evidence: nodes.flatMap(listClusterStateResponseIds),
        // Mark the outage as unconfirmed if some nodes are unreachable, because those nodes may still be serving
        // clients.
        ...(unreachable.length > 0 && {
          unconfirmedReason: createMessage("redis-cluster/not-all-seen", { members: joinMemberNames(unreachable) }),
        }),
      },
    ];
  },
};

/**
 * Reports that every node is down. The other rules miss this outage, because they need the shard layout and no node is
 * left to report it.
 */
export const allNodesDownRule: RedisClusterRule = {
  code: "redis-cluster/AllNodesDown",
  find: ({ nodes }) =>
    nodes.length > 0 && nodes.every(isServerDown)
      ? [
          {
            subject: wholeClusterResource,
            facts: { members: joinMemberNames(nodes) },
            evidence: nodes.flatMap(listClusterStateResponseIds),
          },
        ]
      : [],
};

/**
 * Reports a node with `cluster_state:fail` and lists the peers that it cannot reach. The list is empty if the cause is
 * unassigned slots or a partition that healed a few seconds ago.
 */
export const nodePartitionedRule: RedisClusterRule = {
  code: "redis-cluster/NodeCutOff",
  find: (snapshot) =>
    snapshot.nodes.filter(reportsClusterDown).map((node) => {
      const known = node.nodes.kind === "value" ? node.nodes.value : [];
      const lost = known.filter(({ failure }) => failure !== "none").map((one) => getNodeName(snapshot, one));
      const params = { member: node.member, lost: lost.join(", ") };
      return { subject: toAffectedMember(node), facts: params, evidence: listClusterStateResponseIds(node) };
    }),
};

/**
 * Reports a node that knows none of the other nodes: it was reset with CLUSTER RESET, lost its nodes.conf or belongs to
 * another cluster. Such a node may still report a healthy state.
 */
export const nodeNotInClusterRule: RedisClusterRule = {
  code: "redis-cluster/NodeOutside",
  find: (snapshot) =>
    snapshot.nodes
      .filter((node) => isOutsideCluster(snapshot, node))
      .map((node) => ({
        subject: toAffectedMember(node),
        facts: { member: node.member },
        evidence: listClusterStateResponseIds(node),
      })),
};

export const nodeForgottenRule: RedisClusterRule = {
  code: "redis-cluster/NodeForgotten",
  find: (snapshot) =>
    snapshot.nodes
      .filter((node) => isForgottenNode(snapshot, node))
      .map((node) => ({
        subject: toAffectedMember(node),
        facts: { member: node.member },
        evidence: listClusterStateResponseIds(node),
      })),
};

/** Reports slots that two masters both claim in their own CLUSTER NODES entries. */
export const slotConflictRule: RedisClusterRule = {
  code: "redis-cluster/SplitView",
  find: (snapshot) => {
    const pairs = new Map(findSlotConflicts(snapshot).map((one) => [joinMemberNames(one.by), one.by] as const));
    return [...pairs.values()].map((by) => {
      const ranges = findSlotConflicts(snapshot)
        .filter((one) => joinMemberNames(one.by) === joinMemberNames(by))
        .map(({ range }) => range);
      const epochs = by.map((node) => `${node.member} ${node.own?.configEpoch ?? 0}`).join(", ");
      const serving = joinMemberNames(by.filter((node) => !reportsClusterDown(node)));
      return {
        subject: { kind: "object", object: formatSlotRanges(ranges), member: by[0]?.member ?? "" },
        facts: { members: joinMemberNames(by), slots: formatSlotRanges(ranges), epochs, serving },
        evidence: by.flatMap(listClusterStateResponseIds),
      };
    });
  },
};

/**
 * Reports a node whose view of slot ownership differs from the view that Evenkeel uses as the cluster layout
 * (`snapshot.leading`). Slots claimed by two masters are reported by `slotConflictRule` instead.
 */
export const slotMapMismatchRule: RedisClusterRule = {
  code: "redis-cluster/ViewsDiffer",
  find: (snapshot) => {
    const { leading } = snapshot;
    if (leading === null) return [];
    const layout = formatSlotLayout(snapshot, leading.known);
    return snapshot.nodes.flatMap((node): readonly DetectedProblem[] => {
      if (node.nodes.kind !== "value" || formatSlotLayout(snapshot, node.nodes.value) === layout) return [];
      const params = {
        member: node.member,
        says: formatSlotLayout(snapshot, node.nodes.value),
        leading: leading.node.member,
        layout,
      };
      return [
        {
          subject: toAffectedMember(node),
          facts: params,
          evidence: [node.nodes.evidence.id, leading.node.nodes.evidence.id],
        },
      ];
    });
  },
};

/** Formats the slots of each master, for example `r1: 0-5460; r2: 5461-10922`. */
export function formatSlotLayout(snapshot: ClusterSnapshot, known: readonly ClusterNodesEntry[]): string {
  return known
    .filter(({ role, ranges }) => role === "master" && ranges.length > 0)
    .sort((one, other) => (one.ranges[0]?.from ?? 0) - (other.ranges[0]?.from ?? 0))
    .map((node) => `${getNodeName(snapshot, node)}: ${formatSlotRanges(node.ranges)}`)
    .join("; ");
}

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

export function createPeerFailureRule(
  code: "PeerSuspected" | "PeerFailed",
  failure: ClusterNodesEntry["failure"],
): RedisClusterRule {
  return {
    code: `redis-cluster/${code}`,
    find: (snapshot) =>
      listFlaggedNodes(snapshot, failure).map(({ node, by }) => ({
        subject: { kind: "object", object: node.id, member: getNodeName(snapshot, node) },
        facts: { member: getNodeName(snapshot, node), by: joinMemberNames(by), count: by.length },
        evidence: by.map((viewer) => viewer.nodes.evidence.id),
      })),
  };
}

export const nodeUnmonitoredRule = markAsUnmonitoredMemberRule<ClusterSnapshot>({
  code: "redis-cluster/NodeUnwatched",
  find: (snapshot) =>
    (snapshot.leading?.known ?? [])
      .filter((node) => findNodeById(snapshot, node.id) === null)
      .map((node) => ({
        subject: { kind: "object", object: node.id, member: getNodeName(snapshot, node) },
        facts: { member: getNodeName(snapshot, node), id: node.id },
        evidence: [snapshot.leading?.node.nodes.evidence.id ?? ""],
      })),
});

export const nodeProbeFailedRule = createProbeFailureRule<ClusterSnapshot>(
  "redis-cluster/NodePartlyRead",
  ({ nodes }) =>
    nodes
      .filter(({ info }) => info.kind === "value")
      .map((node) => ({ member: node.member, readings: [node.nodes, node.state, node.settings, node.replicas] })),
);

/** Reports the nodes that are listed under a loopback address, as after `CLUSTER MEET 127.0.0.1`. */
export const loopbackRedirectRule: RedisClusterRule = {
  code: "redis-cluster/RedirectsToLoopback",
  find: (snapshot) => {
    const all = snapshot.nodes;
    if (new Set(all.map(({ node }) => node)).size < 2) return [];
    const found = all.flatMap(({ nodes }) => {
      const known = nodes.kind === "value" ? nodes.value : [];
      // Nodes that all reach each other over loopback share one machine, whatever names the inventory gives it.
      if (known.every(({ host }) => isLoopback(host))) return [];
      // Clients may be sent to the announced host name instead of the address.
      const local = known.filter(({ host, hostName }) => hostName === "" && isLoopback(host));
      const addresses = local.map(({ host, port }) => `${host}:${port}`);
      return addresses.length === 0
        ? []
        : [{ names: local.map((one) => getNodeName(snapshot, one)), addresses, evidence: nodes.evidence.id }];
    });
    if (found.length === 0) return [];
    const names = [...new Set(found.flatMap((one) => one.names))];
    const only = names.length === 1 ? all.find(({ member }) => member === names[0]) : undefined;
    const facts = {
      members: names.join(", "),
      addresses: [...new Set(found.flatMap(({ addresses }) => addresses))].join(", "),
    };
    return [
      {
        subject: only === undefined ? wholeClusterResource : toAffectedMember(only),
        facts,
        evidence: found.map(({ evidence }) => evidence),
      },
    ];
  },
};
