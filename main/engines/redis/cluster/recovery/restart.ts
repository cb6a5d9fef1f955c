import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import { isServerDown } from "../../server/model/server";
import { buildRolesUnchangedConditions, createStopStartStepBuilders } from "../../../shared/process/member-process";
import { couldLoseDataOnRestart, redisServerTimeouts, extendRestart } from "../../server/recovery/steps";
import { assessRedisStart } from "../../server/recovery/next-start/start-facts";
import { assessSavedSettings } from "../../server/recovery/next-start/saved-settings";
import { createRestartAction } from "../../../shared/plans/restart-action";
import { readServerFiles } from "../../server/recovery/next-start/server-files";
import { stateEffect } from "../../../api/plan-parts";
import { isClusterReplica, findNodeById, type ClusterNode, type ClusterSnapshot } from "../snapshot";
import { describeDiscardedWrites } from "./safety/former-master";
import { countSlots } from "../model/topology";
import { canAutoFailOver, predictStartRole } from "./safety";
import { conditions, listFailedMasters } from "./conditions";
import { canJoinWhenStarted } from "./joining";

export const redisStartStopStepBuilders = createStopStartStepBuilders(
  "redis-cluster",
  { ...conditions, runs: conditions.joined },
  redisServerTimeouts,
);

/** Restarts a replica or a hung node. A master must fail over to a replica first. */
export const restartNodeAction = createRestartAction<ClusterSnapshot, ClusterNode>({
  engine: "redis-cluster",
  action: "redis-cluster/restart-node",
  steps: redisStartStopStepBuilders,
  answers: ["redis-cluster/NodeHung", "redis-cluster/MemoryFragmented"],
  verifyWithinMs: 120_000,
  listMembers: ({ nodes }) =>
    nodes.filter(({ memberState }) => memberState.kind === "serving" || memberState.kind === "hung"),
  listMemberBlockers: listRestartBlockers,
  describeRestart: (snapshot, node, lookUp) => {
    const { member } = node;
    const assumptions = buildRolesUnchangedConditions("redis-cluster", [node]);
    const isOnlyCopy = holdsOnlyCopyOfShard(snapshot, node);
    return extendRestart(
      // The node may have been promoted since the plan was made, for example during a rolling restart.
      {
        assumptions,
        safeToStop: [...assumptions, conditions.ownsCount({ member, count: 0 })],
        recovered: [conditions.joined(member)],
      },
      stateEffect(
        "possible-loss",
        isOnlyCopy && couldLoseDataOnRestart(node)
          ? createMessage("redis-cluster/warning.memory-only", { member })
          : null,
      ),
      assessRedisStart("redis-cluster", node, predictStartRole(snapshot, node, lookUp), lookUp),
      assessSavedSettings("redis-cluster", node, isOnlyCopy, lookUp),
      stateEffect(
        "interruption",
        isClusterReplica(node) ? null : createMessage("redis-cluster/warning.restart", { member }),
      ),
    );
  },
});

/** Starts a server that its host reports as stopped. */
export const startNodeAction = createRestartAction<ClusterSnapshot, ClusterNode>({
  engine: "redis-cluster",
  action: "redis-cluster/start-node",
  steps: redisStartStopStepBuilders,
  // With `PeerFailed`, starting a stopped node is suggested before removing it from the cluster.
  answers: ["redis-cluster/NodeStopped", "redis-cluster/ShardWithoutMaster", "redis-cluster/PeerFailed"],
  verifyWithinMs: 120_000,
  automatic: { kind: "start", answers: ["redis-cluster/NodeStopped"] },
  listMembers: ({ nodes }) => nodes.filter(({ memberState }) => memberState.kind === "stopped"),
  describeRestart: (snapshot, node, lookUp) => {
    const { member } = node;
    const assumptions = [conditions.stopped(member)];
    const files = readServerFiles(node, lookUp);
    const isNewNode =
      files?.isComplete === true &&
      files.dataFiles?.clusterNode === null &&
      !files.directives.get("cluster-config-file")?.startsWith("/");
    // Once a removed node runs, `meet-node` is offered for it. A replica links to its master when the master is back.
    const recovered = [
      !isNewNode && canJoinWhenStarted(snapshot, node) ? conditions.joined(member) : conditions.serving(member),
    ];
    return extendRestart(
      { assumptions, safeToStop: [], safeToStart: assumptions, recovered },
      assessRedisStart("redis-cluster", node, predictStartRole(snapshot, node, lookUp), lookUp),
      {
        warnings: isNewNode
          ? [createWarning("redis-cluster/warning.no-node-file", ["replication-stops now"], { member })]
          : [],
      },
      stateEffect(
        "unreplicated-writes",
        listFailedMasters(snapshot).includes(member) || (lookUp && describeDiscardedWrites(snapshot, member, lookUp))
          ? null
          : createMessage("redis-cluster/warning.writes-dropped", { member }),
      ),
    );
  },
});

/**
 * Returns true if this node may hold the only copy of its shard's data, because no other server is known to serve the
 * shard or to be able to take over. An unknown cluster layout also gives true.
 */
function holdsOnlyCopyOfShard(snapshot: ClusterSnapshot, node: ClusterNode): boolean {
  if (snapshot.leading === null) return true;
  const shard = snapshot.shards.find(
    ({ master, replicas }) => master.id === node.id || replicas.some(({ id }) => id === node.id),
  );
  if (shard === undefined) return false;
  const others = shard.replicas.filter(({ id }) => id !== node.id);
  const isMasterThere =
    shard.master.id !== node.id && findNodeById(snapshot, shard.master.id)?.memberState.kind === "serving";
  return !isMasterThere && !others.some((one) => canAutoFailOver(snapshot, one));
}

/**
 * Blocks the restart of a master that owns slots until it has failed over. The exception is a hung master without an
 * eligible replica.
 */
function listRestartBlockers(snapshot: ClusterSnapshot, node: ClusterNode): readonly Message[] {
  const shard = snapshot.shards.find(({ master }) => master.id === node.id);
  const slots = countSlots(shard?.master.ranges ?? node.own?.ranges ?? []);

  // Block the restart if the node's CLUSTER NODES output could not be read, because the node may own slots.
  if (!isServerDown(node) && node.own === null)
    return [createMessage("redis-cluster/not-told", { member: node.member })];
  if (slots === 0) return [];
  const canHandOver = shard?.replicas.some((one) => canAutoFailOver(snapshot, one)) ?? true;
  // Allow restarting a hung master if no replica can take over. It serves no clients anyway, and a restart is the only
  // remedy.
  return isServerDown(node) && !canHandOver
    ? []
    : [createMessage("redis-cluster/fail-over-first", { member: node.member, slots })];
}
