import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Condition, PlannedSteps, RecoveryAction } from "../../api/recovery";
import { isServerDown, joinMemberNames, getReplicationInfo } from "../../shared/redis-server/server";
import {
  listMemberStopStartBlockers,
  buildRolesUnchangedConditions,
  emptyRecoveryPlan,
  createStopStartStepBuilders,
} from "../../shared/process/member-process";
import { couldLoseDataOnRestart, redisServerTimeouts } from "../../shared/redis-server/steps";
import {
  findDataServerByAddress,
  findSentinelMember,
  getServerNameByAddress,
  listMasters,
  listReplicas,
  findSoleMaster,
  getReplicationSource,
  listSentinelsMonitoringMaster,
  type RedisDataServer,
  type SentinelSnapshot,
} from "../snapshot";
import { countRequiredSentinelVotes } from "../tolerance";
import { conditions } from "./conditions";
import { buildReplicaOfStep, fullResyncTimeoutMs } from "./replica";

export const sentinelStopStartStepBuilders = createStopStartStepBuilders(
  "redis-sentinel",
  { ...conditions, runs: conditions.serving },
  redisServerTimeouts,
);
type Member = SentinelSnapshot["members"][number];

/** Restarts a replica, a sentinel or a hung member. A master must fail over first. */
export const restartMemberAction: RecoveryAction<SentinelSnapshot> = {
  action: "redis-sentinel/restart-member",
  baseEffect: "interruption",
  answers: ["redis-sentinel/NodeHung", "redis-sentinel/Tilt"],
  verifyWithinMs: fullResyncTimeoutMs,
  blockers: () => [],
  targets: (snapshot) =>
    snapshot.members
      .filter(({ memberState }) => memberState.kind === "serving" || memberState.kind === "hung")
      .map((one) => ({ target: one.member, blockers: listRestartBlockers(snapshot, one) })),
  plan: (snapshot, target) => {
    const one = findSentinelMember(snapshot, target);
    if (one === null) return emptyRecoveryPlan;
    const before = buildRolesUnchangedConditions("redis-sentinel", [one]);
    // Before restarting a data server, check that some other server is the master. The target may have been promoted
    // since the plan was made, for example during a rolling restart.
    const stillReplica = one.kind === "data" ? [conditions.anotherMaster(target)] : [];
    const recovered = buildRecoveredConditions(snapshot, one);
    const replaced = planDemotionAfterStart(snapshot, one);
    return {
      steps: [
        ...sentinelStopStartStepBuilders.restart(one, [...before, ...stillReplica], recovered),
        ...replaced.steps,
      ],
      warnings: replaced.warnings,
      assumptions: before,
      goal: [...recovered, ...replaced.goal],
    };
  },
};

/** Starts a data server or sentinel that its host reports as stopped. */
export const startMemberAction: RecoveryAction<SentinelSnapshot> = {
  action: "redis-sentinel/start-member",
  baseEffect: "interruption",
  answers: [
    "redis-sentinel/NodeStopped",
    "redis-sentinel/NoMaster",
    "redis-sentinel/NoQuorum",
    "redis-sentinel/NobodyWatches",
  ],
  verifyWithinMs: fullResyncTimeoutMs,
  automatic: { kind: "start", answers: ["redis-sentinel/NodeStopped"] },
  blockers: () => [],
  targets: (snapshot) =>
    snapshot.members
      .filter(({ memberState }) => memberState.kind === "stopped")
      .map((one) => ({ target: one.member, blockers: listMemberStopStartBlockers("redis-sentinel", one) })),
  plan: (snapshot, target) => {
    const one = findSentinelMember(snapshot, target);
    if (one === null) return emptyRecoveryPlan;
    const recovered = buildRecoveredConditions(snapshot, one);
    const replicasAtRisk = one.kind === "data" ? listReplicasAtRisk(snapshot, one) : [];
    const starts = isTopologyUnknown(snapshot) ? "may-be-copied" : "starts-empty";
    const secondMasterWarnings = warnOfSecondMaster(snapshot, one);
    const replaced = planDemotionAfterStart(snapshot, one);
    return {
      steps: [
        { ...sentinelStopStartStepBuilders.start(one, recovered), preconditions: [conditions.stopped(target)] },
        ...replaced.steps,
      ],
      warnings: [
        ...(replicasAtRisk.length > 0
          ? [
              createMessage(`redis-sentinel/warning.${starts}`, {
                member: target,
                replicas: joinMemberNames(replicasAtRisk),
              }),
            ]
          : []),
        ...secondMasterWarnings,
        ...replaced.warnings,
      ],
      assumptions: [conditions.stopped(target)],
      goal: [...recovered, ...replaced.goal],
      ...((replicasAtRisk.length > 0 || secondMasterWarnings.length > 0) && { risk: "R3" }),
    };
  },
};

