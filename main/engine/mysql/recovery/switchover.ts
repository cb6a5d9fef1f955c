import { createMessage, type Message } from "../../../../contract/i18n/message";
import { quoteMysqlIdentifier, quoteMysqlString } from "../../../probe/parse/mysql-quote";
import type { PlannedSteps, RecoveryAction, RollbackConditions, Step } from "../../api/recovery";
import { addPrerequisites } from "../../shared/control/prerequisites";
import { isLoopback } from "../../shared/network/loopback";
import { emptyRecoveryPlan } from "../../shared/process/member-process";
import { findErrantGtids } from "../divergence";
import { abbreviateGtids, hasReachedGtids } from "../gtid";
import { listLinksOfServer, measureProvenLagMs } from "../lag";
import {
  findServer,
  findSolePrimary,
  isRunning,
  type MysqlServer,
  type MysqlSnapshot,
  type RunningServer,
} from "../snapshot";
import { isDelayed, listGtidBlockers, listPromotionBlockers } from "./candidates";
import {
  checkNoWaitingCommits,
  checks,
  conditions,
  findSource,
  getUnavailableGtids,
  listRoleAssumptions,
} from "./conditions";
import { asSavedLogin, findOwnLogin, listLoginPrerequisites } from "./logins";
import { getSchedulerValues, listFollowers, planPromotion } from "./promotion";
import { buildSaveRoleOperation, planSaveRole, willStartReadOnly } from "./saved-role";
import { getCurrentValues, getReplicaValues } from "./semi-sync";
import {
  buildSetStatements,
  buildSqlEffect,
  disconnectClientsStatement,
  getReadOnlyValues,
  limitLockWaitStatement,
  type GlobalValues,
} from "./sql";
import { buildAttachStep, buildSqlStep, declareIrreversible, listMakeWritableStatements, willReplicate } from "./steps";

/** Clients cannot write while the target catches up. */
const maxLagMs = 15_000;

/** Moves the primary role to a replica without losing a transaction. The old primary keeps running. */
export const switchover: RecoveryAction<MysqlSnapshot> = {
  action: "mysql/switchover",
  baseEffect: "interruption",
  answers: [],
  verifyWithinMs: 60_000,

  blockers: (snapshot) => {
    const primary = findSolePrimary(snapshot);
    if (primary === null) return [createMessage("mysql/no-sole-primary")];
    // The statement that stops writes would queue behind the waiting commits.
    const blockers = [checks.noOtherPrimary(snapshot, primary), checkNoWaitingCommits(primary)];
    return [...listGtidBlockers(snapshot), ...blockers.filter((one) => one !== null)];
  },
  targets: (snapshot) => {
    const primary = findSolePrimary(snapshot);
    return snapshot.servers
      .filter(({ memberState }) => memberState.kind !== "primary")
      .map((server) => ({
        target: server.member,
        blockers: primary === null ? [] : listTargetBlockers(snapshot, server, primary),
        replacedLeader: primary?.member,
      }));
  },

  plan: (snapshot, targetName) => {
    const [old, target] = [findSolePrimary(snapshot), findServer(snapshot, targetName)];
    return old === null || target === null || !isRunning(target)
      ? emptyRecoveryPlan
      : planSwitchover(snapshot, old, target);
  },
};

function listTargetBlockers(snapshot: MysqlSnapshot, target: MysqlServer, old: RunningServer): readonly Message[] {
  const { member } = target;
  if (!isRunning(target) || target.memberState.kind !== "replica")
    return [createMessage("mysql/is-not-replica", { member })];
  const lagMs = Math.max(
    0,
    ...listLinksOfServer(snapshot, target).map((link) =>
      Math.max((link.channel.secondsBehind ?? 0) * 1_000, measureProvenLagMs(link, "applied")),
    ),
  );
  const errant = abbreviateGtids(findErrantGtids(snapshot, target, old));
  const isStranded = (replica: RunningServer): boolean =>
    target.memberState.state.logsReplicaUpdates
      ? !hasReachedGtids(replica.memberState.state.gtids.executed, getUnavailableGtids(target))
      : isDelayed(replica) || !willReplicate(replica);
  return [
    ...listPromotionBlockers(snapshot, target),
    checks.follows(snapshot, { member, primary: old.member }),
    errant === "" ? null : createMessage("mysql/candidate.errant", { member, gtids: errant }),
    lagMs <= maxLagMs || isDelayed(target)
      ? null
      : createMessage("mysql/candidate.lags", { member, lagMs, allowedMs: maxLagMs }),
    ...listMovedReplicas(snapshot, old, target)
      .filter(isStranded)
      .map((replica) => createMessage("mysql/needs-purged-logs", { member: replica.member, primary: member })),
  ].filter((one) => one !== null);
}

