import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { PlanLookup, RecoveryAction, Step } from "../../api/recovery";
import { findEtcdLeader, listVotingMembers, type EtcdMember, type EtcdSnapshot } from "../snapshot";
import { checks, listEtcdStartStopBlockers, conditions, listUnchangedRolePreconditions } from "./conditions";
import { etcdStartStopStepBuilders, buildMoveLeaderStep, buildOtherClusterGuard } from "./steps";
import { chooseNextLeader } from "./safety/takeover";
import { createRestartAction } from "../../shared/plans/restart-action";
import { willWaitForQuorum } from "../../shared/quorum/voter-start";
import { readOnHost } from "../../shared/start/server-files/read";
import { checkStillMember, listIdentityBlockers } from "./safety/start";

/**
 * Restarts a running member, starts a stopped one, or kills and starts a hung one. A leader transfers leadership first.
 */
const restartOrStart = createRestartAction<EtcdSnapshot, EtcdMember>({
  action: "etcd/restart-member",
  engine: "etcd",
  steps: etcdStartStopStepBuilders,
  answers: ["etcd/MemberStopped", "etcd/MemberHung", "etcd/QuorumLost", "etcd/MemberCutOff"],
  verifyWithinMs: 60_000,
  automatic: { kind: "start", answers: ["etcd/MemberStopped"] },

  listMembers: ({ members }) => members,
  listControlBlockers: listEtcdStartStopBlockers,
  listMemberBlockers: listRestartBlockers,

  listServiceConditions: (member) => [conditions.majorityWithout(member)],
  describeRestart: (snapshot, target, lookUp) => {
    const { memberState, member } = target;
    const hasLeader = findEtcdLeader(snapshot) !== null;
    const waits = willStayLeaderless(snapshot, member);
    const candidate = memberState.kind === "leader" ? chooseNextLeader(snapshot) : null;
    const safe = [
      ...(memberState.kind === "leaderless" ? [] : [conditions.majorityWithout(member)]),
      // If leadership was moved away from this member, check that another member still leads before stopping it. This
      // member may have been re-elected in the meantime.
      ...(candidate === null ? [] : [conditions.anotherLeads(member)]),
    ];
    return {
      beforeStop: candidate === null ? [] : [buildMoveLeaderStep(target, candidate)],
      safeToStop: safe,
      recovered: [conditions[hasLeader ? "inSync" : waits ? "processRuns" : "runs"](member)],
      wrongRole: hasLeader ? buildOtherClusterGuard(target) : undefined,
      blockers: lookUp === undefined ? [] : listIdentityBlockers(snapshot, target, lookUp),
      warnings: [
        ...(waits ? [createWarning("safety/start.waits-for-quorum", [], { member })] : []),
        ...("status" in memberState
          ? [createWarning("etcd/warning.clients-move", ["some-clients-refused during-run"], { member })]
          : []),
        ...(memberState.kind === "leader" && candidate === null
          ? [createWarning("etcd/warning.leader-not-moved", ["clients-refused during-run"], { member })]
          : []),
      ],
      // A peer that waits for a quorum is nearly idle, so it may look hung in one poll and not in the next.
      assumptions: listUnchangedRolePreconditions({
        ...snapshot,
        members: snapshot.members.filter((one) => hasLeader || one === target || !("pid" in one.memberState)),
      }),
    };
  },
});

export const restartMember: RecoveryAction<EtcdSnapshot> = {
  ...restartOrStart,
  plan: (snapshot, member, options, lookUp) => {
    const plan = restartOrStart.plan(snapshot, member, options, lookUp);
    const target = snapshot.members.find((one) => one.member === member);
    if (target === undefined || lookUp === undefined || !willStayLeaderless(snapshot, member)) return plan;
    return {
      ...plan,
      steps: plan.steps.map((step) => (step.starts === member ? skipReadinessWait(step, target, lookUp) : step)),
    };
  },
};

/** A member that has just started answers no request until it has seen a quorum. */
function willStayLeaderless(snapshot: EtcdSnapshot, member: string): boolean {
  return findEtcdLeader(snapshot) === null && willWaitForQuorum(listVotingMembers(snapshot), member);
}

/**
 * `systemctl start` waits until etcd reports that it is ready, which needs a quorum. A login whose sudo rules list
 * single commands keeps the usual one, which starts the member too.
 */
export function skipReadinessWait(step: Step, target: EtcdMember, lookUp: PlanLookup): Step {
  const { effect } = step;
  if (effect.kind !== "run" || !effect.command.argv.includes("systemctl")) return step;
  const { command } = effect;
  if (typeof readOnHost(target, lookUp, ":", [command.runAs ?? null]) !== "string") return step;
  return { ...step, effect: { ...effect, command: { ...command, argv: [...command.argv, "--no-block"] } } };
}

function listRestartBlockers(snapshot: EtcdSnapshot, target: EtcdMember): readonly Message[] {
  const { member, memberState } = target;
  if (memberState.kind === "elsewhere") return [createMessage("etcd/in-another-cluster", { member })];
  const removal = checkStillMember(snapshot, target);
  if (removal !== null) return [removal];
  const votes = memberState.kind === "leader" || memberState.kind === "follower";
  const risk = votes ? checks.majorityWithout(snapshot, { member }) : null;
  return risk === null ? [] : [risk];
}
