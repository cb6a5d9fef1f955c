import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RedisCall } from "../../../probe/probe";
import type { RecoveryAction, Step } from "../../engine";
import { copiesLeftOut } from "../../shared/copies-left-out";
import { keepDown } from "../../shared/keep-down";
import { layout, nothingToDo } from "../../shared/member-process";
import { infoOf, isGone, isUndetermined, namesOf } from "../../shared/redis-server/server";
import { loginOf } from "../../shared/redis-server/settings";
import {
  dataAt,
  isEligible,
  mastersOf,
  replicasOf,
  soleMaster,
  watchingSentinels,
  type DataServer,
  type Sentinel,
  type SentinelSnapshot,
} from "../snapshot";
import {
  checkAcknowledged,
  disagreement,
  holds,
  noGoodReplica,
  notCalm,
  priorityOf,
  stillHeard,
  unseenCandidate,
  votesAreThere,
} from "./judges";
import { wordsOf } from "./replica";
import { canPauseWrites } from "../../shared/redis-server/version";
import { planDownAfterChange } from "./down-after";

/** The maximum lag of the replica to promote. Sentinel does not wait for it to catch up. */
const lagAllowedBytes = 1 << 20;
/** Sentinel demotes the old master about ten seconds after the promotion, and a full resync may follow. */
const takesMs = 60_000;
/**
 * The maximum total write pause. The pause expires even if Evenkeel exits or loses its connection to the master's host.
 */
const holdMs = 25_000;
/**
 * With writes paused, a replica catches up almost immediately. If it has not within this time, the failover is
 * cancelled.
 */
const catchUpMs = 10_000;
/** The failover must start within this time, so that the write pause lasts until the promotion is complete. */
const beginsWithinMs = 8_000;

/**
 * Runs a planned failover through a sentinel, which chooses the new master by priority and offset. Sentinel does not
 * wait for the replica to catch up, and demotes the old master only about ten seconds later. This action therefore
 * pauses writes first and demotes the old master immediately. The pause expires on the server even if Evenkeel exits.
 */
