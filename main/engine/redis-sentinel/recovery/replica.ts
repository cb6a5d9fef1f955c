import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { Condition, RecoveryAction, Step } from "../../engine";
import { loginOf } from "../../shared/redis-server/settings";
import { nothingToDo } from "../../shared/member-process";
import {
  dataAt,
  isChained,
  nameAt,
  replicasOf,
  soleMaster,
  sourceOf,
  type DataServer,
  type SentinelSnapshot,
} from "../snapshot";
import { disagreement, holds, notCalm } from "./judges";

const copyMs = 300_000;

/** Reconfigures a replica that follows the wrong server to replicate from the master that the sentinels advertise. */
export const repointReplica: RecoveryAction<SentinelSnapshot> = {
  action: "redis-sentinel/repoint-replica",
  risk: "R2",
  answers: ["redis-sentinel/ReplicaAstray"],
  verifyWithinMs: 60_000,
  byItself: { kind: "rejoin", answers: ["redis-sentinel/ReplicaAstray"] },
  objections: (snapshot) => {
    const master = soleMaster(snapshot);
    if (master === null) return [sentence("redis-sentinel/no-sole-master")];
    return [disagreement(snapshot, master.member), notCalm(snapshot)].filter((reason) => reason !== null);
  },
  targets: (snapshot) =>
    replicasOf(snapshot).map((one) => ({ target: one.member, objections: objectionsTo(snapshot, one) })),
  plan: (snapshot, target) => {
    const master = soleMaster(snapshot);
    const replica = replicasOf(snapshot).find(({ member }) => member === target);
    const before = replica === undefined ? null : sourceOf(replica);
    const { told } = snapshot;
    if (master === null || replica === undefined || before === null || told === null) return nothingToDo;
    return {
      steps: [
        pointAt(replica, master, told.address, [
          holds.soleMaster(master.member),
          holds.agree(master.member),
          holds.calm(),
          holds.serving(target),
        ]),
      ],
      warnings: [sentence("redis-sentinel/warning.whole-copy", { member: target, source: nameAt(snapshot, before) })],
      assumptions: [holds.soleMaster(master.member), holds.serving(target)],
      goal: [holds.copies({ member: target, master: master.member })],
    };
  },
};

/** `address` is the master's address as the sentinels advertise it. */
export function pointAt(
  { member, node, site }: DataServer,
  master: DataServer,
  address: string,
  preconditions: readonly Condition[],
): Step {
  return {
    title: sentence("redis-sentinel/step.repoint", { member, master: master.member }),
    node,
    effect: { kind: "redis", login: loginOf(site), command: ["REPLICAOF", ...wordsOf(address)] },
    changes: true,
    deadlineMs: copyMs,
    preconditions,
    postconditions: [holds.copies({ member, master: master.member })],
    // There is no rollback, because the previous source was not this deployment's master.
    undo: { kind: "none", reason: sentence("redis-sentinel/no-undo.repointed", { member }) },
  };
}

function objectionsTo(snapshot: SentinelSnapshot, one: DataServer): readonly Sentence[] {
  const master = soleMaster(snapshot);
  const { member } = one;
  const source = sourceOf(one) ?? "";
  if (master !== null && dataAt(snapshot, source) === master)
    return [sentence("redis-sentinel/copies-it-already", { member, master: master.member })];
  return isChained(snapshot, one)
    ? [sentence("redis-sentinel/copies-a-replica", { member, source: nameAt(snapshot, source) })]
    : [];
}

export function wordsOf(address: string): readonly [string, string] {
  const at = address.lastIndexOf(":");
  return [address.slice(0, at), address.slice(at + 1)];
}
