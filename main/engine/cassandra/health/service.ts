import type { DetectedProblem, HealthRule } from "../../api/rules";
import { isLoopback } from "../../shared/loopback";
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
function lacksAuthReplicas({ local }: CassandraNode): boolean {
  return (
    local.kind !== "value" &&
    /^Unable to perform auth(?:entication|orization)/.test(String(local.reason.facts["problem"]))
  );
}

/** Returns true if every reachable node rejects the login because the replicas of `system_auth` are down. */
export function areAuthReplicasDown({ nodes }: CassandraSnapshot): boolean {
  const reachableNodes = nodes.filter((node) => !isConfirmedDown(node) && node.memberState.kind !== "unseen");
  return reachableNodes.length > 0 && reachableNodes.every(lacksAuthReplicas);
}

/** Lists the data centres that appear in a keyspace's replication settings but have no node in the ring. */
export function listDataCentresWithoutNodes(
  { places }: CassandraSnapshot,
  { replication }: DistributedKeyspace,
): readonly string[] {
  if (replication.kind !== "by-data-centre" || places.length === 0) return [];
  return [...replication.copies].flatMap(([name, copies]) =>
    copies > 0 && !places.some(({ told }) => told.dataCentre === name) ? [name] : [],
  );
}

export const clientAccessHealthRules: readonly HealthRule<CassandraSnapshot>[] = [
  {
    code: "cassandra/LoginsUnavailable",
    level: "critical",
    explains: ["cassandra/NodeNotRead"],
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
  {
    code: "cassandra/DataCentreUnknown",
    level: "degraded",
    find: (snapshot) =>
      listKeyspacesUsedByClients(snapshot).flatMap((keyspace): readonly DetectedProblem[] => {
        const unknown = listDataCentresWithoutNodes(snapshot, keyspace);
        if (unknown.length === 0) return [];
        const known = [...new Set(snapshot.places.map(({ told }) => told.dataCentre))].sort().join(", ");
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
  {
    code: "cassandra/AdvertisesLoopback",
    level: "degraded",
    find: ({ nodes }) =>
      nodes.flatMap(({ member, node, local }): readonly DetectedProblem[] =>
        local.kind === "value" && isLoopback(local.value.clientAddress) && nodes.some((other) => other.node !== node)
          ? [
              {
                subject: { kind: "member", member },
                facts: { member, address: local.value.clientAddress },
                evidence: [local.evidence.id],
              },
            ]
          : [],
      ),
  },
  {
    // Detects a node whose peer list still contains a removed node. Drivers that connect to this node receive the
    // outdated list.
    code: "cassandra/StalePeer",
    level: "watch",
    find: ({ nodes, places }) => {
      const known = new Set([...places.map(({ told }) => told.address), ...nodes.map(({ address }) => address)]);
      return nodes
        .filter(isServingClients)
        .flatMap(({ member, readings: { peers }, views }): readonly DetectedProblem[] => {
          if (peers.kind !== "value" || places.length === 0) return [];
          // A peer entry is stale if the peer is missing from the ring and this node does not see it as up. The second
          // check excludes a newly joined node, which not all nodes list yet.
          const stale = peers.value.filter(({ address }) => !known.has(address) && views.get(address) !== "up");
          const facts = { member, addresses: stale.map(({ address }) => address).join(", ") };
          return stale.length === 0
            ? []
            : [{ subject: { kind: "member", member }, facts, evidence: [peers.evidence.id] }];
        });
    },
  },
];
