import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { nothingToDo } from "../../shared/member-process";
import { answering, soleLeader, type Answering, type PatroniSnapshot } from "../snapshot";
import { candidatesOf, objectionsToCopying } from "../candidates";
import { changeObjections, createdObjections, holds, layoutOf, storeObjections, synchronousWarnings } from "./judges";
import { reinitialize } from "./steps";

/**
 * Deletes a replica's data and rebuilds it from the leader. Used for a replica that is stuck on an old timeline or has
 * stopped replicating.
 */
export const reinitializeReplica: RecoveryAction<PatroniSnapshot> = {
  action: "patroni/reinitialize",
  risk: "R3",
  answers: ["patroni/TimelineBehind", "patroni/NotStreaming", "patroni/ServerNotRunning"],
  verifyWithinMs: 120_000,

  objections: (snapshot) => {
    const leader = soleLeader(snapshot);
    return leader === null
      ? [sentence("patroni/no-sole-leader")]
      : [...storeObjections(snapshot), ...objectionsToCopying(snapshot, leader.member)];
  },
  targets: (snapshot) =>
    answering(snapshot)
      .filter(({ standing }) => standing.kind === "replica" || standing.kind === "serverless")
      .map((target) => ({ target: target.member, objections: objectionsTo(target) })),

  plan: (snapshot, targetName) => {
    const leader = soleLeader(snapshot);
    const target = answering(snapshot).find(({ member }) => member === targetName);
    if (leader === null || target === undefined) return nothingToDo;
    const isLastCopy = candidatesOf(snapshot).filter(({ member }) => member !== targetName).length === 0;
    return {
      steps: [reinitialize(target, leader)],
      warnings: [
        sentence("patroni/warning.data-thrown-away", { member: targetName, leader: leader.member }),
        ...synchronousWarnings(snapshot, target),
        ...(isLastCopy ? [sentence("patroni/warning.no-candidate-meanwhile", { leader: leader.member })] : []),
      ],
      assumptions: layoutOf(snapshot),
      goal: [holds.leads(leader.member), holds.follows(targetName)],
    };
  },
};

function objectionsTo(target: Answering): readonly Sentence[] {
  const { member, takesWrites, listed, store } = target;
  // A member that cannot reach the DCS would delete its data and then be unable to find the leader to copy from.
  const isCutOff = store.kind === "failed" || (store.kind === "value" && store.value === "no-majority");
  return [
    ...changeObjections(target),
    ...createdObjections(target),
    ...(listed === null ? [sentence("patroni/not-listed", { member })] : []),
    ...(isCutOff ? [sentence("patroni/store-not-reached", { member })] : []),
    ...(takesWrites === false ? [] : [sentence("patroni/may-take-writes", { member })]),
  ];
}
