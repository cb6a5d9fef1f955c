import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { Condition, RecoveryAction } from "../../engine";
import { isGone } from "../../shared/redis-server/server";
import { controlObjections, layout, nothingToDo, processSteps } from "../../shared/member-process";
import { mayStartEmpty, serverTimes } from "../../shared/redis-server/steps";
import { isEligible, isReplica, nameOf, nodeById, nodeIn, type ClusterNode, type ClusterSnapshot } from "../snapshot";
import { countSlots } from "../topology";
import { holds, lostMasters } from "./judges";

export const nodeSteps = processSteps("redis-cluster", { ...holds, runs: holds.joined }, serverTimes);

/** Restarts a replica or a hung node. A master must fail over to a replica first. */
export const restartNode: RecoveryAction<ClusterSnapshot> = {
  action: "redis-cluster/restart-node",
  risk: "R2",
  answers: ["redis-cluster/NodeHung", "redis-cluster/MemoryFragmented"],
  verifyWithinMs: 120_000,
  objections: () => [],
  targets: (snapshot) =>
    snapshot.nodes
      .filter(({ standing }) => standing.kind === "serving" || standing.kind === "hung")
      .map((node) => ({ target: node.member, objections: objectionsTo(snapshot, node) })),
  plan: (snapshot, target) => {
    const node = nodeIn(snapshot, target);
    if (node === null) return nothingToDo;
    const before = layout("redis-cluster", [node]);
    const joined = [holds.joined(target)];
    return {
      // Check that the node owns no slots, because it may have been promoted since planning, for example during a
      // rolling restart.
      steps: nodeSteps.restart(node, [...before, holds.ownsCount({ member: target, count: 0 })], joined),
      warnings: [
        ...lossOf(snapshot, node),
        ...(isReplica(node) ? [] : [sentence("redis-cluster/warning.restart", { member: target })]),
      ],
      assumptions: before,
      goal: joined,
      ...(lossOf(snapshot, node).length > 0 && { risk: "R3" }),
    };
  },
};

/** Starts a server that its host reports as stopped. */
export const startNode: RecoveryAction<ClusterSnapshot> = {
  action: "redis-cluster/start-node",
  risk: "R2",
  answers: ["redis-cluster/NodeStopped", "redis-cluster/ShardWithoutMaster"],
  verifyWithinMs: 120_000,
  byItself: { kind: "start", answers: ["redis-cluster/NodeStopped"] },
  objections: () => [],
  targets: (snapshot) =>
    snapshot.nodes
      .filter(({ standing }) => standing.kind === "stopped")
      .map((node) => ({ target: node.member, objections: controlObjections("redis-cluster", node) })),
  plan: (snapshot, target) => {
    const node = nodeIn(snapshot, target);
    if (node === null) return nothingToDo;
    const joined: readonly Condition[] = [holds.joined(target)];
    const emptied = emptiedWarning(snapshot, node);
    return {
      steps: [{ ...nodeSteps.start(node, joined), preconditions: [holds.stopped(target)] }],
      warnings: [
        ...emptied,
        ...(lostMasters(snapshot).includes(target)
          ? []
          : [sentence("redis-cluster/warning.writes-dropped", { member: target })]),
      ],
      assumptions: [holds.stopped(target)],
      goal: joined,
      ...(emptied.length > 0 && { risk: "R3" }),
    };
  },
};

function emptiedWarning(snapshot: ClusterSnapshot, node: ClusterNode): readonly Sentence[] {
  const emptied = emptiedBy(snapshot, node);
  const starts = snapshot.leading === null ? "may-be-copied" : "starts-empty";
  return emptied.length === 0
    ? []
    : [sentence(`redis-cluster/warning.${starts}`, { member: node.member, replicas: emptied.join(", ") })];
}

/**
 * Warns if the node holds the only copy of its shard's data and does not persist it. A restart would lose that data,
 * and its replicas would resync from an empty master.
 */
function lossOf(snapshot: ClusterSnapshot, node: ClusterNode): readonly Sentence[] {
  return isOnlyCopy(snapshot, node) && mayStartEmpty(node)
    ? [sentence("redis-cluster/warning.memory-only", { member: node.member }), ...emptiedWarning(snapshot, node)]
    : [];
}

/**
 * Returns true if no other server is known to serve the shard or to be eligible for failover. Also returns true if the
 * cluster layout is unknown.
 */
function isOnlyCopy(snapshot: ClusterSnapshot, node: ClusterNode): boolean {
  if (snapshot.leading === null) return true;
  const shard = snapshot.shards.find(
    ({ master, replicas }) => master.id === node.id || replicas.some(({ id }) => id === node.id),
  );
  if (shard === undefined) return false;
  const others = shard.replicas.filter(({ id }) => id !== node.id);
  const isMasterThere = shard.master.id !== node.id && nodeById(snapshot, shard.master.id)?.standing.kind === "serving";
  return !isMasterThere && !others.some((one) => isEligible(snapshot, one));
}

/** Lists the replicas that would lose their data if this master started empty. */
function emptiedBy(snapshot: ClusterSnapshot, node: ClusterNode): readonly string[] {
  if (!mayStartEmpty(node)) return [];
  // The replication topology is unknown, so any node that is not known to be stopped may be a replica.
  if (snapshot.leading === null)
    return snapshot.nodes.filter((one) => one !== node && one.standing.kind !== "stopped").map(({ member }) => member);
  const replicas = snapshot.shards.find(({ master }) => master.id === node.id)?.replicas ?? [];
  return replicas.filter(({ id }) => !isStopped(snapshot, id)).map((one) => nameOf(snapshot, one));
}

/** An unreachable node does not count as stopped, because it may still be running. */
function isStopped(snapshot: ClusterSnapshot, id: string): boolean {
  return nodeById(snapshot, id)?.standing.kind === "stopped";
}

/**
 * Blocks the restart of a master that owns slots until it has failed over. The exception is a hung master without an
 * eligible replica.
 */
function objectionsTo(snapshot: ClusterSnapshot, node: ClusterNode): readonly Sentence[] {
  const shard = snapshot.shards.find(({ master }) => master.id === node.id);
  const slots = countSlots(shard?.master.ranges ?? node.own?.ranges ?? []);
  const uncontrolled = controlObjections("redis-cluster", node);
  // The node's CLUSTER NODES entry is unavailable, so it may own slots.
  if (!isGone(node) && node.own === null) return [sentence("redis-cluster/not-told", { member: node.member })];
  if (slots === 0) return uncontrolled;
  const canHandOver = shard?.replicas.some((one) => isEligible(snapshot, one)) ?? true;
  // A hung master serves no clients. If no replica can take over, restarting it is the only option.
  return isGone(node) && !canHandOver
    ? uncontrolled
    : [sentence("redis-cluster/fail-over-first", { member: node.member, slots })];
}
