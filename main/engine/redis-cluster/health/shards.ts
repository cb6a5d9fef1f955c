import type { Detection } from "../../engine";
import { evidenceOf, isGone, isUndetermined } from "../../shared/redis-server/server";
import {
  claimants,
  nameOf,
  nameOfId,
  nodeById,
  nodeTimeoutMs,
  unowned,
  type ClusterNode,
  type ClusterSnapshot,
  type Shard,
} from "../snapshot";
import { countSlots, showRanges, without, type KnownNode } from "../topology";
import { cluster, type Rule, viewEvidence, saysFail } from "./views";

/** Reports a shard whose master is down, according to the cluster or to its host, and has not been replaced. */
export const shardWithoutMaster: Rule = {
  code: "redis-cluster/ShardWithoutMaster",
  level: "critical",
  explains: [
    "redis-cluster/NodeStopped",
    "redis-cluster/NodeHung",
    "redis-cluster/ReplicaLinkDown",
    "redis-cluster/PeerFailed",
    "redis-cluster/PeerSuspected",
  ],
  find: (snapshot) =>
    snapshot.shards
      .filter((shard) => isLost(snapshot, shard))
      .map(({ master, replicas }) => ({
        subject: { kind: "object", object: showRanges(master.ranges), member: nameOf(snapshot, master) },
        facts: {
          member: nameOf(snapshot, master),
          slots: showRanges(master.ranges),
          count: countSlots(master.ranges),
          replicas: replicas
            .filter((one) => isReachable(snapshot, one))
            .map((one) => nameOf(snapshot, one))
            .join(", "),
        },
        evidence: shardEvidence(snapshot, master),
      })),
};

/** Returns true if the node is serving, reports `cluster_state:ok` and has no peer flagged as failed. */
function isBack(node: ClusterNode): boolean {
  const known = node.nodes.kind === "value" ? node.nodes.value : [];
  return node.standing.kind === "serving" && !saysFail(node) && known.every(({ failure }) => failure !== "agreed");
}

/**
 * Reports a master that has returned after hanging or being partitioned for longer than the node timeout. The other
 * nodes clear its fail flag two node timeouts after it returns.
 */
export const masterBack: Rule = {
  code: "redis-cluster/MasterBack",
  level: "critical",
  explains: ["redis-cluster/ClusterDown", "redis-cluster/NodeCutOff", "redis-cluster/PeerFailed"],
  find: (snapshot) =>
    snapshot.shards.flatMap(({ master }): readonly Detection[] => {
      const node = nodeById(snapshot, master.id);
      if (node === null || master.failure !== "agreed" || !isBack(node) || !isOwnedByNoOther(snapshot, master))
        return [];
      const slots = showRanges(master.ranges);
      return [
        {
          subject: { kind: "object", object: slots, member: node.member },
          facts: { member: node.member, slots, waitMs: 2 * nodeTimeoutMs(snapshot) },
          evidence: [...shardEvidence(snapshot, master), ...viewEvidence(node)],
        },
      ];
    }),
};

/**
 * Reports a shard whose master responds to Evenkeel but does not serve its slots and has not been replaced: either the
 * cluster has flagged it as failed or it reports `cluster_state:fail`. If no node is serving, ClusterDown is reported
 * instead.
 */
export const shardNotServed: Rule = {
  code: "redis-cluster/ShardNotServed",
  level: "critical",
  explains: ["redis-cluster/NodeCutOff", "redis-cluster/PeerFailed"],
  find: (snapshot) =>
    snapshot.leading?.state.isOk !== true
      ? []
      : snapshot.shards.flatMap(({ master }): readonly Detection[] => {
          const node = nodeById(snapshot, master.id);
          if (node?.standing.kind !== "serving" || !isOwnedByNoOther(snapshot, master)) return [];
          if (master.failure === "agreed" && isBack(node)) return [];
          if (master.failure !== "agreed" && !saysFail(node)) return [];
          const slots = showRanges(master.ranges);
          return [
            {
              subject: { kind: "object", object: slots, member: node.member },
              facts: { member: node.member, slots, count: countSlots(master.ranges) },
              evidence: [...shardEvidence(snapshot, master), ...viewEvidence(node)],
            },
          ];
        }),
};

export function isLost(snapshot: ClusterSnapshot, { master }: Shard): boolean {
  const node = nodeById(snapshot, master.id);
  if (!isOwnedByNoOther(snapshot, master)) return false;
  // If peers are still linked to the node, it was polled at the wrong address or was only slow. A killed node loses its
  // links immediately but is flagged as suspect only later.
  if (node !== null && isGone(node))
    return master.failure !== "none" || (node.standing.kind === "stopped" && !isHeard(snapshot, master));
  return master.failure === "agreed" && (node === null || isUndetermined(node));
}

/**
 * Returns true if at least one of the master's slots is not claimed by another node. Other nodes may already own some
 * of them while a node's view is out of date.
 */
function isOwnedByNoOther(snapshot: ClusterSnapshot, master: KnownNode): boolean {
  const others = claimants(snapshot).flatMap(({ id, own }) => (id === master.id ? [] : own.ranges));
  return without(master.ranges, others).length > 0;
}

function isHeard({ nodes }: ClusterSnapshot, { id }: KnownNode): boolean {
  return nodes.some(
    (viewer) =>
      viewer.nodes.kind === "value" && viewer.nodes.value.some((one) => one.id === id && !one.isMyself && one.isLinked),
  );
}

function isReachable(snapshot: ClusterSnapshot, { id }: KnownNode): boolean {
  return nodeById(snapshot, id)?.standing.kind === "serving";
}

export function shardEvidence(snapshot: ClusterSnapshot, { id }: KnownNode): readonly string[] {
  const node = nodeById(snapshot, id);
  return [
    ...(node === null ? [] : evidenceOf(node)),
    ...(snapshot.leading === null ? [] : viewEvidence(snapshot.leading.node)),
  ];
}

export const slotsUnowned: Rule = {
  code: "redis-cluster/SlotsUnowned",
  level: "critical",
  explains: ["redis-cluster/ClusterDown", "redis-cluster/NodeCutOff"],
  find: (snapshot) => {
    const ranges = unowned(snapshot);
    if (snapshot.leading === null || ranges.length === 0) return [];
    return [
      {
        subject: cluster,
        facts: { slots: showRanges(ranges), count: countSlots(ranges) },
        evidence: snapshot.nodes.flatMap(viewEvidence),
      },
    ];
  },
};

export const slotOpen: Rule = {
  code: "redis-cluster/SlotOpen",
  level: "degraded",
  find: ({ nodes, ...rest }) =>
    nodes.flatMap((node) =>
      (node.own?.openSlots ?? []).map(({ slot, direction, peerId }): Detection => ({
        subject: { kind: "object", object: String(slot), member: node.member },
        facts: {
          member: node.member,
          slot,
          direction: `redis-cluster/${direction}`,
          peer: nameOfId({ nodes, ...rest }, peerId),
        },
        evidence: [node.nodes.evidence.id],
      })),
    ),
};
