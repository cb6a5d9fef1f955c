import { createMessage } from "../../../../../contract/i18n/message";
import { createWarning, toWarnings, type Warning } from "../../../../../contract/model/warning";
import type { PlannedSteps, RecoveryAction, PlanLookup } from "../../../api/recovery";
import { planMemberFencing } from "../../../shared/safety/fencing";
import { listStandbys, type PostgresServerSnapshot, type PostgresClusterSnapshot } from "../snapshot";
import { conditions, listUnchangedTopologyPreconditions } from "./conditions";
import {
  findFailedPrimary,
  joinServerNames,
  findStreamingStandby,
  listOtherPossiblePrimaries,
  wouldStartAsPrimary,
} from "./lost-primary";
import { getStandbyApplicationName } from "../model/standby-names";
import { compareTimelines, findNewestKnownTimeline } from "../model/history/timelines";
import { isPausedOrDelayed, listStandbysAheadOfTarget } from "./candidates";
import { planStandbyRepoint } from "./promotion";
import { listUnloggedTableWarnings } from "../../server/recovery/not-replicated";
import { planDisableSyncReplication } from "./synchronous";
import { buildPreventStartupCommands, buildDisableFailedPrimaryStep } from "./fencing/start-lock";
import { buildStopHungServerStep } from "./steps";
import { emptyRecoveryPlan } from "../../../shared/process/member-process";
import { type PartialRecoveryPlan, mergePartialRecoveryPlans, stateEffect } from "../../../api/plan-parts";
import { assessUnloggedCommits, planAgainstLoss } from "./failover-loss";
import { assessOtherManagers } from "./other-managers";
import { assessPromotion } from "../../../shared/safety/takeover";
import { buildPromoteStep } from "./promote-step";
import { defineMemberAction } from "../../../shared/plans/member-action";
import { describeTakeoverGroup, listFollowerSetups } from "./safety/takeover";
import { enforceSafetyRules } from "../../../shared/safety/enforce";
import { listComparisonWarnings } from "../../server/model/successor";
import { listNeedlessForceBlockers } from "./safety/outage";
import { lookUpSetup } from "../reading/stored-setup";
import { attributeToLeader, planForUnreachableMembers } from "../../../shared/safety/leader-replacement";
import { postgresqlSafety } from "./safety";
import { buildFollowerCopySteps } from "./salvage/plan";
import { lookUpUnsentWal } from "./salvage/unsent-wal";
import { listCutOffFollowers } from "../../../shared/connections/try";

/**
 * Promotes a standby when the primary's host confirms that the postmaster is stopped or hung. A hung postmaster is
 * killed first.
 */
export const failoverAction: RecoveryAction<PostgresClusterSnapshot> = {
  ...createFailoverAction("postgresql/failover", false),
  automatic: { kind: "fail-over", answers: ["postgresql/NoPrimary"] },
};

/**
 * Forces a failover when Evenkeel cannot confirm that the primary is down. The operator must confirm that the primary
 * is powered off, along with every unreachable server that may have been promoted. A wrong confirmation causes a split
 * brain.
 *
 * If the primary's host is reachable but the primary does not respond, the plan first stops the primary. If the primary
 * is already stopped, the plan writes nothing on its host, so it works even with a full or read-only disk. Any other
 * reachable server whose role is unknown must be stopped beforehand.
 */
export const operatorAttestedFailoverAction = createFailoverAction("postgresql/failover-on-attestation", true);

function createFailoverAction(action: string, isAttested: boolean): RecoveryAction<PostgresClusterSnapshot> {
  const failover = defineMemberAction<PostgresClusterSnapshot, PostgresServerSnapshot>({
    action,
    traits: ["failover", "needs-redirect"],
    baseEffect: isAttested ? "second-leader" : "interruption",
    answers: ["postgresql/NoPrimary"],
    verifyWithinMs: 60_000,
    replaces: { isAttested },
    blockers: (snapshot) => (isAttested ? listNeedlessForceBlockers(snapshot) : []),
    listMembers: listStandbys,
    describeTarget: (_snapshot, { member }) => ({ promotes: member }),
    plan: (snapshot, target, _options, lookUp) => planFailover(snapshot, target, isAttested, lookUp),
  });
  // The forecast of a failover uses this action directly.
  return enforceSafetyRules(postgresqlSafety, failover);
}

