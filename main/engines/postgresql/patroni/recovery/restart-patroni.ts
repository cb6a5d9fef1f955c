import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import type { Condition, HostPrerequisite } from "../../../api/recovery";
import { findContainer } from "../../../shared/control/container";
import { addPrerequisites } from "../../../shared/control/prerequisites";
import { parseServiceControl } from "../../../shared/control/service-control";
import { createUnreadBlocker, hasReadingFailed } from "../../../shared/health/failed-readings";
import { listMemberStopStartBlockers } from "../../../shared/process/member-process";
import {
  isPaused,
  findSoleLeader,
  getPostmasterPid,
  listWritableMembers,
  type PatroniMember,
  type PatroniSnapshot,
} from "../snapshot";
import {
  checkAnotherLeaderAcceptsWrites,
  listReplicaCreationBlockers,
  conditions,
  listUnchangedTopologyPreconditions,
  listDcsOutageBlockers,
  listLastSyncStandbyWarnings,
} from "./conditions";
import { patroniStartStopStepBuilders } from "./steps";
import { assessStartBeforeLeader, describeStart } from "./safety/start";
import { createRestartAction } from "../../../shared/plans/restart-action";
import { listConfigurationBlockers } from "../../server/reading/configuration";
import { mergePartialRecoveryPlans } from "../../../api/plan-parts";
import { defineMemberAction } from "../../../shared/plans/member-action";
import { buildKillSteps, listUnmanagedWriters } from "./fence";

/** Starts a stopped Patroni, kills and starts a hung one, or restarts Patroni on a replica. */
export const restartPatroni = createRestartAction<PatroniSnapshot, PatroniMember>({
  engine: "patroni",
  action: "patroni/restart-patroni",
  answers: ["patroni/PatroniStopped", "patroni/PatroniHung", "patroni/PrimaryUnguarded", "patroni/NoLeader"],
  verifyWithinMs: 120_000,
  automatic: { kind: "start", answers: ["patroni/PatroniStopped"] },

  steps: patroniStartStopStepBuilders,
  listMembers: ({ members }) => members,
  listMemberBlockers: listTargetBlockers,

  describeRestart: (snapshot, target) => {
    const { memberState, member } = target;
    const leader = findSoleLeader(snapshot);
    const isRunning = memberState.kind !== "stopped" && memberState.kind !== "hung";
    // Warn that a member that was down may have WAL that the leader lacks, which Patroni 3.0 does not always detect. If
    // the member really has diverged, a health rule reports that after the start.
    const mayHaveDiverged = leader !== null && !isRunning;
    const goalConditions: readonly Condition[] =
      leader === null
        ? [conditions.answers(member)]
        : isRunning
          ? [conditions.follows(member)]
          : [conditions.answers(member), ...(leader.member === member ? [] : [conditions.takesNoWrites(member)])];
    const plan = mergePartialRecoveryPlans(assessStartBeforeLeader(snapshot, target), {
      warnings: [
        // Warn that PostgreSQL stops together with Patroni. This does not apply while Patroni is paused.
        ...(isRunning && !isPaused(snapshot)
          ? [
              createWarning("patroni/warning.server-stops-too", ["some-clients-refused during-run"], { member }),
              ...listLastSyncStandbyWarnings(snapshot, target),
            ]
          : []),
        ...(mayHaveDiverged
          ? [createWarning("patroni/warning.may-not-follow", ["replication-stops unchecked"], { member })]
          : []),
      ],
      assumptions: listUnchangedTopologyPreconditions(snapshot),
      goal: goalConditions,
    });
    return {
      ...plan,
      safeToStop: leader === null ? [] : [conditions.leads(leader.member)],
      recovered: [conditions.answers(member)],
    };
  },
});

/**
 * Resolves a split brain by killing the old primary, and starting its hung or stopped Patroni again. Patroni then sees
 * the new leader and rewinds the old primary, which discards the writes that it accepted after the failover.
 */
