import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { loginOf } from "../../shared/redis-server/settings";
import { nothingToDo } from "../../shared/member-process";
import {
  isEligible,
  isOutside,
  isReplica,
  nodeById,
  nodeIn,
  type ClusterNode,
  type ClusterSnapshot,
  type Shard,
} from "../snapshot";
import { holds, isMaster, shardLayout } from "./judges";

/** The replica discards its data and performs a full resync. */
const copyMs = 300_000;

/** Reassigns a spare replica to a master that has no replica. */
export const moveReplica: RecoveryAction<ClusterSnapshot> = {
  action: "redis-cluster/move-replica",
  risk: "R1",
  answers: ["redis-cluster/ShardWithoutReplica"],
  verifyWithinMs: 60_000,
  objections: (snapshot) =>
    withoutReplica(snapshot) === null ? [sentence("redis-cluster/every-shard-has-replica")] : [],
  targets: (snapshot) =>
    snapshot.nodes
      .filter((node) => isReplica(node) && !isOutside(snapshot, node))
      .map((node) => ({ target: node.member, objections: objectionsTo(snapshot, node) })),
  plan: (snapshot, target) => {
    const replica = nodeIn(snapshot, target);
    const master = withoutReplica(snapshot);
    const before = replica?.own?.masterId == null ? null : nodeById(snapshot, replica.own.masterId);
    if (replica === null || master === null || before === null) return nothingToDo;
    const replicate = (of: ClusterNode) =>
      ({
        title: sentence("redis-cluster/step.replicate", { member: target, master: of.member }),
        node: replica.node,
        effect: { kind: "redis", login: loginOf(replica.site), command: ["CLUSTER", "REPLICATE", of.id] },
        deadlineMs: copyMs,
      }) as const;
    return {
      steps: [
        {
          ...replicate(master),
          changes: true,
          preconditions: [holds.copies({ member: target, master: before.member }), holds.master(master.member)],
          postconditions: [holds.copies({ member: target, master: master.member })],
          undo: {
            kind: "by",
            ...replicate(before),
            preconditions: [holds.copies({ member: target, master: master.member }), holds.master(before.member)],
            postconditions: [holds.copies({ member: target, master: before.member })],
          },
        },
      ],
      warnings: [sentence("redis-cluster/warning.whole-copy", { member: target, master: master.member })],
      assumptions: [...shardLayout(snapshot, before.id), holds.copies({ member: target, master: before.member })],
      goal: [holds.copies({ member: target, master: master.member })],
    };
  },
};

/** Returns the first serving master that has no replica eligible for failover. */
function withoutReplica(snapshot: ClusterSnapshot): ClusterNode | null {
  const shard = snapshot.shards.find(
    ({ master, replicas }) =>
      !replicas.some((one) => isEligible(snapshot, one)) && nodeById(snapshot, master.id)?.standing.kind === "serving",
  );
  return shard === undefined ? null : nodeById(snapshot, shard.master.id);
}

function objectionsTo(snapshot: ClusterSnapshot, node: ClusterNode): readonly Sentence[] {
  const own = shardOf(snapshot, node);
  const master = withoutReplica(snapshot);
  if (master !== null && node.own?.masterId === master.id)
    return [sentence("redis-cluster/copies-it-already", { member: node.member, master: master.member })];
  // A replica of a master without slots can always be moved.
  const spare = own === null || own.replicas.filter((one) => isEligible(snapshot, one)).length > 1;
  return [
    spare ? null : sentence("redis-cluster/only-replica", { member: node.member }),
    master === null ? null : isMaster(snapshot, master.member),
  ].filter((reason) => reason !== null);
}

function shardOf(snapshot: ClusterSnapshot, node: ClusterNode): Shard | null {
  return snapshot.shards.find(({ master }) => master.id === node.own?.masterId) ?? null;
}
