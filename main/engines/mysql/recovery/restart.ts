import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../contract/model/warning";
import type { PlannedSteps, Step } from "../../api/recovery";
import { createRollingRestartAction, planRollingRestartPerMember } from "../../shared/plans/rolling-restart";
import { type PartialRecoveryPlan, mergePartialRecoveryPlans, stateEffect } from "../../api/plan-parts";
import { createRestartAction } from "../../shared/plans/restart-action";
import {
  findSolePrimary,
  isRunning,
  listPrimaries,
  listReplicas,
  type MysqlServer,
  type MysqlSnapshot,
} from "../snapshot";
import { describeBackupLock } from "../model/locks";
import { checks, conditions, listRoleAssumptions, listSolePrimaryBlockers } from "./conditions";
import { formatUnfenceCommand } from "./fence";
import { findLastPrimary, findSavedReadOnly, hasSource, isFenced } from "./history";
import { getCurrentValues } from "./semi-sync";
import { buildReplicaStatement, buildSetStatements, getReadOnlyValues, getStrictReadOnlyValues } from "./sql";
import { planResumeAsPrimary } from "./start";
import { buildSqlStep, processSteps, willReplicate, buildPrimaryStartStep, buildReplicaStartStep } from "./steps";
import { assessOtherManagers } from "./promotion";

/** Restarts a server in its role, with the settings for that role that it has now. A hung server is killed. */
export const restartServer = createRestartAction<MysqlSnapshot, MysqlServer>({
  engine: "mysql",
  action: "mysql/restart-server",
  answers: ["mysql/ServerHung"],
  verifyWithinMs: 60_000,

  steps: {
    stop: (server, preconditions) => guardRollback(server, processSteps.stop(server, preconditions)),
    endHung: (server, pid) => guardRollback(server, processSteps.endHung(server, pid)),
    start: (server, recovered) => {
      if (hasSource(server) !== true)
        return buildPrimaryStartStep(server, [conditions.noOtherReachablePrimary(server.member)]);
      // A standby master that starts writable is made read-only by the next step.
      const start = (server.isInRing ? processSteps.start : buildReplicaStartStep)(server, recovered);
      return findSavedReadOnly(server) === true ? start : { ...start, hasUnsavedRole: true };
    },
  },
  listMembers: ({ servers }) =>
    servers.filter(({ memberState: { kind } }) => kind === "primary" || kind === "replica" || kind === "hung"),
  listMemberBlockers: listRoleBlockers,
  describeRestart: (snapshot, server) => {
    const isReplica = hasSource(server) === true;
    const { steps, ...plan } = mergePartialRecoveryPlans(
      isReplica ? planReplicaRestart(snapshot, server) : planPrimaryRestart(snapshot, server),
      stateEffect("interruption", isRunning(server) ? describeBackupLock(server) : null),
      { assumptions: listRoleAssumptions(snapshot.servers) },
    );
    const primary = isReplica ? findSolePrimary(snapshot) : server;
    return {
      ...plan,
      afterStart: steps,
      safeToStop: [conditions.solePrimary(primary?.member ?? "")],
      recovered: [conditions.runs(server.member)],
    };
  },
});

function listRoleBlockers(snapshot: MysqlSnapshot, server: MysqlServer): readonly Message[] {
  const { member, node } = server;
  if (isFenced(server))
    return [createMessage("mysql/was-replaced", { member, node, command: formatUnfenceCommand(server) })];
  // A restart can discard the relay log, which may be the only copy of a dead primary's last transactions.
  if (hasSource(server) === true) return listSolePrimaryBlockers(snapshot);
  const isLast = listPrimaries(snapshot).length > 0 || findLastPrimary(snapshot) === server;
  const blocker = isLast
    ? checks.noOtherReachablePrimary(snapshot, server)
    : createMessage("mysql/last-primary-unknown");
  return blocker === null ? [] : [blocker];
}

/** A rollback must not start a primary that has been replaced meanwhile. */
function guardRollback(server: MysqlServer, step: Step): Step {
  const { member } = server;
  if (step.undo.kind !== "by" || hasSource(server) === true) return step;
  return {
    ...step,
    undo: {
      ...step.undo,
      preconditions: [conditions.noOtherReachablePrimary(member)],
      endedBy: [conditions.otherPrimary(member)],
    },
  };
}

