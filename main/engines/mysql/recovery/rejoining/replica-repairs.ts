import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import type { RecoveryAction, Condition, Joining } from "../../../api/recovery";
import { type PartialRecoveryPlan, mergePartialRecoveryPlans, stateEffect } from "../../../api/plan-parts";
import { assessMissingWrites } from "../../../shared/safety/leader-replacement";
import { defineMemberAction } from "../../../shared/plans/member-action";
import { canaryName } from "../../../api/clients";
import { planMissingTable } from "../../clients/canary/missing-table";
import { listSourcesWithPurgedLogs, findErrantGtids } from "../../model/divergence";
import { countMissingTransactions } from "../../model/gtid";
import {
  findSolePrimary,
  getReceivedGtids,
  type MysqlSnapshot,
  type RunningServer,
  listClusterChannels,
  listPrimaries,
  listRunningServers,
} from "../../snapshot";
import { removeStatement } from "../../reading/channels";
import { checkUsesGtids } from "../candidates";
import {
  areThreadsStopped,
  checks,
  conditions,
  findSource,
  listRoleAssumptions,
  listSolePrimaryBlockers,
} from "../conditions";
import { countExtraTransactions, getReplicatedGtids, omitFlowingGtids } from "../history";
import { planSaveRole, willStartReadOnly } from "../saved-role";
import { getCurrentValues } from "../semi-sync";
import { buildReplicaStatement } from "../sql";
import { buildMakeReadOnlyStep, buildRepointStep, buildSqlStep, declareIrreversible } from "../steps";
import { warnOfPrivilegedWriters } from "../switchover";
import { describeBackupLock } from "../../model/locks";
import { hasNewOwnWrites, sortIdleFirst } from "../../model/pair";
import { canSwitchToGtids, usesFilePositions } from "../../model/positions";
import { getGtidOptions } from "../log-start";
import { checkCanResume, listResetStatements } from "../relay-log";

interface ReplicaRepair extends Pick<RecoveryAction<MysqlSnapshot>, "action" | "answers" | "automatic"> {
  readonly applies: (snapshot: MysqlSnapshot, replica: RunningServer, primary: RunningServer) => boolean;
  readonly listBlockers: (
    snapshot: MysqlSnapshot,
    replica: RunningServer,
    primary: RunningServer,
  ) => readonly (Message | null)[];
  readonly plan: (replica: RunningServer, primary: RunningServer, snapshot: MysqlSnapshot) => PartialRecoveryPlan;
  /** Set if the repair is also offered while several masters replicate from each other. */
  readonly repairsRing?: true;
}

/** Creates a recovery that changes one running replica of a cluster with one primary. */
function createReplicaRepair({
  applies,
  listBlockers,
  plan,
  repairsRing,
  ...rest
}: ReplicaRepair): RecoveryAction<MysqlSnapshot> {
  const hasOnlyMasters = (snapshot: MysqlSnapshot): boolean =>
    repairsRing === true &&
    listPrimaries(snapshot).length > 1 &&
    listPrimaries(snapshot).every(({ isInRing }) => isInRing);
  return defineMemberAction({
    ...rest,
    baseEffect: "change",
    verifyWithinMs: 60_000,
    blockers: (snapshot: MysqlSnapshot) => (hasOnlyMasters(snapshot) ? [] : listSolePrimaryBlockers(snapshot)),
    listMembers: (snapshot: MysqlSnapshot) =>
      sortIdleFirst(snapshot, listRunningServers(snapshot)).flatMap((replica) => {
        const primary = hasOnlyMasters(snapshot)
          ? listPrimaries(snapshot).find((one) => one !== replica)
          : findSolePrimary(snapshot);
        const isReplica = replica.memberState.kind === "replica" || (replica.isInRing && repairsRing === true);
        return primary != null && isReplica && applies(snapshot, replica, primary)
          ? [{ member: replica.member, replica, primary }]
          : [];
      }),
    listMemberBlockers: (snapshot, { replica, primary }) => listBlockers(snapshot, replica, primary),
    plan: (snapshot, { replica, primary }) =>
      mergePartialRecoveryPlans(plan(replica, primary, snapshot), {
        assumptions: listRoleAssumptions([primary, replica]),
      }),
  });
}

