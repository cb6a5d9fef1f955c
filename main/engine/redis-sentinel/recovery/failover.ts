import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { RedisCall } from "../../../probe/probe";
import type { RecoveryAction, Step } from "../../api/recovery";
import { warnAboutUnreachableReplicas } from "../../shared/safety/unreadable-replicas";
import { planMemberFencing } from "../../shared/safety/fencing";
import { buildRolesUnchangedConditions, emptyRecoveryPlan } from "../../shared/process/member-process";
import { getServerInfo, isServerDown, isServerStateUnknown, joinMemberNames } from "../../shared/redis-server/server";
import { getRedisLogin } from "../../shared/redis-server/settings";
import {
  findDataServerByAddress,
  isPromotableReplica,
  listMasters,
  listReplicas,
  findSoleMaster,
  listSentinelsMonitoringMaster,
  type RedisDataServer,
  type Sentinel,
  type SentinelSnapshot,
} from "../snapshot";
import {
  checkReplicaAcksAreRecent,
  checkRunningSentinelsRead,
  checkSentinelsAgree,
  conditions,
  checkPreferredReplicaLag,
  checkSentinelsReadyForFailover,
  getReplicationOffsetBytes,
  getReplicaPriority,
  listSentinelPromotionCandidates,
  checkNoSentinelReachesMaster,
  checkPromotionCandidatesReachable,
  checkNoSentinelQuorum,
} from "./conditions";
import { buildReplicaOfCall, buildSaveRoleCalls, warnOfUnsavedRole } from "./replica";
import { canPauseWrites } from "../../shared/redis-server/version";
import { planDownAfterTimeoutIncrease } from "./down-after";

/** The maximum lag of the replica to promote. Sentinel does not wait for it to catch up. */
const maxFailoverLagBytes = 1 << 20;
/**
 * How long to wait for a Sentinel failover to complete. Sentinel demotes the old master about ten seconds after the
 * promotion, and a full resync may follow.
 */
const failoverTimeoutMs = 60_000;
/**
 * The maximum total write pause. The pause expires even if Evenkeel exits or loses its connection to the master's host.
 */
const holdMs = 25_000;
/**
 * How long to wait for a replica to catch up while writes are paused, before the failover is cancelled. It normally
 * catches up almost immediately.
 */
const catchUpTimeoutMs = 10_000;
/**
 * The time limit for starting the failover once writes are paused on the master. After a later start, the pause could
 * expire before the replica has been promoted.
 */
const failoverStartWindowMs = 8_000;

/**
 * Runs a planned failover with SENTINEL FAILOVER. Sentinel alone could lose writes, because it does not wait for the
 * replica to catch up and leaves the old master writable for about ten seconds. This action therefore pauses writes on
 * the master first (the pause expires even if Evenkeel exits) and demotes that master right after the promotion.
 */
