import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { nothingToDo } from "../../shared/member-process";
import { obstaclesTo } from "../candidates";
import { memberIn, soleLeader, streams, undetermined, type PatroniMember, type PatroniSnapshot } from "../snapshot";
import { changeObjections, holds, layoutOf, notFed, pauseWarnings, stopWarnings, storeObjections } from "./judges";
import { switchOver } from "./steps";

/**
 * Moves the leader role to the chosen replica in a healthy cluster, and can be rolled back. The leader shuts down only
 * after its replicas have received all WAL. Data is lost only if the connection to the new leader breaks during the
 * switchover, because Patroni 3.0 promotes it anyway.
 */
export const switchover: RecoveryAction<PatroniSnapshot> = {
  action: "patroni/switchover",
  risk: "R2",
  answers: [],
  verifyWithinMs: 120_000,

  objections: (snapshot) => {
    const leader = soleLeader(snapshot);
    if (leader === null) return [sentence("patroni/no-sole-leader")];
    // An unreachable member may be accepting writes without the leader key, and would remain a second primary after the
    // switchover.
    const unseen = undetermined(snapshot).map(({ member }) => member);
    return [
      ...changeObjections(leader),
      ...storeObjections(snapshot),
      ...(unseen.length === 0 ? [] : [sentence("patroni/not-all-told", { members: unseen.join(", ") })]),
    ];
  },
  targets: (snapshot) =>
    snapshot.members
      .filter(({ standing }) => standing.kind !== "leader")
      .map((target) => ({
        target: target.member,
        objections: objectionsTo(snapshot, target),
        relieves: soleLeader(snapshot)?.member,
      })),

  plan: (snapshot, targetName) => {
    const leader = soleLeader(snapshot);
    const target = memberIn(snapshot, targetName);
    if (leader === null || target === null) return nothingToDo;
    const others = snapshot.members.filter(
      (other) => other.member !== targetName && (other === leader || streams(snapshot, other)),
    );
    return {
      steps: [switchOver(leader, target)],
      warnings: [
        sentence("patroni/warning.writes-stop", { leader: leader.member }),
        // In synchronous mode the candidate already has every acknowledged commit.
        ...(snapshot.settings?.isSynchronous === true
          ? []
          : [sentence("patroni/warning.link-may-break", { member: target.member, leader: leader.member })]),
        ...stopWarnings(snapshot, target.member),
        ...pauseWarnings(snapshot, target.member),
        ...scheduledWarnings(snapshot),
      ],
      assumptions: layoutOf(snapshot),
      goal: [
        holds.leads(target.member),
        ...others.map(({ member }) => holds.follows(member)),
        ...snapshot.members
          .filter((other) => other.member !== targetName && !others.includes(other))
          .map(({ member }) => holds.takesNoWrites(member)),
      ],
    };
  },
};

function objectionsTo(snapshot: PatroniSnapshot, target: PatroniMember): readonly Sentence[] {
  const obstacles = obstaclesTo(snapshot, target);
  const isCompared = target.standing.kind === "replica" && soleLeader(snapshot) !== null;
  const reason = isCompared ? notFed(snapshot, target) : null;
  return reason === null ? obstacles : [...obstacles, reason];
}

/** Patroni stores only one switchover request, so this switchover replaces a scheduled one. */
function scheduledWarnings({ view }: PatroniSnapshot): readonly Sentence[] {
  const planned = view?.scheduledSwitchover ?? null;
  return planned === null ? [] : [sentence("patroni/warning.scheduled-is-dropped", { at: Date.parse(planned.at) })];
}
