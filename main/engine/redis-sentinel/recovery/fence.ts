import { createMessage } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../api/recovery";
import { emptyRecoveryPlan, listMemberStopStartBlockers } from "../../shared/process/member-process";
import { couldLoseDataOnRestart } from "../../shared/redis-server/steps";
import { listMasters, type RedisDataServer, type SentinelSnapshot } from "../snapshot";
import { checks, conditions } from "./conditions";
import { sentinelStopStartStepBuilders } from "./restart";

/**
 * Stops a replaced master that the sentinels cannot reach and therefore cannot demote. It is not made a replica,
 * because the sentinels would then resync it as soon as they reach it, and erase the writes that only it has.
 */
export const fenceMasterAction: RecoveryAction<SentinelSnapshot> = {
  action: "redis-sentinel/fence-master",
  baseEffect: "interruption",
  answers: ["redis-sentinel/SplitView"],
  verifyWithinMs: 60_000,
  blockers: (snapshot) => (listMasters(snapshot).length < 2 ? [createMessage("redis-sentinel/no-second-master")] : []),
  targets: (snapshot) =>
    listMasters(snapshot).map((one) => {
      const blocker = checks.outvoted(snapshot, { member: one.member });
      return {
        target: one.member,
        blockers: blocker === null ? listMemberStopStartBlockers("redis-sentinel", one) : [blocker],
      };
    }),
  plan: (snapshot, member) => {
    const stale = listMasters(snapshot).find((one) => one.member === member);
    if (stale === undefined) return emptyRecoveryPlan;
    const assumptions = [conditions.outvoted(member)];
    const stop = sentinelStopStartStepBuilders.stop(stale, assumptions);
    const isSaved = isSavedAtShutdown(stale);
    return {
      steps: [
        {
          title: stop.title,
          node: stop.node,
          effect: stop.effect,
          changes: true,
          deadlineMs: stop.deadlineMs,
          preconditions: assumptions,
          postconditions: stop.postconditions,
          undo: { kind: "none", reason: createMessage("redis-sentinel/no-undo.fenced", { member }) },
        },
      ],
      warnings: [createMessage(`redis-sentinel/warning.${isSaved ? "fences" : "fences-unsaved"}`, { member })],
      assumptions,
      goal: [conditions.stopped(member), conditions.anotherMaster(member)],
      ...(!isSaved && { risk: "R3" }),
    };
  },
};

/** At a clean shutdown, Redis flushes its append-only file, and saves a snapshot if it has any save point. */
function isSavedAtShutdown(server: RedisDataServer): boolean {
  return !couldLoseDataOnRestart(server) || (server.saving?.kind === "value" && !server.saving.value.isOff);
}
