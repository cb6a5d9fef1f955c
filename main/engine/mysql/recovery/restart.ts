import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Condition, PlannedSteps, RecoveryAction, Step } from "../../api/recovery";
import { emptyRecoveryPlan, getHungPid, listMemberStopStartBlockers } from "../../shared/process/member-process";
import { createRollingRestartAction, planRollingRestartPerMember } from "../../shared/plans/rolling-restart";
import {
  findServer,
  findSolePrimary,
  isRunning,
  listPrimaries,
  listReplicas,
  type MysqlServer,
  type MysqlSnapshot,
} from "../snapshot";
import { checks, conditions, listRoleAssumptions, listSolePrimaryBlockers } from "./conditions";
import { formatUnfenceCommand } from "./fence";
import { findLastPrimary, hasSource, isFenced } from "./history";
import { getSchedulerValues } from "./promotion";
import { getCurrentValues } from "./semi-sync";
import { buildReplicaStatement, buildSetStatements, getReadOnlyValues } from "./sql";
import { planResumeAsPrimary } from "./start";
import { buildSqlStep, processSteps, willReplicate } from "./steps";

/** Restarts a server in its role, with the settings for that role that it has now. A hung server is killed. */
export const restartServer: RecoveryAction<MysqlSnapshot> = {
  action: "mysql/restart-server",
  baseEffect: "interruption",
  answers: ["mysql/ServerHung"],
  verifyWithinMs: 60_000,

  blockers: () => [],
  targets: (snapshot) =>
    snapshot.servers
      .filter(({ memberState: { kind } }) => kind === "primary" || kind === "replica" || kind === "hung")
      .map((server) => ({
        target: server.member,
        blockers: [...listMemberStopStartBlockers("mysql", server), ...listRoleBlockers(snapshot, server)],
      })),

  plan: (snapshot, targetName) => {
    const server = findServer(snapshot, targetName);
    if (server === null) return emptyRecoveryPlan;
    const plan =
      hasSource(server) === true ? planReplicaRestart(snapshot, server) : planPrimaryRestart(snapshot, server);
    return { ...plan, assumptions: listRoleAssumptions(snapshot.servers) };
  },
};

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

/** Builds the stop and the start. `mayStart` also governs the start by a rollback. */
function buildRestartSteps(
  server: MysqlServer,
  before: readonly Condition[],
  mayStart: readonly Condition[],
  endedBy: readonly Condition[] = [],
): readonly Step[] {
  const pid = getHungPid(server);
  const down = pid === null ? processSteps.stop(server, before) : processSteps.endHung(server, pid);
  return [
    down.undo.kind === "by" ? { ...down, undo: { ...down.undo, preconditions: mayStart, endedBy } } : down,
    { ...processSteps.start(server, [conditions.runs(server.member)]), preconditions: mayStart },
  ];
}

function planPrimaryRestart(snapshot: MysqlSnapshot, server: MysqlServer): PlannedSteps {
  const { member, lastState } = server;
  const values = lastState === null ? {} : { ...getCurrentValues(lastState), ...getSchedulerValues(server, "ON") };
  const resume = planResumeAsPrimary(snapshot, server, true, values);
  const alone = conditions.noOtherReachablePrimary(member);
  return {
    ...resume,
    steps: [
      ...buildRestartSteps(server, [conditions.solePrimary(member)], [alone], [conditions.otherPrimary(member)]),
      ...resume.steps.map((step, at) => (at === 0 ? { ...step, preconditions: [alone] } : step)),
    ],
    warnings: [createMessage("mysql/warning.writes-stop-meanwhile", { primary: member }), ...resume.warnings],
  };
}

function planReplicaRestart(snapshot: MysqlSnapshot, server: MysqlServer): PlannedSteps {
  const { member, lastState: state } = server;
  const hasPrimary = [conditions.solePrimary(findSolePrimary(snapshot)?.member ?? "")];
  const steps = buildRestartSteps(server, hasPrimary, []);
  const isReplica = conditions.standing({ member, standing: "mysql/role.replica" });
  if (state === null || !isRunning(server)) return { ...emptyRecoveryPlan, steps, goal: [isReplica] };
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
      if (willReplicate(server)) return [buildReplicaStatement(state, "START", name)];
      if (receiver === "stopped" && applier === "stopped") return [];
      return [buildReplicaStatement(state, "START", name, applier === "running" ? "SQL_THREAD" : "IO_THREAD")];
    }),
  ];
  const restore = buildSqlStep(server, createMessage("mysql/step.restore-settings", { member }), statements, {
    preconditions: [],
    postconditions: goal,
    undo: { kind: "needless", reason: createMessage("mysql/no-undo.settings-restored") },
  });
  return { ...emptyRecoveryPlan, steps: [...steps, restore], goal, warnings: warnOfWaitingCommits(snapshot, server) };
}

function warnOfWaitingCommits(snapshot: MysqlSnapshot, { status }: MysqlServer): readonly Message[] {
  const primary = findSolePrimary(snapshot);
  const settings = primary?.memberState.state.semiSyncSource;
  if (primary?.status.kind !== "value" || settings?.isEnabled !== true || !settings.waitsWithoutReplicas) return [];
  const isAcknowledging = status.kind === "value" && status.value.isSemiSyncReplica === true;
  const isNeeded =
    isAcknowledging && primary.status.value.semiSyncSource?.replicaCount === settings.requiredReplicaCount;
  return isNeeded
    ? [createMessage("mysql/warning.commits-will-wait", { member: primary.member, timeoutMs: settings.timeoutMs })]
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
