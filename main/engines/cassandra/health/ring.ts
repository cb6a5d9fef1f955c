// The findings about the ring as a whole.
import { createMessage } from "../../../../contract/i18n/message";
import type { AffectedResource, FindingCode } from "../../../../contract/model/health";
import type { FindingGroup } from "../../api/findings";
import type { ConfirmedOrSuspectedProblem } from "../../api/rules";
import { listMembersInUnknownState } from "../../shared/process/member-process";
import {
  listQuorumConsistencyLevels,
  computeRingFractionLackingReplicas,
  computeDefinitelyUnavailableRingFraction,
  formatConsistencyLevel,
  countReplicasForLevel,
  getNetworkPartitionSides,
} from "../model/availability";
import { checkGossipLinks, checkGossipLogs } from "./diagnostics/gossip";
import { type CassandraSnapshot, isServingClients, listKeyspacesUsedByClients } from "../snapshot";
import { joinNodeNames, defineNodeRule } from "./common";
import { areAuthReplicasDown, isClientPortClosed, listDataCentresWithoutNodes } from "./service";

const cluster: AffectedResource = { kind: "cluster" };
const listStateEvidence = ({ nodes }: CassandraSnapshot): readonly string[] =>
  nodes.flatMap(({ readings: { local, gossip, liveness } }) => [
    local.evidence.id,
    gossip.evidence.id,
    liveness.evidence.id,
  ]);

const nodeFindingCodes: readonly FindingCode[] = [
  "cassandra/NodeStopped",
  "cassandra/NodeHung",
  "cassandra/GossipStopped",
  "cassandra/NodeNotHeard",
];

export const ringFindings = {
  "cassandra/NobodyServes": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: [...nodeFindingCodes, "cassandra/ClientPortClosed"],
    checks: "states-its-cause",
    find: (snapshot) => {
      const { nodes } = snapshot;
      if (
        nodes.some((node) => isServingClients(node) || node.memberState.kind === "withdrawn") ||
        areAuthReplicasDown(snapshot)
      )
        return [];
      const closed = nodes.filter((node) => isClientPortClosed(snapshot, node));
      const unknownNodes = listMembersInUnknownState(nodes).filter((node) => !closed.includes(node));
      const seen: ConfirmedOrSuspectedProblem = {
        subject: cluster,
        facts: { members: joinNodeNames(nodes), ...(closed.length > 0 && { cause: "closed" }) },
        evidence: listStateEvidence(snapshot),
      };
      return [
        unknownNodes.length === 0
          ? seen
          : {
              ...seen,
              unconfirmedReason: createMessage("cassandra/not-all-seen", { members: joinNodeNames(unknownNodes) }),
            },
      ];
    },
  },
  "cassandra/RowsRefused": {
    level: "critical",
    kind: "data",
    consequences: ["some-clients-refused now"],
    explains: nodeFindingCodes,
    checks: "states-its-cause",
    find: (snapshot) =>
      snapshot.nodes.some(isServingClients)
        ? listKeyspacesUsedByClients(snapshot).flatMap((keyspace) =>
            listQuorumConsistencyLevels(keyspace.replication).flatMap(
              (level): readonly ConfirmedOrSuspectedProblem[] => {
                const seen =
                  keyspace.replicas.length === 0 ? 0 : computeRingFractionLackingReplicas(snapshot, keyspace, level);
                const unknown = listDataCentresWithoutNodes(snapshot, keyspace);
                // Report nothing if all rows are available at this consistency level. Also report nothing if the level
                // needs replicas in a data centre that does not exist, because the DataCentreUnknown finding covers
                // that case and starting a node would not help.
                if (seen === 0 || (level.dataCentre === null ? unknown.length > 0 : unknown.includes(level.dataCentre)))
                  return [];
                const proven = computeDefinitelyUnavailableRingFraction(snapshot, keyspace, level);
                const share = proven === 0 ? seen : proven;
                const params = {
                  keyspace: keyspace.name,
                  level: formatConsistencyLevel(level),
                  share,
                  needs: level.needs,
                  copies: countReplicasForLevel(keyspace.replication, level),
                  down: snapshot.ringMembers
                    .flatMap(({ name, state }) => (state === "down" ? [name] : []))
                    .sort()
                    .join(", "),
                };
                const subject: AffectedResource = {
                  kind: "object",
                  object: `${keyspace.name} ${formatConsistencyLevel(level)}`,
                  member: "",
                };
                const detection = {
                  subject,
                  facts: { ...params, ...(params.down === "" && { cause: "replication" }) },
                  evidence: listStateEvidence(snapshot),
                };
                if (proven > 0) return [detection];
                return [
                  {
                    ...detection,
                    unconfirmedReason: createMessage("cassandra/not-all-seen", { members: params.down }),
                  },
                ];
              },
            ),
          )
        : [],
  },
  "cassandra/Split": {
    level: "degraded",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["some-clients-refused now", "replication-stops now"],
    explains: ["cassandra/NodeNotHeard"],
    checks: [checkGossipLinks, checkGossipLogs],
    find: (snapshot) => {
      const cut = snapshot.ringMembers.filter(
        ({ node, missedBy }) => node !== null && isServingClients(node) && missedBy.length > 0,
      );
      if (cut.length === 0) return [];
      const sides = getNetworkPartitionSides(snapshot)
        .map(({ nodes }) => joinNodeNames(nodes))
        .join(" | ");
      return [{ subject: cluster, facts: { sides }, evidence: listStateEvidence(snapshot) }];
    },
  },
  // Detects a node that has formed a separate ring. Such a node accepts reads and writes independently, yet every node
  // reports itself as healthy.
  "cassandra/RingOfItsOwn": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["data-lost eventually", "replication-stops now"],
    explains: ["cassandra/RowsRefused", "cassandra/TooFewNodes"],
    checks: "states-its-cause",
    find: defineNodeRule((node, { nodes }) => {
      const others = nodes.filter((one) => one.member !== node.member && isServingClients(one));
      if (!isServingClients(node) || others.length === 0 || node.readings.peers.kind !== "value") return null;
      const known = new Set(node.readings.peers.value.map(({ hostId }) => hostId));
      const isAmongThem = others.some(({ local }) => local.kind === "value" && known.has(local.value.hostId));
      if (isAmongThem) return null;
      // If every node is alone, there is no ring to rejoin, and advising each node to start empty would leave no data.
      const hasRing = others.some(({ readings: { peers } }) => peers.kind === "value" && peers.value.length > 0);
      return { facts: { others: joinNodeNames(others), ...(!hasRing && { cause: "all" }) } };
    }),
  },
} satisfies FindingGroup<"cassandra", CassandraSnapshot>;
