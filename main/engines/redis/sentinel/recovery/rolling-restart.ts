import { createMessage } from "../../../../../contract/i18n/message";
import type { Step } from "../../../api/recovery";
import { listMemberStopStartBlockers } from "../../../shared/process/member-process";
import {
  planLeaderHandoverAndRestart,
  createRollingRestartAction,
  planRollingRestartPerMember,
} from "../../../shared/plans/rolling-restart";
import { getRedisLogin } from "../../server/settings";
import { addTurnChecks } from "../../server/recovery/steps";
import { assessSavedSettings } from "../../server/recovery/next-start/saved-settings";
import { enforceSafetyRules } from "../../../shared/safety/enforce";
import {
  findRewriteObstacle,
  listUnsavedRoleBlockers,
  stopIfMaster,
} from "../../server/recovery/next-start/saved-role";
import { mergePartialRecoveryPlans } from "../../../api/plan-parts";
import { listReplicas, findSoleMaster, type RedisDataServer, type SentinelSnapshot } from "../snapshot";
import { sentinelSafety } from "./safety/facts";
import { sentinelFailoverAction } from "./failover";
import { checks, conditions } from "./conditions";
import { sentinelStopStartStepBuilders, restartMemberAction } from "./restart";

/** Restarts the sentinels, then the replicas, then the master after it has failed over. */
export const sentinelRollingRestartAction = createRollingRestartAction<SentinelSnapshot>({
  action: "redis-sentinel/rolling-restart",
  between: { holds: conditions.allCopy, check: checks.allCopy },
  turns: (snapshot) => {
    const master = findSoleMaster(snapshot);
    if (master === null) return [];
    const isReplica = [conditions.demoted(master.member)];
    return [
      ...planRollingRestartPerMember(restartMemberAction, snapshot, [...snapshot.sentinels, ...listReplicas(snapshot)]),
      addTurnChecks(
        planLeaderHandoverAndRestart(
          master.member,
          planRollingRestartPerMember(enforceSafetyRules(sentinelSafety, sentinelFailoverAction), snapshot, [master]),
          listMemberStopStartBlockers("redis-sentinel", master),
          ({ steps }) => [
            ...steps,
            buildSaveRoleStep(master),
            { ...sentinelStopStartStepBuilders.stop(master, isReplica), awaited: [conditions.allCopy()] },
            {
              ...sentinelStopStartStepBuilders.start(master, isReplica),
              wrongRole: stopIfMaster("redis-sentinel", master, conditions.outvoted(master.member)),
            },
          ],
        ),
        (lookUp) =>
          mergePartialRecoveryPlans(assessSavedSettings("redis-sentinel", master, false, lookUp), {
            blockers: listUnsavedRoleBlockers("redis-sentinel", findRewriteObstacle("redis-sentinel", master, lookUp)),
          }),
      ),
    ];
  },
});

/**
 * Builds the step that runs CONFIG REWRITE on a demoted master, saving its new replica role. Otherwise it would restart
 * as a master.
 */
function buildSaveRoleStep({ member, node, memberConfig }: RedisDataServer): Step {
  return {
    title: createMessage("redis-sentinel/step.keepRole", { member }),
    node,
    effect: { kind: "redis", login: getRedisLogin(memberConfig), command: ["CONFIG", "REWRITE"] },
    // CONFIG REWRITE does change the configuration file, but Evenkeel does not poll that file and so has no change to
    // verify. The command's reply is the only confirmation.
    changes: false,
    deadlineMs: 10_000,
    preconditions: [],
    awaited: [conditions.demoted(member)],
    postconditions: [],
    undo: { kind: "needless", reason: createMessage("redis-sentinel/no-undo.promoted") },
  };
}
