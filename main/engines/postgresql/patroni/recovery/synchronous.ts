import { createMessage } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import type { RecoveryAction } from "../../../api/recovery";
import { emptyRecoveryPlan } from "../../../shared/process/member-process";
import { findSoleLeader, isStreaming, type PatroniSnapshot } from "../snapshot";
import {
  listRestApiBlockers,
  conditions,
  listUnchangedTopologyPreconditions,
  listDcsOutageBlockers,
  listUnreadServerBlockers,
} from "./conditions";
import { buildSynchronousModeStep } from "./steps";

/**
 * Enables synchronous mode. Commits then wait for a replica, so a later switchover cannot lose data even if a
 * connection fails.
 */
export const enableSynchronousMode = createSynchronousModeAction("patroni/synchronous-on", true);

/** Disables synchronous mode, so that commits no longer wait for a replica. */
export const disableSynchronousMode = createSynchronousModeAction("patroni/synchronous-off", false);

function createSynchronousModeAction(action: string, shouldEnable: boolean): RecoveryAction<PatroniSnapshot> {
  return {
    action,
    baseEffect: "change",
    answers: [],
    // How long to wait for the change to take effect. Patroni needs two HA loops to make a replica synchronous.
    verifyWithinMs: 90_000,
    blockers: (snapshot) => {
      const leader = findSoleLeader(snapshot);
      if (leader === null) return [createMessage("patroni/no-sole-leader")];
      if (snapshot.settings === null) return [createMessage("patroni/settings-unread")];
      const already = snapshot.settings.isSynchronous === shouldEnable;
      const isAlone = shouldEnable && !snapshot.members.some((one) => one !== leader && isStreaming(snapshot, one));
      return [
        ...(already ? [createMessage(shouldEnable ? "patroni/synchronous-is-on" : "patroni/synchronous-is-off")] : []),
        ...(isAlone ? [createMessage("patroni/nobody-streams", { leader: leader.member })] : []),
        ...listRestApiBlockers(leader),
        ...listDcsOutageBlockers(snapshot),
        ...(shouldEnable ? listUnreadServerBlockers(snapshot) : []),
      ];
    },
    targets: (snapshot) => {
      const leader = findSoleLeader(snapshot);
      return leader === null ? [] : [{ target: leader.memberConfig.settings.scope, blockers: [] }];
    },
    plan: (snapshot) => {
      const leader = findSoleLeader(snapshot);
      if (leader === null || snapshot.settings === null) return emptyRecoveryPlan;
      return {
        steps: [buildSynchronousModeStep(leader, shouldEnable, snapshot.settings.synchronousMode)],
        warnings: [
          createWarning(shouldEnable ? "patroni/warning.commits-slower" : "patroni/warning.commits-alone", []),
        ],
        assumptions: listUnchangedTopologyPreconditions(snapshot),
        goal: [shouldEnable ? conditions.synchronous() : conditions.asynchronous()],
      };
    },
  };
}
