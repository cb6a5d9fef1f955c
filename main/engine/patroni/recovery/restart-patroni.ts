import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Condition, RecoveryAction } from "../../engine";
import { listControlBlockers, emptyPlannedSteps } from "../../shared/member-process";
import { isPaused, findMember, findSoleLeader, listWritableMembers, type PatroniMember, type PatroniSnapshot } from "../snapshot";
import { checkOtherLeaderWritable, listReplicaCreationBlockers, holds, listTopologyConditions, listDcsBlockers, listSynchronousWarnings } from "./judges";
import { patroniProcessSteps } from "./steps";

/** Starts a stopped Patroni, kills and starts a hung one, or restarts Patroni on a replica. */
export const restartPatroni: RecoveryAction<PatroniSnapshot> = {
  action: "patroni/restart-patroni",
  risk: "R2",
  answers: ["patroni/PatroniStopped", "patroni/PatroniHung", "patroni/PrimaryUnguarded", "patroni/NoLeader"],
  verifyWithinMs: 120_000,
  byItself: { kind: "start", answers: ["patroni/PatroniStopped"] },

  objections: () => [],
  targets: (snapshot) =>
    snapshot.members.map((target) => ({ target: target.member, objections: listTargetBlockers(snapshot, target) })),

  plan: (snapshot, targetName) => {
    const target = findMember(snapshot, targetName);
    if (target === null) return emptyPlannedSteps;
    const { standing, member } = target;
    const leader = findSoleLeader(snapshot);
    const isRunning = standing.kind !== "stopped" && standing.kind !== "hung";
    // A member that was down may have diverged, which Patroni 3.0 does not always detect. Divergence has its own
    // finding and recovery.
    const mayHaveDiverged = leader !== null && !isRunning;
    const goalConditions: readonly Condition[] =
      leader === null
        ? [holds.answers(member)]
        : isRunning
          ? [holds.follows(member)]
          : [holds.answers(member), ...(leader.member === member ? [] : [holds.takesNoWrites(member)])];
    return {
      steps: patroniProcessSteps.restart(target, leader === null ? [] : [holds.leads(leader.member)], [holds.answers(member)]),
      warnings: [
        // A paused Patroni leaves PostgreSQL running when it exits.
        ...(isRunning && !isPaused(snapshot)
          ? [createMessage("patroni/warning.server-stops-too", { member }), ...listSynchronousWarnings(snapshot, target)]
          : []),
        ...(mayHaveDiverged ? [createMessage("patroni/warning.may-not-follow", { member })] : []),
      ],
      assumptions: listTopologyConditions(snapshot),
      goal: goalConditions,
    };
  },
};

/**
 * Resolves a split brain by restarting the hung or stopped Patroni on the old primary. Patroni then sees the new
 * leader, demotes the old primary and rewinds it. Writes that the old primary accepted after the failover are lost.
 */
export const demoteSecondPrimary: RecoveryAction<PatroniSnapshot> = {
  action: "patroni/end-second-primary",
  risk: "R3",
  answers: ["patroni/TwoPrimaries"],
  verifyWithinMs: 180_000,

  objections: (snapshot) => (listWritableMembers(snapshot).length === 2 ? [] : [createMessage("patroni/not-two-primaries")]),
  targets: (snapshot) =>
    listWritableMembers(snapshot)
      .filter(({ standing }) => standing.kind === "stopped" || standing.kind === "hung")
      .map((target) => {
        const reason = checkOtherLeaderWritable(snapshot, target.member);
        return {
          target: target.member,
          objections: [...listControlBlockers("patroni", target), ...(reason === null ? [] : [reason])],
        };
      }),

  plan: (snapshot, targetName) => {
    const target = findMember(snapshot, targetName);
    const survivingPrimary = listWritableMembers(snapshot).find(({ member }) => member !== targetName);
    if (target === null || survivingPrimary === undefined) return emptyPlannedSteps;
    const { standing } = target;
    const safe = [holds.anotherTakesWrites(targetName)];
    const hung = standing.kind === "hung" ? [patroniProcessSteps.endHung(target, standing.pid)] : [];
    return {
      steps: [
        ...hung.map((end) => ({ ...end, preconditions: [...end.preconditions, ...safe] })),
        patroniProcessSteps.start(target, [holds.takesNoWrites(targetName)]),
      ],
      warnings: [
        createMessage("patroni/warning.second-primary-loses", { member: targetName, leader: survivingPrimary.member }),
        createMessage("patroni/warning.may-not-follow", { member: targetName }),
      ],
      assumptions: [...listTopologyConditions(snapshot), holds.takesWrites(targetName), ...safe],
      goal: [holds.leads(survivingPrimary.member), holds.takesNoWrites(targetName)],
    };
  },
};

function listTargetBlockers(snapshot: PatroniSnapshot, target: PatroniMember): readonly Message[] {
  const { member, standing, takesWrites } = target;
  const controlBlockers = listControlBlockers("patroni", target);
  // If a second primary's Patroni is restarted, the server is demoted and rewound and loses its unreplicated writes.
  const mayBeSecondPrimary = listWritableMembers(snapshot).some((writer) => writer !== target) && takesWrites !== false;
  const splitBrainBlockers = mayBeSecondPrimary
    ? [createMessage(takesWrites === true ? "patroni/two-primaries" : "patroni/may-take-writes", { member })]
    : [];
  switch (standing.kind) {
    case "unseen":
    case "silent":
    case "refusing":
      return [...controlBlockers, createMessage("patroni/not-read", { member })];
    case "stopped":
    case "hung":
      return [...controlBlockers, ...splitBrainBlockers];
    case "leader":
    case "keyless":
    case "standby-leader":
      return [...controlBlockers, createMessage("patroni/is-the-leader", { member })];
    case "replica":
    case "serverless":
      // In failsafe mode with the DCS down, the leader demotes itself if any member stops responding.
      return [
        ...controlBlockers,
        ...listReplicaCreationBlockers(target),
        ...(findSoleLeader(snapshot) === null ? [createMessage("patroni/no-sole-leader")] : []),
        ...listDcsBlockers(snapshot),
      ];
  }
}
