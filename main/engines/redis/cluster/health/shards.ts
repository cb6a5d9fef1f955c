import { createMessage } from "../../../../../contract/i18n/message";
import type { FindingGroup } from "../../../api/findings";
import type { DetectedProblem } from "../../../api/rules";
import { isLostToPeers } from "../../../shared/network/peer-links";
import { listServerProbeResultIds, isServerDown, isServerStateUnknown } from "../../server/model/server";
import { busChecks } from "./diagnostics";
import {
  listSlotOwningMasters,
  getNodeName,
  findNodeById,
  getNodeTimeoutMs,
  findUnassignedSlots,
  type ClusterNode,
  type ClusterSnapshot,
  type Shard,
  hasLostAddress,
} from "../snapshot";
import { countSlots, formatSlotRanges, subtractSlotRanges, type ClusterNodesEntry } from "../model/topology";
import { wholeClusterResource, listClusterStateResponseIds, reportsClusterDown } from "./views";

function isMasterHostLost(snapshot: ClusterSnapshot, { master }: Shard): boolean {
  const node = findNodeById(snapshot, master.id);
  return node !== null && isLostToPeers(node.reachability) && hasUnreassignedSlots(snapshot, master);
}

/** Returns true if the node is serving, reports `cluster_state:ok` and has no peer flagged as failed. */
function hasRejoined(node: ClusterNode): boolean {
  const known = node.nodes.kind === "value" ? node.nodes.value : [];
  return (
    node.memberState.kind === "serving" &&
    !reportsClusterDown(node) &&
    known.every(({ failure }) => failure !== "agreed")
  );
}

export function isShardMasterDown(snapshot: ClusterSnapshot, { master }: Shard): boolean {
  const node = findNodeById(snapshot, master.id);
  if (!hasUnreassignedSlots(snapshot, master)) return false;
  // Even if its host shows the master as stopped or hung, require the other cluster nodes to agree, because Evenkeel
  // may have polled the wrong address or the master may just be slow. They agree if they flag the master as failing or,
  // for a stopped master, if most have lost their links to it, which happens sooner.
  if (node !== null && isServerDown(node))
    return (
      master.failure !== "none" || (node.memberState.kind === "stopped" && haveMostPeersLostLink(snapshot, master))
    );
  return master.failure === "agreed" && (node === null || isServerStateUnknown(node));
}

/**
 * Returns true if at least one of the master's slots has not been taken over by another master. The master's slot list
 * may come from a node whose view is out of date.
 */
function hasUnreassignedSlots(snapshot: ClusterSnapshot, master: ClusterNodesEntry): boolean {
  const others = listSlotOwningMasters(snapshot).flatMap(({ id, own }) => (id === master.id ? [] : own.ranges));
  return subtractSlotRanges(master.ranges, others).length > 0;
}

/**
 * One peer's link proves nothing: a node tries to reconnect ten times a second, and shows the link as connected until
 * the attempt has failed.
 */
function haveMostPeersLostLink({ nodes }: ClusterSnapshot, { id }: ClusterNodesEntry): boolean {
  const views = nodes
    .flatMap((viewer) => (viewer.nodes.kind === "value" ? viewer.nodes.value : []))
    .filter((entry) => entry.id === id && !entry.isMyself);
  const linkedCount = views.filter(({ isLinked }) => isLinked).length;
  return linkedCount === 0 || linkedCount < views.length / 2;
}

function isReachable(snapshot: ClusterSnapshot, { id }: ClusterNodesEntry): boolean {
  return findNodeById(snapshot, id)?.memberState.kind === "serving";
}

export function listShardResponseIds(snapshot: ClusterSnapshot, { id }: ClusterNodesEntry): readonly string[] {
  const node = findNodeById(snapshot, id);
  return [
    ...(node === null ? [] : listServerProbeResultIds(node)),
    ...(snapshot.leading === null ? [] : listClusterStateResponseIds(snapshot.leading.node)),
  ];
}

