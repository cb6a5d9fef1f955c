import { createMessage } from "../../../../../contract/i18n/message";
import { createWarning, toWarnings } from "../../../../../contract/model/warning";
import { mayLoseData } from "../../../../../contract/logic/plan-risk";
import { warnAboutUnreachableReplicas } from "../../../shared/safety/unreadable-replicas";
import { planMemberFencing } from "../../../shared/safety/fencing";
import { buildRolesUnchangedConditions } from "../../../shared/process/member-process";
import { formatAddress } from "../../server/model/address";
import {
  getServerInfo,
  isServerDown,
  isServerStateUnknown,
  joinMemberNames,
  getReplicaState,
} from "../../server/model/server";
import { type PartialRecoveryPlan, mergePartialRecoveryPlans, stateEffect } from "../../../api/plan-parts";
import type { PlannedSteps } from "../../../api/recovery";
import {
  assessMissingWrites,
  attributeToLeader,
  planForUnreachableMembers,
} from "../../../shared/safety/leader-replacement";
import { checkCommandsAvailable } from "../../server/recovery/takeover/access";
import { checkReadOnlyAsReplica, compareWithFailedMaster } from "../../server/recovery/takeover/demotion";
import { countNeededReplicas } from "../../server/recovery/takeover/shortfalls";
import { defineMemberAction } from "../../../shared/plans/member-action";
import { markIndependent } from "../../server/recovery/steps";
import { getReplicaOffsetBytes, hasSameReplicationId, listFutureFollowers, needsRepointing } from "../model/candidates";
import {
  unreachableMasterAddressForFencing,
  findReplicationSource,
  isFenced,
  listMasters,
  listReplicas,
  type ReplicationSnapshot,
  type ReplicationServer,
} from "../snapshot";
import { listUnmonitoredMasters } from "../model/unmonitored";
import { checks, omitNullBlockers, conditions } from "./conditions";
import { getConfiguredMasterAddress } from "./saved-role";
import {
  buildPromoteStep,
  checkCanReplicateFrom,
  getAnnouncedAddress,
  planReplicateFromMaster,
  resyncTimeoutMs,
  planSaveRoleToConfig,
} from "./steps";

/** Promotes the most advanced replica when no master is left, after fencing every stopped server that would start as a master. */
export const replicationFailoverAction = defineMemberAction<ReplicationSnapshot, ReplicationServer>({
  action: "redis-replication/failover",
  traits: ["failover", "needs-redirect"],
  baseEffect: "interruption",
  answers: ["redis-replication/NoMaster"],
  automatic: { kind: "fail-over", answers: ["redis-replication/NoMaster"] },
  verifyWithinMs: resyncTimeoutMs,
  // There is no separate forced failover: approving the warning of `describeUnfenced` is the operator's attestation.
  replaces: { isAttested: true },
  blockers: (snapshot) =>
    listMasters(snapshot).length > 0
      ? []
      : omitNullBlockers(
          checks.noSentinel(snapshot),
          listReplicas(snapshot).length === 0 ? createMessage("redis-replication/no-replica") : null,
        ),
  listMembers: listReplicas,
  describeTarget: (_snapshot, { member }) => ({ promotes: member }),
  plan: (snapshot, candidate) => {
    const planned = planPromotion(snapshot, candidate);
    const source = listUnmonitoredMasters(snapshot).length === 0 ? findReplicationSource(snapshot, candidate) : null;
    const unreachable = snapshot.servers
      .filter(isServerStateUnknown)
      .map((one) => ({ member: one.member, node: one.node, wasLeader: one === source }));
    return mergePartialRecoveryPlans(
      { assumptions: [conditions.noMaster(), ...buildRolesUnchangedConditions("redis-replication", snapshot.servers)] },
      attributeToLeader(source?.member, describeUnfenced(snapshot)),
      planned,
      planForUnreachableMembers("redis-replication/fence", unreachable, planned),
    );
  },
});