export const sentinelFailoverAction: RecoveryAction<SentinelSnapshot> = {
  action: "redis-sentinel/failover",
  baseEffect: "interruption",
  answers: [],
  verifyWithinMs: 120_000,
  blockers: (snapshot) => {
    const master = findSoleMaster(snapshot);
    if (master === null) return [createMessage("redis-sentinel/no-sole-master")];
    return [
      checkSentinelsAgree(snapshot, master.member),
      checkSentinelsReadyForFailover(snapshot) ?? checkRunningSentinelsRead(snapshot),
      checkPreferredReplicaLag(snapshot, maxFailoverLagBytes),
      checkPromotionCandidatesReachable(snapshot),
      checkReplicaAcksAreRecent(snapshot),
    ].filter((reason) => reason !== null);
  },
  targets: (snapshot) =>
    listMasters(snapshot).map(({ member }) => ({ target: member, blockers: [], replacedLeader: member })),
  plan: (snapshot, target) => {
    const master = findSoleMaster(snapshot);
    const coordinator =
      master === null
        ? null
        : (findSentinelOnHost(snapshot, master.node) ?? findSentinelOnOtherHost(snapshot, master.node));
    if (master === null || master.member !== target || coordinator === null || snapshot.advertisedMaster === null)
      return emptyRecoveryPlan;
    const done = [
      conditions.movedOn({ member: target, configEpoch: snapshot.advertisedMaster.configEpoch }),
      conditions.demoted(target),
    ];
    const isSafe = [
      conditions.soleMaster(target),
      conditions.agree(target),
      conditions.calm(),
      conditions.candidatesSeen(),
      conditions.acknowledged(),
    ];
    const rest = { assumptions: [conditions.soleMaster(target), conditions.agree(target)], goal: done };
    const next = predictPromotedReplica(snapshot);
    if (next === null || !canPauseWrites(master))
      return {
        steps: [
          {
            ...buildFailoverStep(coordinator),
            preconditions: [...isSafe, conditions.goodReplica({ allowedBytes: maxFailoverLagBytes })],
            postconditions: done,
          },
        ],
        warnings: [createMessage("redis-sentinel/warning.unsent-lost", { master: target })],
        ...rest,
        risk: "R3",
      };
    const all = conditions.goodReplica({ allowedBytes: 0 });
    const isOnMasterHost = coordinator.node === master.node;
    const step = buildFailoverStep(coordinator);
    // If the sentinel that runs the failover is on the master's host, writes are paused twice: while the replica
    // catches up, and again for the failover. The first pause is then shortened, so that the total stays within
    // `holdMs`.
    const firstHoldMs = isOnMasterHost ? catchUpTimeoutMs : holdMs;
    const downAfter = planDownAfterTimeoutIncrease(snapshot, coordinator, holdMs, isSafe);
    return {
      blockers: downAfter.blockers,
      steps: [
        ...downAfter.raise,
        {
          title: createMessage("redis-sentinel/step.hold", { member: target, holdMs: firstHoldMs }),
          node: master.node,
          effect: buildPauseCommand(master, firstHoldMs),
          changes: true,
          deadlineMs: catchUpTimeoutMs,
          preconditions: [
            ...isSafe,
            downAfter.longEnoughCondition,
            conditions.goodReplica({ allowedBytes: maxFailoverLagBytes }),
          ],
          postconditions: [all],
          rollsBackOnFailure: true,
          undo: {
            kind: "by",
            title: createMessage("redis-sentinel/step.resume", { member: target }),
            node: master.node,
            effect: buildPauseCommand(master, 0),
            deadlineMs: catchUpTimeoutMs,
            preconditions: [conditions.mayResume(target)],
            // Redis does not report whether writes are paused, so there is nothing to verify.
            postconditions: [],
          },
        },
        {
          ...step,
          // If the sentinel is on the master's host, extend the write pause just before sending SENTINEL FAILOVER, so
          // that time spent on checks does not shorten the pause.
          ...(isOnMasterHost && {
            effect: {
              kind: "calls",
              calls: [buildPauseCommand(master, holdMs - firstHoldMs), buildFailoverCommand(coordinator)],
            },
          }),
          withinMs: failoverStartWindowMs,
          preconditions: [...isSafe, all],
          postconditions: [conditions.anotherMaster(target)],
        },
        {
          title: createMessage("redis-sentinel/step.demote", { member: target }),
          node: master.node,
          // Make the old master a replica of `next`, the replica that Sentinel is expected to promote, and end the
          // write pause. It is harmless if Sentinel promoted another replica: all have the same data, and the sentinels
          // then repoint the old master.
          effect: {
            kind: "calls",
            calls: [
              buildReplicaOfCall(master, next.memberConfig.settings.announced),
              buildPauseCommand(master, 0),
              ...buildSaveRoleCalls(master),
            ],
          },
          changes: true,
          deadlineMs: failoverTimeoutMs,
          preconditions: [conditions.anotherMaster(target)],
          // Check only that the old master is demoted. The recovery waits for its resync at the very end, so that a
          // slow resync does not delay restoring `down-after-milliseconds`.
          postconditions: [conditions.replaced(target)],
          undo: { kind: "none", reason: createMessage("redis-sentinel/no-undo.promoted") },
        },
        ...downAfter.restore,
      ],
      warnings: [
        createMessage("redis-sentinel/warning.writes-held", { master: target, holdMs }),
        ...warnOfUnsavedRole(master),
        ...downAfter.warnings,
      ],
      ...rest,
    };
  },
};

