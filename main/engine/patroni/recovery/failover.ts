import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { nothingToDo } from "../../shared/member-process";
import { heldByPause, isSynchronous, listedSynchronous, mayMissQuorumCommits } from "../candidates";
import { memberIn, memberNamed, undetermined, type PatroniMember, type PatroniSnapshot } from "../snapshot";
import { changeObjections, holds, layoutOf, mostAdvanced, noLeader, pauseWarnings, storeObjections } from "./judges";
import { failOver } from "./steps";

/**
 * Promotes the chosen replica when the cluster has no leader. In that case Patroni 3.0 does not check lag, timeline or
 * synchronous state.
 */
export const failover: RecoveryAction<PatroniSnapshot> = {
  action: "patroni/failover",
  risk: "R3",
  answers: ["patroni/NoLeader"],
  verifyWithinMs: 120_000,

  objections: (snapshot) => {
    const reason = noLeader(snapshot);
    const unseen = undetermined(snapshot).map(({ member }) => sentence("patroni/may-take-writes", { member }));
    return [...(reason === null ? [] : [reason]), ...unseen, ...storeObjections(snapshot)];
  },
  targets: (snapshot) =>
    snapshot.members
      .filter(({ standing }) => standing.kind === "replica")
      .map((target) => {
        const reason = mostAdvanced(snapshot, target);
        const held = heldByPause(target);
        const isExcluded = target.listed?.isKeptFromLeading === true;
        return {
          target: target.member,
          objections: [
            ...changeObjections(target),
            ...(isExcluded ? [sentence("patroni/tagged-nofailover", { member: target.member })] : []),
            ...(reason === null ? [] : [reason]),
            ...(held === null ? [] : [held]),
            ...synchronousObjections(snapshot, target),
          ],
        };
      }),

  plan: (snapshot, targetName) => {
    const target = memberIn(snapshot, targetName);
    if (target === null) return nothingToDo;
    return {
      steps: [failOver(target)],
      warnings: [
        sentence("patroni/warning.unchecked", { member: target.member }),
        ...(snapshot.settings?.isSynchronous === true && (!isSynchronous(target) || mayMissQuorumCommits(snapshot))
          ? [sentence("patroni/warning.commits-lost", { member: target.member })]
          : []),
        ...pauseWarnings(snapshot, target.member),
      ],
      assumptions: layoutOf(snapshot),
      goal: [
        holds.leads(target.member),
        ...snapshot.members
          .filter(({ member }) => member !== target.member)
          .map(({ member }) => holds.takesNoWrites(member)),
      ],
    };
  },
};

/**
 * Blocks promoting an asynchronous replica while a synchronous one may be available, because only a synchronous replica
 * is guaranteed to have every acknowledged commit.
 */
function synchronousObjections(snapshot: PatroniSnapshot, target: PatroniMember): readonly Sentence[] {
  if (snapshot.settings?.isSynchronous !== true || isSynchronous(target)) return [];
  const better = listedSynchronous(snapshot).find(({ name }) => {
    const kept = snapshot.members.find((member) => member.name === name);
    return kept === undefined || kept.standing.kind === "replica";
  });
  return better === undefined
    ? []
    : [
        sentence("patroni/another-is-synchronous", {
          member: target.member,
          other: memberNamed(snapshot, better.name),
        }),
      ];
}