function getLeadCondition({ member, isInRing }: RunningServer): Condition {
  return isInRing ? conditions.primary(member) : conditions.solePrimary(member);
}

/** Warns if the replica's relay log, which is about to be discarded, has transactions that the primary cannot send again. */
function assessRelayLogLoss(
  snapshot: MysqlSnapshot,
  replica: RunningServer,
  primary: RunningServer,
): PartialRecoveryPlan {
  const { member, memberState } = replica;
  const { state } = memberState;
  const isApplied = countMissingTransactions(state.gtids.executed, getReceivedGtids(state)) === 0n;
  if (isApplied) return {};
  const received = omitFlowingGtids(snapshot, replica, primary, getReplicatedGtids(snapshot, replica));
  const count = countExtraTransactions(received, primary.memberState.state.gtids.history);
  return count === 0
    ? {}
    : assessMissingWrites({ message: createMessage("mysql/warning.discards-relay-log", { member, count }) });
}

/** Returns true if a replica cannot connect, and uses another address than the one that is set for the primary. */
function failsAtOtherAddress(replica: RunningServer, { memberConfig: { settings } }: RunningServer): boolean {
  return listClusterChannels(replica).some(
    ({ receiver, receiverError, sourceHost }) =>
      receiver === "connecting" && receiverError !== null && sourceHost !== settings.peerHost,
  );
}

export const pointAtPrimary = createReplicaRepair({
  action: "mysql/point-at-primary",
  answers: ["mysql/FollowsAnother", "mysql/ReceiverStopped", "mysql/SourceDoesNotForward"],
  applies: (snapshot, replica, primary) =>
    findSource(snapshot, replica) !== primary || failsAtOtherAddress(replica, primary),
  listBlockers: (snapshot, replica, primary) => {
    const params = { member: replica.member, primary: primary.member };
    const withoutGtids = canSwitchToGtids(replica, primary) ? null : checkUsesGtids(replica);
    // MySQL cannot turn on auto-positioning without stopping the applier.
    const lock = usesFilePositions(replica) ? describeBackupLock(replica) : null;
    return [withoutGtids ?? lock ?? checks.notDiverged(snapshot, params) ?? checks.canCatchUp(snapshot, params)];
  },
  plan: (replica, primary, snapshot) => {
    const goal = [conditions.follows({ member: replica.member, primary: primary.member })];
    const start = usesFilePositions(replica) ? getGtidOptions(replica.memberState.state) : undefined;
    const step = { ...buildRepointStep(replica, primary, "both", start), postconditions: goal };
    return mergePartialRecoveryPlans(assessRelayLogLoss(snapshot, replica, primary), {
      steps: [{ ...step, joins: { member: replica.member, source: primary.member, keepsLogin: true } }],
      goal,
      warnings:
        start === undefined ? [] : [createWarning("mysql/warning.switches-to-gtids", [], { member: replica.member })],
    });
  },
});

/** Whatever was written on a read-only standby is not known to be wanted, and can overwrite the primary's rows. */
function assessStandbyWrites(snapshot: MysqlSnapshot, primary: RunningServer): PartialRecoveryPlan {
  const standby = findSource(snapshot, primary);
  if (standby === null) return {};
  const isClean = !usesFilePositions(primary) && findErrantGtids(snapshot, standby, primary) === "";
  return stateEffect(
    "possible-loss",
    isClean
      ? null
      : createMessage("mysql/warning.applies-standby-writes", { member: standby.member, primary: primary.member }),
  );
}

