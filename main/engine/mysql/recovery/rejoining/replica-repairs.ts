import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { PlannedSteps, RecoveryAction } from "../../../api/recovery";
import { addPrerequisites } from "../../../shared/control/prerequisites";
import { emptyRecoveryPlan } from "../../../shared/process/member-process";
import { listSourcesWithPurgedLogs } from "../../divergence";
import { countMissingTransactions } from "../../gtid";
import {
  findSolePrimary,
  getReceivedGtids,
  listReplicas,
  type MysqlSnapshot,
  type RunningServer,
} from "../../snapshot";
import { checkUsesGtids } from "../candidates";
import {
  areThreadsStopped,
  checks,
  conditions,
  findSource,
  listRoleAssumptions,
  listSolePrimaryBlockers,
} from "../conditions";
import { countExtraTransactions, getHeldGtids } from "../history";
import { findOwnLogin, listLoginPrerequisites } from "../logins";
import { planSaveRole, willStartReadOnly } from "../saved-role";
import { getCurrentValues } from "../semi-sync";
import { buildReplicaStatement } from "../sql";
import { buildMakeReadOnlyStep, buildRepointStep, buildSqlStep, declareIrreversible } from "../steps";
import { warnOfPrivilegedWriters } from "../switchover";

interface ReplicaRepair extends Pick<RecoveryAction<MysqlSnapshot>, "action" | "answers" | "automatic"> {
  readonly applies: (snapshot: MysqlSnapshot, replica: RunningServer, primary: RunningServer) => boolean;
  readonly listBlockers: (
    snapshot: MysqlSnapshot,
    replica: RunningServer,
    primary: RunningServer,
  ) => readonly (Message | null)[];
  readonly plan: (replica: RunningServer, primary: RunningServer) => Omit<PlannedSteps, "assumptions">;
}

/** Creates a recovery that changes one running replica of a cluster with one primary. */
function createReplicaRepair({ applies, listBlockers, plan, ...rest }: ReplicaRepair): RecoveryAction<MysqlSnapshot> {
  return {
    ...rest,
    baseEffect: "change",
    verifyWithinMs: 60_000,
    blockers: listSolePrimaryBlockers,
    targets: (snapshot) => {
      const primary = findSolePrimary(snapshot);
      if (primary === null) return [];
      return listReplicas(snapshot)
        .filter((replica) => applies(snapshot, replica, primary))
        .map((replica) => ({
          target: replica.member,
          blockers: listBlockers(snapshot, replica, primary).filter((one) => one !== null),
        }));
    },
    plan: (snapshot, targetName) => {
      const [primary, replica] = [
        findSolePrimary(snapshot),
        listReplicas(snapshot).find(({ member }) => member === targetName),
      ];
      if (primary === null || replica === undefined) return emptyRecoveryPlan;
      return { ...plan(replica, primary), assumptions: listRoleAssumptions([primary, replica]) };
    },
  };
}

/** Warns if the replica's relay log, which is about to be discarded, has transactions that the primary cannot send again. */
function assessRelayLogLoss(replica: RunningServer, primary: RunningServer): Pick<PlannedSteps, "warnings" | "risk"> {
  const { member, memberState } = replica;
  const { state } = memberState;
  const isApplied = countMissingTransactions(state.gtids.executed, getReceivedGtids(state)) === 0n;
  const count = isApplied ? 0 : countExtraTransactions(getHeldGtids(replica), primary.memberState.state.gtids.history);
  return count === 0
    ? { warnings: [] }
    : { warnings: [createMessage("mysql/warning.discards-relay-log", { member, count })], risk: "R3" };
}

/** Returns true if a replica cannot connect, and uses another address than the one that is set for the primary. */
function failsAtOtherAddress({ memberState }: RunningServer, { memberConfig: { settings } }: RunningServer): boolean {
  return memberState.state.channels.some(
    ({ receiver, receiverError, sourceHost }) =>
      receiver === "connecting" && receiverError !== null && sourceHost !== settings.peerHost,
  );
}

