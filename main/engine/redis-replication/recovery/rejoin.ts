import { createMessage, type Message } from "../../../../contract/i18n/message";
import { mayLoseData } from "../../../../contract/logic/plan-risk";
import { quoteShellArgs } from "../../../ssh/quote";
import type { PlannedSteps } from "../../api/recovery";
import {
  listMemberStopStartBlockers,
  buildRolesUnchangedConditions,
  emptyRecoveryPlan,
} from "../../shared/process/member-process";
import { getServerInfo, getReplicationInfo, getReplicaState } from "../../shared/redis-server/server";
import { findContainer, buildContainerRuntimeCommand } from "../../shared/control/container";
import { getRedisServiceControl } from "../../shared/redis-server/settings";
import { type RivalLeaders, assessFence, mayFenceUnattended } from "../../shared/safety/split-brain";
import { checkReadOnlyAsReplica } from "../../shared/redis-server/takeover/demotion";
import { defineMemberAction } from "../../shared/plans/member-action";
import { formatAddress } from "../../shared/redis-server/address";
import { mergePartialRecoveryPlans, stateEffect } from "../../api/plan-parts";
import {
  unreachableMasterAddressForFencing,
  findServer,
  findSoleMaster,
  isReplicatingFrom,
  isFenced,
  listDirectReplicas,
  listMasters,
  listReplicas,
  type ReplicationSnapshot,
  type ReplicationServer,
} from "../snapshot";
import { checkNoUnreadMaster, checks, omitNullBlockers, conditions } from "./conditions";
import { getConfiguredMasterAddress } from "./saved-role";
import {
  buildReplicaOfCall,
  checkCanReplicateFrom,
  commandTimeoutMs,
  planRepointAndSaveConfig,
  resyncTimeoutMs,
  planSaveRoleToConfig,
} from "./steps";
import { startServerAction } from "./start";

/**
 * Resolves a split brain by making one of the masters read-only. The server keeps its data, so the operator can export
 * writes that exist only there.
 */
export const fenceMasterAction = defineMemberAction<ReplicationSnapshot, ReplicationServer>({
  action: "redis-replication/fence",
  baseEffect: "interruption",
  answers: ["redis-replication/SeveralMasters"],
  verifyWithinMs: commandTimeoutMs,
  blockers: (snapshot) =>
    omitNullBlockers(
      checks.noSentinel(snapshot),
      listMasters(snapshot).length < 2 ? createMessage("redis-replication/no-second-master") : null,
    ),
  // Offer the master with the fewest replicas first. It is most likely the stale one, because an old master that
  // returns after a failover has no replicas.
  listMembers: (snapshot) => listMasters(snapshot).toSorted((one, other) => countReplicas(one) - countReplicas(other)),
  plan: planMasterFence,
  planDeferredFence,
});

/** Redis has no epoch that would show which master is newer. The survivor is the other master with the most replicas. */
function describeRivals(
  snapshot: ReplicationSnapshot,
  target: ReplicationServer,
  isAfterFailover: boolean,
): RivalLeaders {
  const listFollowers = (server: ReplicationServer) => (getReplicationInfo(server)?.replicas ?? []).map(formatAddress);
  const survivor = findSurvivor(snapshot, target);
  // The failover left the survivor as the only master. If the target has more replicas now, someone has reversed that.
  const wasLastLeader = isAfterFailover && survivor !== undefined && countReplicas(survivor) >= countReplicas(target);
  return {
    target: { followers: listFollowers(target), wasLastLeader: false },
    survivor: { followers: survivor === undefined ? [] : listFollowers(survivor), wasLastLeader },
    history: "unknown",
  };
}

function findSurvivor(snapshot: ReplicationSnapshot, target: ReplicationServer): ReplicationServer | undefined {
  return listMasters(snapshot)
    .filter((one) => one !== target)
    .toSorted((one, other) => countReplicas(other) - countReplicas(one))[0];
}

function planMasterFence(snapshot: ReplicationSnapshot, server: ReplicationServer): PlannedSteps {
  const { member } = server;
  const masters = listMasters(snapshot);
  const assumptions = [conditions.noSentinel(), ...masters.map((master) => conditions.master(master.member))];

  return mergePartialRecoveryPlans(
    {
      assumptions,
      steps: [
        {
          title: createMessage("redis-replication/step.fence", { member }),
          node: server.node,
          effect: buildReplicaOfCall(server, unreachableMasterAddressForFencing),
          changes: true,
          deadlineMs: commandTimeoutMs,
          preconditions: assumptions,
          postconditions: [conditions.fenced(member)],
          undo: { kind: "none", reason: createMessage("redis-replication/no-undo.fenced", { member }) },
        },
      ],
      goal: [conditions.fenced(member)],
      blockers: omitNullBlockers(checkReadOnlyAsReplica("redis-replication", server)),
      warnings: [...masters.map(describeMaster), createMessage("redis-replication/warning.fenced", { member })],
    },
    assessFence(describeRivals(snapshot, server, false), () =>
      createMessage("redis-replication/warning.may-be-rightful", { member }),
    ),
    planSaveRoleToConfig(server, unreachableMasterAddressForFencing, [conditions.fenced(member)]),
  );
}

/**
 * Plans making an old master read-only after its host, which was unreachable during a failover, has come back.
 */
