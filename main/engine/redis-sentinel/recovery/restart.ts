import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { Condition, PlannedSteps, RecoveryAction } from "../../engine";
import { isGone, namesOf, replicationOf } from "../../shared/redis-server/server";
import { controlObjections, layout, nothingToDo, processSteps } from "../../shared/member-process";
import { mayStartEmpty, serverTimes } from "../../shared/redis-server/steps";
import {
  dataAt,
  memberIn,
  nameAt,
  replicasOf,
  soleMaster,
  sourceOf,
  watchingSentinels,
  type DataServer,
  type SentinelSnapshot,
} from "../snapshot";
import { votesNeeded } from "../tolerance";
import { holds } from "./judges";
import { pointAt } from "./replica";

export const memberSteps = processSteps("redis-sentinel", { ...holds, runs: holds.serving }, serverTimes);
type Member = SentinelSnapshot["members"][number];

/** Restarts a replica, a sentinel or a hung member. A master must fail over first. */
export const restartMember: RecoveryAction<SentinelSnapshot> = {
  action: "redis-sentinel/restart-member",
  risk: "R2",
  answers: ["redis-sentinel/NodeHung", "redis-sentinel/Tilt"],
  verifyWithinMs: 120_000,
  objections: () => [],
  targets: (snapshot) =>
    snapshot.members
      .filter(({ standing }) => standing.kind === "serving" || standing.kind === "hung")
      .map((one) => ({ target: one.member, objections: objectionsTo(snapshot, one) })),
  plan: (snapshot, target) => {
    const one = memberIn(snapshot, target);
    if (one === null) return nothingToDo;
    const before = layout("redis-sentinel", [one]);
    // Check that another server is the master, because this one may have been promoted since planning, for example
    // during a rolling restart.
    const stillReplica = one.kind === "data" ? [holds.anotherMaster(target)] : [];
    const back = backInPlace(snapshot, one);
    const replaced = replacedBy(snapshot, one);
    return {
      steps: [...memberSteps.restart(one, [...before, ...stillReplica], back), ...replaced.steps],
      warnings: replaced.warnings,
      assumptions: before,
      goal: [...back, ...replaced.goal],
    };
  },
};

/** Starts a data server or sentinel that its host reports as stopped. */
export const startMember: RecoveryAction<SentinelSnapshot> = {
  action: "redis-sentinel/start-member",
  risk: "R2",
  answers: [
    "redis-sentinel/NodeStopped",
    "redis-sentinel/NoMaster",
    "redis-sentinel/NoQuorum",
    "redis-sentinel/NobodyWatches",
  ],
  verifyWithinMs: 120_000,
  byItself: { kind: "start", answers: ["redis-sentinel/NodeStopped"] },
  objections: () => [],
  targets: (snapshot) =>
    snapshot.members
      .filter(({ standing }) => standing.kind === "stopped")
      .map((one) => ({ target: one.member, objections: controlObjections("redis-sentinel", one) })),
  plan: (snapshot, target) => {
    const one = memberIn(snapshot, target);
    if (one === null) return nothingToDo;
    const back = backInPlace(snapshot, one);
    const emptied = one.kind === "data" ? emptiedBy(snapshot, one) : [];
    const starts = isUntoldWhoCopies(snapshot) ? "may-be-copied" : "starts-empty";
    const replaced = replacedBy(snapshot, one);
    return {
      steps: [{ ...memberSteps.start(one, back), preconditions: [holds.stopped(target)] }, ...replaced.steps],
      warnings: [
        ...(emptied.length > 0
          ? [sentence(`redis-sentinel/warning.${starts}`, { member: target, replicas: namesOf(emptied) })]
          : []),
        ...replaced.warnings,
      ],
      assumptions: [holds.stopped(target)],
      goal: [...back, ...replaced.goal],
      ...(emptied.length > 0 && { risk: "R3" }),
    };
  },
};

/**
 * A data server that was down may start as a second master. The sentinels demote it only after about ten seconds, and
 * writes accepted in that time are lost, so the plan repoints it immediately.
 */
function replacedBy(snapshot: SentinelSnapshot, one: Member): Pick<PlannedSteps, "steps" | "warnings" | "goal"> {
  if (one.kind === "sentinel" || !isGone(one)) return { steps: [], warnings: [], goal: [] };
  const warnings = [sentence("redis-sentinel/warning.writes-dropped", { member: one.member })];
  const master = soleMaster(snapshot);
  const { told } = snapshot;
  // A replica, including a chained one, restarts with its previous source and needs no repointing.
  const wasReplica = one.before?.info.replication?.role === "replica";
  if (wasReplica || master === null || told === null || dataAt(snapshot, told.address) !== master)
    return { steps: [], warnings, goal: [] };
  const step = pointAt(one, master, told.address, [holds.serving(one.member), holds.agree(master.member)]);
  return { steps: [step], warnings, goal: step.postconditions };
}

/** Returns true if no sentinel or data server reports the replication topology. */
function isUntoldWhoCopies(snapshot: SentinelSnapshot): boolean {
  return snapshot.told === null && snapshot.data.every((one) => replicationOf(one) === null);
}

/** Lists the servers that would lose their data if this server is their master and starts empty. */
function emptiedBy(snapshot: SentinelSnapshot, one: DataServer): readonly DataServer[] {
  const isMaster =
    isUntoldWhoCopies(snapshot) ||
    dataAt(snapshot, snapshot.told?.address ?? "") === one ||
    replicasOf(snapshot).some((replica) => dataAt(snapshot, sourceOf(replica) ?? "") === one);
  return isMaster && mayStartEmpty(one) ? snapshot.data.filter((other) => other !== one && !isGone(other)) : [];
}

/**
 * Returns the conditions for a recovered member: a sentinel monitors the master again, and a replica follows its
 * previous source.
 */
function backInPlace(snapshot: SentinelSnapshot, one: Member): readonly Condition[] {
  if (one.kind === "sentinel") return [holds.watches(one.member)];
  const source = sourceOf(one);
  return [
    holds.serving(one.member),
    ...(source === null ? [] : [holds.copies({ member: one.member, master: nameAt(snapshot, source) })]),
  ];
}

function objectionsTo(snapshot: SentinelSnapshot, one: Member): readonly Sentence[] {
  if (one.kind === "data")
    return replicationOf(one)?.role === "master" || soleMaster(snapshot) === null
      ? [sentence("redis-sentinel/fail-over-first", { member: one.member })]
      : controlObjections("redis-sentinel", one);
  const needs = votesNeeded(snapshot) ?? Infinity;
  const left = watchingSentinels(snapshot).filter((other) => other !== one).length;
  return left < needs
    ? [
        sentence("redis-sentinel/votes-would-lack", {
          member: one.member,
          left,
          needs: Number.isFinite(needs) ? needs : 0,
        }),
      ]
    : controlObjections("redis-sentinel", one);
}
