import { createMessage } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { PlannedSteps } from "../../api/recovery";
import { emptyRecoveryPlan, listMemberStopStartBlockers } from "../../shared/process/member-process";
import { canFence } from "../../shared/control/service";
import { parseServiceControl } from "../../shared/control/service-control";
import { findProvenSuccessor } from "../../shared/safety/split-brain";
import { defineMemberAction } from "../../shared/plans/member-action";
import { mergePartialRecoveryPlans } from "../../api/plan-parts";
import {
  findServer,
  isRunning,
  listPrimaries,
  type MysqlServer,
  type MysqlSnapshot,
  type RunningServer,
  findSolePrimary,
  assignsGtids,
} from "../snapshot";
import { conditions, listRoleAssumptions } from "./conditions";
import { buildFenceStep, buildFinalStopStep, canWriteFence } from "./fence";
import { hasSource, isFenced, findDataFiles } from "./history";
import { describeRivalry, rankByStaleness } from "./safety/rivals";

/** Ends a split brain by stopping one primary and preventing it from starting again. Its data is not changed. */
export const fencePrimary = defineMemberAction<MysqlSnapshot, RunningServer>({
  action: "mysql/fence-primary",
  baseEffect: "interruption",
  answers: ["mysql/TwoPrimaries"],
  verifyWithinMs: 30_000,
  automatic: { kind: "fence", answers: ["mysql/TwoPrimaries"] },

  blockers: (snapshot) => (listPrimaries(snapshot).length > 1 ? [] : [createMessage("mysql/no-second-primary")]),
  listMembers: (snapshot) => (listPrimaries(snapshot).length > 1 ? rankByStaleness(snapshot) : []),
  listMemberBlockers: (_snapshot, server) => listMemberStopStartBlockers("mysql", server),
  describeTarget: (_snapshot, { member }) => ({ fences: member }),

  planDeferredFence: planFenceOfReturnedServer,
  plan: (snapshot, target) => {
    const survivor = rankByStaleness(snapshot).findLast((other) => other !== target);
    if (survivor === undefined) return {};
    const goal = [conditions.primary(survivor.member)];
    return mergePartialRecoveryPlans(planFence(target, survivor, goal), {
      assumptions: listRoleAssumptions(snapshot.servers),
      goal,
    });
  },
});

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
      createWarning("mysql/warning.fences", ["data-lost eventually"], { member, primary: successor.member }),
      ...(canLock ? [] : [createWarning("mysql/warning.may-be-started", ["data-lost on-restart"], { member, node })]),
    ],
    assumptions: [],
    goal: [conditions.stopped(member), ...(canLock ? [conditions.fenced(member)] : [])],
  };
}

/**
 * Plans the fence for a server that was unreachable during a failover and whose host is back. Another server must still
 * be ahead of it, because an operator may have changed the roles by hand since then.
 */
function planFenceOfReturnedServer(snapshot: MysqlSnapshot, member: string, promoted?: string): PlannedSteps {
  const server = findServer(snapshot, member);
  if (server === null || isHarmlessReplica(snapshot, server)) return emptyRecoveryPlan;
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
  const absence = findDataFiles(server)?.absence;
  if (absence?.kind === "unmounted")
    return {
      ...emptyRecoveryPlan,
      blockers: [createMessage("safety/start.unmounted", { member, path: absence.path })],
    };
  const others = snapshot.servers.filter((other) => other !== server);
  const rivalry = describeRivalry(snapshot, member, promoted);
  const successor = findServer(snapshot, (rivalry && findProvenSuccessor(rivalry)) ?? "");
  if (successor !== null) return planFence(server, successor, []);
  return findSolePrimary(snapshot) === server && others.every(isRunning)
    ? emptyRecoveryPlan
    : { ...emptyRecoveryPlan, blockers: [createMessage("mysql/not-proven-replaced", { member })] };
}

/** A replaced master of a pair has a source too. It is left alone only if it is read-only and GTIDs would show its unsent writes. */
function isHarmlessReplica({ servers }: MysqlSnapshot, server: MysqlServer): boolean {
  if (hasSource(server) !== true) return false;
  if (!servers.some(({ remembered }) => remembered?.replacedMaster === server.member)) return true;
  return isRunning(server) && server.memberState.state.isReadOnly && assignsGtids(server.memberState.state);
}
