import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../contract/model/warning";
import { quoteMysqlIdentifier, quoteMysqlString } from "../../../remote/probe/parse/mysql-quote";
import type { PlannedSteps, RollbackConditions, Step, Condition, PlanLookup } from "../../api/recovery";
import { isLoopback } from "../../shared/network/loopback";
import { emptyRecoveryPlan } from "../../shared/process/member-process";
import { defineMemberAction } from "../../shared/plans/member-action";
import { mergePartialRecoveryPlans, stateEffect } from "../../api/plan-parts";
import { findErrantGtids } from "../model/divergence";
import { hasReachedGtids } from "../model/gtid";
import { listLinksOfServer, measureProvenLagMs } from "../model/lag";
import {
  findSolePrimary,
  isRunning,
  type MysqlServer,
  type MysqlSnapshot,
  type RunningServer,
  listDirectReplicas,
} from "../snapshot";
import { isDisabledByReplication, joinEventNames } from "../reading/catalog";
import { listRankedServers } from "./safety/facts";
import { isDelayed } from "./candidates";
import {
  checkNoWaitingCommits,
  checks,
  conditions,
  findSource,
  getUnavailableGtids,
  listRoleAssumptions,
} from "./conditions";
import { asSavedLogin, findOwnLogin } from "./logins";
import { getSchedulerValues, listFollowers, planPromotion, canRepoint } from "./promotion";
import { buildSaveRoleOperation, planSaveRole, willStartReadOnly } from "./saved-role";
import { getCurrentValues, getReplicaValues } from "./semi-sync";
import {
  buildSetStatements,
  buildSqlEffect,
  disconnectClientsStatement,
  getReadOnlyValues,
  limitLockWaitStatement,
  type GlobalValues,
  getStrictReadOnlyValues,
} from "./sql";
import {
  buildAttachStep,
  buildSqlStep,
  declareIrreversible,
  listMakeWritableStatements,
  willReplicate,
  addRoleCheck,
  markIndependent,
  type AttachOptions,
} from "./steps";
import { describeBackupLock } from "../model/locks";
import { findPositionedChannel, usesFilePositions } from "../model/positions";
import { buildNewLogStep, getPositionOptions } from "./log-start";
import { nameLongSessions } from "./safety/work-in-flight";
import { warnOfFailedCheck } from "../../shared/safety/failed-check";

/** Clients cannot write while the target catches up. */
const maxLagMs = 15_000;

/** Moves the primary role to a replica without losing a transaction. The old primary keeps running. */
export const switchover = defineMemberAction<MysqlSnapshot, MysqlServer>({
  action: "mysql/switchover",
  traits: ["switchover", "needs-redirect", "pauses-writes"],
  baseEffect: "interruption",
  answers: [],
  verifyWithinMs: 60_000,

  blockers: (snapshot) => {
    const primary = findSolePrimary(snapshot);
    if (primary === null) return [createMessage("mysql/no-sole-primary")];
    // The statement that stops writes would queue behind the waiting commits.
    const blockers = [checks.noOtherPrimary(snapshot, primary), checkNoWaitingCommits(primary)];
    return blockers.filter((one) => one !== null);
  },
  listMembers: listRankedServers,
  describeTarget: (snapshot, { member }) => ({ promotes: member, replacedLeader: findSolePrimary(snapshot)?.member }),
  listMemberBlockers: listTargetBlockers,
  assessWayBack: ({ servers }, member) => {
    const isExcluded = servers.some((one) => one.member === member && one.memberConfig.settings.neverPromote);
    return { blockers: isExcluded ? [createMessage("mysql/candidate.never-promoted", { member })] : [] };
  },

  plan: (snapshot, target, _options, lookUp = () => null) => {
    const old = findSolePrimary(snapshot);
    return old === null || !isRunning(target) ? {} : planSwitchover(snapshot, old, target, lookUp);
  },
});

function measureApplyLagMs(snapshot: MysqlSnapshot, replica: RunningServer): number {
  const links = listLinksOfServer(snapshot, replica).filter(({ source }) => source !== null);
  return Math.max(
    0,
    ...links.map((link) => Math.max((link.channel.secondsBehind ?? 0) * 1_000, measureProvenLagMs(link, "applied"))),
  );
}

