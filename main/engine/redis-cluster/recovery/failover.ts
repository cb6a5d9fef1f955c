import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { Condition, RecoveryAction, Step } from "../../engine";
import { copiesLeftOut } from "../../shared/copies-left-out";
import { keepDown } from "../../shared/keep-down";
import { nothingToDo } from "../../shared/member-process";
import { infoOf, isGone, namesOf } from "../../shared/redis-server/server";
import { loginOf } from "../../shared/redis-server/settings";
import {
  heldCopy,
  holdsNothing,
  isReplica,
  nameOf,
  nameOfId,
  nodeById,
  nodeIn,
  nodeTimeoutMs,
  type ClusterNode,
  type ClusterSnapshot,
  type HeldCopy,
  type Shard,
} from "../snapshot";
import { showRanges } from "../topology";
import {
  copies,
  holds,
  isMaster,
  lostMasters,
  mostAdvanced,
  noMajority,
  shardLayout,
  tooFarBehind,
  unsettled,
} from "./judges";

/** The maximum lag of the replica to promote. The master waits at most five seconds for it to catch up. */
const lagAllowedBytes = 1 << 20;
/** Redis aborts an unfinished manual failover after five seconds and reports that only in its log. */
const takesMs = 20_000;

/**
 * Promotes a replica in a healthy shard without data loss: the master pauses writes until the replica has caught up, or
 * the failover is aborted. The action verifies this by checking that the old master reconnects with a partial resync.
 */
export const failover: RecoveryAction<ClusterSnapshot> = {
  action: "redis-cluster/failover",
  risk: "R2",
  answers: ["redis-cluster/VotesOnOneHost"],
  verifyWithinMs: 30_000,
  objections: (snapshot) => {
    const reason = noMajority(snapshot);
    return reason === null ? [] : [reason];
  },
  targets: (snapshot) =>
    snapshot.nodes.filter(isReplica).map((node) => ({
      target: node.member,
      objections: objectionsTo(snapshot, node),
      relieves: nodeById(snapshot, node.own?.masterId ?? "")?.member,
    })),
  plan: (snapshot, target) => {
    const replica = nodeIn(snapshot, target);
    const master = replica?.own?.masterId == null ? null : nodeById(snapshot, replica.own.masterId);
    if (replica === null || master?.own == null) return nothingToDo;
    const taken = takenOver(snapshot, replica, master);
    const moved = [
      ...taken,
      holds.copies({ member: master.member, master: target }),
      holds.wentOn({ member: target, fullCopies: infoOf(replica)?.statistics.fullSyncs ?? 0 }),
    ];
    return {
      steps: [
        {
          ...failoverStep(replica, []),
          preconditions: [
            holds.copies({ member: target, master: master.member }),
            holds.master(master.member),
            holds.near({ member: target, allowedBytes: lagAllowedBytes }),
            holds.settled(target),
            holds.majority(),
          ],
          postconditions: moved,
          undo: {
            kind: "by",
            ...failoverStep(master, []),
            preconditions: [
              holds.copies({ member: master.member, master: target }),
              holds.master(target),
              holds.settled(master.member),
              holds.majority(),
            ],
            postconditions: [holds.master(master.member), holds.copies({ member: target, master: master.member })],
          },
        },
      ],
      warnings: [sentence("redis-cluster/warning.writes-wait", { master: master.member })],
      assumptions: shardLayout(snapshot, master.id),
      goal: moved,
    };
  },
};

function objectionsTo(snapshot: ClusterSnapshot, node: ClusterNode): readonly Sentence[] {
  const master = nameOfId(snapshot, node.own?.masterId ?? "");
  return [
    isMaster(snapshot, master),
    copies(snapshot, node.member, master),
    tooFarBehind(snapshot, node.member, lagAllowedBytes),
    unsettled(snapshot, node.member),
  ].filter((reason) => reason !== null);
}

/**
 * Returns the conditions that the promoted replica owns the old master's slots and that the other replicas follow it.
 */
