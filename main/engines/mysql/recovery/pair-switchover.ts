import { createMessage } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import { mergePartialRecoveryPlans } from "../../api/plan-parts";
import type { RecoveryAction, Step } from "../../api/recovery";
import { enforceSafetyRules } from "../../shared/safety/enforce";
import { hasNewOwnWrites, listWritablePair, simulateStandby, sortIdleFirst } from "../model/pair";
import { mysqlSafety } from "./safety/facts";
import type { MysqlSnapshot, RunningServer } from "../snapshot";
import { checks, conditions, listRoleAssumptions } from "./conditions";
import { buildSqlEffect } from "./sql";
import { buildMakeReadOnlyStep, listMakeWritableStatements } from "./steps";

/**
 * Extends the switchover to two writable masters. The target is read-only until it has caught up, so that clients which
 * move early cannot write against old rows. From there on the plan and its rules are those of any switchover.
 */
export function extendToWritablePair(switchover: RecoveryAction<MysqlSnapshot>): RecoveryAction<MysqlSnapshot> {
  const checked = enforceSafetyRules(mysqlSafety, switchover);
  return {
    ...switchover,
    blockers: (snapshot) => (listWritablePair(snapshot).length > 0 ? [] : switchover.blockers(snapshot)),
    targets: (snapshot) => {
      const pair = listWritablePair(snapshot);
      if (pair.length === 0) return switchover.targets(snapshot);
      return sortIdleFirst(snapshot, pair).flatMap((master) => {
        const { member } = master;
        const simulated = simulateStandby(snapshot, master);
        const blockers = [
          hasNewOwnWrites(master) ? createMessage("mysql/already-active", { member }) : null,
          ...pair.map((one) => (one === master ? null : checks.replicates(snapshot, one))),
          ...checked.blockers(simulated),
        ].filter((one) => one !== null);
        return checked
          .targets(simulated)
          .filter(({ target }) => target === member)
          .map((target) => ({ ...target, blockers: [...blockers, ...target.blockers] }));
      });
    },
    plan: (snapshot, target, ...rest) => {
      const pair = listWritablePair(snapshot);
      const [master, old] = [pair.find((one) => one.member === target), pair.find((one) => one.member !== target)];
      if (master === undefined || old === undefined) return switchover.plan(snapshot, target, ...rest);
      return mergePartialRecoveryPlans(
        {
          steps: [buildHoldStep(master, old)],
          warnings: [
            createWarning("mysql/warning.becomes-standby", ["some-clients-refused unchecked"], {
              member: old.member,
              primary: target,
            }),
          ],
        },
        {
          ...checked.plan(simulateStandby(snapshot, master), target, ...rest),
          assumptions: listRoleAssumptions(snapshot.servers),
        },
      );
    },
  };
}

function buildHoldStep(master: RunningServer, old: RunningServer): Step {
  const {
    member,
    node,
    memberState: { state },
  } = master;
  const isPaired = [conditions.primary(old.member), conditions.follows({ member: old.member, primary: member })];
  return {
    ...buildMakeReadOnlyStep(master, state, [...isPaired, conditions.noLongWrite(member)]),
    rollsBackOnFailure: true,
    undo: {
      kind: "by",
      title: createMessage("mysql/step.make-writable", { member }),
      node,
      effect: buildSqlEffect(master, listMakeWritableStatements(state, {})),
      deadlineMs: 30_000,
      preconditions: isPaired,
      postconditions: [conditions.primary(member)],
    },
  };
}
