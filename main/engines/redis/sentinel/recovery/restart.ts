import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import type { Condition, PlannedSteps, PlanLookup } from "../../../api/recovery";
import { isServerDown, joinMemberNames, getReplicationInfo } from "../../server/model/server";
import { buildRolesUnchangedConditions, createStopStartStepBuilders } from "../../../shared/process/member-process";
import { redisServerTimeouts, extendRestart } from "../../server/recovery/steps";
import { type RestartDetails, createRestartAction } from "../../../shared/plans/restart-action";
import { assessRedisStart } from "../../server/recovery/next-start/start-facts";
import { assessSavedSettings } from "../../server/recovery/next-start/saved-settings";
import { findSavedRole, getSavedMasterAddress, stopIfMaster } from "../../server/recovery/next-start/saved-role";
import { readServerFiles } from "../../server/recovery/next-start/server-files";
import { stateEffect } from "../../../api/plan-parts";
import {
  findDataServerByAddress,
  getServerNameByAddress,
  listMasters,
  findSoleMaster,
  getReplicationSource,
  listSentinelsMonitoringMaster,
  type RedisDataServer,
  type SentinelSnapshot,
  isKnownToSentinels,
} from "../snapshot";
import { countRequiredSentinelVotes } from "../model/tolerance";
import { describeDiscardedWrites, predictStartRole } from "./safety/facts";
import { conditions } from "./conditions";
import { buildReplicaOfStep, fullResyncTimeoutMs } from "./replica";

export const sentinelStopStartStepBuilders = createStopStartStepBuilders(
  "redis-sentinel",
  { ...conditions, runs: conditions.serving },
  redisServerTimeouts,
);
type Member = SentinelSnapshot["members"][number];

/** Restarts a replica, a sentinel or a hung member. A master must fail over first. */
export const restartMemberAction = createRestartAction<SentinelSnapshot, Member>({
  engine: "redis-sentinel",
  action: "redis-sentinel/restart-member",
  steps: sentinelStopStartStepBuilders,
  answers: ["redis-sentinel/NodeHung", "redis-sentinel/Tilt"],
  verifyWithinMs: fullResyncTimeoutMs,
  listMembers: ({ members }) =>
    members.filter(({ memberState }) => memberState.kind === "serving" || memberState.kind === "hung"),
  listMemberBlockers: listRestartBlockers,
  describeRestart,
});

/** Starts a data server or sentinel that its host reports as stopped. */
export const startMemberAction = createRestartAction<SentinelSnapshot, Member>({
  engine: "redis-sentinel",
  action: "redis-sentinel/start-member",
  steps: sentinelStopStartStepBuilders,
  answers: [
    "redis-sentinel/NodeStopped",
    "redis-sentinel/NoMaster",
    "redis-sentinel/NoQuorum",
    "redis-sentinel/NobodyWatches",
  ],
  verifyWithinMs: fullResyncTimeoutMs,
  automatic: { kind: "start", answers: ["redis-sentinel/NodeStopped"] },
  listMembers: ({ members }) => members.filter(({ memberState }) => memberState.kind === "stopped"),
  describeRestart,
});

function describeRestart(snapshot: SentinelSnapshot, one: Member, lookUp?: PlanLookup): RestartDetails {
  const isStopped = one.memberState.kind === "stopped";
  const assumptions = isStopped
    ? [conditions.stopped(one.member)]
    : buildRolesUnchangedConditions("redis-sentinel", [one]);
  const common = {
    assumptions,
    safeToStop: assumptions,
    safeToStart: isStopped ? assumptions : [],
    recovered: buildRecoveredConditions(snapshot, one),
  };
  if (one.kind === "sentinel") return common;
  const demotion = planDemotionAfterStart(snapshot, one, lookUp);
  const isDemoted = demotion.steps.length > 0;
  const mustBeReplica = !isDemoted && findSavedRole(one, lookUp) === "replica";
  const mayLead = isStopped && !isDemoted && !mustBeReplica;
  const safeToLead = [...assumptions, ...listConditionsToStartAsMaster(snapshot)];
  return extendRestart(
    {
      ...common,
      ...(mayLead && { assumptions: safeToLead, safeToStart: safeToLead }),
      // The server may have been promoted since the plan was made, for example during a rolling restart.
      safeToStop: [...assumptions, conditions.anotherMaster(one.member)],
      ...(isDemoted && { recovered: [conditions.serving(one.member)], afterStart: demotion.steps }),
      ...(mustBeReplica && {
        recovered: [...common.recovered, conditions.replaced(one.member)],
        wrongRole: stopIfMaster("redis-sentinel", one, conditions.outvoted(one.member)),
      }),
    },
    assessRedisStart("redis-sentinel", one, predictStartRole(snapshot, one, lookUp), lookUp),
    assessSavedSettings("redis-sentinel", one, false, lookUp),
    stateEffect(
      "second-leader",
      ...(isStopped && (!mustBeReplica || readServerFiles(one, lookUp) === null)
        ? warnOfSecondMaster(snapshot, one)
        : []),
    ),
    demotion,
  );
}

/** The sentinels must not replace the master between the plan and the start, because no step would demote the server. */
function listConditionsToStartAsMaster(snapshot: SentinelSnapshot): readonly Condition[] {
  return [conditions.noElection(), ...(listMasters(snapshot).length === 0 ? [conditions.noMaster()] : [])];
}

/**
 * Plans a REPLICAOF step to run right after a data server is started, in case it starts as a second master. The
 * sentinels would demote it only after about ten seconds, and writes accepted until then would be lost.
 */
function planDemotionAfterStart(
  snapshot: SentinelSnapshot,
  one: RedisDataServer,
  lookUp?: PlanLookup,
): Pick<PlannedSteps, "steps" | "warnings" | "goal"> {
  const saved = findSavedRole(one, lookUp);
  const isCompared = lookUp !== undefined && describeDiscardedWrites(snapshot, one.member, lookUp) !== null;
  const warnings =
    isServerDown(one) && !isCompared
      ? [createWarning("redis-sentinel/warning.writes-dropped", ["data-lost unchecked"], { member: one.member })]
      : [];
  const master = findSoleMaster(snapshot);
  const { advertisedMaster } = snapshot;
  // A running replica is taken to come back as one, unless its configuration shows otherwise.
  const mayStartAsMaster = saved === "master" || (saved === null && isServerDown(one));
  // The sentinels would repoint a replica of a former master only after their failover-timeout.
  const isOutdated = isServerDown(one) && namesOtherSource(snapshot, one, lookUp);
  if (
    !(mayStartAsMaster || isOutdated) ||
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
 * master is the right one, so it demotes neither.
 */
function warnOfSecondMaster(snapshot: SentinelSnapshot, one: Member): readonly Message[] {
  const masters = listMasters(snapshot);
  if (masters.length === 0 || snapshot.advertisedMaster !== null) return [];
  const params = { member: one.member, master: joinMemberNames(masters) };
  return [createMessage("redis-sentinel/warning.stays-master", params)];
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
      : [];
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
    : [];
}

/** Returns true if the sentinels manage the server, and its configuration names another source than their master. */
function namesOtherSource(snapshot: SentinelSnapshot, one: RedisDataServer, lookUp?: PlanLookup): boolean {
  const files = readServerFiles(one, lookUp);
  if (files === null || isKnownToSentinels(snapshot, one) !== true) return false;
  return findDataServerByAddress(snapshot, getSavedMasterAddress(files)) !== findSoleMaster(snapshot);
}
