import { createMessage } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import type { Condition, Step } from "../../../api/recovery";
import { forbidRollback, listMemberStopStartBlockers, getHungPid } from "../../../shared/process/member-process";
import { findContainer } from "../../../shared/control/container";
import { createKillStepCommand } from "../../../shared/control/service";
import { parseServiceControl } from "../../../shared/control/service-control";
import { getPostmasterPid, listWritableMembers, type PatroniMember, type PatroniSnapshot } from "../snapshot";
import { checks, conditions } from "./conditions";
import { buildIrreversibleStepNotice, patroniStartStopStepBuilders } from "./steps";
import { defineMemberAction } from "../../../shared/plans/member-action";

const killTimeoutMs = 30_000;

/**
 * Fences an old leader that still accepts writes after a failover because its Patroni is hung or stopped. Kills
 * PostgreSQL and leaves it stopped, as a watchdog would. pg_rewind is not run, so unreplicated writes stay on disk.
 */
export const fenceOldLeader = defineMemberAction<PatroniSnapshot, PatroniMember>({
  action: "patroni/fence-old-leader",
  baseEffect: "interruption",
  answers: ["patroni/TwoPrimaries"],
  verifyWithinMs: 60_000,
  automatic: { kind: "fence", answers: ["patroni/TwoPrimaries"] },

  blockers: (snapshot) =>
    listWritableMembers(snapshot).length === 2 ? [] : [createMessage("patroni/not-two-primaries")],
  listMembers: listUnmanagedWriters,
  listMemberBlockers: (snapshot, target) => [
    ...listMemberStopStartBlockers("patroni", target),
    checks.replaced(snapshot, target),
    getPostmasterPid(target) === null ? createMessage("patroni/not-read", { member: target.member }) : null,
  ],
  describeTarget: (_snapshot, { member }) => ({ fences: member }),

  plan: (snapshot, target) => {
    const [{ member }, pid] = [target, getPostmasterPid(target)];
    const leader = listWritableMembers(snapshot).find((one) => one !== target)?.member;
    if (leader === undefined || pid === null) return {};
    const steps = buildKillSteps(target, pid, [conditions.replaced(member)]);
    return {
      steps,
      warnings: [createWarning("patroni/warning.fenced", ["data-lost eventually"], { member, leader })],
      assumptions: [...steps[0].preconditions, conditions.takesWrites(leader)],
      goal: [conditions.leads(leader), conditions.takesNoWrites(member), conditions.stopped(member)],
    };
  },
});

/** Lists the members that accept writes although their Patroni is stopped or hung. */
export function listUnmanagedWriters(snapshot: PatroniSnapshot): readonly PatroniMember[] {
  return listWritableMembers(snapshot).filter(({ memberState: { kind } }) => kind === "stopped" || kind === "hung");
}

/** PostgreSQL comes first. When a service manager stops Patroni, it may resume all frozen processes of the service. */
export function buildKillSteps(
  target: PatroniMember,
  pid: number,
  isSafe: readonly Condition[],
): readonly [Step, ...Step[]] {
  return [buildKillServerStep(target, pid, isSafe), ...buildKillPatroniSteps(target)];
}

function buildKillServerStep(
  { member, node, memberConfig, memberState }: PatroniMember,
  pid: number,
  isSafe: readonly Condition[],
): Step {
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
      ...isSafe,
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
  return [forbidRollback(patroniStartStopStepBuilders.endHung(target, pid), "patroni/no-undo.fenced", target.member)];
}