function planPrimaryRestart(snapshot: MysqlSnapshot, server: MysqlServer): PlannedSteps {
  const { member, lastState } = server;
  const values =
    lastState === null
      ? {}
      : { ...getCurrentValues(lastState), ...(lastState.eventScheduler === "ON" && { event_scheduler: "ON" }) };
  const resume = planResumeAsPrimary(snapshot, server, true, values);
  const alone = conditions.noOtherReachablePrimary(member);
  return mergePartialRecoveryPlans(
    stateEffect("interruption", createMessage("mysql/warning.writes-stop-meanwhile", { primary: member })),
    { ...resume, steps: resume.steps.map((step, at) => (at === 0 ? { ...step, preconditions: [alone] } : step)) },
    assessOtherManagers(snapshot),
  );
}

function planReplicaRestart(snapshot: MysqlSnapshot, server: MysqlServer): PartialRecoveryPlan {
  const { member, lastState: state } = server;
  const isReplica = conditions.standing({ member, standing: "mysql/role.replica" });
  if (state === null || !isRunning(server)) return { goal: [isReplica] };
  const isReplicating = checks.replicates(snapshot, server) === null;
  const goal = [isReplicating ? conditions.replicates(member) : isReplica];
  // The option files may differ from the running settings, and `skip_replica_start` leaves the threads stopped. The
  // receiver decides when it connects whether it acknowledges transactions.
  const statements = [
    ...(state.isReadOnly
      ? buildSetStatements(state.isSuperReadOnly === true ? getReadOnlyValues(state, "ON") : { read_only: "ON" })
      : []),
    ...state.channels.map(({ name }) => buildReplicaStatement(state, "STOP", name)),
    ...buildSetStatements(getCurrentValues(state)),
    ...state.channels.flatMap(({ name, receiver, applier }) => {
      if (
        server.foreignChannelNames.includes(name)
          ? receiver !== "stopped" && applier === "running"
          : willReplicate(server)
      )
        return [buildReplicaStatement(state, "START", name)];
      if (receiver === "stopped" && applier === "stopped") return [];
      return [buildReplicaStatement(state, "START", name, applier === "running" ? "SQL_THREAD" : "IO_THREAD")];
    }),
    ...buildSetStatements(getStrictReadOnlyValues(state, state)),
  ];
  const restore = buildSqlStep(server, createMessage("mysql/step.restore-settings", { member }), statements, {
    preconditions: [],
    postconditions: goal,
    undo: { kind: "needless", reason: createMessage("mysql/no-undo.settings-restored") },
  });
  return { steps: [restore], goal, warnings: warnOfWaitingCommits(snapshot, server) };
}

function warnOfWaitingCommits(snapshot: MysqlSnapshot, { status }: MysqlServer): readonly Warning[] {
  const primary = findSolePrimary(snapshot);
  const settings = primary?.memberState.state.semiSyncSource;
  if (primary?.status.kind !== "value" || settings?.isEnabled !== true || !settings.waitsWithoutReplicas) return [];
  const isAcknowledging = status.kind === "value" && status.value.isSemiSyncReplica === true;
  const isNeeded =
    isAcknowledging && primary.status.value.semiSyncSource?.replicaCount === settings.requiredReplicaCount;
  return isNeeded
    ? [
        createWarning("mysql/warning.commits-will-wait", ["clients-refused during-run"], {
          member: primary.member,
          timeoutMs: settings.timeoutMs,
        }),
      ]
    : [];
}

/** Restarts every server in turn. The primary goes last and keeps its role. */
export const rollingRestart = createRollingRestartAction<MysqlSnapshot>({
  action: "mysql/rolling-restart",
  between: { holds: conditions.allReplicate, check: checks.allReplicate },
  turns: (snapshot) => {
    const primary = findSolePrimary(snapshot);
    return primary === null
      ? []
      : planRollingRestartPerMember(restartServer, snapshot, [...listReplicas(snapshot), primary]);
  },
});
