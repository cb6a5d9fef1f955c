import { controlObjections } from "../../shared/member-process";
import { leadersTurn, oneAfterTheOther, turnsBy, type Turn } from "../../shared/one-after-the-other";
import { isReplica, nodeTimeoutMs, type ClusterNode, type ClusterSnapshot } from "../snapshot";
import { failover } from "./failover";
import { checks, holds } from "./judges";
import { nodeSteps, restartNode } from "./restart";

/** Restarts every server: first the replicas, then each master after it has failed over to a replica. */
export const rollingRestart = oneAfterTheOther<ClusterSnapshot>({
  action: "redis-cluster/rolling-restart",
  between: { holds: holds.allCopy, check: checks.allCopy },
  turns: (snapshot) => {
    const masters = snapshot.nodes.filter(({ own }) => (own?.ranges.length ?? 0) > 0);
    const others = snapshot.nodes.filter((node) => !masters.includes(node));
    const replicas = others.filter(isReplica);
    const ways = turnsBy(failover, snapshot, replicas);
    return [
      ...turnsBy(restartNode, snapshot, others),
      ...masters.map((master) =>
        mastersTurn(
          snapshot,
          master,
          ways.filter((_, at) => replicas[at]?.own?.masterId === master.id),
        ),
      ),
    ];
  },
});

function mastersTurn(snapshot: ClusterSnapshot, master: ClusterNode, ways: readonly Turn[]): Turn {
  const { member } = master;
  return leadersTurn(member, ways, controlObjections("redis-cluster", master), ({ steps }) => [
    // A replica that was just restarted gets no votes for twice the node timeout.
    ...steps.map((step) => ({
      ...step,
      preconditions: [],
      awaited: step.preconditions,
      deadlineMs: step.deadlineMs + 2 * nodeTimeoutMs(snapshot),
    })),
    ...nodeSteps.restart(master, [holds.allCopy(), holds.ownsCount({ member, count: 0 })], [holds.joined(member)]),
  ]);
}
