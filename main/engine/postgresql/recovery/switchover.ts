import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../api/recovery";
import {
  isDelayedStandby,
  isReplayPaused,
  isStreamingFrom,
  findSolePrimary,
  listStandbys,
  type PostgresServerSnapshot,
  type PostgresClusterSnapshot,
} from "../snapshot";
import { hasReadableConninfo, findServer } from "../server-lookup";
import { checkNoLaterTimeline } from "./role-checks";
import { conditions, listUnchangedTopologyPreconditions } from "./conditions";
import { checkReceiveLag, checkReplayLag } from "./replication-checks";
import { listFileAccessBlockers, listStartBlockers } from "./rejoining/join-context";
import { chooseStandbyApplicationName, getStandbyApplicationName } from "../standby-names";
import { findSettingLowerThanPrimary, checkListensBeyondLoopback } from "./candidates";
import {
  listStandbyReplicatingPostconditions,
  buildConfigureStandbyStep,
  buildSettingsSavedMarker,
} from "./rejoining/follow";
import { planStandbyRepoint, listDelayedStandbyWarnings } from "./promotion";
import { listLogicalSlotWarnings, listUnloggedTableWarnings } from "../../shared/postgresql-server/not-replicated";
import { findSyncStandbyShortage, listAsyncReplicationWarnings } from "./synchronous";
import { buildUpstreamConnection } from "./rejoining/upstream";
import {
  buildPreStopCheckpointStep,
  buildPromoteStep,
  planCreateSlotIfNeeded,
  getSlotName,
  buildStartStep,
  buildStopStep,
  planDropLeftoverSlots,
} from "./steps";
import { listStandbysOfClonedPrimary } from "../history/system-identifiers";
import { buildDisableStoppedPrimaryStep, buildAllowServerStartupStep } from "./fencing/start-lock";
import { assessHaManagerRisk, listUncheckedHaManagerWarnings } from "./ha-manager-warnings";
import { emptyRecoveryPlan } from "../../shared/process/member-process";
import { createUnreadBlocker, hasReadingFailed } from "../../shared/health/failed-readings";

/**
 * The maximum standby lag when the primary's shutdown starts. The standby receives the remaining WAL during the
 * shutdown.
 */
const maxSwitchoverLagBytes = 16 << 20;

/** Moves the primary role to the chosen standby in a healthy cluster, without data loss. */
export const switchoverAction: RecoveryAction<PostgresClusterSnapshot> = {
  action: "postgresql/switchover",
  baseEffect: "interruption",
  answers: [],
  verifyWithinMs: 60_000,

  blockers: (snapshot) => (findSolePrimary(snapshot) === null ? [createMessage("postgresql/no-sole-primary")] : []),
  targets: (snapshot) =>
    snapshot.servers
      .filter((server) => server.memberState.kind !== "primary")
      .map((server) => ({
        target: server.member,
        blockers: listTargetBlockers(snapshot, server),
        replacedLeader: findSolePrimary(snapshot)?.member,
      })),

  plan: (snapshot, targetName) => {
    const primary = findSolePrimary(snapshot);
    const target = findServer(snapshot, targetName);
    if (primary === null || target?.memberState.kind !== "standby") return emptyRecoveryPlan;
    const rejoined = listStandbyReplicatingPostconditions(primary, target);
    const slot = getSlotName(primary);
    const haManagerRisk = assessHaManagerRisk(snapshot);
    const upstream = buildUpstreamConnection(
      target,
      target,
      chooseStandbyApplicationName(primary, target, snapshot.servers),
    );
    const repointPlan = planStandbyRepoint(snapshot, target, primary.member);
    return {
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
        buildPromoteStep(target, [
          conditions.stopped(primary.member),
          // Check again that there is no other primary. Another operator or an HA manager may have promoted a standby
          // as soon as the primary stopped.
          conditions.noOtherPrimary(target.member),
          // Promote only if the target has received all of the old primary's WAL. If it has not, the switchover is
          // rolled back and the old primary is started again.
          conditions.receivedAll({ member: target.member, primary: primary.member }),
        ]),
        ...repointPlan.steps,
        ...planCreateSlotIfNeeded(target, slot),
        buildConfigureStandbyStep(primary, upstream, slot),
        buildAllowServerStartupStep(primary, [
          conditions.setAsStandby({
            member: primary.member,
            mark: buildSettingsSavedMarker(primary, upstream.connection, slot),
          }),
        ]),
        buildStartStep(primary, [conditions.solePrimary(target.member)], rejoined),
        ...planDropLeftoverSlots(snapshot, primary),
      ],
      warnings: [
        ...haManagerRisk.warnings,
        createMessage("postgresql/warning.writes-stop", { primary: primary.member }),
        ...repointPlan.warnings,
        ...listDelayedStandbyWarnings(primary, target),
        ...listAsyncReplicationWarnings(primary, target),
        ...listUnloggedTableWarnings("postgresql", primary),
        ...listLogicalSlotWarnings("postgresql", primary, target),
        ...listUncheckedHaManagerWarnings(snapshot),
      ],
      assumptions: listUnchangedTopologyPreconditions(snapshot),
      goal: [...repointPlan.goal, ...rejoined, conditions.commitsComplete(target.member)],
      ...(haManagerRisk.risk !== undefined && { risk: haManagerRisk.risk }),
    };
  },
};

