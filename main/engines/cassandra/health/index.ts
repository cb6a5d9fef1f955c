import type { AffectedResource } from "../../../../contract/model/health";
import { createMessage } from "../../../../contract/i18n/message";
import { isTimeoutMessage } from "../../../remote/probe/probe";
import type { DetectedProblem, ConfirmedOrSuspectedProblem, FindingRule } from "../../api/rules";
import { listMembersInUnknownState } from "../../shared/process/member-process";
import {
  createMemberHealthRuleFactory,
  createDisagreementRule,
  createProbeFailureRule,
} from "../../shared/health/member-rule";
import { markAsUnmonitoredMemberRule } from "../../shared/health/unmonitored";
import { isRemovedFromRing } from "../downtime";
import {
  formatConsistencyLevel,
  computeDefinitelyUnavailableRingFraction,
  listQuorumConsistencyLevels,
  computeRingFractionLackingReplicas,
  countReplicasForLevel,
  getNetworkPartitionSides,
} from "../availability";
import { overloadHealthRules } from "./load";
import { stalledWritesRule } from "./stalled-writes";
import {
  areAuthReplicasDown,
  isClientPortClosed,
  listDataCentresWithoutNodes,
  clientAccessHealthRules,
} from "./service";
import { clientAddressHealthRules } from "./addresses";
import { isKnownGap } from "../readings/missing-tables";
import { isPeerStatusKnown } from "../peer-status";
import { repairHistoryTtlMs } from "../repair/repair-history";
import { listRepairableTables, getLastRepairTime } from "../repair/repair-status";
import { getReplicationFactor } from "../ring";
import {
  isConfirmedDown,
  isServingClients,
  listKeyspacesUsedByClients,
  type CassandraSnapshot,
  type CassandraNode,
} from "../snapshot";
import { refusedRequestRules } from "./refused-requests";

type Rule = FindingRule<CassandraSnapshot>;

const cluster: AffectedResource = { kind: "cluster" };
/** Cassandra's default `max_hint_window`, used if no node reports the setting. */
const defaultHintWindowMs = 3 * 3_600_000;

const joinNodeNames = (nodes: readonly CassandraNode[]): string => nodes.map(({ member }) => member).join(", ");
const listStateEvidence = ({ nodes }: CassandraSnapshot): readonly string[] =>
  nodes.flatMap(({ readings: { local, gossip, liveness } }) => [
    local.evidence.id,
    gossip.evidence.id,
    liveness.evidence.id,
  ]);

const defineNodeRule = createMemberHealthRuleFactory<"local" | "liveness", CassandraNode, CassandraSnapshot>(
  ({ nodes }) => nodes,
  "local",
);

