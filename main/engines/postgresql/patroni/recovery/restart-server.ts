import { createMessage } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import type { RecoveryAction } from "../../../api/recovery";
import { emptyRecoveryPlan } from "../../../shared/process/member-process";
import { listRespondingMembers, isPaused, findSoleLeader, isStreaming, type PatroniSnapshot } from "../snapshot";
import {
  listRestApiBlockers,
  conditions,
  listUnchangedTopologyPreconditions,
  listSlowShutdownWarnings,
  listDcsOutageBlockers,
  listUnreadServerBlockers,
  listLastSyncStandbyWarnings,
} from "./conditions";
import { buildRestartServerStep } from "./steps";
import { addPrerequisites } from "../../../shared/control/prerequisites";
import { listConfigurationBlockers } from "../../server/reading/configuration";
import { listServerStartChecks } from "./safety/start";

/**
 * Restarts PostgreSQL on one member through Patroni, for example to apply a pending restart. The member keeps its role.
 */
export const restartPostgresAction: RecoveryAction<PatroniSnapshot> = {
  action: "patroni/restart-server",
  traits: ["restarts-leader"],
  baseEffect: "interruption",
  answers: [],
  verifyWithinMs: 60_000,

  blockers: (snapshot) =>
    findSoleLeader(snapshot) === null ? [createMessage("patroni/no-sole-leader")] : listDcsOutageBlockers(snapshot),
  targets: (snapshot) =>
    listRespondingMembers(snapshot).map((target) => ({
      target: target.member,
      blockers: [
        ...listRestApiBlockers(target),
        ...listConfigurationBlockers("patroni", target),
        ...(target.memberState.kind === "leader" ? listUnreadServerBlockers(snapshot) : []),
        ...(target.memberState.kind === "leader" || target.memberState.kind === "replica"
          ? []
          : [createMessage("patroni/is-not-replica", { member: target.member })]),
      ],
    })),

  plan: (snapshot, targetName) => {
    const leader = findSoleLeader(snapshot);
    const target = listRespondingMembers(snapshot).find(({ member }) => member === targetName);
    if (leader === null || target === undefined) return emptyRecoveryPlan;
    const isLeader = target.member === leader.member;
    const recoveredConditions = isLeader
      ? [conditions.leads(targetName)]
      : isStreaming(snapshot, target)
        ? [conditions.follows(targetName)]
        : [conditions.answers(targetName)];
    return {
      steps: [addPrerequisites(buildRestartServerStep(target, recoveredConditions), listServerStartChecks(target))],
      warnings: isLeader
        ? [
            createWarning("patroni/warning.writes-stop", ["clients-refused during-run"], { leader: targetName }),
            ...listSlowShutdownWarnings(snapshot, targetName),
            isPaused(snapshot)
              ? createWarning("patroni/warning.paused-meanwhile", ["clients-refused on-failure"], {
                  member: targetName,
                })
              : createWarning("patroni/warning.restart-may-fail-over", []),
          ]
        : listLastSyncStandbyWarnings(snapshot, target),
      assumptions: listUnchangedTopologyPreconditions(snapshot),
      goal: [...recoveredConditions, conditions.leads(leader.member)],
    };
  },
};
