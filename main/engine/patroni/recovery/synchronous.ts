import { sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { nothingToDo } from "../../shared/member-process";
import { soleLeader, streams, type PatroniSnapshot } from "../snapshot";
import { changeObjections, holds, layoutOf, storeObjections } from "./judges";
import { setSynchronous } from "./steps";

/**
 * Enables synchronous mode. Commits then wait for a replica, so a later switchover cannot lose data even if a
 * connection fails.
 */
export const synchronousOn = forWholeCluster("patroni/synchronous-on", true);

/** Disables synchronous mode, so that commits no longer wait for a replica. */
export const synchronousOff = forWholeCluster("patroni/synchronous-off", false);

function forWholeCluster(action: string, wanted: boolean): RecoveryAction<PatroniSnapshot> {
  return {
    action,
    risk: "R1",
    answers: [],
    // The leader needs two HA loops to make a replica synchronous.
    verifyWithinMs: 90_000,
    objections: (snapshot) => {
      const leader = soleLeader(snapshot);
      if (leader === null) return [sentence("patroni/no-sole-leader")];
      if (snapshot.settings === null) return [sentence("patroni/settings-unread")];
      const already = snapshot.settings.isSynchronous === wanted;
      const isAlone = wanted && !snapshot.members.some((one) => one !== leader && streams(snapshot, one));
      return [
        ...(already ? [sentence(wanted ? "patroni/synchronous-is-on" : "patroni/synchronous-is-off")] : []),
        ...(isAlone ? [sentence("patroni/nobody-streams", { leader: leader.member })] : []),
        ...changeObjections(leader),
        ...storeObjections(snapshot),
      ];
    },
    targets: (snapshot) => {
      const leader = soleLeader(snapshot);
      return leader === null ? [] : [{ target: leader.site.settings.scope, objections: [] }];
    },
    plan: (snapshot) => {
      const leader = soleLeader(snapshot);
      if (leader === null || snapshot.settings === null) return nothingToDo;
      return {
        steps: [setSynchronous(leader, wanted, snapshot.settings.synchronousMode)],
        warnings: [sentence(wanted ? "patroni/warning.commits-slower" : "patroni/warning.commits-alone")],
        assumptions: layoutOf(snapshot),
        goal: [wanted ? holds.synchronous() : holds.asynchronous()],
      };
    },
  };
}
