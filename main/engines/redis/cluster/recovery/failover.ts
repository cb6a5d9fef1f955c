import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import type { Condition, RecoveryAction, Step } from "../../../api/recovery";
import { warnAboutUnreachableReplicas } from "../../../shared/safety/unreadable-replicas";
import { planMemberFencing } from "../../../shared/safety/fencing";
import { emptyRecoveryPlan } from "../../../shared/process/member-process";
import { getServerInfo, isServerDown, joinMemberNames } from "../../server/model/server";
import { getRedisLogin } from "../../server/settings";
import { assessDemotion, compareWithFailedMaster } from "../../server/recovery/takeover/demotion";
import { defineMemberAction } from "../../../shared/plans/member-action";
import {
  mergePartialRecoveryPlans,
  stateEffect,
  stateEffectUnlessAllOff,
  type PartialRecoveryPlan,
} from "../../../api/plan-parts";
import {
  assessReplicaDataFreshness,
  isClusterReplica,
  getNodeName,
  getNodeNameById,
  findNodeById,
  findClusterNode,
  getNodeTimeoutMs,
  type ClusterNode,
  type ClusterSnapshot,
  type ReplicaDataFreshness,
  type Shard,
} from "../snapshot";
import { formatSlotRanges } from "../model/topology";
import {
  checkReplicatesFromMaster,
  conditions,
  checkIsClusterMaster,
  listFailedMasters,
  checkMajorityOfMastersServing,
  requireUnchangedShardRoles,
  checkClusterReplicaLag,
  checkFailoverCooldown,
} from "./conditions";

/**
 * The maximum lag that a replica may have when a manual failover starts. The lag must be small, because the master
 * waits at most five seconds for the replica to catch up.
 */
const maxFailoverLagBytes = 1 << 20;
/**
 * How long to wait for CLUSTER FAILOVER to take effect. Redis aborts an unfinished manual failover after five seconds
 * and reports that only in its log.
 */
const failoverTimeoutMs = 20_000;

/**
 * Promotes a replica in a healthy shard without data loss. The master pauses writes until the replica has caught up,
 * and Redis aborts the failover if that takes too long. To confirm that nothing was lost, the action checks that the
 * old master reconnects with a partial resync.
 */
export const clusterFailoverAction = defineMemberAction<ClusterSnapshot, ClusterNode>({
  action: "redis-cluster/failover",
  traits: ["switchover"],
  baseEffect: "interruption",
  answers: ["redis-cluster/VotesOnOneHost"],
  verifyWithinMs: 30_000,
  blockers: (snapshot) => {
    const reason = checkMajorityOfMastersServing(snapshot);
    return reason === null ? [] : [reason];
  },
  listMembers: ({ nodes }) => nodes.filter(isClusterReplica),
  listMemberBlockers: listFailoverBlockers,
  describeTarget: (snapshot, { member, own }) => ({
    promotes: member,
    replacedLeader: findNodeById(snapshot, own?.masterId ?? "")?.member,
  }),
  plan: (snapshot, replica) => {
    const target = replica.member;
    const master = findNodeById(snapshot, replica.own?.masterId ?? "");
    if (master?.own == null) return {};
    const taken = buildPromotionConditions(snapshot, replica, master);
    const moved = [
      ...taken,
      conditions.copies({ member: master.member, master: target }),
      conditions.wentOn({ member: target, fullCopies: getServerInfo(replica)?.statistics.fullSyncs ?? 0 }),
    ];
    return mergePartialRecoveryPlans(
      {
        steps: [
          {
            ...buildFailoverStep(replica, []),
            promotes: target,
            pausesWrites: true,
            preconditions: [
              conditions.copies({ member: target, master: master.member }),
              conditions.master(master.member),
              conditions.near({ member: target, allowedBytes: maxFailoverLagBytes }),
              conditions.settled(target),
              conditions.majority(),
            ],
            postconditions: moved,
            undo: {
              kind: "by",
              ...buildFailoverStep(master, []),
              preconditions: [
                conditions.copies({ member: master.member, master: target }),
                conditions.master(target),
                conditions.settled(master.member),
                conditions.majority(),
              ],
              postconditions: [
                conditions.master(master.member),
                conditions.copies({ member: target, master: master.member }),
              ],
            },
          },
        ],
        warnings: [
          createWarning("redis-cluster/warning.writes-wait", ["some-clients-refused during-run"], {
            master: master.member,
          }),
        ],
        assumptions: requireUnchangedShardRoles(snapshot, master.id),
        goal: moved,
      },
      assessDemotion("redis-cluster", master, replica),
    );
  },
});