export const demoteSecondPrimary = defineMemberAction<PatroniSnapshot, PatroniMember>({
  action: "patroni/end-second-primary",
  baseEffect: "possible-loss",
  answers: ["patroni/TwoPrimaries"],
  verifyWithinMs: 180_000,

  blockers: (snapshot) =>
    listWritableMembers(snapshot).length === 2 ? [] : [createMessage("patroni/not-two-primaries")],
  listMembers: listUnmanagedWriters,
  listMemberBlockers: (snapshot, target) => [
    ...listMemberStopStartBlockers("patroni", target),
    checkAnotherLeaderAcceptsWrites(snapshot, target.member),
  ],

  plan: (snapshot, target) => {
    const { member: targetName } = target;
    const survivingPrimary = listWritableMembers(snapshot).find((one) => one !== target);
    const pid = getPostmasterPid(target);
    if (survivingPrimary === undefined) return {};
    if (pid === null) return { blockers: [createMessage("patroni/not-read", { member: targetName })] };
    const safe = [conditions.anotherTakesWrites(targetName)];
    return {
      steps: [
        // The server must have stopped writing before its WAL is saved.
        ...buildKillSteps(target, pid, safe),
        addPrerequisites(
          patroniStartStopStepBuilders.start(target, [conditions.takesNoWrites(targetName)]),
          listDemotionPrerequisites(target, survivingPrimary),
        ),
      ],
      warnings: [
        createWarning("patroni/warning.may-not-follow", ["replication-stops unchecked"], { member: targetName }),
      ],
      assumptions: [...listUnchangedTopologyPreconditions(snapshot), conditions.takesWrites(targetName), ...safe],
      goal: [conditions.leads(survivingPrimary.member), conditions.takesNoWrites(targetName)],
    };
  },
});

/** Lists the test that the target's host can connect to the leader. A container may have a network of its own. */
function listDemotionPrerequisites(target: PatroniMember, leader: PatroniMember): readonly HostPrerequisite[] {
  const { host = null, port = null } = leader.listed ?? {};
  const isInContainer = findContainer(parseServiceControl(target.memberConfig.settings.control)) !== null;
  if (host === null || port === null || isInContainer) return [];
  const params = { node: target.node, member: target.member, leader: leader.member, address: `${host}:${port}` };
  const blocker = createMessage("patroni/cannot-reach-leader", params);
  return [{ kind: "reaches-any", targets: [{ kind: "tcp", host, port }], blocker }];
}

/**
 * A member that would lead may have been emptied, and an automatic start ignores the plan's warning. If no member's files can
 * be read, as for a login without sudo, only the warning applies, because some member must start first.
 */
function listUnreadDataBlockers(snapshot: PatroniSnapshot, { member, dataFiles }: PatroniMember): readonly Message[] {
  const isDataElsewhere = snapshot.members.some(
    ({ dataFiles: files }) => files.kind === "value" && files.value.kind === "present",
  );
  return hasReadingFailed(dataFiles) && isDataElsewhere && describeStart(snapshot, member)?.role.kind === "leader"
    ? [createUnreadBlocker("patroni", member, "data")]
    : [];
}

function listTargetBlockers(snapshot: PatroniSnapshot, target: PatroniMember): readonly Message[] {
  const { member, memberState, takesWrites } = target;
  // Block the restart if this member may be a second primary. Patroni would demote and rewind it, which discards its
  // unreplicated writes.
  const mayBeSecondPrimary = listWritableMembers(snapshot).some((writer) => writer !== target) && takesWrites !== false;
  const splitBrainBlockers = mayBeSecondPrimary
    ? [createMessage(takesWrites === true ? "patroni/two-primaries" : "patroni/may-take-writes", { member })]
    : [];
  switch (memberState.kind) {
    case "unseen":
    case "silent":
    case "refusing":
    case "hung":
      return splitBrainBlockers;
    case "stopped":
      return [...splitBrainBlockers, ...listUnreadDataBlockers(snapshot, target)];
    case "leader":
    case "keyless":
    case "standby-leader":
      return [createMessage("patroni/is-the-leader", { member })];
    case "replica":
    case "serverless":
      // Allow restarting Patroni on a replica only if there is exactly one leader and the DCS (such as etcd) is up.
      // During a DCS outage, a leader in Patroni's failsafe mode demotes itself as soon as any member stops responding.
      return [
        ...listConfigurationBlockers("patroni", target),
        ...listReplicaCreationBlockers(target),
        ...(findSoleLeader(snapshot) === null ? [createMessage("patroni/no-sole-leader")] : []),
        ...listDcsOutageBlockers(snapshot),
      ];
  }
}
