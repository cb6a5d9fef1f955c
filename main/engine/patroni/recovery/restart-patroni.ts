import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { Condition, RecoveryAction } from "../../engine";
import { controlObjections, nothingToDo } from "../../shared/member-process";
import { isPaused, memberIn, soleLeader, writers, type PatroniMember, type PatroniSnapshot } from "../snapshot";
import { anotherTakesWrites, createdObjections, holds, layoutOf, storeObjections, synchronousWarnings } from "./judges";
import { patroniSteps } from "./steps";

/** Starts a stopped Patroni, kills and starts a hung one, or restarts Patroni on a replica. */
export const restartPatroni: RecoveryAction<PatroniSnapshot> = {
  action: "patroni/restart-patroni",
  risk: "R2",
  answers: ["patroni/PatroniStopped", "patroni/PatroniHung", "patroni/PrimaryUnguarded", "patroni/NoLeader"],
  verifyWithinMs: 120_000,
  byItself: { kind: "start", answers: ["patroni/PatroniStopped"] },

  objections: () => [],
  targets: (snapshot) =>
    snapshot.members.map((target) => ({ target: target.member, objections: objectionsTo(snapshot, target) })),

  plan: (snapshot, targetName) => {
    const target = memberIn(snapshot, targetName);
    if (target === null) return nothingToDo;
    const { standing, member } = target;
    const leader = soleLeader(snapshot);
    const isRunning = standing.kind !== "stopped" && standing.kind !== "hung";
    // A member that was down may have diverged, which Patroni 3.0 does not always detect. Divergence has its own
    // finding and recovery.
    const mayHaveDiverged = leader !== null && !isRunning;
    const back: readonly Condition[] =
      leader === null
        ? [holds.answers(member)]
        : isRunning
          ? [holds.follows(member)]
          : [holds.answers(member), ...(leader.member === member ? [] : [holds.takesNoWrites(member)])];
    return {
      steps: patroniSteps.restart(target, leader === null ? [] : [holds.leads(leader.member)], [holds.answers(member)]),
      warnings: [
        // A paused Patroni leaves PostgreSQL running when it exits.
        ...(isRunning && !isPaused(snapshot)
          ? [sentence("patroni/warning.server-stops-too", { member }), ...synchronousWarnings(snapshot, target)]
          : []),
        ...(mayHaveDiverged ? [sentence("patroni/warning.may-not-follow", { member })] : []),
      ],
      assumptions: layoutOf(snapshot),
      goal: back,
    };
  },
};

/**
 * Resolves a split brain by restarting the hung or stopped Patroni on the old primary. Patroni then sees the new
 * leader, demotes the old primary and rewinds it. Writes that the old primary accepted after the failover are lost.
 */
export const endSecondPrimary: RecoveryAction<PatroniSnapshot> = {
  action: "patroni/end-second-primary",
  risk: "R3",
  answers: ["patroni/TwoPrimaries"],
  verifyWithinMs: 180_000,

  objections: (snapshot) => (writers(snapshot).length === 2 ? [] : [sentence("patroni/not-two-primaries")]),
  targets: (snapshot) =>
    writers(snapshot)
      .filter(({ standing }) => standing.kind === "stopped" || standing.kind === "hung")
      .map((target) => {
        const reason = anotherTakesWrites(snapshot, target.member);
        return {
          target: target.member,
          objections: [...controlObjections("patroni", target), ...(reason === null ? [] : [reason])],
        };
      }),

  plan: (snapshot, targetName) => {
    const target = memberIn(snapshot, targetName);
    const kept = writers(snapshot).find(({ member }) => member !== targetName);
    if (target === null || kept === undefined) return nothingToDo;
    const { standing } = target;
    const safe = [holds.anotherTakesWrites(targetName)];
    const hung = standing.kind === "hung" ? [patroniSteps.endHung(target, standing.pid)] : [];
    return {
      steps: [
        ...hung.map((end) => ({ ...end, preconditions: [...end.preconditions, ...safe] })),
        patroniSteps.start(target, [holds.takesNoWrites(targetName)]),
      ],
      warnings: [
        sentence("patroni/warning.second-primary-loses", { member: targetName, leader: kept.member }),
        sentence("patroni/warning.may-not-follow", { member: targetName }),
      ],
      assumptions: [...layoutOf(snapshot), holds.takesWrites(targetName), ...safe],
      goal: [holds.leads(kept.member), holds.takesNoWrites(targetName)],
    };
  },
};

function objectionsTo(snapshot: PatroniSnapshot, target: PatroniMember): readonly Sentence[] {
  const { member, standing, takesWrites } = target;
  const always = controlObjections("patroni", target);
  // If a second primary's Patroni is restarted, the server is demoted and rewound and loses its unreplicated writes.
  const isBeside = writers(snapshot).some((writer) => writer !== target) && takesWrites !== false;
  const second = isBeside
    ? [sentence(takesWrites === true ? "patroni/two-primaries" : "patroni/may-take-writes", { member })]
    : [];
  switch (standing.kind) {
    case "unseen":
    case "silent":
    case "refusing":
      return [...always, sentence("patroni/not-read", { member })];
    case "stopped":
    case "hung":
      return [...always, ...second];
    case "leader":
    case "keyless":
    case "standby-leader":
      return [...always, sentence("patroni/is-the-leader", { member })];
    case "replica":
    case "serverless":
      // In failsafe mode with the DCS down, the leader demotes itself if any member stops responding.
      return [
        ...always,
        ...createdObjections(target),
        ...(soleLeader(snapshot) === null ? [sentence("patroni/no-sole-leader")] : []),
        ...storeObjections(snapshot),
      ];
  }
}
