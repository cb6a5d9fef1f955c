import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { PlannedSteps, RecoveryAction } from "../../api/recovery";
import {
  listMemberStopStartBlockers,
  buildRolesUnchangedConditions,
  emptyRecoveryPlan,
} from "../../shared/process/member-process";
import { getServerInfo, getReplicationInfo } from "../../shared/redis-server/server";
import {
  unreachableMasterAddressForFencing,
  findServer,
  findSoleMaster,
  getReplicaState,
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
import { planStartAsReplica } from "./start";
import {
  buildReplicaOfCall,
  checkCanReplicateFrom,
  checkReadOnlyAsReplica,
  commandTimeoutMs,
  mergePartialRecoveryPlans,
  planRepointAndSaveConfig,
  resyncTimeoutMs,
  planSaveRoleToConfig,
} from "./steps";
import { quoteShellArgs } from "../../../ssh/quote";
import { findContainer, buildContainerRuntimeCommand } from "../../shared/control/container";
import { getRedisServiceControl } from "../../shared/redis-server/settings";

/**
 * Resolves a split brain by making one of the masters read-only. The server keeps its data, so the operator can export
 * writes that exist only there.
 */
export const fenceMasterAction: RecoveryAction<ReplicationSnapshot> = {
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
  targets: (snapshot) =>
    listMasters(snapshot)
      .toSorted((one, other) => countReplicas(one) - countReplicas(other))
      .map(({ member }) => ({ target: member, blockers: [] })),
  plan: planMasterFence,
  planDeferredFence,
};

function planMasterFence(snapshot: ReplicationSnapshot, member: string): PlannedSteps {
  const server = findServer(snapshot, member);
  if (server === null) return emptyRecoveryPlan;
  const masters = listMasters(snapshot);
  const assumptions = [conditions.noSentinel(), ...masters.map((master) => conditions.master(master.member))];
  const isClearlyStale =
    countReplicas(server) === 0 && masters.some((other) => other !== server && countReplicas(other) > 0);
  return {
    assumptions,
    ...mergePartialRecoveryPlans(
      {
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
        blockers: omitNullBlockers(checkReadOnlyAsReplica(server)),
        warnings: [...masters.map(describeMaster), createMessage("redis-replication/warning.fenced", { member })],
        ...(!isClearlyStale && { risk: "R3" }),
      },
      planSaveRoleToConfig(server, unreachableMasterAddressForFencing, [conditions.fenced(member)]),
    ),
  };
}

/**
 * Plans making an old master read-only after its host, which was unreachable during a failover, has come back. The plan
 * is refused if the old master has more replicas than every other master, because an operator may have made it the
 * master again. Redis has no epoch that would show which master is newer.
 */
function planDeferredFence(snapshot: ReplicationSnapshot, member: string): PlannedSteps {
  const server = findServer(snapshot, member);
  if (server === null || getReplicaState(server) !== null) return emptyRecoveryPlan;
  const masters = listMasters(snapshot);
  const isStopped = server.memberState.kind === "stopped";
  if (isStopped && (getConfiguredMasterAddress(server) ?? "") !== "") return emptyRecoveryPlan;
  if (masters.includes(server) && listReplicas(snapshot).length === snapshot.servers.length - 1)
    return emptyRecoveryPlan;
  const successor = masters.find((other) => other !== server && countReplicas(other) >= countReplicas(server));
  const sentinel = checks.noSentinel(snapshot);
  if (sentinel !== null || successor === undefined || !(isStopped || masters.includes(server)))
    return {
      ...emptyRecoveryPlan,
      blockers: [sentinel ?? createMessage("redis-replication/not-proven-replaced", { member })],
    };
  if (!isStopped) return planMasterFence(snapshot, member);
  const assumptions = [conditions.master(successor.member)];
  const saved = planSaveRoleToConfig(server, unreachableMasterAddressForFencing, assumptions);
  // If the stopped server's configuration file cannot be edited, refuse the plan, with the warnings about that file as
  // the reasons. The server can then be made read-only only after it has started.
  return {
    assumptions,
    ...mergePartialRecoveryPlans(saved, { blockers: saved.risk === undefined ? [] : (saved.warnings ?? []) }),
  };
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
export const rejoinAsReplicaAction: RecoveryAction<ReplicationSnapshot> = {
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
  targets: (snapshot) => {
    const master = findSoleMaster(snapshot);
    return snapshot.servers
      .filter((server) => server !== master && ["serving", "stopped"].includes(server.memberState.kind))
      .map((server) => ({ target: server.member, blockers: listRejoinBlockers(snapshot, server, master) }));
  },
  plan: (snapshot, target) => {
    const server = findServer(snapshot, target);
    const master = findSoleMaster(snapshot);
    if (server === null || master === null) return emptyRecoveryPlan;
    const assumptions = [
      conditions.soleMaster(master.member),
      ...buildRolesUnchangedConditions("redis-replication", [server]),
    ];
    if (server.memberState.kind === "stopped") return { assumptions, ...planStartAsReplica(snapshot, server, master) };
    const keys = getServerInfo(server)?.keyCount ?? 0;
    const masterKeys = getServerInfo(master)?.keyCount ?? 0;
    const params = { member: target, master: master.member, keys, masterKeys };
    const mayLoseData = isFenced(server) || (keys > 0 && !isMasterDescendant(server, master));
    return {
      assumptions,
      ...mergePartialRecoveryPlans(planRepointAndSaveConfig(server, master), {
        warnings: [createMessage("redis-replication/warning.resync", params), ...describeRestartPolicy(server)],
        blockers: omitNullBlockers(checkCanReplicateFrom(server, master)),
        ...(mayLoseData && { risk: "R3" }),
      }),
    };
  },
};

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