function planFailover(
  snapshot: PostgresClusterSnapshot,
  target: PostgresServerSnapshot,
  isAttested: boolean,
  lookUp?: PlanLookup,
): PartialRecoveryPlan {
  const failedPrimary = findFailedPrimary(snapshot);
  if (failedPrimary === null) return { blockers: [createMessage("postgresql/lost-primary-unknown")] };
  const { member } = target;
  const isUnreachable = failedPrimary.memberState.kind === "unseen";
  const undetermined = isAttested ? listOtherPossiblePrimaries(snapshot, failedPrimary) : [];
  const attested = [...(isUnreachable ? [failedPrimary] : []), ...undetermined];
  const skipsFencing = isAttested && failedPrimary.memberState.kind === "stopped" && undetermined.length === 0;
  const fencing = isUnreachable ? emptyRecoveryPlan : (skipsFencing ? planWithoutFencing : planFencing)(failedPrimary);
  const former = listUnfencedPrimaries(snapshot, failedPrimary);
  const diverged = listStandbysAheadOfTarget(snapshot, target).filter(
    (other) => compareTimelines(other, target) >= 0 && isPausedOrDelayed(other),
  );
  const unsent = lookUpUnsentWal(failedPrimary, target, lookUp);
  const succession = { failedPrimary, target, passedOver: diverged, unsent };
  const repointPlan = planStandbyRepoint(snapshot, target, failedPrimary.member, diverged, (standby) =>
    buildFollowerCopySteps(failedPrimary, target, standby, unsent),
  );
  const mayPromote = [
    ...(isUnreachable ? [conditions.unseen(failedPrimary.member)] : fencing.goal),
    attested.length === 0
      ? conditions.noOtherPrimary(member)
      : conditions.noOtherPrimaryAttested({ member, attested: joinServerNames(attested) }),
    conditions.mostAdvanced(member),
  ];
  // Commits would wait for ever for a synchronous standby that cannot connect.
  const cutOff = lookUp === undefined ? [] : listCutOffFollowers(postgresqlSafety, snapshot, member, lookUp);
  const confirming = repointPlan.direct.filter((one) => !cutOff.includes(one.member));
  const newestTimeline = Math.max(...snapshot.servers.map(findNewestKnownTimeline));
  const plan = mergePartialRecoveryPlans(
    unsent.kind === "read" ? assessUnloggedCommits(succession, lookUp) : assessUnsentWrites(failedPrimary),
    // A server that would start as a primary, and is not on an older timeline, may have led last.
    ...former.filter((server) => compareTimelines(server, target) >= 0).map(assessUnsentWrites),
    fencing,
    skipsFencing
      ? { warnings: former.flatMap((server) => planWithoutFencing(server).warnings) }
      : { steps: former.map(buildDisableFailedPrimaryStep) },
    undetermined.length === 0
      ? {}
      : stateEffect(
          "second-leader",
          createMessage("postgresql/warning.attested-others", { members: joinServerNames(undetermined), member }),
        ),
    planAgainstLoss(snapshot, succession, lookUp),
    { steps: [buildPromoteStep(target, "failover", mayPromote, newestTimeline)] },
    planDisableSyncReplication(target, confirming.map(getStandbyApplicationName)),
    repointPlan,
    {
      warnings: [...warnOfStaleReceiver(snapshot, failedPrimary), ...listUnloggedTableWarnings("postgresql", target)],
      assumptions: listUnchangedTopologyPreconditions(snapshot),
      goal: [conditions.commitsComplete(member)],
    },
    assessOtherManagers(snapshot, member),
    compareWithFailedPrimary(snapshot, target, failedPrimary, lookUp),
  );
  const unreachable = attested.map((server) => ({ ...server, wasLeader: server === failedPrimary }));
  const primary = failedPrimary.member;
  const attestation = isUnreachable ? createMessage("postgresql/warning.attested", { primary }) : null;
  return mergePartialRecoveryPlans(
    attributeToLeader(primary, stateEffect("second-leader", attestation)),
    plan,
    planForUnreachableMembers("postgresql/fence-primary", unreachable, plan),
  );
}