function buildPauseCommand(master: RedisDataServer, forMs: number): RedisCall {
  const command = ["CLIENT", ...(forMs === 0 ? ["UNPAUSE"] : ["PAUSE", String(forMs), "WRITE"])] as const;
  return { kind: "redis", login: getRedisLogin(master.memberConfig), command };
}

/**
 * Predicts which replica the sentinels would promote. They compare priority first, and only then offsets, which are a
 * few seconds old.
 */
function predictPromotedReplica(snapshot: SentinelSnapshot): RedisDataServer | null {
  const fit = snapshot.data.filter((one) => isPromotableReplica(snapshot, one));
  return [...fit].sort((one, other) => getReplicaPriority(one) - getReplicaPriority(other))[0] ?? null;
}

/**
 * Forces one sentinel to promote a replica without a vote, for when the master is confirmed down and the sentinels have
 * no quorum. The operator must confirm that the unreachable sentinels are powered off, because they could otherwise
 * promote a second replica across a network partition.
 */
export const emergencyFailoverAction: RecoveryAction<SentinelSnapshot> = {
  action: "redis-sentinel/failover-after-loss",
  baseEffect: "possible-loss",
  answers: ["redis-sentinel/NoMaster", "redis-sentinel/NoQuorum"],
  verifyWithinMs: 60_000,
  blockers: (snapshot) => {
    if (listMasters(snapshot).length > 0) return [createMessage("redis-sentinel/a-master-is-there")];
    if (listSentinelsMonitoringMaster(snapshot).length === 0) return [createMessage("redis-sentinel/nobody-watches")];
    if (listReplicas(snapshot).length === 0) return [createMessage("redis-sentinel/no-good-replica")];
    const hostReachableMembers = snapshot.members.filter(
      (one) => isServerStateUnknown(one) && one.reachability.state === "reachable",
    );
    return [
      hostReachableMembers.length === 0
        ? null
        : createMessage("redis-sentinel/host-answers", { members: joinMemberNames(hostReachableMembers) }),
      checkNoSentinelQuorum(snapshot),
      checkSentinelsReadyForFailover(snapshot),
    ].filter((reason) => reason !== null);
  },
  targets: (snapshot) => {
    const lost = findAdvertisedMaster(snapshot);
    return lost === null ? [] : [{ target: lost.member, blockers: listMasterDownBlockers(snapshot, lost) }];
  },
  plan: (snapshot, target) => {
    const lost = findAdvertisedMaster(snapshot);
    const coordinator = findSentinelOnOtherHost(snapshot, lost?.node ?? "");
    if (lost === null || lost.member !== target || coordinator === null || snapshot.advertisedMaster === null)
      return emptyRecoveryPlan;
    const moved = conditions.movedOn({ member: target, configEpoch: snapshot.advertisedMaster.configEpoch });
    // Fence the old master (keep it from restarting), because after a restart it would accept writes for about ten
    // seconds until a sentinel demotes it.
    const down = planMemberFencing("redis-sentinel", lost);
    const unresponsive = snapshot.data
      .filter((one) => one !== lost && getServerInfo(one) === null)
      .map(({ member }) => member);
    return {
      steps: [
        ...down.steps,
        {
          ...buildFailoverStep(coordinator),
          preconditions: [
            conditions.stopped(target),
            conditions.unheard(target),
            conditions.noMaster(),
            conditions.noVotes(),
            conditions.calm(),
          ],
          // Wait until the sentinel considers a replica promotable, which can take a few seconds after a hung master is
          // killed.
          awaited: [conditions.promotable(coordinator.member)],
          postconditions: [moved],
        },
      ],
      warnings: [
        createMessage("redis-sentinel/warning.unsent-gone", { master: target }),
        ...warnAboutUnreachableReplicas("redis-sentinel", joinMemberNames(listReplicas(snapshot)), unresponsive)
          .warnings,
        createMessage("redis-sentinel/warning.no-vote", {
          member: coordinator.member,
          unseen: joinMemberNames(snapshot.members.filter(isServerStateUnknown)),
        }),
        ...warnOfReplicasAhead(snapshot),
        ...warnOfTooFewReplicas(snapshot),
        ...down.warnings,
      ],
      assumptions: buildRolesUnchangedConditions("redis-sentinel", [lost]),
      goal: [moved, ...down.goal],
      watchMs: down.watchMs,
    };
  },
};

