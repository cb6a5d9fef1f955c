import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { RecoveryAction, Step } from "../../api/recovery";
import { planMemberFencing } from "../../shared/safety/fencing";
import { buildRolesUnchangedConditions, emptyRecoveryPlan } from "../../shared/process/member-process";
import { isServingClients, type CassandraSnapshot, type CassandraNode, type RingMember } from "../snapshot";
import { checks, conditions, listNodetoolBlockers } from "./conditions";
import {
  streamingTimeoutMs,
  getNodeIdentity,
  listKeyspacesLeftUnderreplicated,
  previewNodeRemoval,
  listDataLossWarnings,
  listUnknownPlacementBlockers,
} from "./leaving";
import { buildNodetoolScript } from "./nodetool";
import { buildPreventNodeStartupStep } from "./storage-steps";
import { findRingMemberByName } from "./ring-checks";
import { listRingNodes } from "./whole-ring";
import { mergePartialRecoveryPlans, stateEffect } from "../../api/plan-parts";

/** Removes a dead node from the ring. The remaining nodes take over its tokens and stream its data from each other. */
export const removeNode: RecoveryAction<CassandraSnapshot> = {
  action: "cassandra/remove-node",
  baseEffect: "interruption",
  answers: ["cassandra/NodeNotHeard", "cassandra/NodeUnknownHere"],
  verifyWithinMs: 60_000,

  blockers: listUnknownPlacementBlockers,
  targets: (snapshot) =>
    snapshot.ringMembers
      .filter(({ state }) => state === "down")
      .map((ringMember) => ({ target: ringMember.name, blockers: listBlockers(snapshot, ringMember) }))
      .sort((one, other) => one.target.localeCompare(other.target)),

  plan: (snapshot, target) => {
    const [ringMember, by] = [findRingMemberByName(snapshot, target), findNodetoolNode(snapshot)];
    if (ringMember === null || by === undefined) return emptyRecoveryPlan;
    const { node } = ringMember;
    // True if the node's host shows that the Cassandra process is stopped. Otherwise the operator must confirm that the
    // node is down.
    const isSeen = node?.memberState.kind === "stopped";
    const lock = isSeen ? buildPreventNodeStartupStep(node) : undefined;
    const wide = listKeyspacesLeftUnderreplicated(snapshot, ringMember).map(({ name }) => name);
    const { warnings, blockers } = previewNodeRemoval(snapshot, ringMember);
    return mergePartialRecoveryPlans(
      { warnings, blockers, goal: [conditions.left(getNodeIdentity(ringMember))] },
      stateEffect(
        "possible-loss",
        isSeen ? null : createMessage("cassandra/warning.not-seen-down", { member: target }),
      ),
      stateEffect("known-loss", ...listDataLossWarnings(snapshot, target)),
      {
        warnings:
          wide.length === 0
            ? []
            : [
                createWarning("cassandra/warning.too-few-nodes", ["some-clients-refused on-failure"], {
                  keyspaces: wide.join(", "),
                }),
              ],
      },
      isSeen ? planMemberFencing("cassandra", node, lock && { lock }) : {},
      {
        steps: [buildRemoveStep(ringMember, by)],
        assumptions: buildRolesUnchangedConditions("cassandra", snapshot.nodes),
        goal: lock === undefined ? [] : [conditions.barred(target)],
      },
    );
  },
};

/** Returns the first serving node that has nodetool configured. */
function findNodetoolNode(snapshot: CassandraSnapshot): CassandraNode | undefined {
  return listRingNodes(snapshot).find((node) => isServingClients(node) && node.memberConfig.settings.nodetool !== "");
}

function listBlockers(snapshot: CassandraSnapshot, ringMember: RingMember): readonly Message[] {
  const { name: member } = ringMember;
  const reasons = [
    checks.isDown(snapshot, getNodeIdentity(ringMember)),
    checks.othersUp(snapshot, { member }),
    checks.copiedElsewhere(snapshot, { member }),
  ].filter((reason) => reason !== null);
  const serving = snapshot.nodes.filter(isServingClients).map((node) => node.member);
  return [...reasons, ...(findNodetoolNode(snapshot) === undefined ? listNodetoolBlockers(snapshot, serving) : [])];
}

/**
 * Shell script that waits until the node is marked down, then runs `nodetool removenode`. Cassandra 5.0 refuses to
 * remove a node for about ten seconds after it exits.
 */
const removeScript = `tries=30
until nodetool status | grep -qE "^D.* $1 " || [ "$tries" = 0 ]; do tries=$((tries - 1)); sleep 2; done
nodetool removenode "$1"`;

function buildRemoveStep(ringMember: RingMember, by: CassandraNode): Step {
  const { name: member, details } = ringMember;
  return {
    title: createMessage("cassandra/step.remove", { member, by: by.member }),
    node: by.node,
    effect: {
      ...buildNodetoolScript(by, removeScript, details.hostId),
      essence: `nodetool removenode ${details.hostId}`,
    },
    changes: true,
    deadlineMs: streamingTimeoutMs,
    preconditions: [
      conditions.isDown(getNodeIdentity(ringMember)),
      conditions.othersUp(member),
      conditions.copiedElsewhere(member),
    ],
    postconditions: [conditions.left(getNodeIdentity(ringMember))],
    undo: { kind: "none", reason: createMessage("cassandra/no-undo.left", { member }) },
  };
}