/** Lists what only a switchover needs of its target. */
function listTargetBlockers(snapshot: MysqlSnapshot, target: MysqlServer): readonly Message[] {
  const old = findSolePrimary(snapshot);
  const { member } = target;
  if (old === null || !isRunning(target) || target.memberState.kind !== "replica") return [];
  const lagMs = measureApplyLagMs(snapshot, target);
  const isStranded = (replica: RunningServer): boolean =>
    target.memberState.state.logsReplicaUpdates
      ? !hasReachedGtids(replica.memberState.state.gtids.executed, getUnavailableGtids(target))
      : isDelayed(replica) || !willReplicate(replica);
  return [
    checks.pointsAt(snapshot, { member, primary: old.member }),
    lagMs <= maxLagMs || isDelayed(target)
      ? null
      : createMessage("mysql/candidate.lags", { member, lagMs, allowedMs: maxLagMs }),
    ...listPositionBlockers(snapshot, old, target),
    ...listMovedReplicas(snapshot, old, target)
      .filter(isStranded)
      .map((replica) => createMessage("mysql/needs-purged-logs", { member: replica.member, primary: member })),
  ].filter((one) => one !== null);
}

/** The other replicas keep their source, which passes on the new primary's transactions. */
function listMovedReplicas(
  snapshot: MysqlSnapshot,
  old: RunningServer,
  target: RunningServer,
): readonly RunningServer[] {
  return listFollowers(snapshot, target).filter(
    (replica) =>
      findSource(snapshot, replica)?.member === old.member &&
      canRepoint(replica) &&
      findErrantGtids(snapshot, replica, old) === "",
  );
}

/**
 * Lists the replicas without GTIDs that can stop at the end of the old primary's binary log. In a pair of masters that log
 * goes on with the new primary's transactions, so they stay where they are.
 */
function listMovedByPosition(
  snapshot: MysqlSnapshot,
  old: RunningServer,
  target: RunningServer,
): readonly RunningServer[] {
  const { channels, logsReplicaUpdates } = old.memberState.state;
  if (logsReplicaUpdates && channels.some(({ applier }) => applier === "running")) return [];
  return listFollowers(snapshot, target).filter(
    (replica) =>
      usesFilePositions(replica) &&
      findPositionedChannel(snapshot, replica, old) !== null &&
      checks.replicates(snapshot, replica) === null &&
      !isDelayed(replica) &&
      describeBackupLock(replica) === null &&
      measureApplyLagMs(snapshot, replica) <= maxLagMs,
  );
}

function listPositionBlockers(
  snapshot: MysqlSnapshot,
  old: RunningServer,
  target: RunningServer,
): readonly (Message | null)[] {
  const { logsReplicaUpdates, channels } = old.memberState.state;
  const moved = listMovedByPosition(snapshot, old, target);
  const cutOff = listDirectReplicas(snapshot, old).filter(
    (replica) => !logsReplicaUpdates && replica !== target && usesFilePositions(replica) && !moved.includes(replica),
  );
  return [
    channels.length > 1 ? createMessage("mysql/has-several-sources", { member: old.member }) : null,
    // A new position would skip whatever the old primary has not fetched from its own source.
    channels.length > 0 && [old, target].some(usesFilePositions)
      ? checks.follows(snapshot, { member: old.member, primary: target.member })
      : null,
    ...cutOff.map(({ member }) => createMessage("mysql/would-be-cut-off", { member, primary: old.member })),
  ];
}

function chooseDemotedPosition(old: RunningServer, target: RunningServer): AttachOptions["position"] {
  const { state } = old.memberState;
  if (state.channels.length > 0) return usesFilePositions(old) ? "unchanged" : undefined;
  return usesFilePositions(target) ? getPositionOptions(state) : undefined;
}

