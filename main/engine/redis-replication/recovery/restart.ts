import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { PlannedSteps, RecoveryAction } from "../../engine";
import { controlObjections, layout, nothingToDo } from "../../shared/member-process";
import { leadersTurn, oneAfterTheOther, turnsBy, type Turn } from "../../shared/one-after-the-other";
import { infoOf, namesOf, replicationOf } from "../../shared/redis-server/server";
import { listSuccessors } from "../candidates";
import {
  findServer,
  findSoleMaster,
  findSource,
  getReplicaState,
  isDownstream,
  listFollowers,
  listMasters,
  listReplicas,
  type ReplicationSnapshot,
  type Server,
} from "../snapshot";
import { checks, collectObjections, holds } from "./conditions";
import { findSavedSource, planStartAsReplica, planStartWithoutMaster, serverSteps } from "./start";
import { getAddress, joinFragments, repoint, resyncMs, saveRole, type Fragment } from "./steps";
import { switchover } from "./switchover";

export const startServer: RecoveryAction<ReplicationSnapshot> = {
  action: "redis-replication/start-server",
  risk: "R2",
  answers: ["redis-replication/NodeStopped", "redis-replication/NoMaster"],
  byItself: { kind: "start", answers: ["redis-replication/NodeStopped"] },
  verifyWithinMs: resyncMs,
  objections: (snapshot) =>
    collectObjections(
      checks.noSentinel(snapshot),
      listMasters(snapshot).length > 1 ? sentence("redis-replication/needs-one-master") : null,
    ),
  targets: (snapshot) =>
    snapshot.servers
      .filter(({ standing }) => standing.kind === "stopped")
      .map((server) => ({ target: server.member, objections: controlObjections("redis-replication", server) })),
  plan: (snapshot, target) => {
    const server = findServer(snapshot, target);
    if (server === null) return nothingToDo;
    const master = findSoleMaster(snapshot);
    return {
      assumptions: [holds.stopped(target), master === null ? holds.noMaster() : holds.soleMaster(master.member)],
      ...(master === null ? planStartWithoutMaster(snapshot, server) : planStartAsReplica(snapshot, server, master)),
    };
  },
};

/** Restarts a replica, or a server that has no replicas. */
export const restartServer: RecoveryAction<ReplicationSnapshot> = {
  action: "redis-replication/restart-server",
  risk: "R2",
  answers: ["redis-replication/NodeHung", "redis-replication/MemoryFragmented"],
  verifyWithinMs: resyncMs,
  objections: (snapshot) => collectObjections(checks.noSentinel(snapshot)),
  targets: (snapshot) =>
    snapshot.servers
      .filter(({ standing }) => standing.kind === "serving" || standing.kind === "hung")
      .map((server) => ({
        target: server.member,
        objections: [
          ...collectObjections(checkRestartable(snapshot, server)),
          ...controlObjections("redis-replication", server),
        ],
      })),
  plan: (snapshot, target) => {
    const server = findServer(snapshot, target);
    if (server === null) return nothingToDo;
    const master = findSoleMaster(snapshot);
    return master === null || master === server
      ? planSingleRestart(server)
      : planReplicaRestart(snapshot, server, master);
  },
};

function checkRestartable(snapshot: ReplicationSnapshot, server: Server): Sentence | null {
  const { member } = server;
  const master = findSoleMaster(snapshot);
  const isAlone = snapshot.servers.length === 1 && (replicationOf(server)?.replicas.length ?? 0) === 0;
  if (isAlone && getReplicaState(server) === null) return null;
  if (master === null) return sentence("redis-replication/needs-one-master");
  if (master === server) return sentence("redis-replication/switch-over-first", { member });
  return server.standing.kind === "hung" || isDownstream(snapshot, server, master)
    ? null
    : sentence("redis-replication/rejoin-first", { member });
}

function planSingleRestart(server: Server): PlannedSteps {
  const { member, saving } = server;
  const assumptions = layout("redis-replication", [server]);
  const goal = [holds.acceptsWrites(member)];
  // SIGTERM saves a snapshot if save points are set. A hung server is killed and saves nothing.
  const savesData =
    infoOf(server)?.persistence?.usesAppendOnlyFile === true || (saving?.kind === "value" && !saving.value.isOff);
  return {
    steps: serverSteps.restart(server, [...assumptions, holds.noSentinel()], goal),
    warnings: [
      sentence("redis-replication/warning.outage", { member }),
      ...(savesData ? [] : [sentence("redis-replication/warning.memory-only", { member })]),
    ],
    assumptions,
    goal,
    ...(!savesData && { risk: "R3" }),
  };
}

function planReplicaRestart(snapshot: ReplicationSnapshot, server: Server, master: Server): PlannedSteps {
  const assumptions = [holds.soleMaster(master.member), ...layout("redis-replication", [server])];
  const source = findSource(snapshot, server) ?? master;
  const isSaved = findSavedSource(snapshot, server) === source;
  const saved = isSaved ? {} : saveRole(server, getAddress(source), assumptions);
  return {
    assumptions,
    ...joinFragments(
      saved,
      { steps: serverSteps.restart(server, [...assumptions, holds.noSentinel()], [holds.serving(server.member)]) },
      isSaved || source !== master ? {} : repoint(server, master),
      describeCascadeRisk(snapshot, server, saved),
      { goal: [holds.copies({ member: server.member, master: source.member })] },
    ),
  };
}

/** A replica that starts as an empty master would empty its own replicas. */
function describeCascadeRisk(snapshot: ReplicationSnapshot, server: Server, saved: Fragment): Fragment {
  const replicas = namesOf(listFollowers(snapshot, server));
  return saved.risk === undefined || replicas === ""
    ? {}
    : { objections: [sentence("redis-replication/cascade-unsaved", { member: server.member, replicas })] };
}

function listTurns(snapshot: ReplicationSnapshot): readonly Turn[] {
  const master = findSoleMaster(snapshot);
  if (master === null) return [];
  const isReplica = [holds.replica(master.member)];
  return [
    ...turnsBy(restartServer, snapshot, listReplicas(snapshot)),
    leadersTurn(
      master.member,
      turnsBy(switchover, snapshot, listSuccessors(snapshot)),
      controlObjections("redis-replication", master),
      ({ steps }) => [
        ...steps,
        { ...serverSteps.stop(master, isReplica), awaited: [holds.allReplicate()] },
        serverSteps.start(master, isReplica),
      ],
    ),
  ];
}

const restartInTurns = oneAfterTheOther<ReplicationSnapshot>({
  action: "redis-replication/rolling-restart",
  between: { holds: holds.allReplicate, check: checks.allReplicate },
  turns: listTurns,
});

/** Restarts the replicas, switches over, and restarts the old master. */
export const rollingRestart: RecoveryAction<ReplicationSnapshot> = {
  ...restartInTurns,
  plan: (snapshot, target) => {
    const plan = restartInTurns.plan(snapshot, target);
    // The old master would come back as a second master if its new role could not be saved.
    const causes = plan.warnings.filter(({ code }) => code.includes("/unsaved."));
    const unsaved = causes.length > 0 ? [sentence("redis-replication/rolling-unsaved"), ...causes] : [];
    return {
      ...plan,
      objections: [...listTurns(snapshot).flatMap((turn) => turn.plan().objections ?? []), ...unsaved],
    };
  },
};
