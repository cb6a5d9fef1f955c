import { sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction, Step } from "../../engine";
import { nothingToDo } from "../../shared/member-process";
import { turnOf } from "../../shared/one-after-the-other";
import { leaderOf, type EtcdMember, type EtcdSnapshot } from "../snapshot";
import { checks, controlObjections, holds, layoutOf, transferTarget } from "./judges";
import { memberSteps, moveLeader } from "./steps";

/** This recovery has a single target: all members. */
const everyone = "all";

/**
 * Restarts the members one at a time, each only while all are in sync. The leader transfers leadership and restarts
 * last.
 */
export const rollingRestart: RecoveryAction<EtcdSnapshot> = {
  action: "etcd/rolling-restart",
  risk: "R2",
  answers: [],
  verifyWithinMs: 60_000,

  objections: (snapshot) => {
    const leader = leaderOf(snapshot);
    if (leader === null) return [sentence("etcd/no-sole-leader")];
    const risks = [
      checks.allInSync(snapshot),
      checks.majorityWithout(snapshot, { member: leader.member }),
      // A member with divergent keys may fail to restart, and the cluster must not depend on it while another member is
      // down.
      ...snapshot.members.map(({ member }) => checks.soundKeys(snapshot, { member })),
    ];
    return [...risks.filter((one) => one !== null), ...snapshot.members.flatMap(controlObjections)];
  },
  targets: () => [{ target: everyone, objections: [] }],

  plan: (snapshot) => {
    const leader = leaderOf(snapshot);
    const heir = transferTarget(snapshot);
    if (leader === null || heir === null) return nothingToDo;
    const restart = (target: EtcdMember): readonly Step[] => [
      memberSteps.stop(target, [
        holds.allInSync(),
        holds.majorityWithout(target.member),
        // The member may have been elected in the meantime, even after transferring leadership.
        holds.anotherLeads(target.member),
      ]),
      memberSteps.start(target, [holds.inSync(target.member), holds.allInSync()]),
    ];
    return {
      steps: [
        ...snapshot.members
          .filter(({ member }) => member !== leader.member)
          .flatMap((one) => turnOf(one.member, restart(one))),
        ...turnOf(leader.member, [moveLeader(leader, heir, [holds.allInSync()]), ...restart(leader)]),
      ],
      warnings: [sentence("etcd/warning.each-moves")],
      assumptions: layoutOf(snapshot),
      goal: [holds.allInSync(), ...snapshot.members.map(({ member }) => holds.inSync(member))],
    };
  },
};
