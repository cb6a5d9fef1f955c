import type { FindingGroup } from "../../api/findings";
import type { DetectedProblem } from "../../api/rules";
import { detectDuplicateAddresses } from "../../shared/health/duplicate-addresses";
import { isLocalOnlyAddress } from "../../shared/network/loopback";
import type { RingNodeDetails } from "../reading/parsers";
import { isServingClients, type CassandraNode, type CassandraSnapshot } from "../snapshot";

const listPeers = ({ readings: { peers } }: CassandraNode): readonly RingNodeDetails[] =>
  peers.kind === "value" ? peers.value : [];

/**
 * Maps host IDs to the serving nodes whose own client address is also listed by a peer. `system.local` alone is not
 * enough, because it may hold `rpc_address` instead of `broadcast_rpc_address`.
 */
function mapConfirmedAddresses({
  nodes,
}: CassandraSnapshot): ReadonlyMap<string, { readonly node: CassandraNode; readonly address: string }> {
  const serving = nodes.filter(isServingClients);
  // Each peer has the same row, so a few are enough in a large ring.
  const listed = new Set(
    serving
      .slice(0, 4)
      .flatMap(listPeers)
      .map(({ hostId, clientAddress }) => `${hostId} ${clientAddress}`),
  );
  return new Map(
    serving.flatMap((node) => {
      if (node.local.kind !== "value") return [];
      const { hostId, clientAddress: address } = node.local.value;
      const isConfirmed = address !== "" && !isLocalOnlyAddress(address) && listed.has(`${hostId} ${address}`);
      return isConfirmed ? [[hostId, { node, address }] as const] : [];
    }),
  );
}

/** Health rules that check the addresses that drivers take from the tables of peers. */
export const clientAddressFindings = {
  "cassandra/NodesShareAddress": {
    level: "degraded",
    consequences: ["some-clients-refused on-failure"],
    checks: "states-its-cause",
    find: (snapshot) =>
      detectDuplicateAddresses(
        [...mapConfirmedAddresses(snapshot).values()].map(({ node, address }) => ({
          member: node.member,
          address: `${address.includes(":") ? `[${address}]` : address}:${node.memberConfig.settings.port}`,
          evidence: node.local.evidence.id,
        })),
      ),
  },
  "cassandra/PeerAddressOutdated": {
    level: "watch",
    consequences: [],
    find: (snapshot) => {
      const confirmed = mapConfirmedAddresses(snapshot);
      return snapshot.nodes.filter(isServingClients).flatMap((node): readonly DetectedProblem[] => {
        const peers = listPeers(node).flatMap(({ hostId, clientAddress }) => {
          const current = confirmed.get(hostId);
          return current === undefined || clientAddress === "" || clientAddress === current.address
            ? []
            : [`${current.node.member} (${clientAddress})`];
        });
        if (peers.length === 0) return [];
        const { member, readings } = node;
        const facts = { member, peers: peers.join(", ") };
        return [{ subject: { kind: "member", member }, facts, evidence: [readings.peers.evidence.id] }];
      });
    },
  },
} satisfies FindingGroup<"cassandra", CassandraSnapshot>;