function planSwitchover(
  snapshot: MysqlSnapshot,
  old: RunningServer,
  target: RunningServer,
  lookUp: PlanLookup,
): PlannedSteps {
  const login = findOwnLogin(target);
  if (login === null) return emptyRecoveryPlan;
  const { state } = old.memberState;
  const byGtid = listMovedReplicas(snapshot, old, target);
  const byPosition = listMovedByPosition(snapshot, old, target);
  const moved = [...byGtid, ...byPosition];
  const position = chooseDemotedPosition(old, target);
  const isLevel = (server: RunningServer): Condition =>
    usesFilePositions(server)
      ? conditions.appliedLogOf({ member: server.member, primary: old.member })
      : conditions.holdsAllOf({ member: server.member, others: old.member });
  const isQuiet = [conditions.readOnly(old.member), conditions.noOtherPrimary(target.member)];
  const replicaValues = getReplicaValues(state, target.memberState.state, state.semiSyncSource?.isEnabled === true);
  const promotion = planPromotion(snapshot, target, {
    occasion: "switchover",
    old,
    byGtid,
    byPosition: byPosition.map((replica) => ({ replica, catchUp: [], preconditions: [isLevel(replica)] })),
    isOldAcknowledging:
      state.semiSyncReplica !== null && replicaValues[`${state.semiSyncReplica.prefix}_enabled`] === "ON",
    preconditions: isQuiet,
    awaited: [isLevel(target)],
  });
  // The promotion erases the target's login, so the old primary needs the saved one or that of another replica.
  const lasting = promotion.saveLogin.length > 0 ? asSavedLogin(target, login) : (moved.map(findOwnLogin)[0] ?? null);
  if (lasting === null) {
    const reason = target.dataFiles.kind === "value" ? [] : [target.dataFiles.reason];
    return {
      ...emptyRecoveryPlan,
      blockers: [createMessage("mysql/login-would-be-lost", { member: target.member }), ...reason],
    };
  }
  const ready = [
    conditions.solePrimary(old.member),
    conditions.follows({ member: target.member, primary: old.member }),
    conditions.noLongWrite(old.member),
    conditions.noBackupLock(old.member),
    conditions.noBackupLock(target.member),
  ];
  const finalValues = getStrictReadOnlyValues(state, target.memberState.state);
  const saveOldRole = planSaveDemotion(old, target, {
    ...finalValues,
    ...replicaValues,
    ...getSchedulerValues(old, "OFF"),
  });
  const attach = buildAttachStep(old, target, {
    dialect: state,
    login: lasting,
    values: replicaValues,
    finalValues,
    position,
    // Clients must reconnect to reach the new primary, and their open transactions would hold up the applier.
    statements:
      state.flavor === "mariadb"
        ? [disconnectClientsStatement]
        : ["SET GLOBAL offline_mode = ON", "SET GLOBAL offline_mode = OFF"],
  });
  const steps = [
    ...promotion.saveLogin,
    ...(saveOldRole ?? []),
    { ...buildStopWritesStep(old, target, ready), pausesWrites: true as const, disconnects: old.member },
    ...(typeof position === "object" || byPosition.length > 0
      ? [buildNewLogStep(target, isQuiet, [target, ...byPosition].map(isLevel))]
      : []),
    ...promotion.promote,
    { ...addRoleCheck(attach, old, { role: "follower", occasion: "switchover" }), independentPart: old.member },
    ...promotion.saveRole,
    ...markIndependent("events", planEventHandover(old, target)),
  ];
  const longWrite = checks.noLongWrite(snapshot, old);
  return mergePartialRecoveryPlans(
    stateEffect("interruption", createMessage("mysql/warning.writes-pause", { primary: old.member })),
    promotion.outcome,
    { warnings: warnOfFailedCheck("safety/check.events", old.member, old.events) },
    {
      // The operator's commands before the promotion take their preconditions from the first step.
      steps: steps.map((step, at) => (at === 0 ? { ...step, preconditions: ready } : step)),
      warnings: [
        ...(findSource(snapshot, old) === target && checks.replicates(snapshot, old) !== null
          ? [createWarning("mysql/warning.ends-ring", [], { member: target.member, primary: old.member })]
          : []),
        ...(old.isInRing && !target.isInRing
          ? [createWarning("mysql/warning.leaves-pair", [], { member: target.member, primary: old.member })]
          : []),
        ...(saveOldRole === null
          ? [createWarning("mysql/warning.role-not-saved", ["data-lost on-restart"], { member: old.member })]
          : []),
        ...warnOfPrivilegedWriters(old),
      ],
      assumptions: listRoleAssumptions(snapshot.servers),
      goal: [conditions.follows({ member: old.member, primary: target.member }), conditions.readOnly(old.member)],
      blockers: longWrite === null ? [] : [longWrite, ...nameLongSessions(old, lookUp)],
    },
  );
}

function getRollbackConditions(
  old: RunningServer,
  target: RunningServer,
): Pick<Step, "preconditions"> & RollbackConditions {
  return {
    preconditions: [conditions.noOtherPrimary(old.member)],
    atOnce: [conditions.noOtherReachablePrimary(old.member)],
    endedBy: [conditions.primary(target.member)],
  };
}