function listTargetBlockers(snapshot: PostgresClusterSnapshot, server: PostgresServerSnapshot): readonly Message[] {
  const primary = findSolePrimary(snapshot);
  const { member } = server;
  if (primary === null || server.memberState.kind !== "standby")
    return [createMessage("postgresql/is-not-standby", { member })];
  const reasons: Message[] = [];
  const promoted = checkNoLaterTimeline(snapshot, primary.memberState.state.timeline ?? Infinity);
  if (promoted !== null) reasons.push(promoted);
  if (!isStreamingFrom(server.memberState.state, primary.memberState.state))
    reasons.push(createMessage("postgresql/does-not-stream", { member, primary: primary.member }));
  if (listStandbysOfClonedPrimary(snapshot).includes(server))
    reasons.push(createMessage("postgresql/follows-another", { member, primary: primary.member }));
  const behind = checkReplayLag(snapshot, member, maxSwitchoverLagBytes);
  if (behind !== null) reasons.push(behind);
  for (const { member: other } of listStandbys(snapshot).filter((one) => one.member !== member)) {
    const late = checkReceiveLag(snapshot, other, maxSwitchoverLagBytes);
    if (late !== null)
      reasons.push(createMessage("postgresql/stop-would-wait", { primary: primary.member, other }), late);
  }
  // Refuse a standby with paused replay. It may have paused because its settings are lower than the primary's, and
  // promoting it would then fail.
  if (isReplayPaused(server)) reasons.push(createMessage("postgresql/replay-is-paused", { member }));
  if (hasReadingFailed(server.replay)) reasons.push(createUnreadBlocker("postgresql", member, "replay"));
  if (isDelayedStandby(server)) reasons.push(createMessage("postgresql/is-delayed", { member }));
  const names = [
    chooseStandbyApplicationName(primary, server, snapshot.servers),
    ...planStandbyRepoint(snapshot, server, primary.member).direct.map(getStandbyApplicationName),
  ];
  reasons.push(
    ...[
      findSettingLowerThanPrimary(snapshot, server),
      checkListensBeyondLoopback(snapshot, server),
      findSyncStandbyShortage(server, names),
    ].filter((one) => one !== null),
  );
  if (!hasReadableConninfo(server)) reasons.push(createMessage("postgresql/connection-not-readable", { member }));
  reasons.push(...listFileAccessBlockers(primary), ...listStartBlockers(primary));
  if (listStandbys(snapshot).length + 1 < snapshot.servers.length)
    reasons.push(createMessage("postgresql/not-all-well"));
  return reasons;
}
