import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { mayLoseData } from "../../../../../contract/logic/plan-risk";
import { buildRolesUnchangedConditions } from "../../../shared/process/member-process";
import { getServerInfo, joinMemberNames, getReplicationInfo, getReplicaState } from "../../server/model/server";
import { type PartialRecoveryPlan, stateEffect } from "../../../api/plan-parts";
import { type RestartDetails, createRestartAction } from "../../../shared/plans/restart-action";
import { assessSavedSettings } from "../../server/recovery/next-start/saved-settings";
import { extendRestart, isSavedAtShutdown } from "../../server/recovery/steps";
import {
  findSoleMaster,
  findReplicationSource,
  isReplicatingFrom,
  listDirectReplicas,
  type ReplicationSnapshot,
  type ReplicationServer,
} from "../snapshot";
import { checks, omitNullBlockers, conditions } from "./conditions";
import { findConfiguredMaster, redisStopStartStepBuilders, expectReplica } from "./start";
import { getAnnouncedAddress, planReplicateFromMaster, resyncTimeoutMs, planSaveRoleToConfig } from "./steps";

/** Restarts a replica, or a server that has no replicas. */
export const restartServerAction = createRestartAction<ReplicationSnapshot, ReplicationServer>({
  engine: "redis-replication",
  action: "redis-replication/restart-server",
  steps: redisStopStartStepBuilders,
  answers: ["redis-replication/NodeHung", "redis-replication/MemoryFragmented"],
  verifyWithinMs: resyncTimeoutMs,
  blockers: (snapshot) => omitNullBlockers(checks.noSentinel(snapshot)),
  listMembers: ({ servers }) =>
    servers.filter(({ memberState }) => memberState.kind === "serving" || memberState.kind === "hung"),
  listMemberBlockers: (snapshot, server) => [checkRestartable(snapshot, server)],
  describeRestart: (snapshot, server, lookUp) => {
    const master = findSoleMaster(snapshot);
    const isAlone = master === null || master === server;
    return extendRestart(
      isAlone ? describeSingleRestart(server) : describeReplicaRestart(snapshot, server, master),
      assessSavedSettings("redis-replication", server, isAlone, lookUp),
    );
  },
});

function checkRestartable(snapshot: ReplicationSnapshot, server: ReplicationServer): Message | null {
  const { member } = server;
  const master = findSoleMaster(snapshot);
  const isAlone = snapshot.servers.length === 1 && (getReplicationInfo(server)?.replicas.length ?? 0) === 0;
  if (isAlone && getReplicaState(server) === null) return null;
  if (master === null) return createMessage("redis-replication/needs-one-master");
  if (master === server) return createMessage("redis-replication/switch-over-first", { member });
  return server.memberState.kind === "hung" || isReplicatingFrom(snapshot, server, master)
    ? null
    : createMessage("redis-replication/rejoin-first", { member });
}

/**
 * Blocks restarting an intermediate replica if its `replicaof` setting cannot be saved to the configuration file. The
 * server could come back as an empty master, and its own replicas would then erase their data.
 */
function describeCascadeRisk(
  snapshot: ReplicationSnapshot,
  server: ReplicationServer,
  saved: PartialRecoveryPlan,
): PartialRecoveryPlan {
  const replicas = joinMemberNames(listDirectReplicas(snapshot, server));
  return !mayLoseData(saved) || replicas === ""
    ? {}
    : { blockers: [createMessage("redis-replication/cascade-unsaved", { member: server.member, replicas })] };
}

function describeSingleRestart(server: ReplicationServer): RestartDetails {
  const { member } = server;
  const assumptions = buildRolesUnchangedConditions("redis-replication", [server]);
  // A hung server is killed, so it saves nothing.
  const savesData = getServerInfo(server) !== null && isSavedAtShutdown(server);
  return extendRestart(
    {
      assumptions,
      safeToStop: [...assumptions, conditions.noSentinel()],
      recovered: [conditions.acceptsWrites(member)],
    },
    stateEffect("interruption", createMessage("redis-replication/warning.outage", { member })),
    stateEffect("possible-loss", savesData ? null : createMessage("redis-replication/warning.memory-only", { member })),
  );
}

function describeReplicaRestart(
  snapshot: ReplicationSnapshot,
  server: ReplicationServer,
  master: ReplicationServer,
): RestartDetails {
  const assumptions = [
    conditions.soleMaster(master.member),
    ...buildRolesUnchangedConditions("redis-replication", [server]),
  ];
  const source = findReplicationSource(snapshot, server) ?? master;
  const isSaved = findConfiguredMaster(snapshot, server) === source;
  const saved = isSaved ? {} : planSaveRoleToConfig(server, getAnnouncedAddress(source), assumptions);
  const repointed = isSaved || source !== master ? {} : planReplicateFromMaster(server, master);
  return extendRestart(
    {
      assumptions,
      beforeStop: saved.steps ?? [],
      safeToStop: [...assumptions, conditions.noSentinel()],
      ...(mayLoseData(saved) && source === master
        ? { recovered: [conditions.serving(server.member)] }
        : expectReplica(server)),
      afterStart: repointed.steps ?? [],
      goal: [conditions.copies({ member: server.member, master: source.member })],
    },
    saved,
    describeCascadeRisk(snapshot, server, saved),
  );
}
