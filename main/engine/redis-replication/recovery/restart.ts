import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { PlannedSteps, RecoveryAction } from "../../api/recovery";
import {
  listMemberStopStartBlockers,
  buildRolesUnchangedConditions,
  emptyRecoveryPlan,
} from "../../shared/process/member-process";
import {
  planLeaderHandoverAndRestart,
  createRollingRestartAction,
  planRollingRestartPerMember,
  type MemberRollingRestartPlan,
} from "../../shared/plans/rolling-restart";
import { getServerInfo, joinMemberNames, getReplicationInfo } from "../../shared/redis-server/server";
import { listSwitchoverCandidates } from "../candidates";
import {
  findServer,
  findSoleMaster,
  findReplicationSource,
  getReplicaState,
  isReplicatingFrom,
  listDirectReplicas,
  listMasters,
  listReplicas,
  type ReplicationSnapshot,
  type ReplicationServer,
} from "../snapshot";
import { checks, omitNullBlockers, conditions } from "./conditions";
import { findConfiguredMaster, planStartAsReplica, planStartWithoutMaster, redisStopStartStepBuilders } from "./start";
import {
  getAnnouncedAddress,
  mergePartialRecoveryPlans,
  planReplicateFromMaster,
  resyncTimeoutMs,
  planSaveRoleToConfig,
  type PartialRecoveryPlan,
} from "./steps";
import { switchoverAction } from "./switchover";

export const startServerAction: RecoveryAction<ReplicationSnapshot> = {
  action: "redis-replication/start-server",
  baseEffect: "interruption",
  answers: ["redis-replication/NodeStopped", "redis-replication/NoMaster"],
  automatic: { kind: "start", answers: ["redis-replication/NodeStopped"] },
  verifyWithinMs: resyncTimeoutMs,
  blockers: (snapshot) =>
    omitNullBlockers(
      checks.noSentinel(snapshot),
      listMasters(snapshot).length > 1 ? createMessage("redis-replication/needs-one-master") : null,
    ),
  targets: (snapshot) =>
    snapshot.servers
      .filter(({ memberState }) => memberState.kind === "stopped")
      .map((server) => ({
        target: server.member,
        blockers: listMemberStopStartBlockers("redis-replication", server),
      })),
  plan: (snapshot, target) => {
    const server = findServer(snapshot, target);
    if (server === null) return emptyRecoveryPlan;
    const master = findSoleMaster(snapshot);
    return {
      assumptions: [
        conditions.stopped(target),
        master === null ? conditions.noMaster() : conditions.soleMaster(master.member),
      ],
      ...(master === null ? planStartWithoutMaster(snapshot, server) : planStartAsReplica(snapshot, server, master)),
    };
  },
};

/** Restarts a replica, or a server that has no replicas. */
export const restartServerAction: RecoveryAction<ReplicationSnapshot> = {
  action: "redis-replication/restart-server",
  baseEffect: "interruption",
  answers: ["redis-replication/NodeHung", "redis-replication/MemoryFragmented"],
  verifyWithinMs: resyncTimeoutMs,
  blockers: (snapshot) => omitNullBlockers(checks.noSentinel(snapshot)),
  targets: (snapshot) =>
    snapshot.servers
      .filter(({ memberState }) => memberState.kind === "serving" || memberState.kind === "hung")
      .map((server) => ({
        target: server.member,
        blockers: [
          ...omitNullBlockers(checkRestartable(snapshot, server)),
          ...listMemberStopStartBlockers("redis-replication", server),
        ],
      })),
  plan: (snapshot, target) => {
    const server = findServer(snapshot, target);
    if (server === null) return emptyRecoveryPlan;
    const master = findSoleMaster(snapshot);
    return master === null || master === server
      ? planSingleRestart(server)
      : planReplicaRestart(snapshot, server, master);
  },
};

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