export const failover: RecoveryAction<SentinelSnapshot> = {
  action: "redis-sentinel/failover",
  risk: "R2",
  answers: [],
  verifyWithinMs: 120_000,
  objections: (snapshot) => {
    const master = soleMaster(snapshot);
    if (master === null) return [sentence("redis-sentinel/no-sole-master")];
    return [
      disagreement(snapshot, master.member),
      notCalm(snapshot),
      noGoodReplica(snapshot, lagAllowedBytes),
      unseenCandidate(snapshot),
      checkAcknowledged(snapshot),
    ].filter((reason) => reason !== null);
  },
  targets: (snapshot) =>
    mastersOf(snapshot).map(({ member }) => ({ target: member, objections: [], relieves: member })),
  plan: (snapshot, target) => {
    const master = soleMaster(snapshot);
    const asked = master === null ? null : (sentinelOn(snapshot, master.node) ?? elsewhere(snapshot, master.node));
    if (master === null || master.member !== target || asked === null || snapshot.told === null) return nothingToDo;
    const done = [holds.movedOn({ member: target, configEpoch: snapshot.told.configEpoch }), holds.demoted(target)];
    const isSafe = [
      holds.soleMaster(target),
      holds.agree(target),
      holds.calm(),
      holds.candidatesSeen(),
      holds.acknowledged(),
    ];
    const rest = { assumptions: [holds.soleMaster(target), holds.agree(target)], goal: done };
    const next = likeliest(snapshot);
    if (next === null || !canPauseWrites(master))
      return {
        steps: [
          {
            ...failoverStep(asked),
            preconditions: [...isSafe, holds.goodReplica({ allowedBytes: lagAllowedBytes })],
            postconditions: done,
          },
        ],
        warnings: [sentence("redis-sentinel/warning.unsent-lost", { master: target })],
        ...rest,
        risk: "R3",
      };
    const all = holds.goodReplica({ allowedBytes: 0 });
    const isBeside = asked.node === master.node;
    const step = failoverStep(asked);
    // A pause that is renewed just before it expires adds to the total, so the two pauses share the limit.
    const firstHoldMs = isBeside ? catchUpMs : holdMs;
    const downAfter = planDownAfterChange(snapshot, asked, holdMs, isSafe);
    return {
      objections: downAfter.objections,
      steps: [
        ...downAfter.raise,
        {
          title: sentence("redis-sentinel/step.hold", { member: target, holdMs: firstHoldMs }),
          node: master.node,
          effect: pauseCall(master, firstHoldMs),
          changes: true,
          deadlineMs: catchUpMs,
          preconditions: [...isSafe, downAfter.isPatient, holds.goodReplica({ allowedBytes: lagAllowedBytes })],
          postconditions: [all],
          takesBack: true,
          undo: {
            kind: "by",
            title: sentence("redis-sentinel/step.resume", { member: target }),
            node: master.node,
            effect: pauseCall(master, 0),
            deadlineMs: catchUpMs,
            preconditions: [holds.mayResume(target)],
            // Redis does not report whether writes are paused, so there is nothing to verify.
            postconditions: [],
          },
        },
        {
          ...step,
          // If the sentinel is on the master's host, renew the pause together with the failover command, so the time
          // spent on checks does not shorten it.
          ...(isBeside && {
            effect: { kind: "calls", calls: [pauseCall(master, holdMs - firstHoldMs), failoverCall(asked)] },
          }),
          withinMs: beginsWithinMs,
          preconditions: [...isSafe, all],
          postconditions: [holds.anotherMaster(target)],
        },
        {
          title: sentence("redis-sentinel/step.demote", { member: target }),
          node: master.node,
          // Any replica works as the source, because all have the same data and the sentinels then repoint the old
          // master at the new one.
          effect: { kind: "calls", calls: [followCall(master, next), pauseCall(master, 0)] },
          changes: true,
          deadlineMs: takesMs,
          preconditions: [holds.anotherMaster(target)],
          // The goal waits for the replication link, so that a slow resync does not delay restoring
          // `down-after-milliseconds`.
          postconditions: [holds.replaced(target)],
          undo: { kind: "none", reason: sentence("redis-sentinel/no-undo.promoted") },
        },
        ...downAfter.restore,
      ],
      warnings: [sentence("redis-sentinel/warning.writes-held", { master: target, holdMs }), ...downAfter.warnings],
      ...rest,
    };
  },
};

function pauseCall(master: DataServer, forMs: number): RedisCall {
  const command = ["CLIENT", ...(forMs === 0 ? ["UNPAUSE"] : ["PAUSE", String(forMs), "WRITE"])] as const;
  return { kind: "redis", login: loginOf(master.site), command };
}

function followCall(master: DataServer, next: DataServer): RedisCall {
  return {
    kind: "redis",
    login: loginOf(master.site),
    command: ["REPLICAOF", ...wordsOf(next.site.settings.announced)],
  };
}

/**
 * Predicts which replica the sentinels would promote. They compare priority first, and only then offsets, which are a
 * few seconds old.
 */
function likeliest(snapshot: SentinelSnapshot): DataServer | null {
  const fit = snapshot.data.filter((one) => isEligible(snapshot, one));
  return [...fit].sort((one, other) => priorityOf(one) - priorityOf(other))[0] ?? null;
}

/**
 * Makes one sentinel promote a replica without a vote, if the master is confirmed down and there is no quorum.
 * Unreachable sentinels could promote another replica on their side of a partition, so the operator must confirm that
 * they are powered off.
 */