/** The role is saved first, so that an old primary that crashes at any later moment comes back read-only. */
function planSaveDemotion(old: RunningServer, target: RunningServer, values: GlobalValues): readonly Step[] | null {
  const { state } = old.memberState;
  const back = buildSaveRoleOperation(old, state, willStartReadOnly(old) === true ? "replica" : "primary", {
    ...getCurrentValues(state),
    ...getSchedulerValues(old, "ON"),
  });
  return (
    planSaveRole(old, state, "replica", values)?.map((step): Step =>
      back === null
        ? step
        : {
            ...step,
            rollsBackOnFailure: true,
            undo: {
              kind: "by",
              ...back,
              ...getRollbackConditions(old, target),
              ...(willStartReadOnly(old) === true && { postconditions: [] }),
            },
          },
    ) ?? null
  );
}

/**
 * MariaDB lets administrators write despite `read_only`. So new sessions are made read-only, which binds them too, and
 * the existing ones are ended. `read_only` comes last, because the postcondition must prove that all of this was done.
 */
function buildStopWritesStep(old: RunningServer, target: RunningServer, preconditions: Step["preconditions"]): Step {
  const { member, node, memberState } = old;
  const { state } = memberState;
  const isMariadb = state.flavor === "mariadb";
  const hold = [
    "SET GLOBAL TRANSACTION READ ONLY",
    ...buildSetStatements(getSchedulerValues(old, "OFF")),
    disconnectClientsStatement,
  ];
  const statements = [
    limitLockWaitStatement,
    ...(isMariadb ? hold : []),
    ...buildSetStatements(getReadOnlyValues(state, "ON")),
  ];
  const release = [
    ...listMakeWritableStatements(state, getSchedulerValues(old, "ON")),
    ...(isMariadb ? [disconnectClientsStatement] : []),
  ];
  return buildSqlStep(old, createMessage("mysql/step.stop-writes", { member }), statements, {
    preconditions,
    postconditions: [conditions.readOnly(member)],
    rollsBackOnFailure: true,
    undo: {
      kind: "by",
      title: createMessage("mysql/step.make-writable", { member }),
      node,
      effect: buildSqlEffect(old, release),
      deadlineMs: 30_000,
      postconditions: [conditions.primary(member)],
      ...getRollbackConditions(old, target),
    },
  });
}

/**
 * A replica does not run the events that it has replicated. Enabling them on the new primary also disables them on the
 * old one. ALTER EVENT would otherwise replace an event's definer and SQL mode with those of the session.
 */
function planEventHandover({ events }: RunningServer, target: RunningServer): readonly Step[] {
  const own = events.kind === "value" ? events.value.filter((event) => !isDisabledByReplication(event)) : [];
  if (own.length === 0) return [];
  const statements = own.flatMap(({ schema, name, definer, sqlMode, status }) => {
    const at = definer.lastIndexOf("@");
    const account = [definer.slice(0, at), definer.slice(at + 1)].map(quoteMysqlIdentifier).join("@");
    return [
      `SET SESSION sql_mode = ${quoteMysqlString(sqlMode)}`,
      `ALTER DEFINER = ${account} EVENT ${quoteMysqlIdentifier(schema)}.${quoteMysqlIdentifier(name)} ${status === "ENABLED" ? "ENABLE" : "DISABLE"}`,
    ];
  });
  const { member } = target;
  const names = joinEventNames(own.filter(({ status }) => status === "ENABLED"));
  return [
    buildSqlStep(target, createMessage("mysql/step.enable-events", { member }), statements, {
      preconditions: [conditions.solePrimary(member)],
      postconditions: [conditions.eventsEnabled({ member, events: names })],
      undo: declareIrreversible("mysql/no-undo.events-enabled", member),
    }),
  ];
}

/** Names the accounts that can write on a read-only MariaDB server from another host. */
export function warnOfPrivilegedWriters(
  { member, memberState, privileges }: RunningServer,
  on = member,
): readonly Warning[] {
  if (memberState.state.flavor !== "mariadb") return [];
  if (privileges.kind !== "value") return warnOfFailedCheck("safety/check.privileged-writers", member, privileges);
  const accounts = privileges.value
    .filter(
      ({ privilege, host }) => ["SUPER", "READ_ONLY ADMIN"].includes(privilege) && host !== "" && !isLoopback(host),
    )
    .map(({ user, host }) => `${user}@${host}`);
  return accounts.length === 0
    ? []
    : [
        createWarning("mysql/warning.privileged-writers", ["data-lost eventually"], {
          member: on,
          accounts: [...new Set(accounts)].join(", "),
        }),
      ];
}
