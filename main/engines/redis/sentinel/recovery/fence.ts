import { createMessage } from "../../../../../contract/i18n/message";
import { forbidRollback, listMemberStopStartBlockers } from "../../../shared/process/member-process";
import { defineMemberAction } from "../../../shared/plans/member-action";
import { isSavedAtShutdown } from "../../server/recovery/steps";
import { stateEffect } from "../../../api/plan-parts";
import { listMasters, type RedisDataServer, type SentinelSnapshot } from "../snapshot";
import { checks, conditions } from "./conditions";
import { sentinelStopStartStepBuilders } from "./restart";

/**
 * Stops a replaced master that the sentinels cannot reach and therefore cannot demote. It is not made a replica,
 * because the sentinels would then resync it as soon as they reach it, and erase the writes that only it has.
 */
export const fenceMasterAction = defineMemberAction<SentinelSnapshot, RedisDataServer>({
  action: "redis-sentinel/fence-master",
  baseEffect: "interruption",
  answers: ["redis-sentinel/SplitView"],
  verifyWithinMs: 60_000,
  blockers: (snapshot) => (listMasters(snapshot).length < 2 ? [createMessage("redis-sentinel/no-second-master")] : []),
  listMembers: listMasters,
  describeTarget: (_snapshot, { member }) => ({ fences: member }),
  listMemberBlockers: (snapshot, one) => {
    const blocker = checks.outvoted(snapshot, { member: one.member });
    return blocker === null ? listMemberStopStartBlockers("redis-sentinel", one) : [blocker];
  },
  plan: (_snapshot, stale) => {
    const { member } = stale;
    const assumptions = [conditions.outvoted(member)];
    const stop = sentinelStopStartStepBuilders.stop(stale, assumptions);
    const isSaved = isSavedAtShutdown(stale);
    return {
      steps: [forbidRollback(stop, "redis-sentinel/no-undo.fenced", member)],
      ...stateEffect(
        isSaved ? "interruption" : "possible-loss",
        createMessage(`redis-sentinel/warning.${isSaved ? "fences" : "fences-unsaved"}`, { member }),
      ),
      assumptions,
      goal: [conditions.stopped(member), conditions.anotherMaster(member)],
    };
  },
});