export const failoverAfterLoss: RecoveryAction<SentinelSnapshot> = {
  action: "redis-sentinel/failover-after-loss",
  risk: "R3",
  answers: ["redis-sentinel/NoMaster", "redis-sentinel/NoQuorum"],
  verifyWithinMs: 60_000,
  objections: (snapshot) => {
    if (mastersOf(snapshot).length > 0) return [sentence("redis-sentinel/a-master-is-there")];
    if (watchingSentinels(snapshot).length === 0) return [sentence("redis-sentinel/nobody-watches")];
    if (replicasOf(snapshot).length === 0) return [sentence("redis-sentinel/no-good-replica")];
    const askable = snapshot.members.filter((one) => isUndetermined(one) && one.reachability.state === "reachable");
    return [
      askable.length === 0 ? null : sentence("redis-sentinel/host-answers", { members: namesOf(askable) }),
      votesAreThere(snapshot),
      notCalm(snapshot),
    ].filter((reason) => reason !== null);
  },
  targets: (snapshot) => {
    const lost = toldMaster(snapshot);
    return lost === null ? [] : [{ target: lost.member, objections: proof(snapshot, lost) }];
  },
  plan: (snapshot, target) => {
    const lost = toldMaster(snapshot);
    const asked = elsewhere(snapshot, lost?.node ?? "");
    if (lost === null || lost.member !== target || asked === null || snapshot.told === null) return nothingToDo;
    const moved = holds.movedOn({ member: target, configEpoch: snapshot.told.configEpoch });
    // Fence the old master, because after a restart it would accept writes for about ten seconds until a sentinel
    // demotes it.
    const down = keepDown("redis-sentinel", lost);
    const silent = snapshot.data.filter((one) => one !== lost && infoOf(one) === null).map(({ member }) => member);
    return {
      steps: [
        ...down.steps,
        {
          ...failoverStep(asked),
          preconditions: [
            holds.stopped(target),
            holds.unheard(target),
            holds.noMaster(),
            holds.noVotes(),
            holds.calm(),
          ],
          // Immediately after a hung master is killed, the sentinel may not consider any replica promotable yet.
          awaited: [holds.promotable(asked.member)],
          postconditions: [moved],
        },
      ],
      warnings: [
        sentence("redis-sentinel/warning.unsent-gone", { master: target }),
        ...copiesLeftOut("redis-sentinel", namesOf(replicasOf(snapshot)), silent).warnings,
        sentence("redis-sentinel/warning.no-vote", {
          member: asked.member,
          unseen: namesOf(snapshot.members.filter(isUndetermined)),
        }),
        ...down.warnings,
      ],
      assumptions: layout("redis-sentinel", [lost]),
      goal: [moved, ...down.goal],
      watchMs: down.watchMs,
    };
  },
};

/**
 * Requires two independent confirmations that the master is down: its host reports that, and no sentinel is in contact
 * with it.
 */
function proof(snapshot: SentinelSnapshot, lost: DataServer): readonly Sentence[] {
  if (!isGone(lost)) return [sentence("redis-sentinel/not-proven-stopped", { member: lost.member })];
  const heard = stillHeard(snapshot, lost.member);
  return heard === null ? [] : [heard];
}

function toldMaster(snapshot: SentinelSnapshot): DataServer | null {
  return snapshot.told === null ? null : dataAt(snapshot, snapshot.told.address);
}

function latestSentinels(snapshot: SentinelSnapshot): readonly Sentinel[] {
  return watchingSentinels(snapshot).filter(
    ({ master }) => master.kind === "value" && master.value.configEpoch === snapshot.told?.configEpoch,
  );
}

function sentinelOn(snapshot: SentinelSnapshot, host: string): Sentinel | null {
  return latestSentinels(snapshot).find(({ node }) => node === host) ?? null;
}

/** Returns a sentinel with the latest configuration epoch, preferring one that is not on the given host. */
function elsewhere(snapshot: SentinelSnapshot, host: string): Sentinel | null {
  const latest = latestSentinels(snapshot);
  return latest.find(({ node }) => node !== host) ?? latest[0] ?? null;
}

function failoverCall({ site }: Sentinel): RedisCall {
  return { kind: "redis", login: loginOf(site), command: ["SENTINEL", "FAILOVER", site.settings.masterName] };
}

function failoverStep(asked: Sentinel): Omit<Step, "preconditions" | "postconditions"> {
  const { masterName } = asked.site.settings;
  return {
    title: sentence("redis-sentinel/step.failover", { member: asked.member, name: masterName }),
    node: asked.node,
    effect: failoverCall(asked),
    changes: true,
    deadlineMs: takesMs,
    undo: { kind: "none", reason: sentence("redis-sentinel/no-undo.promoted"), unlessSaid: "NOGOODSLAVE" },
  };
}
