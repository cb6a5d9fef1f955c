import { listMemberStopStartBlockers } from "../../../shared/process/member-process";
import {
  planLeaderHandoverAndRestart,
  createRollingRestartAction,
  planHandovers,
  planRollingRestartPerMember,
} from "../../../shared/plans/rolling-restart";
import { isSynchronousStandby } from "../model/candidates";
import { findSoleLeader, type PatroniMember, type PatroniSnapshot } from "../snapshot";
import { checks, conditions } from "./conditions";
import { restartPatroni } from "./restart-patroni";
import { restartPostgresAction } from "./restart-server";
import { patroniStartStopStepBuilders } from "./steps";
import { switchoverAction } from "./switchover";
import { enforceSafetyRules } from "../../../shared/safety/enforce";
import { patroniSafety } from "./safety";

/** Restarts PostgreSQL on each member in turn, with the leader last. */
export const postgresRollingRestartAction = createRollingRestartAction<PatroniSnapshot>({
  action: "patroni/rolling-restart",
  traits: ["pauses-writes"],
  turns: (snapshot) => {
    const leader = findSoleLeader(snapshot);
    return planRollingRestartPerMember(restartPostgresAction, snapshot, [
      ...listReplicasToRestart(snapshot),
      ...(leader === null ? [] : [leader]),
    ]);
  },
});

/**
 * Restarts Patroni and PostgreSQL on each member in turn, for example after an upgrade. The leader switches over first
 * and restarts last.
 */
export const patroniRollingRestart = createRollingRestartAction<PatroniSnapshot>({
  action: "patroni/rolling-restart-patroni",
  between: { holds: conditions.allFollow, check: checks.allFollow },
  turns: (snapshot) => {
    const [leader, replicas] = [findSoleLeader(snapshot), listReplicasToRestart(snapshot)];
    if (leader === null) return [];
    const { member } = leader;
    return [
      ...planRollingRestartPerMember(restartPatroni, snapshot, replicas),
      planLeaderHandoverAndRestart(
        member,
        planHandovers(enforceSafetyRules(patroniSafety, switchoverAction), snapshot),
        listMemberStopStartBlockers("patroni", leader),
        ({ steps, goal }) => [
          // Wait for the switchover's preconditions instead of checking them once, because a restarted replica needs
          // one Patroni HA loop to become a candidate again.
          ...steps.map((step) => ({
            ...step,
            preconditions: [],
            awaited: [...step.preconditions, ...(step.awaited ?? [])],
            postconditions: [...step.postconditions, ...(step.changes ? goal : [])],
          })),
          ...patroniStartStopStepBuilders.restart(leader, goal, [conditions.follows(member)]),
        ],
      ),
    ];
  },
});

/**
 * Lists the replicas in restart order. The synchronous replica goes first, so that it has time to become synchronous
 * again before it must take over from the leader.
 */
function listReplicasToRestart(snapshot: PatroniSnapshot): readonly PatroniMember[] {
  return snapshot.members
    .filter(({ member }) => member !== findSoleLeader(snapshot)?.member)
    .toSorted((one, other) => Number(isSynchronousStandby(other)) - Number(isSynchronousStandby(one)));
}