function planSingleRestart(server: ReplicationServer): PlannedSteps {
  const { member, saving } = server;
  const assumptions = buildRolesUnchangedConditions("redis-replication", [server]);
  const goal = [conditions.acceptsWrites(member)];
  // The data survives a restart only with AOF or with RDB save points, which make Redis save a snapshot on SIGTERM. A
  // hung server is killed, so it saves no snapshot.
  const savesData =
    getServerInfo(server)?.persistence?.usesAppendOnlyFile === true ||
    (saving?.kind === "value" && !saving.value.isOff);
  return {
    steps: redisStopStartStepBuilders.restart(server, [...assumptions, conditions.noSentinel()], goal),
    warnings: [
      createMessage("redis-replication/warning.outage", { member }),
      ...(savesData ? [] : [createMessage("redis-replication/warning.memory-only", { member })]),
    ],
    assumptions,
    goal,
    ...(!savesData && { risk: "R3" }),
  };
}

function planReplicaRestart(
  snapshot: ReplicationSnapshot,
  server: ReplicationServer,
  master: ReplicationServer,
): PlannedSteps {
  const assumptions = [
    conditions.soleMaster(master.member),
    ...buildRolesUnchangedConditions("redis-replication", [server]),
  ];
  const source = findReplicationSource(snapshot, server) ?? master;
  const isSaved = findConfiguredMaster(snapshot, server) === source;
  const saved = isSaved ? {} : planSaveRoleToConfig(server, getAnnouncedAddress(source), assumptions);
  return {
    assumptions,
    ...mergePartialRecoveryPlans(
      saved,
      {
        steps: redisStopStartStepBuilders.restart(
          server,
          [...assumptions, conditions.noSentinel()],
          [conditions.serving(server.member)],
        ),
      },
      isSaved || source !== master ? {} : planReplicateFromMaster(server, master),
      describeCascadeRisk(snapshot, server, saved),
      { goal: [conditions.copies({ member: server.member, master: source.member })] },
    ),
  };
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
  return saved.risk === undefined || replicas === ""
    ? {}
    : { blockers: [createMessage("redis-replication/cascade-unsaved", { member: server.member, replicas })] };
}

function listRestartStages(snapshot: ReplicationSnapshot): readonly MemberRollingRestartPlan[] {
  const master = findSoleMaster(snapshot);
  if (master === null) return [];
  const isReplica = [conditions.replica(master.member)];
  return [
    ...planRollingRestartPerMember(restartServerAction, snapshot, listReplicas(snapshot)),
    planLeaderHandoverAndRestart(
      master.member,
      planRollingRestartPerMember(switchoverAction, snapshot, listSwitchoverCandidates(snapshot)),
      listMemberStopStartBlockers("redis-replication", master),
      ({ steps }) => [
        ...steps,
        { ...redisStopStartStepBuilders.stop(master, isReplica), awaited: [conditions.allReplicate()] },
        redisStopStartStepBuilders.start(master, isReplica),
      ],
    ),
  ];
}

const baseRollingRestart = createRollingRestartAction<ReplicationSnapshot>({
  action: "redis-replication/rolling-restart",
  between: { holds: conditions.allReplicate, check: checks.allReplicate },
  turns: listRestartStages,
});

/** Restarts the replicas, then switches the master role to one of them and restarts the old master. */
export const replicationRollingRestartAction: RecoveryAction<ReplicationSnapshot> = {
  ...baseRollingRestart,
  plan: (snapshot, target) => {
    const plan = baseRollingRestart.plan(snapshot, target);
    // Block the rolling restart if the plan warns that a server's new role cannot be saved to its configuration file,
    // because the old master would restart as a second master.
    const causes = plan.warnings.filter(({ code }) => code.includes("/unsaved."));
    const unsaved = causes.length > 0 ? [createMessage("redis-replication/rolling-unsaved"), ...causes] : [];
    return {
      ...plan,
      blockers: [...listRestartStages(snapshot).flatMap((turn) => turn.plan().blockers ?? []), ...unsaved],
    };
  },
};
