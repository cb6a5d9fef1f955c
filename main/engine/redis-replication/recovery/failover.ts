import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../api/recovery";
import { warnAboutUnreachableReplicas } from "../../shared/safety/unreadable-replicas";
import { planMemberFencing } from "../../shared/safety/fencing";
import { buildRolesUnchangedConditions, emptyRecoveryPlan } from "../../shared/process/member-process";
import { formatAddress } from "../../shared/redis-server/address";
import { getServerInfo, isServerDown, isServerStateUnknown, joinMemberNames } from "../../shared/redis-server/server";
import { getReplicaOffsetBytes, hasNeverSynced, rankFailoverCandidates, hasSameReplicationId } from "../candidates";
import { listUnmonitoredMasters } from "../health";
import {
  unreachableMasterAddressForFencing,
  findServer,
  findReplicationSource,
  getReplicaState,
  isFenced,
  listMasters,
  listReplicas,
  type ReplicationSnapshot,
  type ReplicationServer,
} from "../snapshot";
import { checks, omitNullBlockers, conditions } from "./conditions";
import { getConfiguredMasterAddress } from "./saved-role";
import {
  buildPromoteStep,
  checkCanReplicateFrom,
  checkMinReplicasToWrite,
  checkReadOnlyAsReplica,
  getAnnouncedAddress,
  mergePartialRecoveryPlans,
  planReplicateFromMaster,
  resyncTimeoutMs,
  planSaveRoleToConfig,
  type PartialRecoveryPlan,
} from "./steps";

/** Promotes the most advanced replica when no master is left, after fencing every stopped server that would start as a master. */
export const replicationFailoverAction: RecoveryAction<ReplicationSnapshot> = {
  action: "redis-replication/failover",
  baseEffect: "interruption",
  answers: ["redis-replication/NoMaster"],
  automatic: { kind: "fail-over", answers: ["redis-replication/NoMaster"] },
  verifyWithinMs: resyncTimeoutMs,
  blockers: (snapshot) => {
    if (listMasters(snapshot).length > 0) return [createMessage("redis-replication/master-is-up")];
    const undecided = snapshot.servers.filter(
      (one) => isServerStateUnknown(one) && one.reachability.state === "reachable",
    );
    return omitNullBlockers(
      checks.noSentinel(snapshot),
      listReplicas(snapshot).length === 0 ? createMessage("redis-replication/no-replica") : null,
      undecided.length === 0
        ? null
        : createMessage("redis-replication/not-proven-down", { members: joinMemberNames(undecided) }),
      checks.noLiveSource(snapshot),
    );
  },
  targets: (snapshot) =>
    [...new Set([...rankFailoverCandidates(snapshot), ...listReplicas(snapshot)])].map(({ member }) => ({
      target: member,
      blockers: omitNullBlockers(checks.mostAdvanced(snapshot, { member })),
    })),
  plan: (snapshot, target) => {
    const candidate = findServer(snapshot, target);
    if (candidate === null) return emptyRecoveryPlan;
    const down = snapshot.servers.filter(isServerDown);
    const fences = down.filter((server) => mayBeMaster(snapshot, server)).map(planFence);
    const others = listReplicas(snapshot).filter((one) => one !== candidate && needsRepointing(snapshot, one));
    const cutOff = new Map(others.map((replica) => [replica, checkCanReplicateFrom(replica, candidate)]));
    const followers = others.filter((replica) => cutOff.get(replica) === null);
    const existingFollowers = listReplicas(snapshot).filter(
      (replica) => findReplicationSource(snapshot, replica) === candidate,
    );
    const fenced = fences.flatMap(({ goal = [] }) => goal);
    const planned = mergePartialRecoveryPlans(
      describeLoss(snapshot, candidate),
      ...fences,
      {
        steps: [buildPromoteStep(candidate, [conditions.noLiveSource(), conditions.mostAdvanced(target), ...fenced])],
        goal: [conditions.acceptsWrites(target)],
        blockers: omitNullBlockers(checkMinReplicasToWrite(candidate, followers.length + existingFollowers.length)),
        warnings: omitNullBlockers(...cutOff.values()),
      },
      // Point the replicas at the new master before editing any configuration file, because a failed edit aborts the
      // remaining steps.
      ...followers.map((replica) => planReplicateFromMaster(replica, candidate)),
      planSaveRoleToConfig(candidate, null, [conditions.soleMaster(target)]),
      ...followers.map((replica) =>
        planSaveRoleToConfig(replica, getAnnouncedAddress(candidate), [conditions.replica(replica.member)]),
      ),
    );
    const source = findReplicationSource(snapshot, candidate);
    const unknown = snapshot.servers.filter(isServerStateUnknown);
    const isOnlySourceUnknown =
      unknown.length === 1 && unknown[0] === source && listUnmonitoredMasters(snapshot).length === 0;
    return {
      ...(source !== null && isOnlySourceUnknown && planned.risk === undefined && { attestedNode: source.node }),
      assumptions: [conditions.noMaster(), ...buildRolesUnchangedConditions("redis-replication", snapshot.servers)],
      deferredFences: snapshot.servers
        .filter(isServerStateUnknown)
        .map(({ member, node }) => ({ action: "redis-replication/fence", member, node })),
      watchMs: Math.max(0, ...fences.map(({ watchMs }) => watchMs)),
      ...mergePartialRecoveryPlans(describeUnfenced(snapshot), planned),
    };
  },
};

