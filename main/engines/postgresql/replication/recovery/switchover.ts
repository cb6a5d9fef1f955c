import { createMessage, type Message } from "../../../../../contract/i18n/message";
import {
  findSolePrimary,
  isDelayedStandby,
  listStandbys,
  type PostgresServerSnapshot,
  type PostgresClusterSnapshot,
} from "../snapshot";
import { hasReadableConninfo } from "../model/server-lookup";
import { checkNoLaterTimeline, checkNoPendingPromotion } from "./role-checks";
import { conditions, listUnchangedTopologyPreconditions } from "./conditions";
import { checkReceiveLag, checkReplayLag } from "./replication-checks";
import { listFileAccessBlockers, listStartBlockers } from "./rejoining/join-context";
import { chooseStandbyIdentity } from "./rejoining/standby-identity";
import { getStandbyApplicationName } from "../model/standby-names";
import {
  listStandbyReplicatingPostconditions,
  buildConfigureStandbyStep,
  buildSettingsSavedMarker,
} from "./rejoining/follow";
import { planStandbyRepoint, listDelayedStandbyWarnings, markIndependent } from "./promotion";
import { listLogicalSlotWarnings, assessUnloggedRows } from "../../server/recovery/not-replicated";
import { findSyncStandbyShortage } from "./synchronous";
import { buildUpstreamConnection } from "./rejoining/upstream";
import {
  buildPreStopCheckpointStep,
  planCreateSlotIfNeeded,
  buildStartStep,
  buildStopStep,
  planDropLeftoverSlots,
} from "./steps";
import { buildDisableStoppedPrimaryStep, buildAllowServerStartupStep } from "./fencing/start-lock";
import { createUnreadBlocker, hasReadingFailed } from "../../../shared/health/failed-readings";
import { assessOtherManagers } from "./other-managers";
import { buildPromoteStep } from "./promote-step";
import { defineMemberAction } from "../../../shared/plans/member-action";
import { listComparisonWarnings } from "../../server/model/successor";
import { listFollowerSetups } from "./safety/takeover";
import { mergePartialRecoveryPlans, stateEffect } from "../../../api/plan-parts";

/**
 * The maximum standby lag when the primary's shutdown starts. The standby receives the remaining WAL during the
 * shutdown.
 */
const maxSwitchoverLagBytes = 16 << 20;

