import { createMessage } from "../../../../contract/i18n/message";
import type { RecoveryAction, Step } from "../../api/recovery";
import { emptyRecoveryPlan } from "../../shared/process/member-process";
import { tagStepsWithMember } from "../../shared/plans/rolling-restart";
import { findEtcdLeader, type EtcdMember, type EtcdSnapshot } from "../snapshot";
import { checks, listEtcdStartStopBlockers, conditions, listUnchangedRolePreconditions } from "./conditions";
import { etcdStartStopStepBuilders, buildMoveLeaderStep, buildOtherClusterGuard } from "./steps";
import { chooseNextLeader } from "../safety/takeover";

/** The target name of the rolling restart, which always covers all etcd members. */
const allMembersTarget = "all";

/**
 * Restarts the members one at a time, each only while all are in sync. The leader transfers leadership and restarts
 * last.
 */
export const rollingRestart: RecoveryAction<EtcdSnapshot> = {
  action: "etcd/rolling-restart",
  baseEffect: "interruption",
  answers: [],
  verifyWithinMs: 60_000,

  blockers: (snapshot) => {
    const leader = findEtcdLeader(snapshot);
    if (leader === null) return [createMessage("etcd/no-sole-leader")];
    const risks = [
      checks.allInSync(snapshot),
      checks.majorityWithout(snapshot, { member: leader.member }),
      // Require every member's keys to match the rest of the cluster. A member with divergent keys may fail to restart,
      // and cannot be relied on while another member is down.
      ...snapshot.members.map(({ member }) => checks.soundKeys(snapshot, { member })),
    ];
    const blockers = risks.filter((one) => one !== null);
    if (blockers.length === 0 && chooseNextLeader(snapshot) === null)
      blockers.push(createMessage("etcd/no-transfer-target", { member: leader.member }));
    return [...blockers, ...snapshot.members.flatMap(listEtcdStartStopBlockers)];
  },
  targets: () => [{ target: allMembersTarget, blockers: [] }],

  plan: (snapshot) => {
    const leader = findEtcdLeader(snapshot);
    const candidate = chooseNextLeader(snapshot);
    if (leader === null || candidate === null) return emptyRecoveryPlan;
    const restart = (target: EtcdMember): readonly Step[] => [
      etcdStartStopStepBuilders.stop(target, [
        conditions.allInSync(),
        conditions.majorityWithout(target.member),
        // Never stop the current leader. The member may have been elected since the plan was made.
        conditions.anotherLeads(target.member),
      ]),
      {
        ...etcdStartStopStepBuilders.start(target, [conditions.inSync(target.member), conditions.allInSync()]),
        wrongRole: buildOtherClusterGuard(target),
      },
    ];
    return {
      steps: [
        ...snapshot.members
          .filter(({ member }) => member !== leader.member)
          .flatMap((one) => tagStepsWithMember(one.member, restart(one))),
        ...tagStepsWithMember(leader.member, [
          buildMoveLeaderStep(leader, candidate, [conditions.allInSync()]),
          ...restart(leader),
        ]),
      ],
      warnings: [createMessage("etcd/warning.each-moves")],
      assumptions: listUnchangedRolePreconditions(snapshot),
      goal: [conditions.allInSync(), ...snapshot.members.map(({ member }) => conditions.inSync(member))],
    };
  },
};
