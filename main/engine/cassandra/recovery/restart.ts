import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../api/recovery";
import {
  listMemberStopStartBlockers,
  buildRolesUnchangedConditions,
  emptyRecoveryPlan,
} from "../../shared/process/member-process";
import { findDowntimeBeyondGcGrace, isAnyNodeUpFor, isRemovedFromRing, getOldestHintAgeMs } from "../downtime";
import { findNode, countNodesWithSameSchema, type CassandraSnapshot, type CassandraNode } from "../snapshot";
import { checks, conditions, checkGossipReadable } from "./conditions";
import { formatKeyspacesNeedingAllReplicas } from "./level-tolerance";
import { buildRestartSteps, startupTimeoutMs } from "./steps";
import { getTopologyChange } from "./whole-ring";

/** Drains and restarts a running node, starts a stopped node, or kills and restarts a hung node. */
export const restartNode: RecoveryAction<CassandraSnapshot> = {
  action: "cassandra/restart-node",
  baseEffect: "interruption",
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

  blockers: () => [],
  targets: (snapshot) =>
    sortByRarestSchema(snapshot).map((node) => ({ target: node.member, blockers: listBlockers(snapshot, node) })),

  plan: (snapshot, target) => {
    const node = findNode(snapshot, target);
    if (node === null) return emptyRecoveryPlan;
    const isRunning = node.memberState.kind === "normal";
    const recoveredConditions = [
      checkGossipReadable(snapshot) === null ? conditions.serves(target) : conditions.answers(target),
    ];
    return {
      steps: buildRestartSteps(node, isRunning ? [conditions.rowsWithout(target)] : [], recoveredConditions),
      warnings: isRunning ? listStopWarnings(snapshot, target) : listStartWarnings(snapshot, node),
      assumptions: buildRolesUnchangedConditions("cassandra", snapshot.nodes),
      goal: recoveredConditions,
      ...(!isRunning && findDowntimeBeyondGcGrace(snapshot, node) !== null && { risk: "R3" as const }),
    };
  },
};

function listStopWarnings(snapshot: CassandraSnapshot, member: string): readonly Message[] {
  const [keyspaces, changing] = [formatKeyspacesNeedingAllReplicas(snapshot), getTopologyChange(snapshot)];
  return [
    ...(keyspaces === "" ? [] : [createMessage("cassandra/warning.few-copies", { member, keyspaces })]),
    ...(changing === null ? [] : [createMessage("cassandra/warning.ring-changes", { ...changing })]),
  ];
}

function listStartWarnings(snapshot: CassandraSnapshot, node: CassandraNode): readonly Message[] {
  const tooLong = findDowntimeBeyondGcGrace(snapshot, node);
  if (tooLong !== null) return [createMessage("cassandra/warning.away-too-long", { ...tooLong })];
  return getOldestHintAgeMs(snapshot, node) === null
    ? [createMessage("cassandra/warning.time-away", { member: node.member })]
    : [];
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

function listBlockers(snapshot: CassandraSnapshot, node: CassandraNode): readonly Message[] {
  const { member, memberState } = node;
  const always = listMemberStopStartBlockers("cassandra", node);
  switch (memberState.kind) {
    case "unseen":
    case "silent":
    case "refusing":
      return [...always, createMessage("cassandra/not-read", { member })];
    case "stopped":
    case "hung":
    case "withdrawn":
      return [...always, ...listStaleDataBlockers(snapshot, node)];
    case "joining":
    case "leaving":
    case "moving":
    case "left":
      return [
        ...always,
        createMessage("cassandra/ring-changes", { member, standing: `cassandra/role.${memberState.kind}` }),
      ];
    case "normal": {
      const risk = checks.rowsWithout(snapshot, { member });
      return risk === null ? always : [...always, risk];
    }
  }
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
