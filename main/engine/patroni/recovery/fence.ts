import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction, Step } from "../../engine";
import { controlObjections, hungPid, nothingToDo } from "../../shared/member-process";
import { findContainer } from "../../shared/control/container";
import { endHungEffect } from "../../shared/service";
import { controlOf } from "../../shared/service-control";
import { memberIn, serverPid, timelineOf, writers, type PatroniMember, type PatroniSnapshot } from "../snapshot";
import { checks, holds } from "./judges";
import { none, patroniSteps } from "./steps";

const killMs = 30_000;

/**
 * Fences a replaced leader whose Patroni is hung or stopped, as a watchdog would: kills PostgreSQL and leaves it down.
 * Nothing is rewound, so its unreplicated writes stay on its disk.
 */
export const fenceOldLeader: RecoveryAction<PatroniSnapshot> = {
  action: "patroni/fence-old-leader",
  risk: "R2",
  answers: ["patroni/TwoPrimaries"],
  verifyWithinMs: 60_000,
  byItself: { kind: "fence", answers: ["patroni/TwoPrimaries"] },

  objections: (snapshot) => (writers(snapshot).length === 2 ? [] : [sentence("patroni/not-two-primaries")]),
  targets: (snapshot) =>
    writers(snapshot)
      .filter(({ standing }) => standing.kind === "stopped" || standing.kind === "hung")
      .map((target) => ({ target: target.member, objections: objectionsTo(snapshot, target) })),

  plan: (snapshot, member) => {
    const target = memberIn(snapshot, member);
    const leader = writers(snapshot).find((one) => one.member !== member)?.member;
    const pid = target === null ? null : serverPid(target);
    if (target === null || leader === undefined || pid === null) return nothingToDo;
    const kill = killServer(target, pid);
    const doubts = doubtsOn(snapshot, target, leader);
    return {
      ...(doubts.length > 0 && { risk: "R3" }),
      // Kill PostgreSQL first, because a service manager that stops Patroni may resume every frozen process in the
      // unit.
      steps: [kill, ...endPatroni(target)],
      warnings: [sentence("patroni/warning.fenced", { member, leader }), ...doubts],
      assumptions: [...kill.preconditions, holds.takesWrites(leader)],
      goal: [holds.leads(leader), holds.takesNoWrites(member), holds.stopped(member)],
    };
  },
};

function objectionsTo(snapshot: PatroniSnapshot, target: PatroniMember): readonly Sentence[] {
  const unseen = serverPid(target) === null ? sentence("patroni/not-read", { member: target.member }) : null;
  return [...controlObjections("patroni", target), checks.replaced(snapshot, target), unseen].filter(
    (one) => one !== null,
  );
}

/**
 * Lists the uncertainties that the operator must accept before fencing. An unknown timeline is ignored for a frozen
 * server, which cannot report one and serves no clients.
 */
function doubtsOn({ members }: PatroniSnapshot, target: PatroniMember, leader: string): readonly Sentence[] {
  const { member, postmaster } = target;
  const isMajority = members.filter(({ cluster }) => cluster.kind === "value").length * 2 > members.length;
  const isFrozen = postmaster.kind === "value" && postmaster.value.kind === "running" && postmaster.value.isStopped;
  return [
    ...(isMajority ? [] : [sentence("patroni/warning.few-witnesses", { leader })]),
    ...(isFrozen || timelineOf(target) !== null
      ? []
      : [sentence("patroni/warning.timeline-unread", { member, leader })]),
  ];
}

function killServer({ member, node, site, standing }: PatroniMember, pid: number): Step {
  // A container's user need not exist on the host.
  const isInContainer = findContainer(controlOf(site.settings.control)) !== null;
  return {
    title: sentence("patroni/step.killServer", { member, pid }),
    node,
    effect: endHungEffect(null, isInContainer ? "root" : site.settings.account, pid),
    changes: true,
    deadlineMs: killMs,
    preconditions: [
      holds.standing({ member, standing: `patroni/role.${standing.kind}` }),
      holds.writesAs({ member, pid }),
      holds.replaced(member),
    ],
    postconditions: [holds.takesNoWrites(member)],
    undo: none("patroni/no-undo.fenced", member),
  };
}

/**
 * Builds the step that kills a hung Patroni. If it resumed, it could overwrite the leader key that another member holds
 * (seen with 3.0.2 and etcd3).
 */
function endPatroni(target: PatroniMember): readonly Step[] {
  const pid = hungPid(target);
  if (pid === null) return [];
  const { takesBack: _, ...end } = patroniSteps.endHung(target, pid);
  return [{ ...end, undo: none("patroni/no-undo.fenced", target.member) }];
}
