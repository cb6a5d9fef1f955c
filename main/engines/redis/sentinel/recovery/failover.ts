import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import type { RedisCall } from "../../../../remote/probe/probe";
import { preferredSuccessorOption, type Step } from "../../../api/recovery";
import { getRedisLogin } from "../../server/settings";
import { canPauseWrites } from "../../server/reading/versions";
import { type PartialRecoveryPlan, mergePartialRecoveryPlans, stateEffect } from "../../../api/plan-parts";
import { assessDemotion } from "../../server/recovery/takeover/demotion";
import { checkCommandsAvailable } from "../../server/recovery/takeover/access";
import { defineMemberAction } from "../../../shared/plans/member-action";
import {
  listMasters,
  findSoleMaster,
  listSentinelsMonitoringMaster,
  type RedisDataServer,
  type Sentinel,
  type SentinelSnapshot,
} from "../snapshot";
import { listPreferredReplicas, listSelectionShortfalls } from "./safety/selection";
import { warnOfUncheckedSentinels } from "./safety/commands";
import {
  checkReplicaAcksAreRecent,
  checkRunningSentinelsRead,
  checkSentinelsAgree,
  conditions,
  checkPreferredReplicaLag,
  checkSentinelsReadyForFailover,
  checkPromotionCandidatesReachable,
} from "./conditions";
import { buildReplicaOfCall, buildSaveRoleCalls, warnOfUnsavedRole } from "./replica";
import { planDownAfterTimeoutIncrease } from "./down-after";
import { assessWayBack, planPreference } from "./prefer";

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
export const sentinelFailoverAction = defineMemberAction<SentinelSnapshot, RedisDataServer>({
  action: "redis-sentinel/failover",
  traits: ["switchover"],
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
  listMembers: listMasters,
  describeTarget: (_snapshot, { member }) => ({ replacedLeader: member, replacesByElection: member }),
  assessWayBack,
  plan: (snapshot, master, options, lookUp) => {
    const wanted = options?.[preferredSuccessorOption];
    const preference = wanted === undefined ? null : planPreference(snapshot, String(wanted));
    const successors = preference === null ? listPreferredReplicas(snapshot) : [preference.successor];
    return mergePartialRecoveryPlans(
      { blockers: wanted === undefined ? [] : listWantedBlockers(snapshot, String(wanted)) },
      { steps: preference === null ? [] : [preference.lower] },
      planHandover(snapshot, master, successors[0]),
      { steps: preference === null ? [] : [preference.restore] },
      ...successors.map((successor) => assessDemotion("redis-sentinel", master, successor)),
      { warnings: [...warnOfUnsavedRole(master, lookUp), ...warnOfUncheckedSentinels(snapshot)] },
    );
  },
});

function listWantedBlockers(snapshot: SentinelSnapshot, member: string): readonly Message[] {
  const shortfalls = snapshot.data.flatMap((one) =>
    one.member === member ? listSelectionShortfalls(snapshot, one) : [],
  );
  return shortfalls.map(({ message }) => message);
}

function planHandover(
  snapshot: SentinelSnapshot,
  master: RedisDataServer,
  next: RedisDataServer | undefined,
): PartialRecoveryPlan {
  const target = master.member;
  const coordinator = findSentinelOnHost(snapshot, master.node) ?? findSentinelOnOtherHost(snapshot, master.node);
  if (coordinator === null || snapshot.advertisedMaster === null) return {};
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
  if (next === undefined || !canPauseWrites(master))
    return {
      steps: [
        {
          ...buildFailoverStep(coordinator),
          preconditions: [...isSafe, conditions.goodReplica({ allowedBytes: maxFailoverLagBytes })],
          awaited: [conditions.replicaRolesKnown()],
          postconditions: done,
        },
      ],
      ...stateEffect("possible-loss", createMessage("redis-sentinel/warning.unsent-lost", { master: target })),
      ...rest,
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
    blockers: [
      ...downAfter.blockers,
      checkCommandsAvailable("redis-sentinel", master, "CLIENT PAUSE", "CLIENT UNPAUSE", "REPLICAOF"),
    ].filter((one) => one !== null),
    steps: [
      ...downAfter.raise,
      {
        title: createMessage("redis-sentinel/step.hold", { member: target, holdMs: firstHoldMs }),
        node: master.node,
        effect: buildPauseCommand(master, firstHoldMs),
        pausesWrites: true,
        changes: true,
        deadlineMs: catchUpTimeoutMs,
        preconditions: [
          ...isSafe,
          downAfter.longEnoughCondition,
          conditions.goodReplica({ allowedBytes: maxFailoverLagBytes }),
        ],
        awaited: [conditions.replicaRolesKnown()],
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
        preconditions: [...isSafe, conditions.goodReplica({ allowedBytes: maxFailoverLagBytes })],
        // A paused master still sends PING to its replicas, so a poll can find it a few bytes ahead of them.
        awaited: [all],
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
        // If this fails, the sentinels demote the old master, and their timeout must still be restored.
        independentPart: target,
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
      createWarning("redis-sentinel/warning.writes-held", ["clients-refused during-run"], { master: target, holdMs }),

      ...downAfter.warnings,
    ],
    ...rest,
  };
}

function buildPauseCommand(master: RedisDataServer, forMs: number): RedisCall {
  const command = ["CLIENT", ...(forMs === 0 ? ["UNPAUSE"] : ["PAUSE", String(forMs), "WRITE"])] as const;
  return { kind: "redis", login: getRedisLogin(master.memberConfig), command };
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
export function findSentinelOnOtherHost(snapshot: SentinelSnapshot, host: string): Sentinel | null {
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

export function buildFailoverStep(coordinator: Sentinel): Omit<Step, "preconditions" | "postconditions"> {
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