function listFailoverBlockers(snapshot: ClusterSnapshot, node: ClusterNode): readonly Message[] {
  const master = getNodeNameById(snapshot, node.own?.masterId ?? "");
  return [
    checkIsClusterMaster(snapshot, master),
    checkReplicatesFromMaster(snapshot, node.member, master),
    checkClusterReplicaLag(snapshot, node.member, maxFailoverLagBytes),
    checkFailoverCooldown(snapshot, node.member),
  ].filter((reason) => reason !== null);
}

/**
 * Returns the conditions that the promoted replica owns the old master's slots and that the other replicas follow it.
 */
function buildPromotionConditions(
  snapshot: ClusterSnapshot,
  replica: ClusterNode,
  master: ClusterNode,
): readonly Condition[] {
  const ranges = snapshot.shards.find((shard) => shard.master.id === master.id)?.master.ranges ?? [];
  const others = snapshot.nodes.filter(
    (node) => node !== replica && node.own?.masterId === master.id && isClusterReplica(node),
  );
  return [
    conditions.master(replica.member),
    conditions.owns({ member: replica.member, slots: formatSlotRanges(ranges) }),
    ...others.map(({ member }) => conditions.copies({ member, master: replica.member })),
  ];
}

function buildFailoverStep(
  replica: ClusterNode,
  failoverMode: readonly string[],
): Pick<Step, "title" | "node" | "effect" | "deadlineMs"> & { readonly changes: true } {
  return {
    title: createMessage("redis-cluster/step.failover", { member: replica.member }),
    node: replica.node,
    effect: {
      kind: "redis",
      login: getRedisLogin(replica.memberConfig),
      command: ["CLUSTER", "FAILOVER", ...failoverMode],
    },
    changes: true,
    deadlineMs: failoverTimeoutMs,
  };
}

/** Promotes a replica, with a vote of the other masters, in a shard whose master is confirmed down. */
export const forcedFailoverAction: RecoveryAction<ClusterSnapshot> = {
  ...createEmergencyFailover("redis-cluster/forced-failover", "FORCE"),
  baseEffect: "interruption",
  blockers: (snapshot) => {
    if (listShardsWithFailedMaster(snapshot).length === 0) return [createMessage("redis-cluster/no-shard-lost")];
    const reason = checkMajorityOfMastersServing(snapshot);
    return reason === null ? [] : [reason];
  },
};

/**
 * Promotes a replica with CLUSTER FAILOVER TAKEOVER, which needs no vote, when too few masters are left to form a
 * majority. The unresponsive masters must not come back as masters. Each must therefore be shown as down by its host,
 * or be confirmed as powered off by the operator.
 */
export const clusterTakeoverAction: RecoveryAction<ClusterSnapshot> = {
  ...createEmergencyFailover("redis-cluster/takeover", "TAKEOVER"),
  baseEffect: "possible-loss",
  blockers: (snapshot) => {
    if (snapshot.leading === null) return [createMessage("redis-cluster/nobody-tells")];
    if (checkMajorityOfMastersServing(snapshot) === null) return [createMessage("redis-cluster/majority-is-there")];
    if (snapshot.nodes.some((node) => node.state.kind === "value" && node.state.value.isOk))
      return [createMessage("redis-cluster/served-somewhere")];
    const hostReachableNodes = snapshot.shards
      .map(({ master }) => findNodeById(snapshot, master.id))
      .filter(
        (node) =>
          node !== null &&
          node.memberState.kind !== "serving" &&
          !isServerDown(node) &&
          node.reachability.state === "reachable",
      )
      .filter((node) => node !== null);
    return hostReachableNodes.length === 0
      ? []
      : [createMessage("redis-cluster/host-answers", { members: joinMemberNames(hostReachableNodes) })];
  },
};

function listShardsWithFailedMaster(snapshot: ClusterSnapshot): readonly Shard[] {
  const lost = listFailedMasters(snapshot);
  return snapshot.shards.filter(({ master }) => lost.includes(getNodeNameById(snapshot, master.id)));
}

/**
 * Lists the shards that can be failed over. FORCE requires the master to be confirmed down. TAKEOVER accepts any master
 * that is not serving and relies on the operator's confirmation.
 */
function listShardsToFailOver(snapshot: ClusterSnapshot, failoverMode: "FORCE" | "TAKEOVER"): readonly Shard[] {
  if (failoverMode === "FORCE") return listShardsWithFailedMaster(snapshot);
  return snapshot.shards.filter(({ master }) => findNodeById(snapshot, master.id)?.memberState.kind !== "serving");
}

function attestSilentMasters(snapshot: ClusterSnapshot, member: string): PartialRecoveryPlan {
  const silent = snapshot.shards
    .flatMap(({ master }) => findNodeById(snapshot, master.id) ?? [])
    .filter(({ reachability }) => reachability.state === "unreachable");
  return stateEffectUnlessAllOff("second-leader", createMessage("redis-cluster/warning.no-vote", { member }), silent);
}

