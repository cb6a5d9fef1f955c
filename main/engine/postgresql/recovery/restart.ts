import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { PlannedSteps, RecoveryAction } from "../../api/recovery";
import {
  isDelayedStandby,
  isStreamingFrom,
  findSolePrimary,
  listStandbys,
  type PostgresServerSnapshot,
  type PostgresClusterSnapshot,
} from "../snapshot";
import { conditions, listUnchangedTopologyPreconditions } from "./conditions";
import { checkNoOtherReachablePrimary } from "./role-checks";
import { findServer } from "../server-lookup";
import { getStandbyApplicationName } from "../standby-names";
import { isPausedOrDelayed } from "./candidates";
import { listStartBlockers } from "./rejoining/join-context";
import { getPrimaryRestartConditions, buildPreStopCheckpointStep, buildStartStep, buildStopStep } from "./steps";
import { planSyncCommitPostcondition, planSyncReplicationCheck } from "./synchronous";
import { assessHaManagerRisk, listUncheckedHaManagerWarnings } from "./ha-manager-warnings";
import { emptyRecoveryPlan } from "../../shared/process/member-process";

/** Restarts a responding server. A primary stays a primary, and a standby stays a standby. */
export const restartServerAction: RecoveryAction<PostgresClusterSnapshot> = {
  action: "postgresql/restart-server",
  baseEffect: "interruption",
  answers: ["postgresql/ConnectionsNearLimit"],
  verifyWithinMs: 60_000,

  blockers: () => [],
  targets: (snapshot) =>
    snapshot.servers
      .filter(({ memberState }) => memberState.kind === "primary" || memberState.kind === "standby")
      .map((server) => ({
        target: server.member,
        blockers: [...listStartBlockers(server), ...listRoleBlockers(snapshot, server)],
      })),

  plan: (snapshot, targetName) => {
    const server = findServer(snapshot, targetName);
    const primary = findSolePrimary(snapshot);
    if (server === null || primary === null) return emptyRecoveryPlan;
    const { member, memberState } = server;
    const isPrimary = memberState.kind === "primary";
    const streamed =
      memberState.kind === "standby" &&
      !isDelayedStandby(server) &&
      isStreamingFrom(memberState.state, primary.memberState.state);
    const roleConditions = isPrimary
      ? [conditions.solePrimary(member)]
      : [conditions.standby(member), ...(streamed ? [conditions.streams({ member, primary: primary.member })] : [])];
    // Choose the conditions for starting the server again. A primary may start only if no other server was promoted
    // while it was stopped.
    const startPreconditions = isPrimary
      ? getPrimaryRestartConditions(server).atOnce
      : [conditions.solePrimary(primary.member)];
    const haManagerRisk = isPrimary ? assessHaManagerRisk(snapshot) : { warnings: [] };
    const commits = planCommitsAfterRestart(snapshot, primary, server);
    return {
      steps: [
        ...(isPrimary ? [buildPreStopCheckpointStep(server)] : []),
        // Stop the server. If the shutdown takes longer than this step's timeout, the rollback starts the server again
        // once it has stopped.
        buildStopStep(
          server,
          isPrimary ? roleConditions : [...roleConditions, ...startPreconditions],
          startPreconditions,
        ),
        buildStartStep(server, startPreconditions, roleConditions),
      ],
      warnings: [
        ...haManagerRisk.warnings,
        ...(isPrimary
          ? [
              createMessage("postgresql/warning.writes-stop-meanwhile", { primary: member }),
              ...listUncheckedHaManagerWarnings(snapshot),
            ]
          : []),
        ...commits.warnings,
      ],
      assumptions: listUnchangedTopologyPreconditions(snapshot),
      goal: [...roleConditions, ...commits.goal],
      ...("risk" in haManagerRisk && { risk: haManagerRisk.risk }),
    };
  },
};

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
    restarted === primary ? !isPausedOrDelayed(one) : one !== restarted || !isDelayedStandby(one),
  );
  if (current.goal.length === 0 || remaining.length === standbys.length) return current;
  const connected = remaining.filter(({ memberState }) => memberState.state.receiver !== null);
  return planSyncReplicationCheck(primary, connected.map(getStandbyApplicationName));
}

/**
 * Blocks a restart unless the cluster has exactly one primary. Restarting the primary is also blocked while another
 * server's role is unknown, because Evenkeel would then refuse to start the primary again.
 */
function listRoleBlockers(
  snapshot: PostgresClusterSnapshot,
  { memberState, member }: PostgresServerSnapshot,
): readonly Message[] {
  if (findSolePrimary(snapshot) === null) return [createMessage("postgresql/no-sole-primary")];
  const other = memberState.kind === "primary" ? checkNoOtherReachablePrimary(snapshot, member) : null;
  return other === null ? [] : [other];
}