/** A replica with errant transactions keeps its source. */
function listMovedReplicas(
  snapshot: MysqlSnapshot,
  old: RunningServer,
  target: RunningServer,
): readonly RunningServer[] {
  return listFollowers(snapshot, target).filter(
    (replica) => findSource(snapshot, replica)?.member === old.member && findErrantGtids(snapshot, replica, old) === "",
  );
}

function planSwitchover(snapshot: MysqlSnapshot, old: RunningServer, target: RunningServer): PlannedSteps {
  const login = findOwnLogin(target);
  if (login === null) return emptyRecoveryPlan;
  const { state } = old.memberState;
  const moved = listMovedReplicas(snapshot, old, target);
  const replicaValues = getReplicaValues(state, target.memberState.state, state.semiSyncSource?.isEnabled === true);
  const promotion = planPromotion(snapshot, target, {
    old,
    moved,
    isOldAcknowledging:
      state.semiSyncReplica !== null && replicaValues[`${state.semiSyncReplica.prefix}_enabled`] === "ON",
    preconditions: [conditions.readOnly(old.member), conditions.noOtherPrimary(target.member)],
    awaited: [conditions.holdsAllOf({ member: target.member, others: old.member })],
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
  ];
  const saveOldRole = planSaveDemotion(old, target, { ...replicaValues, ...getSchedulerValues(old, "OFF") });
  const attach = buildAttachStep(old, target, {
    dialect: state,
    login: lasting,
    testedLogin: promotion.saveLogin.length > 0 ? login : lasting,
    values: replicaValues,
    // Clients must reconnect to reach the new primary, and their open transactions would hold up the applier.
    statements:
      state.flavor === "mariadb"
        ? [disconnectClientsStatement]
        : ["SET GLOBAL offline_mode = ON", "SET GLOBAL offline_mode = OFF"],
  });
  const steps = [
    ...promotion.saveLogin,
    ...(saveOldRole ?? []),
    buildStopWritesStep(old, target, ready),
    ...promotion.promote.map((step) => addLoginTest(step, moved, target)),
    attach,
    ...promotion.saveRole,
    ...planEventHandover(old, target),
  ];
  const longWrite = checks.noLongWrite(snapshot, old);
  return {
    // The operator's commands before the promotion take their preconditions from the first step.
    steps: steps.map((step, at) => (at === 0 ? { ...step, preconditions: ready } : step)),
    warnings: [
      createMessage("mysql/warning.writes-pause", { primary: old.member }),
      ...promotion.warnings,
      ...(findSource(snapshot, old) === target
        ? [createMessage("mysql/warning.ends-ring", { member: target.member, primary: old.member })]
        : []),
      ...(saveOldRole === null ? [createMessage("mysql/warning.role-not-saved", { member: old.member })] : []),
      ...warnOfPrivilegedWriters(old),
    ],
    assumptions: listRoleAssumptions(snapshot.servers),
    goal: [
      ...promotion.goal,
      conditions.follows({ member: old.member, primary: target.member }),
      conditions.readOnly(old.member),
    ],
    blockers: longWrite === null ? [] : [longWrite],
    ...(promotion.risk !== undefined && { risk: promotion.risk }),
  };
}

function addLoginTest(step: Step, moved: readonly RunningServer[], target: RunningServer): Step {
  const replica = moved.find(({ member }) => member === step.title.facts["member"]);
  const login = replica === undefined ? null : findOwnLogin(replica);
  // Without access to its files, Evenkeel cannot read the password that the replica goes on using.
  if (
    replica === undefined ||
    login === null ||
    (login.secret.call.kind === "run" && replica.dataFiles.kind !== "value")
  )
    return step;
  return addPrerequisites(step, listLoginPrerequisites(replica, target, login));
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
  const enabled = events.kind === "value" ? events.value.filter(({ status }) => status === "ENABLED") : [];
  if (enabled.length === 0) return [];
  const statements = enabled.flatMap(({ schema, name, definer, sqlMode }) => {
    const at = definer.lastIndexOf("@");
    const account = [definer.slice(0, at), definer.slice(at + 1)].map(quoteMysqlIdentifier).join("@");
    return [
      `SET SESSION sql_mode = ${quoteMysqlString(sqlMode)}`,
      `ALTER DEFINER = ${account} EVENT ${quoteMysqlIdentifier(schema)}.${quoteMysqlIdentifier(name)} ENABLE`,
    ];
  });
  const { member } = target;
  const names = enabled.map(({ schema, name }) => `${schema}.${name}`).join(", ");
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
): readonly Message[] {
  if (memberState.state.flavor !== "mariadb" || privileges.kind !== "value") return [];
  const accounts = privileges.value
    .filter(
      ({ privilege, host }) => ["SUPER", "READ_ONLY ADMIN"].includes(privilege) && host !== "" && !isLoopback(host),
    )
    .map(({ user, host }) => `${user}@${host}`);
  return accounts.length === 0
    ? []
    : [createMessage("mysql/warning.privileged-writers", { member: on, accounts: [...new Set(accounts)].join(", ") })];
}
