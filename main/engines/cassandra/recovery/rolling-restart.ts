import { createWarning } from "../../../../contract/model/warning";
import { listMemberStopStartBlockers, buildRolesUnchangedConditions } from "../../shared/process/member-process";
import { createRackRestartAction, formatRackMemberNames, groupMembersByRack } from "../../shared/plans/rack-restart";
import {
  createRollingRestartAction,
  planTurn,
  type RollingRestartDefinition,
} from "../../shared/plans/rolling-restart";
import type { CassandraSnapshot, CassandraNode } from "../snapshot";
import { checks, conditions } from "./conditions";
import { getConsistencyLevelTolerances, formatKeyspacesNeedingAllReplicas } from "./level-tolerance";
import { buildRestartSteps, startupTimeoutMs } from "./steps";
import { listSkippedNodeWarnings, listRingNodes } from "./whole-ring";

const serial = {
  action: "cassandra/rolling-restart",
  verifyWithinMs: startupTimeoutMs,
  between: { holds: conditions.allUp, check: checks.allUp },
  targets: (snapshot) => {
    const isSpread = getConsistencyLevelTolerances(snapshot).some(({ level }) => level.name === "LOCAL_QUORUM");
    return [...(isSpread ? ["LOCAL_QUORUM"] : []), "QUORUM", "ONE"].map((level) => ({
      target: level,
      blockers: snapshot.nodes
        .flatMap(({ member }) => checks.levelWithout(snapshot, { member, level }) ?? [])
        .slice(0, 1),
    }));
  },
  turns: (snapshot, level) =>
    listRingNodes(snapshot).map((node) =>
      planTurn(node, listMemberStopStartBlockers("cassandra", node), () =>
        buildRestartSteps(
          node,
          [conditions.levelWithout({ member: node.member, level })],
          [conditions.serves(node.member)],
        ),
      ),
    ),
  describeWhole: (snapshot) => {
    const thin = formatKeyspacesNeedingAllReplicas(snapshot);
    return {
      warnings: [
        ...(thin === ""
          ? []
          : [
              createWarning("cassandra/warning.few-copies-each", ["some-clients-refused during-run"], {
                keyspaces: thin,
              }),
            ]),
        ...listSkippedNodeWarnings(snapshot),
      ],
      assumptions: buildRolesUnchangedConditions("cassandra", snapshot.nodes),
    };
  },
} satisfies RollingRestartDefinition<CassandraSnapshot>;

/**
 * Drains and restarts the nodes one at a time. As the action's target, the operator chooses the consistency level that
 * clients use. A node is stopped only if all nodes are serving and every token range would stay available at that
 * level.
 */
export const rollingRestart = createRollingRestartAction<CassandraSnapshot>(serial);

export const rollingRestartByRack = createRackRestartAction<CassandraSnapshot, CassandraNode>({
  engine: "cassandra",
  serial,
  conditions,
  listRacks: groupNodesByRack,
  checkRack: (snapshot, rack, level) => checks.rackSpared(snapshot, { ...formatRackMemberNames(rack), level }),
  listStopConditions: (rack, _node, level) => [conditions.rackSpared({ ...formatRackMemberNames(rack), level })],
  buildSteps: buildRestartSteps,
});

function groupNodesByRack(snapshot: CassandraSnapshot): readonly (readonly CassandraNode[])[] {
  const racks = new Map(
    snapshot.ringMembers.map(({ node, details }) => [node?.member, JSON.stringify([details.dataCentre, details.rack])]),
  );
  return groupMembersByRack(listRingNodes(snapshot), ({ member }) => racks.get(member) ?? null);
}
