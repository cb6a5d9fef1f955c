import { createMessage } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../api/recovery";
import { emptyRecoveryPlan } from "../../shared/process/member-process";
import { hasStandbySignalFile, type PostgresClusterSnapshot } from "../snapshot";
import { listStartBlockers } from "./rejoining/join-context";
import { conditions, listUnchangedTopologyPreconditions } from "./conditions";
import { findServer } from "../server-lookup";
import { buildStartStep } from "./steps";

/**
 * Starts a stopped standby without changing its settings. This is safe even after a failover, because a server
 * configured as a standby cannot start as a second primary.
 */
export const startStandby: RecoveryAction<PostgresClusterSnapshot> = {
  action: "postgresql/start-standby",
  baseEffect: "interruption",
  answers: ["postgresql/ServerStopped"],
  verifyWithinMs: 60_000,
  automatic: { kind: "start", answers: ["postgresql/ServerStopped"] },

  blockers: () => [],
  targets: (snapshot) =>
    snapshot.servers
      .filter((server) => server.memberState.kind === "stopped" && hasStandbySignalFile(server))
      .map((server) => ({ target: server.member, blockers: listStartBlockers(server) })),

  plan: (snapshot, targetName) => {
    const target = findServer(snapshot, targetName);
    if (target?.memberState.kind !== "stopped" || !hasStandbySignalFile(target)) return emptyRecoveryPlan;
    const isStandby = [conditions.standby(target.member)];
    return {
      steps: [buildStartStep(target, [conditions.unlocked(target.member)], isStandby)],
      warnings: [createMessage("postgresql/warning.may-lag", { member: target.member })],
      assumptions: listUnchangedTopologyPreconditions(snapshot),
      goal: isStandby,
    };
  },
};
