import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../../contract/model/warning";
import { mayLoseData } from "../../../../../contract/logic/plan-risk";
import { quoteShellArgs } from "../../../../remote/ssh/quote";
import type { PlannedSteps } from "../../../api/recovery";
import {
  listMemberStopStartBlockers,
  buildRolesUnchangedConditions,
  emptyRecoveryPlan,
} from "../../../shared/process/member-process";
import { getServerInfo, getReplicaState } from "../../server/model/server";
import { hasReceivedAllOf } from "../../server/model/stream-history";
import { findContainer, buildContainerRuntimeCommand } from "../../../shared/control/container";
import { getRedisServiceControl } from "../../server/settings";
import { findProvenSuccessor } from "../../../shared/safety/split-brain";
import { checkReadOnlyAsReplica } from "../../server/recovery/takeover/demotion";
import { defineMemberAction } from "../../../shared/plans/member-action";
import { mergePartialRecoveryPlans, stateEffect } from "../../../api/plan-parts";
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
import { describeRivalry, listFollowers, rankByStaleness } from "../model/leadership";

/**
 * Resolves a split brain by making one of the masters read-only. The server keeps its data, so the operator can export
 * writes that exist only there.
 */
export const fenceMasterAction = defineMemberAction<ReplicationSnapshot, ReplicationServer>({
  action: "redis-replication/fence",
  baseEffect: "interruption",
  answers: ["redis-replication/SeveralMasters"],
  verifyWithinMs: commandTimeoutMs,
  blockers: (snapshot) => [
    checks.noSentinel(snapshot),
    listMasters(snapshot).length < 2 ? createMessage("redis-replication/no-second-master") : null,
  ],
  listMembers: rankByStaleness,
  describeTarget: (_snapshot, { member }) => ({ fences: member }),
  plan: planMasterFence,
  planDeferredFence,
});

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
      warnings: [...masters.map(describeMaster), createWarning("redis-replication/warning.fenced", [], { member })],
    },
    planSaveRoleToConfig(server, unreachableMasterAddressForFencing, [conditions.fenced(member)]),
  );
}

/**
 * Plans making an old master read-only after its host, which was unreachable during a failover, has come back.
 */
function planDeferredFence(snapshot: ReplicationSnapshot, member: string, promoted?: string): PlannedSteps {
  const server = findServer(snapshot, member);
  if (server === null || getReplicaState(server) !== null) return emptyRecoveryPlan;
  const masters = listMasters(snapshot);
  const isStopped = server.memberState.kind === "stopped";
  if (isStopped && (getConfiguredMasterAddress(server) ?? "") !== "") return emptyRecoveryPlan;
  if (masters.includes(server) && listReplicas(snapshot).length === snapshot.servers.length - 1)
    return emptyRecoveryPlan;
  const successor = findProvenSuccessor(describeRivalry(snapshot, member, promoted));
  const sentinel = checks.noSentinel(snapshot);
  if (sentinel !== null || successor === null || !(isStopped || masters.includes(server)))
    return {
      ...emptyRecoveryPlan,
      blockers: [sentinel ?? createMessage("redis-replication/not-proven-replaced", { member })],
    };
  if (!isStopped) return planMasterFence(snapshot, server);
  const assumptions = [conditions.master(successor)];
  const saved = planSaveRoleToConfig(server, unreachableMasterAddressForFencing, assumptions);
  // If the stopped server's configuration file cannot be edited, refuse the plan, with the warnings about that file as
  // the reasons. The server can then be made read-only only after it has started.
  return mergePartialRecoveryPlans(saved, { assumptions, blockers: mayLoseData(saved) ? (saved.warnings ?? []) : [] });
}

function describeMaster(server: ReplicationServer): Warning {
  const info = getServerInfo(server);
  return createWarning("redis-replication/warning.master-state", [], {
    member: server.member,
    keys: info?.keyCount ?? 0,
    replicas: listFollowers(server).length,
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
  traits: ["rebuild"],
  baseEffect: "interruption",
  answers: ["redis-replication/ServerFenced", "redis-replication/ReplicaAstray"],
  automatic: { kind: "rejoin", answers: ["redis-replication/ReplicaAstray"] },
  verifyWithinMs: resyncTimeoutMs,
  blockers: (snapshot) => [
    checks.noSentinel(snapshot),
    findSoleMaster(snapshot) === null
      ? createMessage("redis-replication/needs-one-master")
      : checkNoUnreadMaster(snapshot),
  ],
  listMembers: (snapshot) =>
    snapshot.servers.filter(
      (one) => one !== findSoleMaster(snapshot) && ["serving", "stopped"].includes(one.memberState.kind),
    ),
  listMemberBlockers: (snapshot, server) => listRejoinBlockers(snapshot, server, findSoleMaster(snapshot)),
  describeTarget: (snapshot, { member }) => ({ joins: { member, source: findSoleMaster(snapshot)?.member ?? "" } }),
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
    // Even an empty former master may hold a write, namely the deletion of its keys.
    const mayHaveOwnWrites = (isFenced(server) || keys > 0) && !hasReceivedAllOf(master, server);
    const { steps = [], ...rest } = planRepointAndSaveConfig(server, master);
    const overwrites = { member: server.member };
    return mergePartialRecoveryPlans(
      stateEffect(
        mayHaveOwnWrites ? "possible-loss" : "interruption",
        createMessage("redis-replication/warning.resync", params),
      ),
      { ...rest, steps: steps.map((step, at) => (at === 0 ? { ...step, overwrites } : step)) },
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
function describeRestartPolicy(server: ReplicationServer): readonly Warning[] {
  const container = findContainer(getRedisServiceControl(server.memberConfig));
  if (container === null || !isFenced(server) || ["", "no"].includes(container.restartPolicy)) return [];
  const command = quoteShellArgs(
    buildContainerRuntimeCommand(container, "update", "--restart", container.restartPolicy, container.name).argv,
  );
  return [
    createWarning("redis-replication/warning.restart-policy", ["start-fails on-restart"], {
      node: server.node,
      command,
    }),
  ];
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
