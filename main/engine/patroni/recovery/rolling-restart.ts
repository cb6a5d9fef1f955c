import { listControlBlockers } from "../../shared/member-process";
import { buildLeaderTurn, createRollingRecovery, buildRollingTurns } from "../../shared/rolling-restart";
import { isSynchronous } from "../candidates";
import { findSoleLeader, type PatroniMember, type PatroniSnapshot } from "../snapshot";
import { checks, conditions } from "./conditions";
import { restartPatroni } from "./restart-patroni";
import { restartMember } from "./restart-server";
import { patroniProcessSteps } from "./steps";
import { switchoverAction } from "./switchover";

/** Restarts PostgreSQL on each member in turn, with the leader last. */
export const rollingRestart = createRollingRecovery<PatroniSnapshot>({
  action: "patroni/rolling-restart",
  turns: (snapshot) => {
    const leader = findSoleLeader(snapshot);
    return buildRollingTurns(restartMember, snapshot, [
      ...listReplicasToRestart(snapshot),
      ...(leader === null ? [] : [leader]),
    ]);
  },
});

/**
 * Restarts Patroni and PostgreSQL on each member in turn, for example after an upgrade. The leader switches over first
 * and restarts last.
 */
export const patroniRollingRestart = createRollingRecovery<PatroniSnapshot>({
  action: "patroni/rolling-restart-patroni",
  between: { holds: conditions.allFollow, check: checks.allFollow },
  turns: (snapshot) => {
    const [leader, replicas] = [findSoleLeader(snapshot), listReplicasToRestart(snapshot)];
    if (leader === null) return [];
    const { member } = leader;
    return [
      ...buildRollingTurns(restartPatroni, snapshot, replicas),
      buildLeaderTurn(
        member,
        buildRollingTurns(switchoverAction, snapshot, replicas),
        listControlBlockers("patroni", leader),
        ({ steps, goal }) => [
          // A restarted replica needs one HA loop to become a candidate again, so wait for the preconditions.
          ...steps.map((step) => ({
            ...step,
            preconditions: [],
            awaited: step.preconditions,
            postconditions: [...step.postconditions, ...goal],
          })),
          ...patroniProcessSteps.restart(leader, goal, [conditions.follows(member)]),
        ],
      ),
    ];
  },
});

/**
 * Lists the replicas in restart order. The synchronous replica goes first, so that it is synchronous again and can take
 * over after the other replica has restarted.
 */
function listReplicasToRestart(snapshot: PatroniSnapshot): readonly PatroniMember[] {
  return snapshot.members
    .filter(({ member }) => member !== findSoleLeader(snapshot)?.member)
    .toSorted((one, other) => Number(isSynchronous(other)) - Number(isSynchronous(one)));
}
