import { listMemberStopStartBlockers } from "../../../shared/process/member-process";
import {
  planLeaderHandoverAndRestart,
  createRollingRestartAction,
  planHandovers,
  planRollingRestartPerMember,
  type MemberRollingRestartPlan,
} from "../../../shared/plans/rolling-restart";
import { addTurnChecks } from "../../server/recovery/steps";
import { assessSavedSettings } from "../../server/recovery/next-start/saved-settings";
import { enforceSafetyRules } from "../../../shared/safety/enforce";
import { findClusterNode, getNodeTimeoutMs, type ClusterNode, type ClusterSnapshot } from "../snapshot";
import { clusterSafety } from "./safety";
import { clusterFailoverAction } from "./failover";
import { checks, conditions } from "./conditions";
import { redisStartStopStepBuilders, restartNodeAction } from "./restart";

/** Restarts every server: first the replicas, then each master after it has failed over to a replica. */
export const clusterRollingRestartAction = createRollingRestartAction<ClusterSnapshot>({
  action: "redis-cluster/rolling-restart",
  between: { holds: conditions.allCopy, check: checks.allCopy },
  turns: (snapshot) => {
    const masters = snapshot.nodes.filter(({ own }) => (own?.ranges.length ?? 0) > 0);
    const others = snapshot.nodes.filter((node) => !masters.includes(node));
    const failoverOptions = planHandovers(enforceSafetyRules(clusterSafety, clusterFailoverAction), snapshot);
    return [
      ...planRollingRestartPerMember(restartNodeAction, snapshot, others),
      ...masters.map((master) =>
        buildMasterRestartStage(
          snapshot,
          master,
          failoverOptions.filter(({ member }) => findClusterNode(snapshot, member)?.own?.masterId === master.id),
        ),
      ),
    ];
  },
});

function buildMasterRestartStage(
  snapshot: ClusterSnapshot,
  master: ClusterNode,
  failoverOptions: readonly MemberRollingRestartPlan[],
): MemberRollingRestartPlan {
  const { member } = master;
  const turn = planLeaderHandoverAndRestart(
    member,
    failoverOptions,
    listMemberStopStartBlockers("redis-cluster", master),
    ({ steps }) => [
      // Wait for the failover's preconditions instead of failing at once. Masters refuse to vote for a just-restarted
      // replica for twice the node timeout.
      ...steps.map((step) => ({
        ...step,
        preconditions: [],
        awaited: step.preconditions,
        deadlineMs: step.deadlineMs + 2 * getNodeTimeoutMs(snapshot),
      })),
      ...redisStartStopStepBuilders.restart(
        master,
        [conditions.allCopy(), conditions.ownsCount({ member, count: 0 })],
        [conditions.joined(member)],
      ),
    ],
  );
  return addTurnChecks(turn, (lookUp) => assessSavedSettings("redis-cluster", master, false, lookUp));
}
