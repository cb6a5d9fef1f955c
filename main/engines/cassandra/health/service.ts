import { getProblemText } from "../../../../contract/i18n/facts";
import type { FindingGroup } from "../../api/findings";
import type { DetectedProblem } from "../../api/rules";
import { isLoopback } from "../../shared/network/loopback";
import { withdrawalChecks } from "./diagnostics/withdrawal";
import { findGossipState } from "../model/peer-status";
import { cassandraSettings } from "../settings";
import {
  isConfirmedDown,
  isServingClients,
  listKeyspacesUsedByClients,
  type CassandraSnapshot,
  type CassandraNode,
  type DistributedKeyspace,
} from "../snapshot";

/**
 * Returns true if the node is running but reports that the replicas of `system_auth` are unavailable. This error does
 * not mean that the password is wrong.
 */
export function lacksAuthReplicas({ local }: CassandraNode): boolean {
  return (
    local.kind !== "value" && /^Unable to perform auth(?:entication|orization)/.test(getProblemText(local.reason.facts))
  );
}

/** Returns true if every reachable node rejects the login because the replicas of `system_auth` are down. */
export function areAuthReplicasDown({ nodes }: CassandraSnapshot): boolean {
  const reachableNodes = nodes.filter((node) => !isConfirmedDown(node) && node.memberState.kind !== "unseen");
  return reachableNodes.length > 0 && reachableNodes.every(lacksAuthReplicas);
}

/** Lists the data centres that appear in a keyspace's replication settings but have no node in the ring. */
export function listDataCentresWithoutNodes(
  { ringMembers }: CassandraSnapshot,
  { replication }: DistributedKeyspace,
): readonly string[] {
  if (replication.kind !== "by-data-centre" || ringMembers.length === 0) return [];
  return [...replication.copies].flatMap(([name, copies]) =>
    copies > 0 && !ringMembers.some(({ details }) => details.dataCentre === name) ? [name] : [],
  );
}

/** A node opens its client port only after it has replayed its commit log, which can take minutes. */
const maxStartMs = 10 * 60_000;

/** Returns true if a node that has long been running, and is neither joining nor leaving, refuses client connections. */
export function isClientPortClosed({ nodes }: CassandraSnapshot, node: CassandraNode): boolean {
  const { local, liveness, address } = node;
  if (local.kind === "value" || local.reason.code !== "ssh/dial-refused") return false;
  if (liveness.kind !== "value" || liveness.value.kind !== "running" || liveness.value.isStopped) return false;
  // A port that is not the default and that no other node uses may simply be wrong in the inventory.
  const { port } = node.memberConfig.settings;
  const isUsualPort =
    port === cassandraSettings.port.default ||
    nodes.some((other) => other !== node && other.memberConfig.settings.port === port);
  const isChangingRing = nodes.some(({ readings }) =>
    /^(?:BOOT|hibernate|LEAVING|LEFT)/.test(findGossipState(address, readings.gossip)?.status ?? ""),
  );
  return isUsualPort && !isChangingRing && (liveness.value.ageMs ?? 0) >= maxStartMs;
}

/**
 * Returns the local address that a node advertises to drivers, or null. The peers' tables are checked too, because
 * `system.local` may hold `rpc_address` instead of `broadcast_rpc_address`.
 */
function findLocalClientAddress({ nodes }: CassandraSnapshot, { local }: CassandraNode): string | null {
  if (local.kind !== "value") return null;
  const { hostId, clientAddress } = local.value;
  // Each peer has the same row, so a few are enough in a large ring.
  const listed = nodes
    .slice(0, 3)
    .flatMap(({ readings: { peers } }) => (peers.kind === "value" ? peers.value : []))
    .filter((peer) => peer.hostId === hostId);
  return [clientAddress, ...listed.map((peer) => peer.clientAddress)].find(isLoopback) ?? null;
}