/**
 * Warns if Sentinel may promote a replica that has less data than another replica. This can happen because Sentinel
 * compares priority before offset.
 */
function warnOfReplicasAhead(snapshot: SentinelSnapshot): readonly Message[] {
  const candidates = listSentinelPromotionCandidates(snapshot);
  // Collect the replicas that Sentinel might promote: its first choice by rank, and the highest-ranked replica that is
  // still eligible. These are two different replicas if the first choice has been disconnected for too long.
  const choices = new Set([candidates[0], candidates.find((one) => isPromotableReplica(snapshot, one))]);
  return candidates
    .filter((one) => choices.has(one))
    .flatMap((chosen) =>
      listReplicas(snapshot).flatMap((other) => {
        const params = {
          member: chosen.member,
          other: other.member,
          bytes: getReplicationOffsetBytes(other) - getReplicationOffsetBytes(chosen),
        };
        return params.bytes > 0 ? [createMessage("redis-sentinel/warning.passes-over", params)] : [];
      }),
    );
}

/**
 * Warns if a replica would reject writes after its promotion, because fewer replicas would remain than its
 * `min-replicas-to-write` requires.
 */
function warnOfTooFewReplicas(snapshot: SentinelSnapshot): readonly Message[] {
  const replicas = listReplicas(snapshot);
  const count = replicas.length - 1;
  return replicas.flatMap((replica) => {
    const { member, replicasNeeded } = replica;
    return getReplicaPriority(replica) !== 0 && replicasNeeded?.kind === "value" && replicasNeeded.value > count
      ? [createMessage("redis-sentinel/warning.writes-will-fail", { member, needed: replicasNeeded.value, count })]
      : [];
  });
}

/**
 * Returns the reasons why the master cannot be treated as down. Its host must confirm that it is stopped or hung, and
 * no sentinel may be in contact with it.
 */
function listMasterDownBlockers(snapshot: SentinelSnapshot, lost: RedisDataServer): readonly Message[] {
  if (!isServerDown(lost)) return [createMessage("redis-sentinel/not-proven-stopped", { member: lost.member })];
  const blocker = checkNoSentinelReachesMaster(snapshot, lost.member);
  return blocker === null ? [] : [blocker];
}

function findAdvertisedMaster(snapshot: SentinelSnapshot): RedisDataServer | null {
  return snapshot.advertisedMaster === null
    ? null
    : findDataServerByAddress(snapshot, snapshot.advertisedMaster.address);
}

function listUpToDateSentinels(snapshot: SentinelSnapshot): readonly Sentinel[] {
  return listSentinelsMonitoringMaster(snapshot).filter(
    ({ master }) => master.kind === "value" && master.value.configEpoch === snapshot.advertisedMaster?.configEpoch,
  );
}

function findSentinelOnHost(snapshot: SentinelSnapshot, host: string): Sentinel | null {
  return listUpToDateSentinels(snapshot).find(({ node }) => node === host) ?? null;
}

/** Returns a sentinel with the latest configuration epoch, preferring one that is not on the given host. */
function findSentinelOnOtherHost(snapshot: SentinelSnapshot, host: string): Sentinel | null {
  const latest = listUpToDateSentinels(snapshot);
  return latest.find(({ node }) => node !== host) ?? latest[0] ?? null;
}

function buildFailoverCommand({ memberConfig }: Sentinel): RedisCall {
  return {
    kind: "redis",
    login: getRedisLogin(memberConfig),
    command: ["SENTINEL", "FAILOVER", memberConfig.settings.masterName],
  };
}

function buildFailoverStep(coordinator: Sentinel): Omit<Step, "preconditions" | "postconditions"> {
  const { masterName } = coordinator.memberConfig.settings;
  return {
    title: createMessage("redis-sentinel/step.failover", { member: coordinator.member, name: masterName }),
    node: coordinator.node,
    effect: buildFailoverCommand(coordinator),
    changes: true,
    deadlineMs: failoverTimeoutMs,
    undo: { kind: "none", reason: createMessage("redis-sentinel/no-undo.promoted"), unlessSaid: "NOGOODSLAVE" },
  };
}
