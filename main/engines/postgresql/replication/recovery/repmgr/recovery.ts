// Keeps repmgr working across Evenkeel's changes of role. Its daemons exit if their records contradict the servers.
import { createMessage } from "../../../../../../contract/i18n/message";
import { createWarning } from "../../../../../../contract/model/warning";
import { isWayBack } from "../../../../../../contract/logic/suggested-actions";
import { mergePartialRecoveryPlans, stateEffect } from "../../../../api/plan-parts";
import type { PlanLookup, PlannedSteps, RecoveryAction } from "../../../../api/recovery";
import { defineMemberAction } from "../../../../shared/plans/member-action";
import { listUnchangedTopologyPreconditions } from "../conditions";
import { findServer } from "../../model/server-lookup";
import { findSolePrimary, type PostgresClusterSnapshot, type PostgresServerSnapshot } from "../../snapshot";
import {
  findRepmgrCluster,
  findRepmgrNode,
  getRepmgrState,
  isDaemonRunning,
  listActualRegistrations,
  listPromotedRegistrations,
  listWrongNodes,
  type RepmgrCluster,
} from "./records";
import { buildPauseStep, buildRegisterStep, buildResumeStep, describePaused, planDaemonStart } from "./steps";

interface Planning {
  readonly snapshot: PostgresClusterSnapshot;
  readonly cluster: RepmgrCluster;
  readonly target: PostgresServerSnapshot;
  readonly lookUp: PlanLookup | undefined;
}

/** Adds repmgr's steps to a recovery that promotes a standby or brings a server back. */
export function cooperateWithRepmgr(
  recovery: RecoveryAction<PostgresClusterSnapshot>,
): RecoveryAction<PostgresClusterSnapshot> {
  return {
    ...recovery,
    plan: (snapshot, member, options, lookUp) => {
      const plan = recovery.plan(snapshot, member, options, lookUp);
      const [cluster, target] = [findRepmgrCluster(snapshot), findServer(snapshot, member)];
      if (cluster === null || target === null || plan.steps.length === 0) return plan;
      const planning = { snapshot, cluster, target, lookUp };
      if (plan.steps.some(({ promotes }) => promotes === member)) return addToPromotion(planning, plan);
      return isWayBack({ action: recovery.action, traits: recovery.traits ?? [] })
        ? addToWayBack(planning, plan)
        : plan;
    },
  };
}

function addToPromotion({ snapshot, cluster, target, lookUp }: Planning, plan: PlannedSteps): PlannedSteps {
  const promotedId = findRepmgrNode(cluster, target.member)?.record.id;
  if (promotedId === undefined)
    return mergePartialRecoveryPlans(plan, {
      warnings: [createWarning("postgresql/repmgr.unregistered", [], { member: target.member })],
    });
  const daemons = snapshot.servers.filter((one) => getRepmgrState(one) !== null && isDaemonRunning(one) === true);
  const unpaused = daemons.filter((one) => getRepmgrState(one)?.isPaused === false);
  const isFailover = findSolePrimary(snapshot) === null;
  const afterPromotion = plan.steps.findIndex(({ promotes }) => promotes === target.member) + 1;
  const steps = [
    ...unpaused.map((one) => buildPauseStep(cluster, one, plan.steps[0]?.preconditions ?? [])),
    ...plan.steps.slice(0, afterPromotion),
    buildRegisterStep(cluster, target, listPromotedRegistrations(snapshot, cluster, promotedId)),
    ...plan.steps.slice(afterPromotion),
    // A start may need a privilege, for lack of which a failover must not be refused.
    ...(isFailover ? [] : daemons.flatMap((one) => planDaemonStart(cluster, one, lookUp))),
    ...unpaused.map((one) => buildResumeStep(cluster, one)),
  ];
  const staysPaused = daemons.includes(target) && !unpaused.includes(target);
  const daemon = staysPaused ? "paused" : daemons.length > 0 ? "active" : "none";
  return mergePartialRecoveryPlans(
    { ...plan, steps },
    stateEffect(
      "second-leader",
      isFailover && unpaused.length > 0 ? createMessage("postgresql/repmgr.may-promote") : null,
    ),
    {
      warnings: [createWarning("postgresql/warning.manager-kept", [], { daemon })],
      goal: staysPaused ? [describePaused(cluster, target)] : [],
    },
  );
}

function addToWayBack({ snapshot, cluster, target, lookUp }: Planning, plan: PlannedSteps): PlannedSteps {
  const primary = findSolePrimary(snapshot);
  const [id, upstreamId] = [target, primary].map((one) => findRepmgrNode(cluster, one?.member)?.record.id);
  if (primary === null || id === undefined || upstreamId === undefined) return plan;
  const register = buildRegisterStep(cluster, primary, [{ id, type: "standby", isActive: true, upstreamId }]);
  return mergePartialRecoveryPlans(plan, { steps: [register, ...planDaemonStart(cluster, target, lookUp)] });
}

/** Corrects repmgr's records and starts the daemons that have exited. */
export const repairRepmgr = defineMemberAction<PostgresClusterSnapshot, PostgresServerSnapshot>({
  action: "postgresql/repair-repmgr",
  baseEffect: "change",
  isSetup: true,
  answers: ["postgresql/RepmgrRecordsWrong", "postgresql/RepmgrdNotRunning"],
  verifyWithinMs: 30_000,

  blockers: (snapshot) => (findRepmgrCluster(snapshot) === null ? [createMessage("postgresql/repmgr.not-found")] : []),
  listMembers: (snapshot) => [findSolePrimary(snapshot) ?? []].flat(),
  plan: (snapshot, primary, _options, lookUp) => {
    const cluster = findRepmgrCluster(snapshot);
    if (cluster === null) return {};
    const wanted = listActualRegistrations(snapshot, cluster);
    const stopped = snapshot.servers.filter((one) => one.state.kind === "value" && isDaemonRunning(one) === false);
    const steps = [
      ...(listWrongNodes(cluster, wanted).length > 0 ? [buildRegisterStep(cluster, primary, wanted)] : []),
      ...stopped.flatMap((one) => planDaemonStart(cluster, one, lookUp)),
    ];
    return {
      steps,
      assumptions: listUnchangedTopologyPreconditions(snapshot),
      goal: steps.flatMap((step) => step.postconditions),
    };
  },
});