export const pointAtPrimary = createReplicaRepair({
  action: "mysql/point-at-primary",
  answers: ["mysql/FollowsAnother", "mysql/ReceiverStopped"],
  applies: (snapshot, replica, primary) =>
    findSource(snapshot, replica) !== primary || failsAtOtherAddress(replica, primary),
  listBlockers: (snapshot, replica, primary) => {
    const params = { member: replica.member, primary: primary.member };
    return [checkUsesGtids(replica) ?? checks.notDiverged(snapshot, params) ?? checks.canCatchUp(snapshot, params)];
  },
  plan: (replica, primary) => {
    const goal = [conditions.follows({ member: replica.member, primary: primary.member })];
    const step = { ...buildRepointStep(replica, primary, "both"), postconditions: goal };
    const login = replica.dataFiles.kind === "value" ? findOwnLogin(replica) : null;
    return {
      steps: [addPrerequisites(step, login === null ? [] : listLoginPrerequisites(replica, primary, login))],
      goal,
      ...assessRelayLogLoss(replica, primary),
    };
  },
});

/** Starts the threads as they are. An applier that stopped at a conflict stops there again, because nothing is skipped. */
export const startReplication = createReplicaRepair({
  action: "mysql/start-replication",
  answers: ["mysql/ReceiverStopped", "mysql/ApplierStopped"],
  applies: (_snapshot, { memberState }) =>
    memberState.state.channels.some(({ receiver, applier }) => receiver === "stopped" || applier === "stopped"),
  listBlockers: (snapshot, replica) => {
    const source = findSource(snapshot, replica);
    const isUsable = source?.memberState.kind === "primary" || source?.memberState.kind === "replica";
    const purged = listSourcesWithPurgedLogs(snapshot, replica).map(({ member: primary }) =>
      createMessage("mysql/needs-purged-logs", { member: replica.member, primary }),
    );
    return [isUsable ? null : createMessage("mysql/source-not-usable", { member: replica.member }), ...purged];
  },
  plan: (replica, primary) => {
    const { member, memberState } = replica;
    const { state } = memberState;
    const statements = state.channels.map(({ name }) => buildReplicaStatement(state, "START", name));
    const goal = [conditions.replicates(member)];
    const step = buildSqlStep(replica, createMessage("mysql/step.start-replication", { member }), statements, {
      preconditions: [conditions.solePrimary(primary.member)],
      postconditions: goal,
      undo: declareIrreversible("mysql/no-undo.started", member),
    });
    const discards = state.flavor === "mariadb" && state.channels.some(areThreadsStopped);
    const loss = discards ? assessRelayLogLoss(replica, primary) : { warnings: [] };
    const errors = state.channels.flatMap(({ applierError: error }) =>
      error === null ? [] : [createMessage("mysql/warning.applier-may-fail-again", { member, problem: error.text })],
    );
    return { ...loss, steps: [{ ...step, deadlineMs: 20_000 }], warnings: [...loss.warnings, ...errors], goal };
  },
});

export const makeReadOnly = createReplicaRepair({
  action: "mysql/make-read-only",
  answers: ["mysql/ReplicaWritable", "mysql/ReplicaStartsWritable"],
  applies: (snapshot, replica) => checks.readOnly(snapshot, replica) !== null || willStartReadOnly(replica) === false,
  listBlockers: () => [],
  plan: (replica, primary) => {
    const { member, memberState } = replica;
    const { state } = memberState;
    const step = buildMakeReadOnlyStep(replica, state, [conditions.solePrimary(primary.member)]);
    const goal = step.postconditions;
    const save = planSaveRole(replica, state, "replica", getCurrentValues(state));
    return {
      steps: [step, ...(save ?? [])],
      warnings: [
        ...(save === null ? [createMessage("mysql/warning.role-not-saved", { member })] : []),
        ...warnOfPrivilegedWriters(replica),
      ],
      goal,
    };
  },
});
