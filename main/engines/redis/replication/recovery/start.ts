import { type Message, type MessageCode, createMessage } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import { mayLoseData } from "../../../../../contract/logic/plan-risk";
import type { Condition, PlanLookup, Step } from "../../../api/recovery";
import { type RedisServer, getServerInfo, joinMemberNames } from "../../server/model/server";
import { type RestartDetails, createRestartAction } from "../../../shared/plans/restart-action";
import { type StartRole, assessRedisStart, findLoadedFile } from "../../server/recovery/next-start/start-facts";
import { createStopStartStepBuilders } from "../../../shared/process/member-process";
import { extendRestart, redisServerTimeouts } from "../../server/recovery/steps";
import { formatAddress, parseAddress } from "../../server/model/address";
import { readServerFiles } from "../../server/recovery/next-start/server-files";
import { stateEffect } from "../../../api/plan-parts";
import { stopIfMaster } from "../../server/recovery/next-start/saved-role";
import {
  type ReplicationServer,
  type ReplicationSnapshot,
  findMemberByAddress,
  findSoleMaster,
  isReplicatingFrom,
  listDirectReplicas,
  listMasters,
  unreachableMasterAddressForFencing,
} from "../snapshot";
import { describeDiscardedWrites, predictStartRole } from "./safety";
import {
  checkCanReplicateFrom,
  getAnnouncedAddress,
  planReplicateFromMaster,
  planSaveRoleToConfig,
  resyncTimeoutMs,
} from "./steps";
import { checks, conditions, omitNullBlockers } from "./conditions";
import { getConfiguredMasterAddress } from "./saved-role";

export const redisStopStartStepBuilders = createStopStartStepBuilders(
  "redis-replication",
  { ...conditions, runs: conditions.serving },
  redisServerTimeouts,
);

export const startServerAction = createRestartAction<ReplicationSnapshot, ReplicationServer>({
  engine: "redis-replication",
  action: "redis-replication/start-server",
  steps: redisStopStartStepBuilders,
  answers: ["redis-replication/NodeStopped", "redis-replication/NoMaster"],
  automatic: { kind: "start", answers: ["redis-replication/NodeStopped"] },
  verifyWithinMs: resyncTimeoutMs,
  blockers: (snapshot) => [
    checks.noSentinel(snapshot),
    listMasters(snapshot).length > 1 ? createMessage("redis-replication/needs-one-master") : null,
  ],
  listMembers: ({ servers }) => servers.filter(({ memberState }) => memberState.kind === "stopped"),
  describeRestart: (snapshot, server, lookUp) => {
    const master = findSoleMaster(snapshot);
    const role = predictStartRole(snapshot, server, lookUp);
    const assumptions = [
      conditions.stopped(server.member),
      master === null ? conditions.noMaster() : conditions.soleMaster(master.member),
    ];
    const safeToStart = [...assumptions, conditions.noSentinel()];
    const details =
      master === null
        ? describeStartWithoutMaster(snapshot, server, role, lookUp)
        : describeStartAsReplica(snapshot, server, master, safeToStart, lookUp);
    return extendRestart(
      { safeToStop: [], safeToStart, recovered: [conditions.serving(server.member)], ...details },
      { assumptions },
      assessRedisStart("redis-replication", server, role, lookUp),
    );
  },
});

/** Returns the monitored server that this server's configuration file names as its master. */
export function findConfiguredMaster(
  snapshot: ReplicationSnapshot,
  server: ReplicationServer,
): ReplicationServer | null {
  const saved = getConfiguredMasterAddress(server) ?? "";
  return saved === "" ? null : findMemberByAddress(snapshot.servers, server.memberConfig, parseAddress(saved));
}

/** Requires a server whose role is saved to come up as a replica. */
export function expectReplica(
  server: ReplicationServer,
): Pick<RestartDetails, "recovered"> & Required<Pick<Step, "wrongRole">> {
  return {
    recovered: [conditions.serving(server.member), conditions.replica(server.member)],
    wrongRole: stopIfMaster("redis-replication", server, conditions.master(server.member)),
  };
}

