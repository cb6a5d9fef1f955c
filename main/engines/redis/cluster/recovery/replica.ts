import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import type { RecoveryAction } from "../../../api/recovery";
import { getRedisLogin } from "../../server/settings";
import { emptyRecoveryPlan } from "../../../shared/process/member-process";
import {
  isOutsideCluster,
  isClusterReplica,
  findNodeById,
  findClusterNode,
  type ClusterNode,
  type ClusterSnapshot,
  type Shard,
} from "../snapshot";
import { canAutoFailOver } from "./safety";
import { conditions, checkIsClusterMaster, requireUnchangedShardRoles } from "./conditions";

/**
 * How long to wait for a replica that was moved to another master. The replica discards its data and performs a full
 * resync.
 */
const fullResyncTimeoutMs = 300_000;

/** Reassigns a spare replica to a master that has no replica. */
export const moveReplicaAction: RecoveryAction<ClusterSnapshot> = {
  action: "redis-cluster/move-replica",
  baseEffect: "change",
  answers: ["redis-cluster/ShardWithoutReplica"],
  verifyWithinMs: 60_000,
  blockers: (snapshot) =>
    findMasterWithoutReplica(snapshot) === null ? [createMessage("redis-cluster/every-shard-has-replica")] : [],
  targets: (snapshot) =>
    snapshot.nodes
      .filter((node) => isClusterReplica(node) && !isOutsideCluster(snapshot, node))
      .map((node) => ({ target: node.member, blockers: listMoveReplicaBlockers(snapshot, node) })),
  plan: (snapshot, target) => {
    const replica = findClusterNode(snapshot, target);
    const master = findMasterWithoutReplica(snapshot);
    const before = replica?.own?.masterId == null ? null : findNodeById(snapshot, replica.own.masterId);
    if (replica === null || master === null || before === null) return emptyRecoveryPlan;
    const replicate = (of: ClusterNode) =>
      ({
        title: createMessage("redis-cluster/step.replicate", { member: target, master: of.member }),
        node: replica.node,
        effect: { kind: "redis", login: getRedisLogin(replica.memberConfig), command: ["CLUSTER", "REPLICATE", of.id] },
        deadlineMs: fullResyncTimeoutMs,
      }) as const;
    return {
      steps: [
        {
          ...replicate(master),
          joins: { member: target, source: master.member },
          changes: true,
          preconditions: [
            conditions.copies({ member: target, master: before.member }),
            conditions.master(master.member),
          ],
          postconditions: [conditions.copies({ member: target, master: master.member })],
          undo: {
            kind: "by",
            ...replicate(before),
            preconditions: [
              conditions.copies({ member: target, master: master.member }),
              conditions.master(before.member),
            ],
            postconditions: [conditions.copies({ member: target, master: before.member })],
          },
        },
      ],
      warnings: [
        createWarning("redis-cluster/warning.whole-copy", ["some-clients-refused during-run"], {
          member: target,
          master: master.member,
        }),
      ],
      assumptions: [
        ...requireUnchangedShardRoles(snapshot, before.id),
        conditions.copies({ member: target, master: before.member }),
      ],
      goal: [conditions.copies({ member: target, master: master.member })],
    };
  },
};

/** Returns the first serving master that has no replica eligible for failover. */
function findMasterWithoutReplica(snapshot: ClusterSnapshot): ClusterNode | null {
  const shard = snapshot.shards.find(
    ({ master, replicas }) =>
      !replicas.some((one) => canAutoFailOver(snapshot, one)) &&
      findNodeById(snapshot, master.id)?.memberState.kind === "serving",
  );
  return shard === undefined ? null : findNodeById(snapshot, shard.master.id);
}

function listMoveReplicaBlockers(snapshot: ClusterSnapshot, node: ClusterNode): readonly Message[] {
  const own = findReplicaShard(snapshot, node);
  const master = findMasterWithoutReplica(snapshot);
  if (master !== null && node.own?.masterId === master.id)
    return [createMessage("redis-cluster/copies-it-already", { member: node.member, master: master.member })];
  // A replica can be moved if its shard has more than one replica eligible for failover, or if its master owns no
  // slots.
  const spare = own === null || own.replicas.filter((one) => canAutoFailOver(snapshot, one)).length > 1;
  return [
    spare ? null : createMessage("redis-cluster/only-replica", { member: node.member }),
    master === null ? null : checkIsClusterMaster(snapshot, master.member),
  ].filter((reason) => reason !== null);
}

function findReplicaShard(snapshot: ClusterSnapshot, node: ClusterNode): Shard | null {
  return snapshot.shards.find(({ master }) => master.id === node.own?.masterId) ?? null;
}
