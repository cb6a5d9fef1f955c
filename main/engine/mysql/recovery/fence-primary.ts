import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { PlannedSteps, RecoveryAction } from "../../api/recovery";
import { emptyRecoveryPlan, listMemberStopStartBlockers } from "../../shared/process/member-process";
import { canFence } from "../../shared/control/service";
import { parseServiceControl } from "../../shared/control/service-control";
import {
  findServer,
  isRunning,
  listPrimaries,
  type MysqlServer,
  type MysqlSnapshot,
  type RunningServer,
} from "../snapshot";
import { conditions, listRoleAssumptions } from "./conditions";
import { buildFenceStep, buildFinalStopStep, canWriteFence } from "./fence";
import {
  countExtraTransactions,
  findKnownGtids,
  getHeldGtids,
  hasSource,
  isFenced,
  joinNames,
  listConnectedReplicas,
} from "./history";

/** Ends a split brain by stopping one primary and preventing it from starting again. Its data is not changed. */
export const fencePrimary: RecoveryAction<MysqlSnapshot> = {
  action: "mysql/fence-primary",
  baseEffect: "interruption",
  answers: ["mysql/TwoPrimaries"],
  verifyWithinMs: 30_000,
  automatic: { kind: "fence", answers: ["mysql/TwoPrimaries"] },

  blockers: (snapshot) => (listPrimaries(snapshot).length > 1 ? [] : [createMessage("mysql/no-second-primary")]),
  targets: (snapshot) => {
    const primaries = rankByStaleness(snapshot);
    return primaries.length < 2
      ? []
      : primaries.map((server) => ({
          target: server.member,
          blockers: listMemberStopStartBlockers("mysql", server),
        }));
  },

  planDeferredFence: planFenceOfReturnedServer,
  plan: (snapshot, targetName) => {
    const primaries = rankByStaleness(snapshot);
    const target = primaries.find(({ member }) => member === targetName);
    const survivor = primaries.findLast(({ member }) => member !== targetName);
    if (target === undefined || survivor === undefined) return emptyRecoveryPlan;
    const doubts = listDoubts(snapshot, target, survivor);
    const plan = planFence(target, survivor, [conditions.primary(survivor.member)]);
    return {
      ...plan,
      warnings: [...doubts, ...plan.warnings],
      assumptions: listRoleAssumptions(snapshot.servers),
      goal: [...plan.goal, conditions.primary(survivor.member)],
      ...(doubts.length > 0 && { risk: "R3" }),
    };
  },
};

/** Lists the signs that `target`, and not `survivor`, is the primary that the applications rely on. */
function listDoubts(snapshot: MysqlSnapshot, target: RunningServer, survivor: RunningServer): readonly Message[] {
  const params = { member: target.member, primary: survivor.member };
  const members = joinNames(listConnectedReplicas(snapshot, target));
  const isOutdated =
    countExtraTransactions(getHeldGtids(target), getHeldGtids(survivor)) === 0 &&
    countExtraTransactions(getHeldGtids(survivor), getHeldGtids(target)) > 0;
  const isReplaced =
    !target.wasLastLeader && (survivor.wasLastLeader || listConnectedReplicas(snapshot, survivor).length > 0);
  return [
    ...(members === "" ? [] : [createMessage("mysql/warning.fences-followed", { ...params, members })]),
    ...(isOutdated || isReplaced ? [] : [createMessage("mysql/warning.fences-unproven", params)]),
  ];
}

function rankByStaleness(snapshot: MysqlSnapshot): readonly RunningServer[] {
  return listPrimaries(snapshot).toSorted(
    (one, other) => listDoubts(snapshot, one, other).length - listDoubts(snapshot, other, one).length,
  );
}

function planFence(server: MysqlServer, successor: MysqlServer, preconditions: PlannedSteps["goal"]): PlannedSteps {
  const { member, node, memberState, memberConfig } = server;
  const canLock = canWriteFence(server);
  const needsStop = memberState.kind !== "stopped" || canFence(parseServiceControl(memberConfig.settings.control));
  return {
    steps: [
      ...(canLock ? [buildFenceStep(server, preconditions)] : []),
      ...(needsStop ? [buildFinalStopStep(server, preconditions)] : []),
    ],
    warnings: [
      createMessage("mysql/warning.fences", { member, primary: successor.member }),
      ...(canLock ? [] : [createMessage("mysql/warning.may-be-started", { member, node })]),
    ],
    assumptions: [],
    goal: [conditions.stopped(member), ...(canLock ? [conditions.fenced(member)] : [])],
  };
}

/**
 * Plans the fence for a server that was unreachable during a failover and whose host is back. Another server must still
 * be ahead of it, because an operator may have changed the roles by hand since then.
 */
function planFenceOfReturnedServer(snapshot: MysqlSnapshot, member: string): PlannedSteps {
  const server = findServer(snapshot, member);
  if (server === null || hasSource(server) === true) return emptyRecoveryPlan;
  const { memberState } = server;
  if (memberState.kind === "stopped" && isFenced(server)) return emptyRecoveryPlan;
  if (memberState.kind === "unseen") return { ...emptyRecoveryPlan, blockers: [memberState.reason] };
  // The data directory's disk may not be mounted yet.
  if (
    memberState.kind === "stopped" &&
    server.dataFiles.kind === "not-there" &&
    server.dataFiles.reason.code === "mysql/data-directory-closed"
  )
    return { ...emptyRecoveryPlan, blockers: [server.dataFiles.reason] };
  const others = snapshot.servers.filter((other) => other !== server);
  const own = findKnownGtids(server);
  const isAhead = (other: MysqlServer): boolean =>
    own !== null &&
    !listConnectedReplicas(snapshot, server).some((replica) => replica === other) &&
    countExtraTransactions(findKnownGtids(other) ?? "", own) > 0;
  const successor = others.find((other) => other.memberState.kind === "primary") ?? others.find(isAhead);
  if (successor !== undefined) return planFence(server, successor, []);
  return memberState.kind === "primary" && others.every(isRunning)
    ? emptyRecoveryPlan
    : { ...emptyRecoveryPlan, blockers: [createMessage("mysql/not-proven-replaced", { member })] };
}