/** The replica role is written to the configuration file first, so that the server never runs as a second master. */
function describeStartAsReplica(
  snapshot: ReplicationSnapshot,
  server: ReplicationServer,
  master: ReplicationServer,
  preconditions: readonly Condition[],
  lookUp?: PlanLookup,
): Partial<RestartDetails> {
  const { member } = server;
  const params = { member, master: master.member };
  const file = findLoadedFile(server, readServerFiles(server));
  const isEmptied = getServerInfo(master)?.keyCount === 0 && file !== null && file?.hasKeys !== false;
  const emptying = stateEffect(
    "possible-loss",
    isEmptied ? createMessage("redis-replication/warning.master-empty", params) : null,
  );
  const source = findConfiguredMaster(snapshot, server);
  if (source !== null && (source === master || isReplicatingFrom(snapshot, source, master)))
    return extendRestart(expectReplica(server), emptying, {
      goal: [conditions.copies({ member, master: source.member })],
    });
  const saved = planSaveRoleToConfig(server, getAnnouncedAddress(master), preconditions);
  // A --replicaof start option would override the edited file.
  const repointed = planReplicateFromMaster(server, master);
  const replicas = joinMemberNames(listDirectReplicas(snapshot, server));
  const mayStartAsMaster = mayLoseData(saved);
  const isCompared = lookUp !== undefined && describeDiscardedWrites(snapshot, member, lookUp) !== null;
  return extendRestart(
    {
      beforeStart: saved.steps ?? [],
      afterStart: repointed.steps ?? [],
      ...(!mayStartAsMaster && expectReplica(server)),
    },
    emptying,
    stateEffect("possible-loss", isCompared ? null : createMessage("redis-replication/warning.discards", params)),
    {
      blockers: omitNullBlockers(
        checkCanReplicateFrom(server, master),
        mayStartAsMaster && replicas !== ""
          ? createMessage("redis-replication/rejoin-followers-first", { member, replicas })
          : null,
      ),
    },
    saved,
    repointed,
  );
}

function describeStartWithoutMaster(
  snapshot: ReplicationSnapshot,
  server: ReplicationServer,
  role: StartRole,
  lookUp?: PlanLookup,
): Partial<RestartDetails> {
  const { member } = server;
  const saved = getConfiguredMasterAddress(server);
  const isFencedInFile = saved === formatAddress(unreachableMasterAddressForFencing);
  if (role.kind === "replica")
    return {
      ...expectReplica(server),
      warnings: isFencedInFile ? [createWarning("redis-replication/warning.fenced", [], { member })] : [],
    };
  const followers = listDirectReplicas(snapshot, server);
  const describe = (code: MessageCode, replicas: readonly RedisServer[]): Message | null =>
    replicas.length === 0 ? null : createMessage(code, { member, replicas: joinMemberNames(replicas) });
  const isAppendOnly = readServerFiles(server, lookUp)?.directives.get("appendonly")?.toLowerCase() === "yes";
  return extendRestart(
    {
      goal: [
        ...(saved === "" || followers.length > 0 ? [conditions.acceptsWrites(member)] : []),
        ...followers.map((replica) => conditions.copies({ member: replica.member, master: member })),
      ],
      warnings:
        role.replicas.length > 0 || isAppendOnly
          ? []
          : [createWarning("redis-replication/warning.last-snapshot", [], { member })],
    },
    stateEffect(
      "unreplicated-writes",
      describe(
        "redis-replication/warning.replicas-reload",
        followers.filter((one) => getServerInfo(one)?.keyCount !== 0),
      ),
    ),
    // Nothing records a promotion, so a server that does not respond may have been the master since.
    stateEffect(
      "possible-loss",
      describe(
        "redis-replication/warning.peers-unread",
        role.replicas.filter((one) => getServerInfo(one) === null),
      ),
    ),
  );
}
