import { createMessage } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../api/recovery";
import { listMemberStopStartBlockers, buildRolesUnchangedConditions } from "../../shared/process/member-process";
import { groupMembersByRack, formatRackMemberNames, tagStepsWithMember } from "../../shared/plans/rolling-restart";
import type { CassandraSnapshot, CassandraNode } from "../snapshot";
import { checks, conditions } from "./conditions";
import { getConsistencyLevelTolerances, formatKeyspacesNeedingAllReplicas } from "./level-tolerance";
import { buildRestartSteps, startupTimeoutMs } from "./steps";
import { listSkippedNodeWarnings, listRingNodes } from "./whole-ring";
import { mergePartialRecoveryPlans } from "../../api/plan-parts";

/**
 * Drains and restarts the nodes one at a time. As the action's target, the operator chooses the consistency level that
 * clients use. A node is stopped only if all nodes are serving and every token range would stay available at that
 * level.
 */
export const rollingRestart: RecoveryAction<CassandraSnapshot> = {
  action: "cassandra/rolling-restart",
  baseEffect: "interruption",
  answers: [],
  verifyWithinMs: startupTimeoutMs,

  blockers: (snapshot) => {
    const notUpReason = checks.allUp(snapshot);
    if (notUpReason !== null) return [notUpReason];
    return listRingNodes(snapshot).flatMap((node) => listMemberStopStartBlockers("cassandra", node));
  },
  targets: (snapshot) => {
    const isSpread = getConsistencyLevelTolerances(snapshot).some(({ level }) => level.name === "LOCAL_QUORUM");
    return [...(isSpread ? ["LOCAL_QUORUM"] : []), "QUORUM", "ONE"].map((level) => ({
      target: level,
      blockers: snapshot.nodes
        .flatMap(({ member }) => checks.levelWithout(snapshot, { member, level }) ?? [])
        .slice(0, 1),
    }));
  },

  plan: (snapshot, level) => {
    const thin = formatKeyspacesNeedingAllReplicas(snapshot);
    return {
      steps: listRingNodes(snapshot).flatMap((node) =>
        tagStepsWithMember(
          node.member,
          buildRestartSteps(
            node,
            [conditions.allUp(), conditions.levelWithout({ member: node.member, level })],
            [conditions.serves(node.member)],
          ),
        ),
      ),
      warnings: [
        ...(thin === "" ? [] : [createMessage("cassandra/warning.few-copies-each", { keyspaces: thin })]),
        ...listSkippedNodeWarnings(snapshot),
      ],
      assumptions: buildRolesUnchangedConditions("cassandra", snapshot.nodes),
      goal: [conditions.allUp()],
    };
  },
};

/** A rolling restart in which the nodes of each rack start concurrently. */
export const rollingRestartByRack: RecoveryAction<CassandraSnapshot> = {
  ...rollingRestart,
  action: "cassandra/rolling-restart-by-rack",
  blockers: (snapshot) =>
    groupNodesByRack(snapshot).some(({ length }) => length > 1)
      ? rollingRestart.blockers(snapshot)
      : [createMessage("cassandra/no-shared-rack")],
  plan: (snapshot, level) => {
    const [racks, plan] = [groupNodesByRack(snapshot), rollingRestart.plan(snapshot, level)];
    const steps = racks.flatMap((rack) =>
      rack.flatMap((node, at) => {
        const earlier = rack.slice(0, at).map(({ member }) => conditions.runs(member));
        // After starting a node, normally wait only for its process to run. After the last node of a rack, wait until
        // the whole rack is serving. Do the same after the very first node, to catch startup problems early.
        const recoveredConditions =
          node === rack.at(-1) || node === racks[0]?.[0]
            ? [...rack.map(({ member }) => conditions.serves(member)), conditions.allUp()]
            : [conditions.runs(node.member)];
        return tagStepsWithMember(
          node.member,
          buildRestartSteps(
            node,
            [conditions.rackSpared({ ...formatRackMemberNames(rack), level }), ...earlier],
            recoveredConditions,
          ),
        );
      }),
    );
    // Check that the ring stays available without each rack. This scans the whole ring per rack, so it runs only at
    // planning time.
    const blockers = racks.flatMap(
      (rack) => checks.rackSpared(snapshot, { ...formatRackMemberNames(rack), level }) ?? [],
    );
    return mergePartialRecoveryPlans(
      { blockers, warnings: [createMessage("cassandra/warning.whole-rack")] },
      { ...plan, steps },
    );
  },
};

function groupNodesByRack(snapshot: CassandraSnapshot): readonly (readonly CassandraNode[])[] {
  const racks = new Map(
    snapshot.ringMembers.map(({ node, details }) => [node?.member, JSON.stringify([details.dataCentre, details.rack])]),
  );
  return groupMembersByRack(listRingNodes(snapshot), ({ member }) => racks.get(member) ?? null);
}