/** Starts the threads as they are. An applier that stopped at a conflict stops there again, because nothing is skipped. */
export const startReplication = createReplicaRepair({
  action: "mysql/start-replication",
  repairsRing: true,
  answers: ["mysql/ReceiverStopped", "mysql/ApplierStopped", "mysql/PrimaryHasSource"],
  applies: (_snapshot, replica) =>
    listClusterChannels(replica).some(({ receiver, applier }) => receiver === "stopped" || applier === "stopped"),
  listBlockers: (snapshot, replica) => {
    const source = findSource(snapshot, replica);
    const isUsable = source?.memberState.kind === "primary" || source?.memberState.kind === "replica";
    const purged = listSourcesWithPurgedLogs(snapshot, replica).map(({ member: primary }) =>
      createMessage("mysql/needs-purged-logs", { member: replica.member, primary }),
    );
    const unusable = isUsable ? null : createMessage("mysql/source-not-usable", { member: replica.member });
    return [unusable, ...purged, checkCanResume(replica)];
  },
  plan: (replica, primary, snapshot) => {
    const { member, memberState } = replica;
    const { state } = memberState;
    const statements = listClusterChannels(replica).flatMap((channel) => [
      ...listResetStatements(replica, channel),
      buildReplicaStatement(state, "START", channel.name),
    ]);
    const goal = [conditions.replicates(member)];
    const step = buildSqlStep(replica, createMessage("mysql/step.start-replication", { member }), statements, {
      preconditions: [getLeadCondition(primary)],
      postconditions: goal,
      undo: declareIrreversible("mysql/no-undo.started", member),
    });
    const discards = state.flavor === "mariadb" && state.channels.some(areThreadsStopped);
    const loss =
      replica === primary
        ? assessStandbyWrites(snapshot, primary)
        : discards
          ? assessRelayLogLoss(snapshot, replica, primary)
          : {};
    const canaryRepair = planMissingTable(replica, primary);
    const errors = state.channels.flatMap(({ applierError: error, isRelayLogUnopened }) =>
      error === null || isRelayLogUnopened || (canaryRepair !== null && error.text.includes(canaryName))
        ? []
        : [
            createWarning("mysql/warning.applier-may-fail-again", ["replication-stops unchecked"], {
              member,
              problem: removeStatement(error),
            }),
          ],
    );
    const guarded = { ...step, deadlineMs: 20_000, joins: findReconnection(snapshot, replica, primary) };
    return mergePartialRecoveryPlans(loss, {
      steps: canaryRepair === null ? [guarded] : [canaryRepair, guarded],
      warnings: errors,
      goal,
    });
  },
});

/** A receiver that has given up would only fail again while its login does. The test uses the primary's usual address. */
function findReconnection(
  snapshot: MysqlSnapshot,
  replica: RunningServer,
  primary: RunningServer,
): Joining | undefined {
  const hasGivenUp = listClusterChannels(replica).some(
    ({ receiver, receiverError, sourceHost }) =>
      receiver === "stopped" && receiverError !== null && sourceHost === primary.memberConfig.settings.peerHost,
  );
  const isTestable = hasGivenUp && findSource(snapshot, replica) === primary;
  return isTestable ? { member: replica.member, source: primary.member, keepsLogin: true } : undefined;
}

/** In a pair of writable masters, this turns one into the standby, which allows a switchover and a failover. */
export const makeReadOnly = createReplicaRepair({
  action: "mysql/make-read-only",
  answers: ["mysql/ReplicaWritable", "mysql/ReplicaStartsWritable", "mysql/WritableRing"],
  repairsRing: true,
  applies: (snapshot, replica, primary) =>
    replica !== primary && (checks.readOnly(snapshot, replica) !== null || willStartReadOnly(replica) === false),
  listBlockers: (snapshot, server, other) =>
    server.memberState.kind === "primary"
      ? [
          // The remaining master must get whatever was written on this one.
          checks.replicates(snapshot, other),
          hasNewOwnWrites(server)
            ? createMessage("mysql/master-is-active", { member: server.member, primary: other.member })
            : null,
        ]
      : [],
  plan: (replica, primary) => {
    const { member, memberState } = replica;
    const { state } = memberState;
    const step = buildMakeReadOnlyStep(replica, state, [getLeadCondition(primary)]);
    const goal = step.postconditions;
    const save = planSaveRole(replica, state, "replica", getCurrentValues(state));
    return mergePartialRecoveryPlans(
      stateEffect(
        "interruption",
        memberState.kind === "primary"
          ? createMessage("mysql/warning.becomes-standby", { member, primary: primary.member })
          : null,
      ),
      {
        steps: [step, ...(save ?? [])],
        warnings: [
          ...(save === null
            ? [createWarning("mysql/warning.role-not-saved", ["data-lost on-restart"], { member })]
            : []),
          ...warnOfPrivilegedWriters(replica),
        ],
        goal,
      },
    );
  },
});
