import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { RecoveryAction, Step } from "../../api/recovery";
import { listMemberStopStartBlockers, getHungPid, emptyRecoveryPlan } from "../../shared/process/member-process";
import { findContainer } from "../../shared/control/container";
import { createKillStepCommand } from "../../shared/control/service";
import { parseServiceControl } from "../../shared/control/service-control";
import {
  findMember,
  getPostmasterPid,
  listWritableMembers,
  type PatroniMember,
  type PatroniSnapshot,
} from "../snapshot";
import { checks, conditions } from "./conditions";
import { buildIrreversibleStepNotice, patroniStartStopStepBuilders } from "./steps";

const killTimeoutMs = 30_000;

/**
 * Fences an old leader that still accepts writes after a failover because its Patroni is hung or stopped. Kills
 * PostgreSQL and leaves it stopped, as a watchdog would. pg_rewind is not run, so unreplicated writes stay on disk.
 */
export const fenceOldLeader: RecoveryAction<PatroniSnapshot> = {
  action: "patroni/fence-old-leader",
  baseEffect: "interruption",
  answers: ["patroni/TwoPrimaries"],
  verifyWithinMs: 60_000,
  automatic: { kind: "fence", answers: ["patroni/TwoPrimaries"] },

  blockers: (snapshot) =>
    listWritableMembers(snapshot).length === 2 ? [] : [createMessage("patroni/not-two-primaries")],
  targets: (snapshot) =>
    listWritableMembers(snapshot)
      .filter(({ memberState }) => memberState.kind === "stopped" || memberState.kind === "hung")
      .map((target) => ({
        target: target.member,
        fences: target.member,
        blockers: listTargetBlockers(snapshot, target),
      })),

  plan: (snapshot, member) => {
    const target = findMember(snapshot, member);
    const leader = listWritableMembers(snapshot).find((one) => one.member !== member)?.member;
    const pid = target === null ? null : getPostmasterPid(target);
    if (target === null || leader === undefined || pid === null) return emptyRecoveryPlan;
    const kill = buildKillServerStep(target, pid);
    return {
      // Kill PostgreSQL before Patroni. When a service manager stops Patroni, it may resume all frozen processes of the
      // service, including PostgreSQL.
      steps: [kill, ...buildKillPatroniSteps(target)],
      warnings: [createMessage("patroni/warning.fenced", { member, leader })],
      assumptions: [...kill.preconditions, conditions.takesWrites(leader)],
      goal: [conditions.leads(leader), conditions.takesNoWrites(member), conditions.stopped(member)],
    };
  },
};

function listTargetBlockers(snapshot: PatroniSnapshot, target: PatroniMember): readonly Message[] {
  const unknownPidBlocker =
    getPostmasterPid(target) === null ? createMessage("patroni/not-read", { member: target.member }) : null;
  return [
    ...listMemberStopStartBlockers("patroni", target),
    checks.replaced(snapshot, target),
    unknownPidBlocker,
  ].filter((one) => one !== null);
}

function buildKillServerStep({ member, node, memberConfig, memberState }: PatroniMember, pid: number): Step {
  // If PostgreSQL runs in a container, kill it as root, because the container's user may not exist on the host.
  const isInContainer = findContainer(parseServiceControl(memberConfig.settings.control)) !== null;
  return {
    title: createMessage("patroni/step.killServer", { member, pid }),
    node,
    effect: createKillStepCommand(null, isInContainer ? "root" : memberConfig.settings.account, pid),
    changes: true,
    deadlineMs: killTimeoutMs,
    preconditions: [
      conditions.standing({ member, standing: `patroni/role.${memberState.kind}` }),
      conditions.writesAs({ member, pid }),
      conditions.replaced(member),
    ],
    postconditions: [conditions.takesNoWrites(member)],
    undo: buildIrreversibleStepNotice("patroni/no-undo.fenced", member),
  };
}

/**
 * Builds the step that kills a hung Patroni. If that process woke up, it could overwrite the new leader's key in the
 * DCS (seen with Patroni 3.0.2 and etcd3).
 */
function buildKillPatroniSteps(target: PatroniMember): readonly Step[] {
  const pid = getHungPid(target);
  if (pid === null) return [];
  const { rollsBackOnFailure: _, ...end } = patroniStartStopStepBuilders.endHung(target, pid);
  return [{ ...end, undo: buildIrreversibleStepNotice("patroni/no-undo.fenced", target.member) }];
}