function planPromotion(snapshot: ReplicationSnapshot, candidate: ReplicationServer): PlannedSteps {
  const { member } = candidate;
  const fences = snapshot.servers
    .filter((server) => isServerDown(server) && mayBeMaster(snapshot, server))
    .map(planFence);
  const future = listFutureFollowers(snapshot, candidate);
  const others = future.filter((replica) => needsRepointing(snapshot, replica));
  const cutOff = omitNullBlockers(...others.map((replica) => checkCanReplicateFrom(replica, candidate)));
  const followers = others.filter((replica) => checkCanReplicateFrom(replica, candidate) === null);
  const hasEnoughReplicas = countNeededReplicas(candidate) <= future.length;
  const fenced = fences.flatMap(({ goal = [] }) => goal);
  const source = findReplicationSource(snapshot, candidate);
  return mergePartialRecoveryPlans(
    attributeToLeader(source?.member, describeLoss(snapshot, candidate)),
    compareWithFailedMaster("redis-replication", candidate, source),
    ...fences,
    {
      steps: [buildPromoteStep(candidate, [conditions.noLiveSource(), conditions.mostAdvanced(member), ...fenced])],
      goal: [hasEnoughReplicas ? conditions.acceptsWrites(member) : conditions.soleMaster(member)],
      blockers: omitNullBlockers(checkCommandsAvailable("redis-replication", candidate, "REPLICAOF")),
      warnings: toWarnings(["replication-stops now"], ...cutOff),
    },
    // The replicas come before the files, because min-replicas-to-write may hold up writes until they follow.
    ...followers.map((replica) => markIndependent(replica, planReplicateFromMaster(replica, candidate))),
    markIndependent(candidate, planSaveRoleToConfig(candidate, null, [conditions.soleMaster(member)])),
    ...followers.map((replica) =>
      markIndependent(
        replica,
        planSaveRoleToConfig(replica, getAnnouncedAddress(candidate), [conditions.replica(replica.member)]),
      ),
    ),
  );
}

/**
 * Returns true if a server that is down could come back as a master: a replica follows it, it is hung, or its
 * configuration file is unreadable or names no master. The first test alone is not enough, because the replicas may
 * have missed the failover that promoted this server.
 */
function mayBeMaster(snapshot: ReplicationSnapshot, server: ReplicationServer): boolean {
  const isFollowed = listReplicas(snapshot).some((replica) => findReplicationSource(snapshot, replica) === server);
  return isFollowed || server.memberState.kind === "hung" || (getConfiguredMasterAddress(server) ?? "") === "";
}

/**
 * Plans the steps that keep an old master from accepting writes again: configure it to start as a replica, and stop its
 * service. Stopping alone is not enough, because the service starts again at the next boot.
 */
function planFence(server: ReplicationServer): PartialRecoveryPlan {
  const saved = planSaveRoleToConfig(server, unreachableMasterAddressForFencing, [
    conditions.noMaster(),
    ...buildRolesUnchangedConditions("redis-replication", [server]),
  ]);
  const [lock] = saved.steps ?? [];
  const down = planMemberFencing("redis-replication", server, lock === undefined ? {} : { lock });
  const lasting = mergePartialRecoveryPlans(
    { ...saved, steps: [] },
    stateEffect("second-leader", checkReadOnlyAsReplica("redis-replication", server)),
  );
  if (mayLoseData(lasting)) return mergePartialRecoveryPlans(lasting, down);
  return mergePartialRecoveryPlans(lasting, {
    steps: down.steps,
    goal: [conditions.replaced(server.member)],
    warnings: [createWarning("redis-replication/warning.fenced", [], { member: server.member })],
  });
}

function describeUnfenced(snapshot: ReplicationSnapshot): PartialRecoveryPlan {
  const unfenced = [
    ...snapshot.servers.filter(isServerStateUnknown).map((server) => server.member),
    ...listUnmonitoredMasters(snapshot),
  ];
  return unfenced.length === 0
    ? {}
    : stateEffect(
        "second-leader",
        createMessage("redis-replication/warning.unfenced", { members: unfenced.join(", ") }),
      );
}

function describeLoss(snapshot: ReplicationSnapshot, candidate: ReplicationServer): PartialRecoveryPlan {
  const { member } = candidate;
  const source = findReplicationSource(snapshot, candidate);
  const leftOut = snapshot.servers.filter(
    (server) =>
      server !== source &&
      isServerDown(server) &&
      getConfiguredMasterAddress(server) !== formatAddress(unreachableMasterAddressForFencing),
  );
  const rivals = listReplicas(snapshot).filter(
    (other) =>
      !isFenced(other) &&
      getServerInfo(other)?.keyCount !== 0 &&
      (!hasSameReplicationId(candidate, other) || getReplicaOffsetBytes(other) > getReplicaOffsetBytes(candidate)),
  );
  const message = createMessage("redis-replication/warning.rivals", { member, members: joinMemberNames(rivals) });
  const bytes = Math.max(...rivals.map(getReplicaOffsetBytes)) - getReplicaOffsetBytes(candidate);
  const isMeasured = rivals.every((other) => hasSameReplicationId(candidate, other));
  const state = getReplicaState(candidate);
  const silentSeconds = state?.linkDownSeconds ?? state?.lastContactSeconds ?? null;
  return mergePartialRecoveryPlans(
    stateEffect(
      "unreplicated-writes",
      silentSeconds === null
        ? createMessage("redis-replication/warning.never-connected", { member })
        : createMessage("redis-replication/warning.unreplicated", { member, silentMs: silentSeconds * 1000 }),
    ),
    warnAboutUnreachableReplicas(
      "redis-replication",
      member,
      leftOut.map((server) => server.member),
    ),
    rivals.length === 0
      ? {}
      : isMeasured
        ? assessMissingWrites({ message, bytes })
        : stateEffect("possible-loss", message),
  );
}