/**
 * Returns true if a replica must be pointed at the new master after a failover. A replica that replicates from another
 * working replica needs no change. Neither does a former master that Evenkeel has made read-only (fenced), which stays
 * that way until the operator rejoins it.
 */
function needsRepointing(snapshot: ReplicationSnapshot, replica: ReplicationServer): boolean {
  const source = findReplicationSource(snapshot, replica);
  return !isFenced(replica) && (source === null || getReplicaState(source) === null || isFenced(source));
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
function planFence(server: ReplicationServer): PartialRecoveryPlan & { readonly watchMs: number } {
  const saved = planSaveRoleToConfig(server, unreachableMasterAddressForFencing, [
    conditions.noMaster(),
    ...buildRolesUnchangedConditions("redis-replication", [server]),
  ]);
  const [lock] = saved.steps ?? [];
  const down = planMemberFencing("redis-replication", server, lock === undefined ? {} : { lock });
  const writable = omitNullBlockers(checkReadOnlyAsReplica(server));
  const isSaved = saved.risk === undefined && writable.length === 0;
  return {
    steps: down.steps,
    goal: [...(saved.goal ?? []), ...(isSaved ? [conditions.replaced(server.member)] : down.goal)],
    warnings: [
      ...(saved.warnings ?? []),
      ...writable,
      ...(isSaved ? [createMessage("redis-replication/warning.fenced", { member: server.member })] : down.warnings),
    ],
    watchMs: isSaved ? 0 : down.watchMs,
    ...(!isSaved && { risk: "R3" }),
  };
}

function describeUnfenced(snapshot: ReplicationSnapshot): PartialRecoveryPlan {
  const unfenced = [
    ...snapshot.servers.filter(isServerStateUnknown).map((server) => server.member),
    ...listUnmonitoredMasters(snapshot),
  ];
  return unfenced.length === 0
    ? {}
    : { warnings: [createMessage("redis-replication/warning.unfenced", { members: unfenced.join(", ") })], risk: "R3" };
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
  const risks: readonly Message[] = [
    ...warnAboutUnreachableReplicas(
      "redis-replication",
      member,
      leftOut.map((server) => server.member),
    ).warnings,
    ...(rivals.length > 0
      ? [createMessage("redis-replication/warning.rivals", { member, members: joinMemberNames(rivals) })]
      : []),
    ...(hasNeverSynced(candidate) || isFenced(candidate)
      ? [createMessage("redis-replication/warning.old-data", { member })]
      : []),
  ];
  const state = getReplicaState(candidate);
  const disconnectedSeconds = state?.linkDownSeconds ?? state?.lastContactSeconds ?? null;
  return {
    warnings: [
      ...(disconnectedSeconds === null
        ? []
        : [createMessage("redis-replication/warning.unreplicated", { member, silentMs: disconnectedSeconds * 1000 })]),
      ...risks,
    ],
    ...(risks.length > 0 && { risk: "R3" }),
  };
}