function takenOver(snapshot: ClusterSnapshot, replica: ClusterNode, master: ClusterNode): readonly Condition[] {
  const ranges = snapshot.shards.find((shard) => shard.master.id === master.id)?.master.ranges ?? [];
  const others = snapshot.nodes.filter(
    (node) => node !== replica && node.own?.masterId === master.id && isReplica(node),
  );
  return [
    holds.master(replica.member),
    holds.owns({ member: replica.member, slots: showRanges(ranges) }),
    ...others.map(({ member }) => holds.copies({ member, master: replica.member })),
  ];
}

function failoverStep(
  replica: ClusterNode,
  how: readonly string[],
): Pick<Step, "title" | "node" | "effect" | "deadlineMs"> & { readonly changes: true } {
  return {
    title: sentence("redis-cluster/step.failover", { member: replica.member }),
    node: replica.node,
    effect: { kind: "redis", login: loginOf(replica.site), command: ["CLUSTER", "FAILOVER", ...how] },
    changes: true,
    deadlineMs: takesMs,
  };
}

/** Promotes a replica, with a vote of the other masters, in a shard whose master is confirmed down. */
export const forcedFailover: RecoveryAction<ClusterSnapshot> = {
  ...afterLoss("redis-cluster/forced-failover", "FORCE"),
  risk: "R2",
  objections: (snapshot) => {
    if (lostShards(snapshot).length === 0) return [sentence("redis-cluster/no-shard-lost")];
    const reason = noMajority(snapshot);
    return reason === null ? [] : [reason];
  },
};

/**
 * Promotes a replica without a vote, when too few masters are left to form a majority. Unresponsive masters must never
 * return as masters, so each must be confirmed down by its host or declared powered off by the operator.
 */
export const takeover: RecoveryAction<ClusterSnapshot> = {
  ...afterLoss("redis-cluster/takeover", "TAKEOVER"),
  risk: "R3",
  objections: (snapshot) => {
    if (snapshot.leading === null) return [sentence("redis-cluster/nobody-tells")];
    if (noMajority(snapshot) === null) return [sentence("redis-cluster/majority-is-there")];
    if (snapshot.nodes.some((node) => node.state.kind === "value" && node.state.value.isOk))
      return [sentence("redis-cluster/served-somewhere")];
    const askable = snapshot.shards
      .map(({ master }) => nodeById(snapshot, master.id))
      .filter(
        (node) =>
          node !== null && node.standing.kind !== "serving" && !isGone(node) && node.reachability.state === "reachable",
      )
      .filter((node) => node !== null);
    return askable.length === 0 ? [] : [sentence("redis-cluster/host-answers", { members: namesOf(askable) })];
  },
};

function lostShards(snapshot: ClusterSnapshot): readonly Shard[] {
  const lost = lostMasters(snapshot);
  return snapshot.shards.filter(({ master }) => lost.includes(nameOfId(snapshot, master.id)));
}

/**
 * Lists the shards that can be failed over. FORCE requires the master to be confirmed down. TAKEOVER accepts any master
 * that is not serving and relies on the operator's confirmation.
 */
function leaderless(snapshot: ClusterSnapshot, how: "FORCE" | "TAKEOVER"): readonly Shard[] {
  if (how === "FORCE") return lostShards(snapshot);
  return snapshot.shards.filter(({ master }) => nodeById(snapshot, master.id)?.standing.kind !== "serving");
}

