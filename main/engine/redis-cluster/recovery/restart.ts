import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Condition, RecoveryAction } from "../../api/recovery";
import { isServerDown } from "../../shared/redis-server/server";
import {
  listMemberStopStartBlockers,
  buildRolesUnchangedConditions,
  emptyRecoveryPlan,
  createStopStartStepBuilders,
} from "../../shared/process/member-process";
import { couldLoseDataOnRestart, redisServerTimeouts } from "../../shared/redis-server/steps";
import {
  canAutoFailOver,
  isClusterReplica,
  getNodeName,
  findNodeById,
  findClusterNode,
  type ClusterNode,
  type ClusterSnapshot,
} from "../snapshot";
import { countSlots } from "../topology";
import { conditions, listFailedMasters } from "./conditions";
import { canJoinWhenStarted, listClusterBusPrerequisites } from "./joining";
import { addPrerequisites } from "../../shared/control/prerequisites";

export const redisStartStopStepBuilders = createStopStartStepBuilders(
  "redis-cluster",
  { ...conditions, runs: conditions.joined },
  redisServerTimeouts,
);

/** Restarts a replica or a hung node. A master must fail over to a replica first. */
export const restartNodeAction: RecoveryAction<ClusterSnapshot> = {
  action: "redis-cluster/restart-node",
  baseEffect: "interruption",
  answers: ["redis-cluster/NodeHung", "redis-cluster/MemoryFragmented"],
  verifyWithinMs: 120_000,
  blockers: () => [],
  targets: (snapshot) =>
    snapshot.nodes
      .filter(({ memberState }) => memberState.kind === "serving" || memberState.kind === "hung")
      .map((node) => ({ target: node.member, blockers: listRestartBlockers(snapshot, node) })),
  plan: (snapshot, target) => {
    const node = findClusterNode(snapshot, target);
    if (node === null) return emptyRecoveryPlan;
    const before = buildRolesUnchangedConditions("redis-cluster", [node]);
    const joined = [conditions.joined(target)];
    return {
      // The restart first checks that the node owns no slots. It may have been promoted to master since the plan was
      // made, for example during a rolling restart.
      steps: redisStartStopStepBuilders
        .restart(node, [...before, conditions.ownsCount({ member: target, count: 0 })], joined)
        .map((step, at) => (at === 0 ? addPrerequisites(step, listClusterBusPrerequisites(snapshot, node)) : step)),
      warnings: [
        ...listDataLossWarnings(snapshot, node),
        ...(isClusterReplica(node) ? [] : [createMessage("redis-cluster/warning.restart", { member: target })]),
      ],
      assumptions: before,
      goal: joined,
      ...(listDataLossWarnings(snapshot, node).length > 0 && { risk: "R3" }),
    };
  },
};

/** Starts a server that its host reports as stopped. */
export const startNodeAction: RecoveryAction<ClusterSnapshot> = {
  action: "redis-cluster/start-node",
  baseEffect: "interruption",
  // With `PeerFailed`, starting a stopped node is suggested before removing it from the cluster.
  answers: ["redis-cluster/NodeStopped", "redis-cluster/ShardWithoutMaster", "redis-cluster/PeerFailed"],
  verifyWithinMs: 120_000,
  automatic: { kind: "start", answers: ["redis-cluster/NodeStopped"] },
  blockers: () => [],
  targets: (snapshot) =>
    snapshot.nodes
      .filter(({ memberState }) => memberState.kind === "stopped")
      .map((node) => ({ target: node.member, blockers: listMemberStopStartBlockers("redis-cluster", node) })),
  plan: (snapshot, target) => {
    const node = findClusterNode(snapshot, target);
    if (node === null) return emptyRecoveryPlan;
    // Once a removed node runs, `meet-node` is offered for it. A replica links to its master when the master is back.
    const joined: readonly Condition[] = [
      canJoinWhenStarted(snapshot, node) ? conditions.joined(target) : conditions.serving(target),
    ];
    const emptyStartWarnings = listEmptyStartWarnings(snapshot, node);
    const start = { ...redisStartStopStepBuilders.start(node, joined), preconditions: [conditions.stopped(target)] };
    return {
      steps: [addPrerequisites(start, listClusterBusPrerequisites(snapshot, node))],
      warnings: [
        ...emptyStartWarnings,
        ...(listFailedMasters(snapshot).includes(target)
          ? []
          : [createMessage("redis-cluster/warning.writes-dropped", { member: target })]),
      ],
      assumptions: [conditions.stopped(target)],
      goal: joined,
      ...(emptyStartWarnings.length > 0 && { risk: "R3" }),
    };
  },
};