/** Repeats the comparison with what the failed primary's files show, which no poll reads. */
function compareWithFailedPrimary(
  snapshot: PostgresClusterSnapshot,
  target: PostgresServerSnapshot,
  failedPrimary: PostgresServerSnapshot,
  lookUp?: PlanLookup,
): PartialRecoveryPlan {
  const setup = lookUpSetup(failedPrimary, lookUp);
  const servers = snapshot.servers.map((server) => (server === failedPrimary ? { ...server, setup } : server));
  return mergePartialRecoveryPlans(
    setup === failedPrimary.setup
      ? {}
      : assessPromotion(describeTakeoverGroup({ ...snapshot, servers }), target.member),
    { warnings: listComparisonWarnings("postgresql", setup, target.setup, listFollowerSetups(snapshot)) },
  );
}

/**
 * Plans fencing the old primary: writes a recovery.conf that prevents it from starting, and stops its service. If the
 * data directory is unreadable, the plan only stops the service, because it could not verify that the file was written.
 */
function planFencing(failedPrimary: PostgresServerSnapshot): PlannedSteps {
  const { memberState, liveness, member } = failedPrimary;
  const isDirectoryReadable = liveness.kind === "value" && !liveness.value.isDirectoryClosed;
  const fencing = planMemberFencing("postgresql", failedPrimary, {
    ...(isDirectoryReadable && { lock: buildDisableFailedPrimaryStep(failedPrimary) }),
    ...(memberState.kind === "silent" && { end: buildStopHungServerStep(failedPrimary, memberState.pid) }),
  });
  return {
    ...fencing,
    goal: [...fencing.goal, ...(isDirectoryReadable ? [conditions.locked(member)] : [])],
    assumptions: [],
  };
}

/**
 * Plans the handling of a stopped old primary in a forced failover that cannot or does not block its startup. The plan
 * warns the operator. At the end, it checks that the server is still stopped and that its service manager is not about
 * to restart it.
 */
function planWithoutFencing({ member, node, memberConfig, serviceManager }: PostgresServerSnapshot): PlannedSteps {
  const commands = buildPreventStartupCommands(memberConfig, "masked");
  return {
    ...emptyRecoveryPlan,
    ...stateEffect(
      "second-leader",
      createMessage("postgresql/warning.left-alone", { primary: member, node, ...commands }),
    ),
    goal: [serviceManager.kind === "value" ? conditions.keptDown(member) : conditions.stopped(member)],
  };
}

/** States that the primary's last writes may be lost, with any signs that it may still be running. */
function assessUnsentWrites({
  memberState,
  member: primary,
  node,
  memberConfig,
}: PostgresServerSnapshot): PartialRecoveryPlan {
  if (memberState.kind === "silent")
    return mergePartialRecoveryPlans(
      { warnings: toWarnings([], memberState.reason) },
      attributeToLeader(
        primary,
        stateEffect("unreplicated-writes", createMessage("postgresql/warning.ends-at-work", { primary })),
      ),
    );
  const unsent = attributeToLeader(
    primary,
    stateEffect("unreplicated-writes", createMessage("postgresql/warning.unsent-lost", { primary })),
  );
  if (memberState.kind !== "unseen") return unsent;
  const commands = buildPreventStartupCommands(memberConfig, "recovery.conf");
  const warnings = [
    createWarning("postgresql/warning.starts-when-switched-on", ["data-lost eventually"], {
      primary,
      node,
      ...commands,
    }),
  ];
  return mergePartialRecoveryPlans({ warnings }, unsent);
}

/** Lists stopped former primaries that would accept writes again after the next boot. */
function listUnfencedPrimaries(
  { servers }: PostgresClusterSnapshot,
  failedPrimary: PostgresServerSnapshot,
): readonly PostgresServerSnapshot[] {
  return servers.filter((server) => {
    const { memberState, liveness } = server;
    const isOpen = liveness.kind === "value" && !liveness.value.isDirectoryClosed && liveness.value.locks.length === 0;
    return server !== failedPrimary && memberState.kind === "stopped" && isOpen && wouldStartAsPrimary(server);
  });
}

function warnOfStaleReceiver(
  snapshot: PostgresClusterSnapshot,
  failedPrimary: PostgresServerSnapshot,
): readonly Warning[] {
  const receiver = findStreamingStandby(snapshot, failedPrimary);
  const lastContactMs = receiver?.memberState.state.receiverIdleMs ?? null;
  return receiver === undefined || lastContactMs === null || failedPrimary.memberState.kind !== "unseen"
    ? []
    : [
        createWarning("postgresql/warning.receiver-silent", [], {
          member: receiver.member,
          primary: failedPrimary.member,
          silentMs: lastContactMs,
        }),
      ];
}