/**
 * Plans a REPLICAOF step to run right after a data server is started, in case it starts as a second master. The
 * sentinels would demote it only after about ten seconds, and writes accepted until then would be lost.
 */
function planDemotionAfterStart(
  snapshot: SentinelSnapshot,
  one: Member,
): Pick<PlannedSteps, "steps" | "warnings" | "goal"> {
  if (one.kind === "sentinel" || !isServerDown(one)) return { steps: [], warnings: [], goal: [] };
  const warnings = [createMessage("redis-sentinel/warning.writes-dropped", { member: one.member })];
  const master = findSoleMaster(snapshot);
  const { advertisedMaster } = snapshot;
  // A server that was a replica in the previous poll needs no REPLICAOF step. After the restart it replicates from the
  // same server as before, whether that is the master or another replica.
  const wasReplica = one.before?.info.replication?.role === "replica";
  if (
    wasReplica ||
    master === null ||
    advertisedMaster === null ||
    findDataServerByAddress(snapshot, advertisedMaster.address) !== master
  )
    return { steps: [], warnings, goal: [] };
  const step = buildReplicaOfStep(one, master, advertisedMaster.address, [
    conditions.serving(one.member),
    conditions.agree(master.member),
  ]);
  return { steps: [step], warnings, goal: [conditions.copies({ member: one.member, master: master.member })] };
}

/**
 * Warns if the server may start as a second master that nothing demotes. Without a sentinel, Evenkeel cannot tell which
 * master is the right one, so it demotes neither. A stopped server's role is not known.
 */
function warnOfSecondMaster(snapshot: SentinelSnapshot, one: Member): readonly Message[] {
  const masters = listMasters(snapshot);
  if (one.kind === "sentinel" || masters.length === 0 || snapshot.advertisedMaster !== null) return [];
  const params = { member: one.member, master: joinMemberNames(masters) };
  return [createMessage("redis-sentinel/warning.stays-master", params)];
}

/** Returns true if no sentinel or data server reports the replication topology. */
function isTopologyUnknown(snapshot: SentinelSnapshot): boolean {
  return snapshot.advertisedMaster === null && snapshot.data.every((one) => getReplicationInfo(one) === null);
}

/**
 * Lists the data servers that would lose their data if the server `one` restarted as an empty master and they
 * synced from it. The list is empty if that server is known not to be a master, or if it keeps its data across
 * restarts.
 */
function listReplicasAtRisk(snapshot: SentinelSnapshot, one: RedisDataServer): readonly RedisDataServer[] {
  const isMaster =
    isTopologyUnknown(snapshot) ||
    findDataServerByAddress(snapshot, snapshot.advertisedMaster?.address ?? "") === one ||
    listReplicas(snapshot).some(
      (replica) => findDataServerByAddress(snapshot, getReplicationSource(replica) ?? "") === one,
    );
  return isMaster && couldLoseDataOnRestart(one)
    ? snapshot.data.filter((other) => other !== one && mayHoldData(other))
    : [];
}

/** A hung server keeps its data in memory and resyncs when it resumes. A stopped one does so after loading its AOF. */
function mayHoldData(server: RedisDataServer): boolean {
  return server.memberState.kind !== "stopped" || !couldLoseDataOnRestart(server);
}

/**
 * Returns the conditions that must hold after a restart. A sentinel must monitor the master again. A data server must
 * respond and, if it was a replica, follow its previous source.
 */
function buildRecoveredConditions(snapshot: SentinelSnapshot, one: Member): readonly Condition[] {
  if (one.kind === "sentinel") return [conditions.watches(one.member)];
  const source = getReplicationSource(one);
  return [
    conditions.serving(one.member),
    ...(source === null
      ? []
      : [conditions.copies({ member: one.member, master: getServerNameByAddress(snapshot, source) })]),
  ];
}

function listRestartBlockers(snapshot: SentinelSnapshot, one: Member): readonly Message[] {
  if (one.kind === "data")
    return getReplicationInfo(one)?.role === "master" ||
      findSoleMaster(snapshot) === null ||
      // A hung server reports no role, and the only master that responds may be a former one that has come back.
      findDataServerByAddress(snapshot, snapshot.advertisedMaster?.address ?? "") === one
      ? [createMessage("redis-sentinel/fail-over-first", { member: one.member })]
      : listMemberStopStartBlockers("redis-sentinel", one);
  const needs = countRequiredSentinelVotes(snapshot) ?? Infinity;
  const left = listSentinelsMonitoringMaster(snapshot).filter((other) => other !== one).length;
  return left < needs
    ? [
        createMessage("redis-sentinel/votes-would-lack", {
          member: one.member,
          left,
          needs: Number.isFinite(needs) ? needs : 0,
        }),
      ]
    : listMemberStopStartBlockers("redis-sentinel", one);
}