function listEmptyStartWarnings(snapshot: ClusterSnapshot, node: ClusterNode): readonly Message[] {
  const replicasAtRisk = listReplicasAtRisk(snapshot, node);
  const starts = snapshot.leading === null ? "may-be-copied" : "starts-empty";
  return replicasAtRisk.length === 0
    ? []
    : [createMessage(`redis-cluster/warning.${starts}`, { member: node.member, replicas: replicasAtRisk.join(", ") })];
}

/**
 * Warns if the node holds the only copy of its shard's data and does not persist it. A restart would lose that data,
 * and its replicas would resync from an empty master.
 */
function listDataLossWarnings(snapshot: ClusterSnapshot, node: ClusterNode): readonly Message[] {
  return holdsOnlyCopyOfShard(snapshot, node) && couldLoseDataOnRestart(node)
    ? [
        createMessage("redis-cluster/warning.memory-only", { member: node.member }),
        ...listEmptyStartWarnings(snapshot, node),
      ]
    : [];
}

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

/** Lists the replicas that would lose their data if this master started empty. */
function listReplicasAtRisk(snapshot: ClusterSnapshot, node: ClusterNode): readonly string[] {
  if (!couldLoseDataOnRestart(node)) return [];
  // If the cluster layout is unknown, treat every node that may be running as a replica of this master.
  if (snapshot.leading === null)
    return snapshot.nodes
      .filter((one) => one !== node && one.memberState.kind !== "stopped")
      .map(({ member }) => member);
  const replicas = snapshot.shards.find(({ master }) => master.id === node.id)?.replicas ?? [];
  return replicas.filter(({ id }) => !isStopped(snapshot, id)).map((one) => getNodeName(snapshot, one));
}

/**
 * Returns true if the node's host confirms that it is stopped. An unreachable node does not count, because it may still
 * be running.
 */
function isStopped(snapshot: ClusterSnapshot, id: string): boolean {
  return findNodeById(snapshot, id)?.memberState.kind === "stopped";
}

/**
 * Blocks the restart of a master that owns slots until it has failed over. The exception is a hung master without an
 * eligible replica.
 */
function listRestartBlockers(snapshot: ClusterSnapshot, node: ClusterNode): readonly Message[] {
  const shard = snapshot.shards.find(({ master }) => master.id === node.id);
  const slots = countSlots(shard?.master.ranges ?? node.own?.ranges ?? []);
  const uncontrolled = listMemberStopStartBlockers("redis-cluster", node);
  // Block the restart if the node's CLUSTER NODES output could not be read, because the node may own slots.
  if (!isServerDown(node) && node.own === null)
    return [createMessage("redis-cluster/not-told", { member: node.member })];
  if (slots === 0) return uncontrolled;
  const canHandOver = shard?.replicas.some((one) => canAutoFailOver(snapshot, one)) ?? true;
  // Allow restarting a hung master if no replica can take over. It serves no clients anyway, and a restart is the only
  // remedy.
  return isServerDown(node) && !canHandOver
    ? uncontrolled
    : [createMessage("redis-cluster/fail-over-first", { member: node.member, slots })];
}