export const cassandraHealthRules: readonly Rule[] = [
  {
    code: "cassandra/NobodyServes",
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
  {
    code: "cassandra/RowsRefused",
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
  {
    code: "cassandra/Split",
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
  defineNodeRule("cassandra/RingOfItsOwn", (node, { nodes }) => {
    const others = nodes.filter((one) => one.member !== node.member && isServingClients(one));
    if (!isServingClients(node) || others.length === 0 || node.readings.peers.kind !== "value") return null;
    const known = new Set(node.readings.peers.value.map(({ hostId }) => hostId));
    const isAmongThem = others.some(({ local }) => local.kind === "value" && known.has(local.value.hostId));
    if (isAmongThem) return null;
    // If every node is alone, there is no ring to rejoin, and advising each node to start empty would leave no data.
    const hasRing = others.some(({ readings: { peers } }) => peers.kind === "value" && peers.value.length > 0);
    return { facts: { others: joinNodeNames(others), ...(!hasRing && { cause: "all" }) } };
  }),
  defineNodeRule("cassandra/NodeStopped", (node, snapshot) =>
    node.memberState.kind === "stopped" && !isRemovedFromRing(snapshot, node) ? { of: "liveness" } : null,
  ),
  defineNodeRule("cassandra/NodeRemoved", (node, snapshot) =>
    node.memberState.kind === "stopped" && isRemovedFromRing(snapshot, node) ? { of: "liveness" } : null,
  ),
  defineNodeRule("cassandra/NodeHung", ({ memberState }) =>
    memberState.kind === "hung" ? { facts: { pid: memberState.pid }, of: "liveness" } : null,
  ),
  defineNodeRule("cassandra/GossipStopped", ({ memberState }) =>
    memberState.kind === "withdrawn" ? { of: "local" } : null,
  ),
  {
    code: "cassandra/NodeNotHeard",
    find: ({ ringMembers }) =>
      ringMembers
        .filter(({ node, missedBy, state }) => missedBy.length > 0 && state === "down" && !isConfirmedDown(node))
        .map(({ name, details, node, missedBy }) => ({
          subject: node === null ? { kind: "object", object: details.hostId, member: name } : toMemberSubject(node),
          facts: { member: name, by: joinNodeNames(missedBy) },
          evidence: missedBy.flatMap(({ readings: { gossip, outbound } }) => [
            gossip.evidence.id,
            outbound.evidence.id,
          ]),
        })),
  },
  {
    code: "cassandra/NodeNotRead",
    find: ({ nodes }) =>
      listMembersInUnknownState(nodes).map((node) => ({
        subject: toMemberSubject(node),
        facts: { member: node.member },
        evidence: [node.local.evidence.id],
        unconfirmedReason: "reason" in node.memberState ? node.memberState.reason : createMessage("probe/not-told"),
      })),
  },
  createProbeFailureRule("cassandra/NodePartlyRead", ({ nodes }) =>
    nodes.filter(isServingClients).map(({ member, readings }) => ({
      member,
      readings: [
        readings.peers,
        readings.gossip,
        ...(isPeerStatusKnown(readings) ? [] : [readings.outbound]),
        readings.inbound,
        readings.pools,
        readings.tasks,
        readings.keyspaces,
        readings.tables,
        readings.options,
        readings.liveness,
        // Whether clients can use the data does not depend on these two. Without their virtual tables they are shown as
        // unavailable, and the recoveries that need them are blocked.
        ...[readings.hints, readings.repairs].filter((reading) => !isKnownGap(reading)),
        // Report a failed JMX read only if it timed out, which can be a sign of a full heap. Other JMX errors are
        // already shown next to the JMX metrics.
        ...(readings.jvm.kind === "failed" && isTimeoutMessage(readings.jvm.reason) ? [readings.jvm] : []),
        // One JMX request stands in for several tables, and its failure is reported once.
      ].filter(({ evidence }, at, all) => all.findIndex((one) => one.evidence.id === evidence.id) === at),
    })),
  ),
  markAsUnmonitoredMemberRule<CassandraSnapshot>({
    code: "cassandra/NodeUnknownHere",
    find: ({ ringMembers }) =>
      ringMembers
        .filter(({ node }) => node === null)
        .map(({ details }) => ({
          subject: { kind: "object", object: details.hostId, member: details.address },
          facts: { address: details.address, hostId: details.hostId },
          evidence: [],
        })),
  }),
  // A schema change takes time to propagate, so report a disagreement only if it appears in two consecutive polls.
  createDisagreementRule("cassandra/SchemasDiffer", ({ nodes }) => {
    const reported = nodes.flatMap(({ member, local, previous }) => {
      const before = previous?.local;
      return local.kind === "value" && local.value.schema !== null && before?.kind === "value"
        ? [{ member, says: local.value.schema, before: before.value.schema, evidence: local.evidence.id }]
        : [];
    });
    return new Set(reported.map(({ before }) => before)).size > 1 ? reported : [];
  }),
  createDisagreementRule("cassandra/VersionsDiffer", ({ nodes }) =>
    nodes.flatMap(({ member, local }) =>
      local.kind === "value" ? [{ member, says: local.value.release, evidence: local.evidence.id }] : [],
    ),
  ),
  {
    code: "cassandra/HintsOld",
    find: ({ nodes, ringMembers, options }) => {
      const windowMs = options?.hintWindowMs ?? defaultHintWindowMs;
      return nodes.flatMap((node) => {
        const { hints } = node.readings;
        if (hints.kind !== "value") return [];
        return hints.value.flatMap(({ hostId, address, oldest }): readonly DetectedProblem[] => {
          const ageMs = oldest === null ? 0 : hints.evidence.takenAt - oldest;
          if (ageMs < windowMs / 2) return [];
          const target = ringMembers.find(({ details }) => details.hostId === hostId)?.name ?? address;
          return [
            {
              subject: { kind: "object", object: `hints ${hostId}`, member: node.member },
              facts: { member: node.member, target, ageMs, windowMs },
              level: ageMs > windowMs ? "degraded" : "watch",
              evidence: [hints.evidence.id],
            },
          ];
        });
      });
    },
  },
  ...clientAccessHealthRules,
  ...clientAddressHealthRules,
  ...overloadHealthRules,
  ...refusedRequestRules,
  stalledWritesRule,
  {
    code: "cassandra/RepairOverdue",
    find: (snapshot) =>
      listRepairableTables(snapshot).flatMap((table): readonly ConfirmedOrSuspectedProblem[] => {
        const { keyspace, table: name, graceMs, createdAt } = table;
        const [history] = snapshot.nodes.flatMap(({ readings: { repairHistory } }) =>
          repairHistory.kind === "value" ? [repairHistory.evidence] : [],
        );
        const nowMs = history?.takenAt ?? snapshot.nodes[0]?.local.evidence.takenAt ?? 0;
        if (createdAt !== null && nowMs - createdAt <= graceMs) return [];
        const repaired = getLastRepairTime(snapshot, table);
        if (typeof repaired === "number" && nowMs - repaired <= graceMs) return [];
        const seen = {
          subject: { kind: "object", object: `${keyspace}.${name}`, member: "" } as const,
          facts: { table: `${keyspace}.${name}`, keyspace, graceMs },
          evidence: history === undefined ? [] : [history.id],
        };
        if (typeof repaired === "object" && repaired !== null) return [{ ...seen, unconfirmedReason: repaired }];
        return repaired === null && graceMs > repairHistoryTtlMs
          ? [{ ...seen, unconfirmedReason: createMessage("cassandra/history-too-short") }]
          : [seen];
      }),
  },
  {
    code: "cassandra/OneCopy",
    find: (snapshot) =>
      snapshot.ringMembers.length < 2
        ? []
        : listKeyspacesUsedByClients(snapshot)
            .filter(({ replication }) => getReplicationFactor(replication) === 1)
            .map(({ name }) => ({
              subject: { kind: "object", object: name, member: "" },
              facts: { keyspace: name },
              evidence: snapshot.nodes.map(({ readings }) => readings.keyspaces.evidence.id),
            })),
  },
  {
    code: "cassandra/TooFewNodes",
    find: (snapshot) =>
      listKeyspacesUsedByClients(snapshot)
        .filter((keyspace) => listDataCentresWithoutNodes(snapshot, keyspace).length === 0)
        .flatMap(({ name, replication, replicas }) => {
          const [copies, actualCopies] = [getReplicationFactor(replication), replicas[0]?.length ?? 0];
          if (replicas.length === 0 || actualCopies >= copies) return [];
          return [
            {
              subject: { kind: "object", object: name, member: "" } as const,
              facts: { keyspace: name, copies, kept: actualCopies },
              evidence: snapshot.nodes.map(({ readings }) => readings.keyspaces.evidence.id),
            },
          ];
        }),
  },
  defineNodeRule("cassandra/KeepsRestarting", ({ keepsRestarting }) => (keepsRestarting ? { of: "liveness" } : null)),
];

function toMemberSubject({ member }: CassandraNode): AffectedResource {
  return { kind: "member", member };
}
