// The findings about each node's state and its peers.
import { createMessage } from "../../../../contract/i18n/message";
import type { AffectedResource } from "../../../../contract/model/health";
import { isTimeoutMessage } from "../../../remote/probe/probe";
import type { FindingGroup } from "../../api/findings";
import type { DetectedProblem } from "../../api/rules";
import { serverFindings } from "../../shared/findings";
import { createProbeFailureRule, createDisagreementRule } from "../../shared/health/member-rule";
import { listMembersInUnknownState } from "../../shared/process/member-process";
import { checkGossipLinks, checkGossipLogs } from "./diagnostics/gossip";
import { withdrawalChecks } from "./diagnostics/withdrawal";
import { isRemovedFromRing } from "../model/downtime";
import { isPeerStatusKnown } from "../model/peer-status";
import { isKnownGap } from "../reading/missing-tables";
import { isConfirmedDown, isServingClients, type CassandraSnapshot, type CassandraNode } from "../snapshot";
import { defineNodeRule, joinNodeNames } from "./common";

/** Cassandra's default `max_hint_window`, used if no node reports the setting. */
const defaultHintWindowMs = 3 * 3_600_000;

export const nodeFindings = {
  "cassandra/NodeStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: ["replication-stops now"],
    find: defineNodeRule((node, snapshot) =>
      node.memberState.kind === "stopped" && !isRemovedFromRing(snapshot, node) ? { of: "liveness" } : null,
    ),
  },
  "cassandra/NodeRemoved": {
    level: "watch",
    consequences: [],
    find: defineNodeRule((node, snapshot) =>
      node.memberState.kind === "stopped" && isRemovedFromRing(snapshot, node) ? { of: "liveness" } : null,
    ),
  },
  "cassandra/NodeHung": {
    level: "degraded",
    kind: "unresponsive",
    consequences: ["replication-stops now"],
    find: defineNodeRule(({ memberState }) =>
      memberState.kind === "hung" ? { facts: { pid: memberState.pid }, of: "liveness" } : null,
    ),
  },
  // A drain stops gossip.
  "cassandra/GossipStopped": {
    level: "degraded",
    traits: ["run-effect"],
    consequences: ["replication-stops now"],
    checks: withdrawalChecks,
    find: defineNodeRule(({ memberState }) => (memberState.kind === "withdrawn" ? { of: "local" } : null)),
  },
  "cassandra/NodeNotHeard": {
    level: "degraded",
    traits: ["run-effect"],
    consequences: ["replication-stops now"],
    checks: [...withdrawalChecks, checkGossipLinks, checkGossipLogs],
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
  "cassandra/NodeNotRead": {
    level: "unknown",
    consequences: [],
    find: ({ nodes }) =>
      listMembersInUnknownState(nodes).map((node) => ({
        subject: toMemberSubject(node),
        facts: { member: node.member },
        evidence: [node.local.evidence.id],
        unconfirmedReason: "reason" in node.memberState ? node.memberState.reason : createMessage("probe/not-told"),
      })),
  },
  "cassandra/NodePartlyRead": {
    level: "unknown",
    consequences: [],
    find: createProbeFailureRule(({ nodes }) =>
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
  },
  "cassandra/NodeUnknownHere": {
    level: "watch",
    consequences: [],
    findsUnmonitored: true,
    find: ({ ringMembers }) =>
      ringMembers
        .filter(({ node }) => node === null)
        .map(({ details }) => ({
          subject: { kind: "object", object: details.hostId, member: details.address },
          facts: { address: details.address, hostId: details.hostId },
          evidence: [],
        })),
  },
  // A schema change takes time to propagate, so report a disagreement only if it appears in two consecutive polls.
  "cassandra/SchemasDiffer": {
    level: "degraded",
    kind: "data",
    consequences: ["some-clients-refused eventually"],
    checks: [],
    find: createDisagreementRule(({ nodes }) => {
      const reported = nodes.flatMap(({ member, local, previous }) => {
        const before = previous?.local;
        return local.kind === "value" && local.value.schema !== null && before?.kind === "value"
          ? [{ member, says: local.value.schema, before: before.value.schema, evidence: local.evidence.id }]
          : [];
      });
      return new Set(reported.map(({ before }) => before)).size > 1 ? reported : [];
    }),
  },
  "cassandra/VersionsDiffer": {
    ...serverFindings.VersionsDiffer,
    find: createDisagreementRule(({ nodes }) =>
      nodes.flatMap(({ member, local }) =>
        local.kind === "value" ? [{ member, says: local.value.release, evidence: local.evidence.id }] : [],
      ),
    ),
  },
  "cassandra/HintsOld": {
    level: "watch",
    kind: "data",
    consequences: ["replication-stops eventually"],
    checks: "states-its-cause",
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
} satisfies FindingGroup<"cassandra", CassandraSnapshot>;

function toMemberSubject({ member }: CassandraNode): AffectedResource {
  return { kind: "member", member };
}
