import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import { listMemberStopStartBlockers, buildRolesUnchangedConditions } from "../../shared/process/member-process";
import { findLeader, listLeaders, type ZookeeperServer, type EnsembleSnapshot } from "../snapshot";
import { listConfigChangeWarnings, checks, conditions, listEnsembleMembershipConflicts } from "./conditions";
import { buildLeaderRestartSteps } from "./steps";
import { defineMemberAction } from "../../shared/plans/member-action";

/**
 * The recovery action that forces a leader election, because ZooKeeper has no command to transfer leadership. It stops
 * the leader, waits for the others to elect a new one, and starts the old leader as a follower.
 */
export const transferZookeeperLeadershipAction = defineMemberAction<EnsembleSnapshot, ZookeeperServer>({
  action: "zookeeper/move-leadership",
  traits: ["switchover"],
  baseEffect: "interruption",
  answers: [],
  verifyWithinMs: 60_000,

  blockers: (snapshot) => listLeaderRestartBlockers(snapshot, listLeaders(snapshot)),
  listMembers: (snapshot) => [findLeader(snapshot) ?? []].flat(),
  listMemberBlockers: (_snapshot, leader) => listMemberStopStartBlockers("zookeeper", leader),
  describeTarget: (_snapshot, { member }) => ({ replacedLeader: member }),

  plan: (snapshot, server) => {
    const target = server.member;
    const goal = [conditions.anotherLeads(target), conditions.serves(target), conditions.allInSync()];
    return {
      steps: buildLeaderRestartSteps(server, goal),
      warnings: [
        createWarning("zookeeper/warning.election", ["clients-refused during-run"], { member: target }),
        ...listConfigChangeWarnings(snapshot, [target]),
      ],
      assumptions: buildRolesUnchangedConditions("zookeeper", snapshot.servers),
      goal,
    };
  },
});

/** Lists why the leader cannot be restarted, as one of the servers in `started`. */
export function listLeaderRestartBlockers(
  snapshot: EnsembleSnapshot,
  started: readonly ZookeeperServer[],
): readonly Message[] {
  const leader = findLeader(snapshot);
  if (leader === null || listLeaders(snapshot).length !== 1) return [createMessage("zookeeper/no-sole-leader")];
  return [
    ...listEnsembleMembershipConflicts(snapshot, started),
    checks.allInSync(snapshot),
    checks.majorityWithout(snapshot, { member: leader.member }),
  ].filter((one) => one !== null);
}
