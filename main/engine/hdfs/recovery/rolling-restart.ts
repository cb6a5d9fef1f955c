import { sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { controlObjections, layout, nothingToDo } from "../../shared/member-process";
import { leadersTurn, oneAfterTheOther, turnOf, turnsBy, type Turn } from "../../shared/one-after-the-other";
import { activeOf, controllerOf, type HdfsSnapshot, type NameNode, hasSingleNameNode } from "../snapshot";
import { checks, holds } from "./conditions";
import { failover } from "./failover";
import { daemonSteps, restartDaemon, listNameNodeWarnings } from "./restart";

/** The action has a single target: all DataNodes. */
const everyone = "all";

/**
 * Restarts the DataNodes one at a time, for example after a configuration change. The next one is stopped only after
 * the previous one has sent its block reports and every block is fully replicated.
 */
export const restartDataNodes: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/restart-datanodes",
  risk: "R2",
  answers: [],
  verifyWithinMs: 120_000,

  objections: (snapshot) => {
    const { dataNodes } = snapshot;
    if (activeOf(snapshot) === null) return [sentence("hdfs/no-one-active")];
    const reasons = [
      checks.blocksWhole(snapshot),
      ...dataNodes.map(({ member }) => checks.runs(snapshot, { member }) ?? checks.reported(snapshot, { member })),
    ];
    return [...reasons.filter((one) => one !== null), ...dataNodes.flatMap((one) => controlObjections("hdfs", one))];
  },
  targets: () => [{ target: everyone, objections: [] }],

  plan: (snapshot) => {
    const steps = snapshot.dataNodes.flatMap((one) =>
      turnOf(
        one.member,
        daemonSteps.restart(
          one,
          [holds.blocksWhole()],
          [holds.runs(one.member), holds.heard(one.member), holds.reported(one.member), holds.blocksWhole()],
        ),
      ),
    );
    return {
      steps,
      warnings: [sentence("hdfs/warning.one-replica")],
      assumptions: layout("hdfs", snapshot.nameNodes),
      goal: [holds.blocksWhole(), ...snapshot.dataNodes.map(({ member }) => holds.reported(member))],
    };
  },
};

/**
 * Restarts every daemon. The active NameNode fails over and is restarted last, together with its failover controller.
 */
export const rollingRestart = oneAfterTheOther<HdfsSnapshot>({
  action: "hdfs/rolling-restart",
  between: { holds: holds.allWell, check: checks.allWell },
  turns: (snapshot) => {
    const active = activeOf(snapshot);
    if (active === null) return [];
    if (hasSingleNameNode(snapshot))
      return turnsBy(restartDaemon, snapshot, [...snapshot.daemons.filter((one) => one !== active), active]);
    const others = snapshot.nameNodes.filter((one) => one !== active);
    const standbys = others.filter(({ standing }) => standing.kind !== "observer");
    const last = standbysTurn(snapshot, active);
    return [
      ...turnsBy(restartDaemon, snapshot, snapshot.journalNodes),
      ...others.map((one) => standbysTurn(snapshot, one)),
      ...turnsBy(restartDaemon, snapshot, snapshot.dataNodes),
      leadersTurn(active.member, turnsBy(failover, snapshot, standbys), last.objections, ({ steps }) => [
        ...steps,
        ...last.plan().steps,
      ]),
    ];
  },
});

/**
 * Restarts a NameNode together with its failover controller, so that a resumed run never has to restart the controller
 * of an active NameNode.
 */
function standbysTurn(snapshot: HdfsSnapshot, nameNode: NameNode): Turn {
  const { member, standing } = nameNode;
  const isObserver = standing.kind === "observer";
  const role = isObserver ? holds.observer(member) : holds.standby(member);
  const both = [nameNode, controllerOf(snapshot, nameNode)].filter((one) => one !== null);
  return {
    member,
    objections: both.flatMap((one) => controlObjections("hdfs", one)),
    plan: () => ({
      ...nothingToDo,
      steps: (isObserver ? both.toReversed() : both).flatMap((one) =>
        // An observer restarts as a standby unless configured otherwise, so its failover controller is restarted first.
        daemonSteps.restart(one, [role], [holds.runs(one.member)]),
      ),
      warnings: listNameNodeWarnings(snapshot, nameNode),
    }),
  };
}
