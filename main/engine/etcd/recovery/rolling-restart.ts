import { sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction, Step } from "../../engine";
import { nothingToDo } from "../../shared/member-process";
import { turnOf } from "../../shared/one-after-the-other";
import { leaderOf, type EtcdMember, type EtcdSnapshot } from "../snapshot";
import { checks, controlObjections, holds, layoutOf, transferTarget } from "./judges";
import { memberSteps, moveLeader } from "./steps";

/** The only target there is: all members. */
const everyone = "all";

/** Restarts every member, one after the other; the leader hands over and goes last. The next is stopped only while all are in sync. */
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
      // One whose keys differ may not start again, and must not be the one that is left.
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
        // It may have been elected meanwhile, or again since it handed over.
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
