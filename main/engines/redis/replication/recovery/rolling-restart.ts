import { addTurnChecks } from "../../server/recovery/steps";
import { assessSavedSettings } from "../../server/recovery/next-start/saved-settings";
import {
  createRollingRestartAction,
  planLeaderHandoverAndRestart,
  planHandovers,
  planRollingRestartPerMember,
} from "../../../shared/plans/rolling-restart";
import { enforceSafetyRules } from "../../../shared/safety/enforce";
import { listMemberStopStartBlockers } from "../../../shared/process/member-process";
import { listUnsavedRoleBlockers } from "../../server/recovery/next-start/saved-role";
import { mergePartialRecoveryPlans } from "../../../api/plan-parts";
import { type ReplicationSnapshot, findSoleMaster, listDirectReplicas, listReplicas } from "../snapshot";
import { replicationSafety } from "./safety";
import { checks, conditions } from "./conditions";
import { expectReplica, redisStopStartStepBuilders } from "./start";
import { switchoverAction } from "./switchover";
import { restartServerAction } from "./restart";
import { findSaveObstacle } from "./steps";

/** Restarts the replicas, then switches the master role to one of them and restarts the old master. */
export const replicationRollingRestartAction = createRollingRestartAction<ReplicationSnapshot>({
  action: "redis-replication/rolling-restart",
  between: { holds: conditions.allReplicate, check: checks.allReplicate },
  turns: (snapshot) => {
    const master = findSoleMaster(snapshot);
    if (master === null) return [];
    const { recovered, wrongRole } = expectReplica(master);
    const masterTurn = planLeaderHandoverAndRestart(
      master.member,
      planHandovers(enforceSafetyRules(replicationSafety, switchoverAction), snapshot),
      listMemberStopStartBlockers("redis-replication", master),
      ({ steps }) => [
        ...steps,
        // The restart belongs to the part that saves the old master's role, and is skipped if that has failed.
        {
          ...redisStopStartStepBuilders.stop(master, [conditions.replica(master.member)]),
          awaited: [conditions.allReplicate()],
          independentPart: master.member,
        },
        { ...redisStopStartStepBuilders.start(master, recovered), wrongRole, independentPart: master.member },
      ],
    );
    const reconfigured = [master, ...listDirectReplicas(snapshot, master)];
    return [
      ...planRollingRestartPerMember(restartServerAction, snapshot, listReplicas(snapshot)),
      addTurnChecks(masterTurn, (lookUp) =>
        mergePartialRecoveryPlans(assessSavedSettings("redis-replication", master, false, lookUp), {
          blockers: listUnsavedRoleBlockers("redis-replication", ...reconfigured.map(findSaveObstacle)),
        }),
      ),
    ];
  },
});
