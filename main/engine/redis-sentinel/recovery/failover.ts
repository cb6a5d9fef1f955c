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

/** What the replica to be promoted may be behind; it does not wait for the rest. */
const lagAllowedBytes = 1 << 20;
/** The old master is told to be a replica some ten seconds after the new one is one; a whole copy may follow. */
const takesMs = 60_000;
/** The longest that the master's writes wait in all, whatever becomes of this desktop and of the master's host. */
const holdMs = 25_000;
/** Without new writes a replica has the rest within a moment, or the failover does not happen. */
const catchUpMs = 10_000;
/** While writes are still held back, and will be for as long as a promotion takes. */
const beginsWithinMs = 8_000;

/**
 * Lets a sentinel move the master's role away from where it is; which replica gets it, the sentinel chooses by priority and offset. It waits for
 * none of them, and tells the old master to be a replica some ten seconds later: so writes are held back before, and the old master is told at
 * once. It ends the pause by itself, whatever becomes of this desktop.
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
    // A pause that begins anew in the last moment of the one before adds to it.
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
            // Redis tells nobody whether it holds writes back.
            postconditions: [],
          },
        },
        {
          ...step,
          // Where the sentinel is on the master's host the pause begins anew with the failover, however long the looks took.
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
          // Any other server will do: all have the same data, and the sentinels point it at the right one.
          effect: { kind: "calls", calls: [followCall(master, next), pauseCall(master, 0)] },
          changes: true,
          deadlineMs: takesMs,
          preconditions: [holds.anotherMaster(target)],
          // The goal waits for the rest, so that a slow resync does not delay the restore.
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

/** Whom the sentinels would promote as far as can be told: they go by priority before they look at offsets of some seconds ago. */
function likeliest(snapshot: SentinelSnapshot): DataServer | null {
  const fit = snapshot.data.filter((one) => isEligible(snapshot, one));
  return [...fit].sort((one, other) => priorityOf(one) - priorityOf(other))[0] ?? null;
}

/**
 * Lets one sentinel promote a replica without the others' vote, when the master is proven gone and no vote comes about. Where some are not
 * seen they may promote another on their side of a cut: whoever goes on attests that they are switched off.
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
    // One that comes back takes writes as a master for some ten seconds, until a sentinel makes it a replica.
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
          // Right after a hung master was ended it may promote nobody yet.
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

/** Its host's word, and no sentinel that hears it: the two are asked at different places. */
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

/** Of the sentinels that know of the latest failover, one on another host than the master's where there is one. */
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