function createEmergencyFailover(
  action: string,
  failoverMode: "FORCE" | "TAKEOVER",
): Omit<RecoveryAction<ClusterSnapshot>, "blockers" | "baseEffect"> {
  // A takeover rests on the operator's word for a master whose host cannot be asked.
  const describeReplacement = (snapshot: ClusterSnapshot, { master }: Shard) => ({
    member: getNodeName(snapshot, master),
    isAttested: failoverMode === "TAKEOVER",
  });
  return {
    action,
    traits: ["failover"],
    answers: ["redis-cluster/ShardWithoutMaster", "redis-cluster/ClusterDown"],
    verifyWithinMs: 30_000,
    targets: (snapshot) =>
      listShardsToFailOver(snapshot, failoverMode).flatMap((shard) =>
        listCandidateReplicas(snapshot, shard).map((node) => ({
          target: node.member,
          promotes: node.member,
          replaces: describeReplacement(snapshot, shard),
          blockers: [],
        })),
      ),
    plan: (snapshot, target, _options, lookUp) => {
      const replica = findClusterNode(snapshot, target);
      const shard = listShardsToFailOver(snapshot, failoverMode).find(
        ({ master }) => master.id === replica?.own?.masterId,
      );
      const copy = replica === null ? null : assessReplicaDataFreshness(snapshot, replica);
      if (replica === null || shard === undefined || copy === null) return emptyRecoveryPlan;
      const master = findNodeById(snapshot, shard.master.id);
      const isProven = master !== null && isServerDown(master);
      // If the old master is confirmed down (`isProven`), plan the steps that keep it stopped. Should it restart
      // anyway, the other nodes demote it to a replica before it accepts writes.
      const down = isProven ? planMemberFencing("redis-cluster", master, { isDemotedByOthers: true }) : null;
      const taken = [
        conditions.master(target),
        conditions.owns({ member: target, slots: formatSlotRanges(shard.master.ranges) }),
      ];
      const leftOut = warnAboutUnreachableReplicas("redis-cluster", target, listUnresponsiveReplicas(snapshot, shard));
      return mergePartialRecoveryPlans(
        stateEffect(
          copy.kind === "current" ? "unreplicated-writes" : "possible-loss",
          ...listReplicaDataWarnings(copy, target, getNodeNameById(snapshot, shard.master.id)),
        ),
        leftOut,
        failoverMode === "TAKEOVER" ? attestSilentMasters(snapshot, target) : {},
        compareWithFailedMaster("redis-cluster", replica, master, lookUp),
        down ?? {},
        {
          steps: [
            {
              ...buildFailoverStep(replica, [failoverMode]),
              promotes: target,
              replaces: describeReplacement(snapshot, shard),
              preconditions: [
                conditions.serving(target),
                conditions.mostAdvanced(target),
                conditions.holdsCopy({ member: target, copy: `redis-cluster/copy.${copy.kind}` }),
                ...(isProven ? [conditions.stopped(master.member)] : []),
                failoverMode === "FORCE" ? conditions.majority() : conditions.noMajority(),
              ],
              postconditions: taken,
              undo: { kind: "none", reason: createMessage("redis-cluster/no-undo.promoted", { member: target }) },
            },
          ],

          assumptions: requireUnchangedShardRoles(snapshot, shard.master.id),
          goal: [...taken, ...(isProven ? [conditions.replaced(master.member)] : [])],
        },
      );
    },
  };
}

function listReplicaDataWarnings(copy: ReplicaDataFreshness, member: string, master: string): readonly Message[] {
  switch (copy.kind) {
    case "current":
      return [createMessage("redis-cluster/warning.unsent-lost", { master })];
    case "old":
      return [createMessage("redis-cluster/warning.old-copy", { member, master, ageMs: copy.ageMs })];
    case "never-linked":
      return [createMessage("redis-cluster/warning.never-linked", { member, master, keys: copy.keyCount })];
  }
}

/**
 * Lists the shard's unresponsive replicas, which may have newer data than the replica to be promoted. Replicas that
 * went down long before their master are left out, because they have less data than any remaining replica.
 */
function listUnresponsiveReplicas(snapshot: ClusterSnapshot, { master, replicas }: Shard): readonly string[] {
  return replicas
    .filter(({ id }) => findNodeById(snapshot, id)?.memberState.kind !== "serving")
    .filter(({ lastContactAt }) => lastContactAt >= master.lastContactAt - getNodeTimeoutMs(snapshot))
    .map((one) => getNodeName(snapshot, one));
}

function listCandidateReplicas(snapshot: ClusterSnapshot, shard: Shard): readonly ClusterNode[] {
  return snapshot.nodes.filter((node) => node.own?.masterId === shard.master.id && isClusterReplica(node));
}
