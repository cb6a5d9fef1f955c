import { controlObjections } from "../../shared/member-process";
import { leadersTurn, oneAfterTheOther, turnsBy } from "../../shared/one-after-the-other";
import { isSynchronous } from "../candidates";
import { soleLeader, type PatroniMember, type PatroniSnapshot } from "../snapshot";
import { checks, holds } from "./judges";
import { restartPatroni } from "./restart-patroni";
import { restartMember } from "./restart-server";
import { patroniSteps } from "./steps";
import { switchover } from "./switchover";

/** The server of every member, the leader's last. */
export const rollingRestart = oneAfterTheOther<PatroniSnapshot>({
  action: "patroni/rolling-restart",
  turns: (snapshot) => {
    const leader = soleLeader(snapshot);
    return turnsBy(restartMember, snapshot, [...replicasIn(snapshot), ...(leader === null ? [] : [leader])]);
  },
});

/** Patroni itself with its server, which gives an upgrade its place. The leader hands over and goes last. */
export const rollingRestartOfPatroni = oneAfterTheOther<PatroniSnapshot>({
  action: "patroni/rolling-restart-patroni",
  between: { holds: holds.allFollow, check: checks.allFollow },
  turns: (snapshot) => {
    const [leader, replicas] = [soleLeader(snapshot), replicasIn(snapshot)];
    if (leader === null) return [];
    const { member } = leader;
    return [
      ...turnsBy(restartPatroni, snapshot, replicas),
      leadersTurn(
        member,
        turnsBy(switchover, snapshot, replicas),
        controlObjections("patroni", leader),
        ({ steps, goal }) => [
          // A replica that was just restarted is a candidate again a loop later.
          ...steps.map((step) => ({
            ...step,
            preconditions: [],
            awaited: step.preconditions,
            postconditions: [...step.postconditions, ...goal],
          })),
          ...patroniSteps.restart(leader, goal, [holds.follows(member)]),
        ],
      ),
    ];
  },
});

/** The synchronous one first: it is synchronous again, and may take over, once the other has had its turn. */
function replicasIn(snapshot: PatroniSnapshot): readonly PatroniMember[] {
  return snapshot.members
    .filter(({ member }) => member !== soleLeader(snapshot)?.member)
    .toSorted((one, other) => Number(isSynchronous(other)) - Number(isSynchronous(one)));
}
