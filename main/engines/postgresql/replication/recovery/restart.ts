import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { PlannedSteps, Condition, Step } from "../../../api/recovery";
import {
  isDelayedStandby,
  isStreamingFrom,
  findSolePrimary,
  listStandbys,
  type PostgresServerSnapshot,
  type PostgresClusterSnapshot,
  hasStandbySignalFile,
  findUpstreamServer,
} from "../snapshot";
import { conditions, listUnchangedTopologyPreconditions } from "./conditions";
import { checkNoOtherReachablePrimary } from "./role-checks";
import { getStandbyApplicationName } from "../model/standby-names";
import { isPausedOrDelayed } from "./candidates";
import { listStartBlockers } from "./rejoining/join-context";
import {
  getPrimaryRestartConditions,
  buildPreStopCheckpointStep,
  buildStartStep,
  buildStopStep,
  buildIrreversibleStepNotice,
} from "./steps";
import { planSyncCommitPostcondition, planSyncReplicationCheck } from "./synchronous";
import { assessOtherManagers } from "./other-managers";
import { createKillStepCommand } from "../../../shared/control/service";
import { createRestartAction } from "../../../shared/plans/restart-action";
import { mergePartialRecoveryPlans, stateEffect } from "../../../api/plan-parts";
import { parseServiceControl } from "../../../shared/control/service-control";

type RestartedServer = PostgresServerSnapshot & { readonly upstream: PostgresServerSnapshot | null };

/** Restarts a server in the role that it has. A hung server is killed first. */
export const restartServerAction = createRestartAction<PostgresClusterSnapshot, RestartedServer>({
  engine: "postgresql",
  action: "postgresql/restart-server",
  traits: ["start", "restarts-leader"],
  answers: ["postgresql/ServerHung"],
  verifyWithinMs: 60_000,
  steps: { stop: buildStopStep, endHung: buildKillStep, start: buildStartAgainStep },
  listMembers: (snapshot) =>
    snapshot.servers
      .filter(({ memberState }) => ["primary", "standby", "hung"].includes(memberState.kind))
      .map((server) => ({ ...server, upstream: findRunningUpstream(snapshot, server) })),
  listControlBlockers: listStartBlockers,
  listMemberBlockers: listRoleBlockers,
  describeRestart: (snapshot, server) => {
    const primary = findSolePrimary(snapshot);
    const { member, memberState } = server;
    const assumptions = listUnchangedTopologyPreconditions(snapshot);
    const role = isRestartedAsPrimary(server) ? conditions.solePrimary(member) : conditions.standby(member);
    if (primary === null || memberState.kind === "hung") return { assumptions, safeToStop: [], recovered: [role] };
    const commits = { ...planCommitsAfterRestart(snapshot, primary, server), assumptions };
    if (memberState.kind === "standby") {
      const streamed = !isDelayedStandby(server) && isStreamingFrom(memberState.state, primary.memberState.state);
      const recovered = [role, ...(streamed ? [conditions.streams({ member, primary: primary.member })] : [])];
      return { ...commits, safeToStop: [...recovered, conditions.solePrimary(primary.member)], recovered };
    }
    const pause = stateEffect(
      "interruption",
      createMessage("postgresql/warning.writes-stop-meanwhile", { primary: member }),
    );
    return {
      ...mergePartialRecoveryPlans(pause, assessOtherManagers(snapshot), commits),
      beforeStop: [buildPreStopCheckpointStep(server)],
      safeToStop: [role],
      recovered: [role],
    };
  },
});

function findRunningUpstream(
  snapshot: PostgresClusterSnapshot,
  { memberState }: PostgresServerSnapshot,
): PostgresServerSnapshot | null {
  const own = memberState.kind === "standby" ? findUpstreamServer(memberState.state, snapshot.servers) : null;
  return own?.state.kind === "value" ? own : findSolePrimary(snapshot);
}

function isRestartedAsPrimary(server: PostgresServerSnapshot): boolean {
  return server.memberState.kind === "hung" ? !hasStandbySignalFile(server) : server.memberState.kind === "primary";
}

function buildKillStep(server: PostgresServerSnapshot, pid: number): Step {
  const { member, node, memberConfig } = server;
  return {
    title: createMessage("postgresql/step.kill", { member, pid }),
    node,
    effect: createKillStepCommand(
      parseServiceControl(memberConfig.settings.control),
      memberConfig.settings.account,
      pid,
    ),
    changes: true,
    deadlineMs: 30_000,
    preconditions: [conditions.hung({ member, pid })],
    postconditions: [conditions.ended({ member, pid })],
    undo: buildIrreversibleStepNotice("postgresql/no-undo.killed", member),
  };
}

/** A primary may start only if no other server was promoted while it was stopped. */
function buildStartAgainStep(server: RestartedServer, recovered: readonly Condition[]): Step {
  const step = isRestartedAsPrimary(server)
    ? buildStartStep(server, "primary", getPrimaryRestartConditions(server).atOnce, recovered)
    : buildStartStep(server, { upstream: server.upstream }, [], recovered);
  // A service manager may already have started a killed server again.
  return server.memberState.kind === "hung" ? { ...step, preconditions: [] } : step;
}

/**
 * Plans the check that commits complete after the restart, or warns that they will not. A delayed standby that loses its
 * connection does not reconnect until it has replayed the WAL that it holds, so it cannot be counted on.
 */
function planCommitsAfterRestart(
  snapshot: PostgresClusterSnapshot,
  primary: PostgresServerSnapshot,
  restarted: PostgresServerSnapshot,
): Pick<PlannedSteps, "warnings" | "goal"> {
  const current = planSyncCommitPostcondition(snapshot, primary);
  const standbys = listStandbys(snapshot);
  const remaining = standbys.filter((one) =>
    restarted.member === primary.member
      ? !isPausedOrDelayed(one)
      : one.member !== restarted.member || !isDelayedStandby(one),
  );
  if (current.goal.length === 0 || remaining.length === standbys.length) return current;
  const connected = remaining.filter(({ memberState }) => memberState.state.receiver !== null);
  return planSyncReplicationCheck(primary, connected.map(getStandbyApplicationName));
}

/**
 * Blocks a restart unless the cluster has exactly one primary. Restarting the primary is also blocked while another
 * server's role is unknown, because Evenkeel would then refuse to start the primary again.
 */
function listRoleBlockers(snapshot: PostgresClusterSnapshot, server: PostgresServerSnapshot): readonly Message[] {
  const { memberState, member } = server;
  // A hung standby needs no primary: while its role cannot be confirmed, it blocks the failover.
  if (memberState.kind === "hung")
    return hasStandbySignalFile(server) || snapshot.servers.length === 1
      ? []
      : [createMessage("postgresql/hung-may-lead", { member })];
  if (findSolePrimary(snapshot) === null) return [createMessage("postgresql/no-sole-primary")];
  const { liveness } = server;
  if (
    liveness.kind === "value" &&
    !liveness.value.isDirectoryClosed &&
    hasStandbySignalFile(server) !== (memberState.kind === "standby")
  )
    return [
      createMessage(`postgresql/would-start-as-${memberState.kind === "standby" ? "primary" : "standby"}`, { member }),
    ];
  const other = memberState.kind === "primary" ? checkNoOtherReachablePrimary(snapshot, member) : null;
  return other === null ? [] : [other];
}