function afterLoss(
  action: string,
  how: "FORCE" | "TAKEOVER",
): Omit<RecoveryAction<ClusterSnapshot>, "objections" | "risk"> {
  return {
    action,
    answers: ["redis-cluster/ShardWithoutMaster", "redis-cluster/ClusterDown"],
    verifyWithinMs: 30_000,
    targets: (snapshot) =>
      leaderless(snapshot, how).flatMap((shard) =>
        candidates(snapshot, shard).map((node) => ({
          target: node.member,
          objections: lossObjections(snapshot, shard, node, how),
        })),
      ),
    plan: (snapshot, target) => {
      const replica = nodeIn(snapshot, target);
      const shard = leaderless(snapshot, how).find(({ master }) => master.id === replica?.own?.masterId);
      const copy = replica === null ? null : heldCopy(snapshot, replica);
      if (replica === null || shard === undefined || copy === null) return nothingToDo;
      const master = nodeById(snapshot, shard.master.id);
      const isProven = master !== null && isGone(master);
      // If the old master restarts anyway, the other nodes demote it to a replica before it accepts writes.
      const down = isProven ? keepDown("redis-cluster", master, { isDemotedByOthers: true }) : null;
      const taken = [holds.master(target), holds.owns({ member: target, slots: showRanges(shard.master.ranges) })];
      const leftOut = copiesLeftOut("redis-cluster", target, silentCopies(snapshot, shard));
      return {
        steps: [
          ...(down?.steps ?? []),
          {
            ...failoverStep(replica, [how]),
            preconditions: [
              holds.serving(target),
              holds.mostAdvanced(target),
              holds.holdsCopy({ member: target, copy: `redis-cluster/copy.${copy.kind}` }),
              ...(isProven ? [holds.stopped(master.member)] : []),
              how === "FORCE" ? holds.majority() : holds.noMajority(),
            ],
            postconditions: taken,
            undo: { kind: "none", reason: sentence("redis-cluster/no-undo.promoted", { member: target }) },
          },
        ],
        warnings: [
          ...ofCopy(copy, target, nameOfId(snapshot, shard.master.id)),
          ...leftOut.warnings,
          ...(how === "TAKEOVER" ? [sentence("redis-cluster/warning.no-vote", { member: target })] : []),
          ...(down?.warnings ?? []),
        ],
        assumptions: shardLayout(snapshot, shard.master.id),
        goal: [...taken, ...(isProven ? [holds.replaced(master.member)] : []), ...(down?.goal ?? [])],
        ...(down !== null && { watchMs: down.watchMs }),
        // Data may be lost: Redis would not promote this replica automatically, and the old master discards its
        // unreplicated writes when it returns.
        ...((copy.kind !== "current" || (down?.risk ?? leftOut.risk) === "R3") && { risk: "R3" }),
      };
    },
  };
}

function ofCopy(copy: HeldCopy, member: string, master: string): readonly Sentence[] {
  switch (copy.kind) {
    case "current":
      return [sentence("redis-cluster/warning.unsent-lost", { master })];
    case "old":
      return [sentence("redis-cluster/warning.old-copy", { member, master, ageMs: copy.ageMs })];
    case "never-linked":
      return [sentence("redis-cluster/warning.never-linked", { member, master, keys: copy.keyCount })];
  }
}

/**
 * Lists the unresponsive replicas. Those that went down long before their master are excluded, because they have less
 * data than any remaining replica.
 */
function silentCopies(snapshot: ClusterSnapshot, { master, replicas }: Shard): readonly string[] {
  return replicas
    .filter(({ id }) => nodeById(snapshot, id)?.standing.kind !== "serving")
    .filter(({ heardAt }) => heardAt >= master.heardAt - nodeTimeoutMs(snapshot))
    .map((one) => nameOf(snapshot, one));
}

function candidates(snapshot: ClusterSnapshot, shard: Shard): readonly ClusterNode[] {
  return snapshot.nodes.filter((node) => node.own?.masterId === shard.master.id && isReplica(node));
}

function lossObjections(
  snapshot: ClusterSnapshot,
  shard: Shard,
  node: ClusterNode,
  how: "FORCE" | "TAKEOVER",
): readonly Sentence[] {
  const master = nodeById(snapshot, shard.master.id);
  const unproven =
    how === "FORCE" && (master === null || !isGone(master))
      ? sentence("redis-cluster/not-proven-stopped", { member: nameOfId(snapshot, shard.master.id) })
      : null;
  const empty = holdsNothing(heldCopy(snapshot, node))
    ? sentence("redis-cluster/never-copied", { member: node.member, master: nameOfId(snapshot, shard.master.id) })
    : null;
  return [unproven, empty, mostAdvanced(snapshot, node.member)].filter((reason) => reason !== null);
}