export const clientAccessFindings = {
  "cassandra/LoginsUnavailable": {
    level: "critical",
    consequences: ["some-clients-refused now"],
    explains: ["cassandra/NodeNotRead"],
    checks: "states-its-cause",
    find: (snapshot) => {
      if (!areAuthReplicasDown(snapshot)) return [];
      const down = snapshot.nodes
        .filter((node) => !lacksAuthReplicas(node))
        .map(({ member }) => member)
        .join(", ");
      return [
        {
          subject: { kind: "cluster" },
          facts: { down },
          evidence: snapshot.nodes.map(({ local }) => local.evidence.id),
        },
      ];
    },
  },
  "cassandra/DataCentreUnknown": {
    level: "degraded",
    consequences: { usually: ["some-clients-refused eventually"], ifCritical: ["some-clients-refused now"] },
    checks: "states-its-cause",
    find: (snapshot) =>
      listKeyspacesUsedByClients(snapshot).flatMap((keyspace): readonly DetectedProblem[] => {
        const unknown = listDataCentresWithoutNodes(snapshot, keyspace);
        if (unknown.length === 0) return [];
        const known = [...new Set(snapshot.ringMembers.map(({ details }) => details.dataCentre))].sort().join(", ");
        return [
          {
            subject: { kind: "object", object: keyspace.name, member: "" },
            facts: { keyspace: keyspace.name, unknown: unknown.join(", "), known },
            level: keyspace.replicas.every(({ length }) => length === 0) ? "critical" : "degraded",
            evidence: snapshot.nodes.map(({ readings }) => readings.keyspaces.evidence.id),
          },
        ];
      }),
  },
  "cassandra/AdvertisesLoopback": {
    level: "degraded",
    consequences: { usually: ["some-clients-refused eventually"], ifCritical: ["clients-refused now"] },
    checks: "states-its-cause",
    find: (snapshot) => {
      const { nodes } = snapshot;
      if (new Set(nodes.map(({ node }) => node)).size < 2) return [];
      const found = nodes.flatMap((node): readonly DetectedProblem[] => {
        const [{ member, local }, address] = [node, findLocalClientAddress(snapshot, node)];
        return address === null
          ? []
          : [{ subject: { kind: "member", member }, facts: { member, address }, evidence: [local.evidence.id] }];
      });
      return found.length < nodes.length ? found : found.map((one) => ({ ...one, level: "critical" }));
    },
  },
  // A drain closes the client port, and a node that starts opens that port last.
  "cassandra/ClientPortClosed": {
    level: "degraded",
    traits: ["run-effect"],
    consequences: [],
    explains: ["cassandra/NodeNotHeard"],
    checks: withdrawalChecks,
    find: (snapshot) =>
      snapshot.nodes
        .filter((node) => isClientPortClosed(snapshot, node))
        .map(({ member, memberConfig, local, liveness }) => ({
          subject: { kind: "member", member },
          facts: { member, port: String(memberConfig.settings.port) },
          evidence: [local.evidence.id, liveness.evidence.id],
        })),
  },
  "cassandra/LoginsFailOnNodes": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: "states-its-cause",
    find: (snapshot) => {
      const failing = snapshot.nodes.filter(lacksAuthReplicas);
      if (failing.length === 0 || areAuthReplicasDown(snapshot)) return [];
      const params = { members: failing.map(({ member }) => member).join(", ") };
      return [{ subject: { kind: "cluster" }, facts: params, evidence: failing.map(({ local }) => local.evidence.id) }];
    },
  },
  // Detects a node whose peer list still contains a removed node. Drivers that connect to this node receive the
  // outdated list.
  "cassandra/StalePeer": {
    level: "watch",
    consequences: [],
    find: ({ nodes, ringMembers }) => {
      const known = new Set([
        ...ringMembers.map(({ details }) => details.address),
        ...nodes.map(({ address }) => address),
      ]);
      return nodes
        .filter(isServingClients)
        .flatMap(({ member, readings: { peers }, views }): readonly DetectedProblem[] => {
          if (peers.kind !== "value" || ringMembers.length === 0) return [];
          // A peer entry is stale if the peer is missing from the ring and this node does not see it as up. The second
          // check excludes a newly joined node, which not all nodes list yet.
          const stale = peers.value.filter(({ address }) => !known.has(address) && views.get(address) !== "up");
          const params = { member, addresses: stale.map(({ address }) => address).join(", ") };
          return stale.length === 0
            ? []
            : [{ subject: { kind: "member", member }, facts: params, evidence: [peers.evidence.id] }];
        });
    },
  },
} satisfies FindingGroup<"cassandra", CassandraSnapshot>;
