import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../contract/model/warning";
import { buildRolesUnchangedConditions } from "../../shared/process/member-process";
import { findDowntimeBeyondGcGrace, isAnyNodeUpFor, isRemovedFromRing, getOldestHintAgeMs } from "../model/downtime";
import {
  isConfirmedDown,
  isServingClients,
  countNodesWithSameSchema,
  type CassandraSnapshot,
  type CassandraNode,
} from "../snapshot";
import { checks, conditions, checkGossipReadable } from "./conditions";
import { formatKeyspacesNeedingAllReplicas } from "./level-tolerance";
import { buildDrainAndStopStep, cassandraStartStopStepBuilders, startupTimeoutMs } from "./steps";
import { getTopologyChange } from "./whole-ring";
import { createRestartAction } from "../../shared/plans/restart-action";
import { stateEffect, type PartialRecoveryPlan } from "../../api/plan-parts";

/** Drains and restarts a running node, starts a stopped node, or kills and restarts a hung node. */
export const restartNode = createRestartAction<CassandraSnapshot, CassandraNode>({
  action: "cassandra/restart-node",
  engine: "cassandra",
  steps: { ...cassandraStartStopStepBuilders, stop: buildDrainAndStopStep },
  answers: [
    "cassandra/NodeStopped",
    "cassandra/NodeHung",
    "cassandra/GossipStopped",
    "cassandra/NobodyServes",
    "cassandra/LoginsUnavailable",
    "cassandra/RowsRefused",
    "cassandra/SchemasDiffer",
  ],
  verifyWithinMs: startupTimeoutMs,
  automatic: { kind: "start", answers: ["cassandra/NodeStopped"] },

  listMembers: sortByRarestSchema,
  listMemberBlockers: listBlockers,

  listServiceConditions: (member) => [conditions.rowsWithout(member)],
  describeRestart: (snapshot, node) => {
    const { member } = node;
    const isRunning = node.memberState.kind === "normal";
    const inService = checkGossipReadable(snapshot) === null ? "serves" : "answers";
    return {
      ...(isRunning ? { warnings: listStopWarnings(snapshot, member) } : assessDowntime(snapshot, node)),
      safeToStop: isRunning ? [conditions.rowsWithout(member)] : [],
      recovered: [conditions[snapshot.nodes.some(isServingClients) ? inService : "hasStarted"](member)],
      assumptions: buildRolesUnchangedConditions("cassandra", snapshot.nodes),
    };
  },
});

function listStopWarnings(snapshot: CassandraSnapshot, member: string): readonly Warning[] {
  const [keyspaces, changing] = [formatKeyspacesNeedingAllReplicas(snapshot), getTopologyChange(snapshot)];
  return [
    ...(keyspaces === ""
      ? []
      : [createWarning("cassandra/warning.few-copies", ["some-clients-refused during-run"], { member, keyspaces })]),
    ...(changing === null
      ? []
      : [createWarning("cassandra/warning.ring-changes", ["work-ended now"], { ...changing })]),
  ];
}

function assessDowntime(snapshot: CassandraSnapshot, node: CassandraNode): PartialRecoveryPlan {
  const tooLong = findDowntimeBeyondGcGrace(snapshot, node);
  if (tooLong !== null)
    return stateEffect("possible-loss", createMessage("cassandra/warning.away-too-long", { ...tooLong }));
  return getOldestHintAgeMs(snapshot, node) === null
    ? {
        warnings: [
          createWarning("cassandra/warning.time-away", ["replication-stops unchecked"], { member: node.member }),
        ],
      }
    : {};
}

/**
 * Sorts the nodes so that those with the least common schema version come first. Restarting those nodes helps most: in
 * Cassandra 4.1, a node that missed a schema change may not fetch it until it restarts.
 */
function sortByRarestSchema({ nodes }: CassandraSnapshot): readonly CassandraNode[] {
  const sharers = countNodesWithSameSchema(nodes);
  const rank = (node: CassandraNode): number => sharers.get(node) ?? nodes.length;
  return nodes.toSorted((one, other) => rank(one) - rank(other));
}

function listBlockers(snapshot: CassandraSnapshot, node: CassandraNode): readonly (Message | null)[] {
  const { member, memberState } = node;
  if (isConfirmedDown(node)) return listStaleDataBlockers(snapshot, node);
  if (memberState.kind === "normal") return [checks.rowsWithout(snapshot, { member })];
  return [createMessage("cassandra/ring-changes", { member, standing: `cassandra/role.${memberState.kind}` })];
}

/**
 * Lists the reasons not to start a node with its old data: it was removed from the ring, or it was down longer than
 * `gc_grace_seconds`. Such a node would bring deleted rows back.
 */
function listStaleDataBlockers(snapshot: CassandraSnapshot, node: CassandraNode): readonly Message[] {
  const { member } = node;
  const { storage } = node.readings;
  if (isRemovedFromRing(snapshot, node)) return [createMessage("cassandra/is-removed", { member })];
  if (storage.kind === "value" && storage.value.isStartBlocked)
    return [createMessage("cassandra/is-barred", { member })];
  const tooLong = findDowntimeBeyondGcGrace(snapshot, node);
  if (tooLong === null) return [];
  // The node's data is outdated, so replacing the node is safer than starting it. Replacement needs all other nodes to
  // be up, which is impossible after a long outage of the whole ring. In that case the operator may start the node.
  const mayBeReplaced = checks.othersUp(snapshot, { member }) === null;
  return mayBeReplaced || isAnyNodeUpFor(snapshot, tooLong.graceMs)
    ? [createMessage("cassandra/away-too-long", { ...tooLong })]
    : [];
}
