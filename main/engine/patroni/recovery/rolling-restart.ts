import { controlObjections } from "../../shared/member-process";
import { leadersTurn, oneAfterTheOther, turnsBy } from "../../shared/one-after-the-other";
import { isSynchronous } from "../candidates";
import { soleLeader, type PatroniMember, type PatroniSnapshot } from "../snapshot";
import { checks, holds } from "./judges";
import { restartPatroni } from "./restart-patroni";
import { restartMember } from "./restart-server";
import { patroniSteps } from "./steps";
import { switchover } from "./switchover";

/** Restarts PostgreSQL on each member in turn, with the leader last. */
export const rollingRestart = oneAfterTheOther<PatroniSnapshot>({
  action: "patroni/rolling-restart",
  turns: (snapshot) => {
    const leader = soleLeader(snapshot);
    return turnsBy(restartMember, snapshot, [...replicasIn(snapshot), ...(leader === null ? [] : [leader])]);
  },
});

/**
 * Restarts Patroni and PostgreSQL on each member in turn, for example after an upgrade. The leader switches over first
 * and restarts last.
 */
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
          // A restarted replica needs one HA loop to become a candidate again, so wait for the preconditions.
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

/**
 * Lists the replicas in restart order. The synchronous replica goes first, so that it is synchronous again and can take
 * over after the other replica has restarted.
 */
function replicasIn(snapshot: PatroniSnapshot): readonly PatroniMember[] {
  return snapshot.members
    .filter(({ member }) => member !== soleLeader(snapshot)?.member)
    .toSorted((one, other) => Number(isSynchronous(other)) - Number(isSynchronous(one)));
}
