import { createMessage } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import { listMemberStopStartBlockers, buildRolesUnchangedConditions } from "../../shared/process/member-process";
import {
  planLeaderHandoverAndRestart,
  createRollingRestartAction,
  planTurn,
  planRollingRestartPerMember,
  type MemberRollingRestartPlan,
} from "../../shared/plans/rolling-restart";
import {
  findActiveNameNode,
  findFailoverController,
  type HdfsSnapshot,
  type NameNode,
  hasSingleNameNode,
} from "../snapshot";
import { checks, conditions } from "./conditions";
import { failover } from "./failover";
import { hdfsStartStopStepBuilders, restartDaemon, listNameNodeRestartWarnings, redirectWarning } from "./restart";
import { mergePartialRecoveryPlans } from "../../api/plan-parts";
import { assessDirectories } from "./safety/start";

/**
 * Restarts the DataNodes one at a time, for example after a configuration change. The next one is stopped only after
 * the previous one has sent its block reports and every block is fully replicated.
 */
export const restartDataNodes = createRollingRestartAction<HdfsSnapshot>({
  action: "hdfs/restart-datanodes",
  between: {
    holds: conditions.blocksWhole,
    check: (snapshot) => (findActiveNameNode(snapshot) === null ? createMessage("hdfs/no-one-active") : null),
  },
  blockers: (snapshot) => [
    checks.blocksWhole(snapshot),
    ...snapshot.dataNodes.map(
      ({ member }) => checks.runs(snapshot, { member }) ?? checks.reported(snapshot, { member }),
    ),
  ],
  turns: ({ dataNodes }) =>
    dataNodes.map((one) =>
      planTurn(one, listMemberStopStartBlockers("hdfs", one), () => {
        const recovered = [conditions.runs(one.member), conditions.heard(one.member), conditions.reported(one.member)];
        return hdfsStartStopStepBuilders.restart(one, [], recovered);
      }),
    ),
  describeWhole: ({ dataNodes, nameNodes }, _target, lookUp) =>
    mergePartialRecoveryPlans(...dataNodes.map((one) => assessDirectories(one, lookUp)), {
      warnings: [createWarning("hdfs/warning.one-replica", ["some-clients-refused during-run"]), redirectWarning],
      assumptions: buildRolesUnchangedConditions("hdfs", nameNodes),
      goal: dataNodes.map(({ member }) => conditions.reported(member)),
    }),
});

/**
 * Restarts every daemon. The active NameNode fails over and is restarted last, together with its failover controller.
 */
export const rollingRestart = createRollingRestartAction<HdfsSnapshot>({
  action: "hdfs/rolling-restart",
  between: { holds: conditions.allWell, check: checks.allWell },
  turns: (snapshot) => {
    const active = findActiveNameNode(snapshot);
    if (active === null) return [];
    if (hasSingleNameNode(snapshot))
      return planRollingRestartPerMember(restartDaemon, snapshot, [
        ...snapshot.daemons.filter((one) => one !== active),
        active,
      ]);
    const others = snapshot.nameNodes.filter((one) => one !== active);
    const standbys = others.filter(({ memberState }) => memberState.kind !== "observer");
    const last = buildStandbyTurn(snapshot, active);
    const handOver = planLeaderHandoverAndRestart(
      active.member,
      planRollingRestartPerMember(failover, snapshot, standbys),
      last.blockers,
      ({ steps }) => steps,
    );
    return [
      ...planRollingRestartPerMember(restartDaemon, snapshot, snapshot.journalNodes),
      ...others.map((one) => buildStandbyTurn(snapshot, one)),
      ...planRollingRestartPerMember(restartDaemon, snapshot, snapshot.dataNodes),
      { ...handOver, plan: (lookUp) => mergePartialRecoveryPlans(handOver.plan(lookUp), last.plan(lookUp)) },
    ];
  },
});

/**
 * Builds the rolling restart steps for one standby NameNode and its failover controller. They are restarted together,
 * so that resuming an interrupted restart never has to restart the controller of an active NameNode.
 */
function buildStandbyTurn(snapshot: HdfsSnapshot, nameNode: NameNode): MemberRollingRestartPlan {
  const { member, memberState } = nameNode;
  const isObserver = memberState.kind === "observer";
  const role = isObserver ? conditions.observer(member) : conditions.standby(member);
  const both = [nameNode, findFailoverController(snapshot, nameNode)].filter((one) => one !== null);
  return {
    member,
    blockers: both.flatMap((one) => listMemberStopStartBlockers("hdfs", one)),
    plan: (lookUp) =>
      mergePartialRecoveryPlans(assessDirectories(nameNode, lookUp), {
        steps: (isObserver ? both.toReversed() : both).flatMap((one) =>
          // For an observer NameNode, restart its failover controller first. Both restarts require the NameNode to still
          // be an observer, but by default an observer comes back from its own restart as a standby.
          hdfsStartStopStepBuilders.restart(one, [role], [conditions.runs(one.member)]),
        ),
        warnings: listNameNodeRestartWarnings(snapshot, nameNode),
      }),
  };
}