/** Moves the primary role to the chosen standby in a healthy cluster, without data loss. */
export const switchoverAction = defineMemberAction<PostgresClusterSnapshot, PostgresServerSnapshot>({
  action: "postgresql/switchover",
  traits: ["switchover", "needs-redirect", "pauses-writes"],
  baseEffect: "interruption",
  answers: [],
  verifyWithinMs: 60_000,

  blockers: (snapshot) => (findSolePrimary(snapshot) === null ? [createMessage("postgresql/no-sole-primary")] : []),
  listMembers: ({ servers }) => servers.filter((server) => server.memberState.kind !== "primary"),
  listMemberBlockers: listTargetBlockers,
  describeTarget: (snapshot, { member }) => ({ promotes: member, replacedLeader: findSolePrimary(snapshot)?.member }),
  assessWayBack: ({ servers }, leader, successors) => ({
    blockers: servers.flatMap((server) => {
      if (successors.includes(server.member)) return listFileAccessBlockers(server);
      // A primary ignores its recovery_min_apply_delay only until it becomes a standby.
      const isDelayed = server.member === leader && isDelayedStandby(server);
      return isDelayed ? [createMessage("postgresql/would-be-delayed", { member: leader })] : [];
    }),
  }),

  plan: (snapshot, target) => {
    const primary = findSolePrimary(snapshot);
    if (primary === null) return {};
    const rejoined = listStandbyReplicatingPostconditions(primary, target);
    const { slot, applicationName } = chooseStandbyIdentity(snapshot, primary, target);
    const upstream = buildUpstreamConnection(target, target, applicationName);
    const repointPlan = planStandbyRepoint(snapshot, target, primary.member);
    const plan = {
      steps: [
        buildPreStopCheckpointStep(primary),
        buildStopStep(primary, [
          conditions.solePrimary(primary.member),
          conditions.streams({ member: target.member, primary: primary.member }),
          conditions.near({ member: target.member, allowedBytes: maxSwitchoverLagBytes }),
          conditions.replays(target.member),
          ...listStandbys(snapshot)
            .filter(({ member }) => member !== target.member)
            .map(({ member }) => conditions.receivesClosely({ member, allowedBytes: maxSwitchoverLagBytes })),
        ]),
        // Prevent the old primary from starting until it has been reconfigured as a standby.
        buildDisableStoppedPrimaryStep(primary),
        buildPromoteStep(target, { switchoverFrom: primary }, [
          conditions.stopped(primary.member),
          // Check again that there is no other primary. Another operator or an HA manager may have promoted a standby
          // as soon as the primary stopped.
          conditions.noOtherPrimary(target.member),
          // Promote only if the target has received all of the old primary's WAL. If it has not, the switchover is
          // rolled back and the old primary is started again.
          conditions.receivedAll({ member: target.member, primary: primary.member }),
        ]),
        ...repointPlan.steps,
        ...markIndependent(primary.member, [
          ...planCreateSlotIfNeeded(target, slot),
          buildConfigureStandbyStep(primary, upstream, slot),
          buildAllowServerStartupStep(primary, [
            conditions.setAsStandby({
              member: primary.member,
              mark: buildSettingsSavedMarker(primary, upstream.connection, slot),
            }),
          ]),
          buildStartStep(primary, { upstream: target }, [conditions.solePrimary(target.member)], rejoined),
          ...planDropLeftoverSlots(snapshot, primary),
        ]),
      ],
      warnings: [
        ...repointPlan.warnings,
        ...listDelayedStandbyWarnings(primary, target),
        ...listLogicalSlotWarnings("postgresql", primary, target),
        ...listComparisonWarnings("postgresql", primary.setup, target.setup, listFollowerSetups(snapshot)),
      ],
      assumptions: listUnchangedTopologyPreconditions(snapshot),
      goal: [...repointPlan.goal, ...rejoined, conditions.commitsComplete(target.member)],
    };
    const pause = stateEffect(
      "interruption",
      createMessage("postgresql/warning.writes-stop", { primary: primary.member }),
    );
    return mergePartialRecoveryPlans(
      pause,
      plan,
      assessUnloggedRows("postgresql", primary),
      assessOtherManagers(snapshot, target.member),
    );
  },
});

/** Lists what the steps of a switchover need. Whether the server can lead is decided by its shortfalls. */
function listTargetBlockers(snapshot: PostgresClusterSnapshot, server: PostgresServerSnapshot): readonly Message[] {
  const primary = findSolePrimary(snapshot);
  const { member } = server;
  if (primary === null || server.memberState.kind !== "standby") return [];
  const reasons: Message[] = [];
  const promoted =
    checkNoLaterTimeline(snapshot, primary.memberState.state.timeline ?? Infinity) ??
    checkNoPendingPromotion(snapshot, primary.member);
  if (promoted !== null) reasons.push(promoted);
  const behind = checkReplayLag(snapshot, member, maxSwitchoverLagBytes);
  if (behind !== null) reasons.push(behind);
  for (const { member: other } of listStandbys(snapshot).filter((one) => one.member !== member)) {
    const late = checkReceiveLag(snapshot, other, maxSwitchoverLagBytes);
    if (late !== null)
      reasons.push(createMessage("postgresql/stop-would-wait", { primary: primary.member, other }), late);
  }
  if (hasReadingFailed(server.replay)) reasons.push(createUnreadBlocker("postgresql", member, "replay"));
  const names = [
    chooseStandbyIdentity(snapshot, primary, server).applicationName,
    ...planStandbyRepoint(snapshot, server, primary.member).direct.map(getStandbyApplicationName),
  ];
  const shortage = findSyncStandbyShortage(server, names);
  if (shortage !== null) reasons.push(shortage);
  if (!hasReadableConninfo(server)) reasons.push(createMessage("postgresql/connection-not-readable", { member }));
  reasons.push(...listFileAccessBlockers(primary), ...listStartBlockers(primary));
  if (listStandbys(snapshot).length + 1 < snapshot.servers.length)
    reasons.push(createMessage("postgresql/not-all-well"));
  return reasons;
}