export const shardFindings = {
  // Reports a shard whose master is down, according to the cluster or to its host, and has not been replaced. If the
  // master's host is only known to be off the network, the finding is unconfirmed until the cluster flags the master.
  "redis-cluster/ShardWithoutMaster": {
    level: "critical",
    kind: "data",
    traits: ["interruption"],
    consequences: ["some-clients-refused now"],
    explains: [
      "redis-cluster/NodeStopped",
      "redis-cluster/NodeHung",
      "redis-cluster/ReplicaLinkDown",
      "redis-cluster/PeerFailed",
      "redis-cluster/PeerSuspected",
    ],
    checks: "states-its-cause",
    find: (snapshot) =>
      snapshot.shards
        .filter((shard) => isShardMasterDown(snapshot, shard) || isMasterHostLost(snapshot, shard))
        .map(({ master, replicas }) => ({
          subject: { kind: "object", object: formatSlotRanges(master.ranges), member: getNodeName(snapshot, master) },
          facts: {
            member: getNodeName(snapshot, master),
            slots: formatSlotRanges(master.ranges),
            count: countSlots(master.ranges),
            replicas: replicas
              .filter((one) => isReachable(snapshot, one))
              .map((one) => getNodeName(snapshot, one))
              .join(", "),
          },
          evidence: listShardResponseIds(snapshot, master),
          ...(!isShardMasterDown(snapshot, { master, replicas }) && {
            unconfirmedReason: createMessage("redis-cluster/not-all-seen", { members: getNodeName(snapshot, master) }),
          }),
        })),
  },
  // Reports a master that is reachable again but still flagged as failed, after a hang or partition longer than
  // `cluster-node-timeout`. The other nodes clear the flag twice that timeout after the master returns.
  "redis-cluster/MasterBack": {
    level: "critical",
    consequences: ["some-clients-refused now"],
    explains: ["redis-cluster/ClusterDown", "redis-cluster/NodeCutOff", "redis-cluster/PeerFailed"],
    checks: "states-its-cause",
    find: (snapshot) =>
      snapshot.shards.flatMap(({ master }): readonly DetectedProblem[] => {
        const node = findNodeById(snapshot, master.id);
        if (
          node === null ||
          master.failure !== "agreed" ||
          hasLostAddress(master) ||
          !hasRejoined(node) ||
          !hasUnreassignedSlots(snapshot, master)
        )
          return [];
        const slots = formatSlotRanges(master.ranges);
        return [
          {
            subject: { kind: "object", object: slots, member: node.member },
            facts: { member: node.member, slots, waitMs: 2 * getNodeTimeoutMs(snapshot) },
            evidence: [...listShardResponseIds(snapshot, master), ...listClusterStateResponseIds(node)],
          },
        ];
      }),
  },
  // Reports a shard whose master responds to Evenkeel but does not serve its slots, and has not been replaced. Such a
  // master is flagged as failed by the cluster or reports `cluster_state:fail`. If no node at all is serving, the
  // ClusterDown rule reports the outage instead.
  "redis-cluster/ShardNotServed": {
    level: "critical",
    kind: "data",
    traits: ["interruption"],
    consequences: ["some-clients-refused now"],
    explains: ["redis-cluster/NodeCutOff", "redis-cluster/PeerFailed"],
    checks: busChecks,
    find: (snapshot) =>
      snapshot.leading?.state.isOk !== true
        ? []
        : snapshot.shards.flatMap(({ master }): readonly DetectedProblem[] => {
            const node = findNodeById(snapshot, master.id);
            if (node?.memberState.kind !== "serving" || !hasUnreassignedSlots(snapshot, master)) return [];
            if (master.failure === "agreed" && !hasLostAddress(master) && hasRejoined(node)) return [];
            if (master.failure !== "agreed" && !reportsClusterDown(node)) return [];
            const slots = formatSlotRanges(master.ranges);
            return [
              {
                subject: { kind: "object", object: slots, member: node.member },
                facts: { member: node.member, slots, count: countSlots(master.ranges) },
                evidence: [...listShardResponseIds(snapshot, master), ...listClusterStateResponseIds(node)],
              },
            ];
          }),
  },
  "redis-cluster/SlotsUnowned": {
    level: "critical",
    kind: "data",
    consequences: ["some-clients-refused now"],
    explains: ["redis-cluster/ClusterDown", "redis-cluster/NodeCutOff"],
    checks: "states-its-cause",
    find: (snapshot) => {
      const ranges = findUnassignedSlots(snapshot);
      if (snapshot.leading === null || ranges.length === 0) return [];
      return [
        {
          subject: wholeClusterResource,
          facts: { slots: formatSlotRanges(ranges), count: countSlots(ranges) },
          evidence: snapshot.nodes.flatMap(listClusterStateResponseIds),
        },
      ];
    },
  },
} satisfies FindingGroup<"redis-cluster", ClusterSnapshot>;
