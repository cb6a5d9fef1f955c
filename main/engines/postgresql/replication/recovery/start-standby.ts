import { createMessage } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import {
  hasStandbySignalFile,
  type PostgresClusterSnapshot,
  type PostgresServerSnapshot,
  findSolePrimary,
} from "../snapshot";
import { listStartBlockers } from "./rejoining/join-context";
import { checks, conditions, listUnchangedTopologyPreconditions } from "./conditions";
import { buildStartStep } from "./steps";
import { defineMemberAction } from "../../../shared/plans/member-action";
import { planStalePidFileRemoval } from "./stale-pid-file";

/**
 * Starts a stopped standby without changing its settings. This is safe even after a failover, because a server
 * configured as a standby cannot start as a second primary.
 */
export const startStandby = defineMemberAction<PostgresClusterSnapshot, PostgresServerSnapshot>({
  action: "postgresql/start-standby",
  traits: ["start"],
  baseEffect: "interruption",
  answers: ["postgresql/ServerStopped"],
  verifyWithinMs: 60_000,
  automatic: { kind: "start", answers: ["postgresql/ServerStopped"] },

  listMembers: ({ servers }) =>
    servers.filter((server) => server.memberState.kind === "stopped" && hasStandbySignalFile(server)),
  listMemberBlockers: (snapshot, server) => [
    ...listStartBlockers(server),
    // An interrupted switchover or rejoin can leave a standby with its fence.
    checks.locked(snapshot, server) === null
      ? createMessage("postgresql/standby-still-fenced", { member: server.member })
      : null,
  ],
  describeTarget: (_snapshot, { member }) => ({ starts: member }),

  plan: (snapshot, target) => {
    const isStandby = [conditions.standby(target.member)];
    return {
      steps: [
        ...planStalePidFileRemoval(target),
        buildStartStep(
          target,
          { upstream: findSolePrimary(snapshot) },
          [conditions.unlocked(target.member)],
          isStandby,
        ),
      ],
      warnings: [
        createWarning("postgresql/warning.may-lag", ["replication-stops unchecked"], { member: target.member }),
      ],
      assumptions: listUnchangedTopologyPreconditions(snapshot),
      goal: isStandby,
    };
  },
});