function planDeferredFence(snapshot: ReplicationSnapshot, member: string): PlannedSteps {
  const server = findServer(snapshot, member);
  if (server === null || getReplicaState(server) !== null) return emptyRecoveryPlan;
  const masters = listMasters(snapshot);
  const isStopped = server.memberState.kind === "stopped";
  if (isStopped && (getConfiguredMasterAddress(server) ?? "") !== "") return emptyRecoveryPlan;
  if (masters.includes(server) && listReplicas(snapshot).length === snapshot.servers.length - 1)
    return emptyRecoveryPlan;
  const successor = mayFenceUnattended(describeRivals(snapshot, server, true))
    ? findSurvivor(snapshot, server)
    : undefined;
  const sentinel = checks.noSentinel(snapshot);
  if (sentinel !== null || successor === undefined || !(isStopped || masters.includes(server)))
    return {
      ...emptyRecoveryPlan,
      blockers: [sentinel ?? createMessage("redis-replication/not-proven-replaced", { member })],
    };
  if (!isStopped) return planMasterFence(snapshot, server);
  const assumptions = [conditions.master(successor.member)];
  const saved = planSaveRoleToConfig(server, unreachableMasterAddressForFencing, assumptions);
  // If the stopped server's configuration file cannot be edited, refuse the plan, with the warnings about that file as
  // the reasons. The server can then be made read-only only after it has started.
  return mergePartialRecoveryPlans(saved, { assumptions, blockers: mayLoseData(saved) ? (saved.warnings ?? []) : [] });
}

function countReplicas(server: ReplicationServer): number {
  return getReplicationInfo(server)?.replicas.length ?? 0;
}

function describeMaster(server: ReplicationServer): Message {
  const info = getServerInfo(server);
  return createMessage("redis-replication/warning.master-state", {
    member: server.member,
    keys: info?.keyCount ?? 0,
    replicas: countReplicas(server),
    clients: info?.clients.connected ?? 0,
    upMs: (info?.uptimeSeconds ?? 0) * 1000,
  });
}

/**
 * Makes a server a replica of the current master. It applies to servers that are fenced, stopped or replicating from
 * the wrong source.
 */
export const rejoinAsReplicaAction = defineMemberAction<ReplicationSnapshot, ReplicationServer>({
  action: "redis-replication/rejoin",
  baseEffect: "interruption",
  answers: ["redis-replication/ServerFenced", "redis-replication/ReplicaAstray"],
  automatic: { kind: "rejoin", answers: ["redis-replication/ReplicaAstray"] },
  verifyWithinMs: resyncTimeoutMs,
  blockers: (snapshot) =>
    omitNullBlockers(
      checks.noSentinel(snapshot),
      findSoleMaster(snapshot) === null
        ? createMessage("redis-replication/needs-one-master")
        : checkNoUnreadMaster(snapshot),
    ),
  listMembers: (snapshot) =>
    snapshot.servers.filter(
      (one) => one !== findSoleMaster(snapshot) && ["serving", "stopped"].includes(one.memberState.kind),
    ),
  listMemberBlockers: (snapshot, server) => listRejoinBlockers(snapshot, server, findSoleMaster(snapshot)),
  plan: (snapshot, server, _options, lookUp) => {
    const master = findSoleMaster(snapshot);
    if (master === null) return {};
    const assumptions = [
      conditions.soleMaster(master.member),
      ...buildRolesUnchangedConditions("redis-replication", [server]),
    ];
    if (server.memberState.kind === "stopped")
      return mergePartialRecoveryPlans({ assumptions }, startServerAction.plan(snapshot, server.member, {}, lookUp));
    const keys = getServerInfo(server)?.keyCount ?? 0;
    const masterKeys = getServerInfo(master)?.keyCount ?? 0;
    const params = { member: server.member, master: master.member, keys, masterKeys };
    const mayHaveOwnWrites = isFenced(server) || (keys > 0 && !isMasterDescendant(server, master));
    return mergePartialRecoveryPlans(
      stateEffect(
        mayHaveOwnWrites ? "possible-loss" : "interruption",
        createMessage("redis-replication/warning.resync", params),
      ),
      planRepointAndSaveConfig(server, master),
      {
        assumptions,
        warnings: describeRestartPolicy(server),
        blockers: omitNullBlockers(checkCanReplicateFrom(server, master)),
      },
    );
  },
});

/**
 * Warns the operator to restore the container's restart policy, which a failover disabled to keep the old master down.
 * Evenkeel restores the policy only when it starts the container itself.
 */
function describeRestartPolicy(server: ReplicationServer): readonly Message[] {
  const container = findContainer(getRedisServiceControl(server.memberConfig));
  if (container === null || !isFenced(server) || ["", "no"].includes(container.restartPolicy)) return [];
  const command = quoteShellArgs(
    buildContainerRuntimeCommand(container, "update", "--restart", container.restartPolicy, container.name).argv,
  );
  return [createMessage("redis-replication/warning.restart-policy", { node: server.node, command })];
}

/** Returns true if the replica's replication ID matches the master's current or previous ID. */
function isMasterDescendant(replica: ReplicationServer, master: ReplicationServer): boolean {
  const own = getReplicationInfo(replica);
  const current = getReplicationInfo(master);
  if (own === null || current === null) return false;
  return [current.replicationId, current.earlierReplicationId].includes(own.replicationId);
}

function listRejoinBlockers(
  snapshot: ReplicationSnapshot,
  server: ReplicationServer,
  master: ReplicationServer | null,
): readonly Message[] {
  if (server.memberState.kind === "stopped") return listMemberStopStartBlockers("redis-replication", server);
  if (master === null || !isReplicatingFrom(snapshot, server, master)) return [];
  const isDirect = listDirectReplicas(snapshot, master).includes(server);
  const params = { member: server.member, master: master.member };
  return [createMessage(isDirect ? "redis-replication/copies-it-already" : "redis-replication/in-cascade", params)];
}
