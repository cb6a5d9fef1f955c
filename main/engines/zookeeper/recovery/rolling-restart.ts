import { createWarning } from "../../../../contract/model/warning";
import type { Condition, Step } from "../../api/recovery";
import { listMemberStopStartBlockers, buildRolesUnchangedConditions } from "../../shared/process/member-process";
import { createRollingRestartAction, planTurn } from "../../shared/plans/rolling-restart";
import { findLeader, type EnsembleSnapshot, type ZookeeperServer } from "../snapshot";
import { listConfigChangeWarnings, conditions } from "./conditions";
import { buildLeaderRestartSteps, buildStandaloneGuard, zookeeperServerStepBuilders } from "./steps";
import { listLeaderRestartBlockers } from "./move-leadership";

/** Restarts the servers one at a time, the leader last. Each server is stopped only while all voters are in sync. */
export const rollingRestart = createRollingRestartAction<EnsembleSnapshot>({
  action: "zookeeper/rolling-restart",
  answers: ["zookeeper/ConfigurationChanged"],
  verifyWithinMs: 60_000,
  between: { holds: conditions.allInSync },
  blockers: (snapshot) => listLeaderRestartBlockers(snapshot, snapshot.servers),
  turns: (snapshot) => {
    const leader = findLeader(snapshot);
    if (leader === null) return [];
    return [...snapshot.servers.filter((one) => one !== leader), leader].map((server) =>
      planTurn(server, listMemberStopStartBlockers("zookeeper", server), () =>
        server === leader
          ? buildLeaderRestartSteps(leader, listAllServe(snapshot))
          : buildFollowerSteps(server, leader),
      ),
    );
  },
  describeWhole: (snapshot) => ({
    warnings: [
      createWarning("zookeeper/warning.election", ["clients-refused during-run"], {
        member: findLeader(snapshot)?.member ?? "",
      }),
      ...listConfigChangeWarnings(
        snapshot,
        snapshot.servers.map(({ member }) => member),
      ),
    ],
    assumptions: buildRolesUnchangedConditions("zookeeper", snapshot.servers),
    goal: listAllServe(snapshot),
  }),
});

function listAllServe({ servers }: EnsembleSnapshot): readonly Condition[] {
  return servers.map(({ member }) => conditions.serves(member));
}

function buildFollowerSteps(server: ZookeeperServer, leader: ZookeeperServer): readonly Step[] {
  const safeToStop = [conditions.leads(leader.member), conditions.majorityWithout(server.member)];
  return zookeeperServerStepBuilders
    .restart(server, safeToStop, [conditions.serves(server.member)])
    .map((step) => (step.starts === undefined ? step : { ...step, wrongRole: buildStandaloneGuard(server) }));
}
