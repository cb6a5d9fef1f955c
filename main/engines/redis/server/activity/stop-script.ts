import { createMessage } from "../../../../../contract/i18n/message";
import { toWarnings } from "../../../../../contract/model/warning";
import type { RecoveryAction, Step } from "../../../api/recovery";
import { defineMemberAction } from "../../../shared/plans/member-action";
import { findBusyReply, type RedisEngine, type RedisServer } from "../model/server";
import { getRedisLogin } from "../settings";

/** The server refuses to stop a script that has written, so this never leaves a change half made. */
export function createStopScriptAction<S>(
  engine: RedisEngine,
  listServers: (snapshot: S) => readonly RedisServer[],
): RecoveryAction<S> {
  const listBlocked = (snapshot: S): readonly RedisServer[] =>
    listServers(snapshot).filter((one) => findBusyReply(one) !== null);
  return defineMemberAction({
    action: `${engine}/stop-script`,
    baseEffect: "interruption",
    answers: [`${engine}/ScriptRuns`],
    verifyWithinMs: 30_000,
    blockers: (snapshot: S) => (listBlocked(snapshot).length > 0 ? [] : [createMessage(`${engine}/no-script-runs`)]),
    listMembers: listBlocked,
    plan: (_snapshot, server) => {
      const { member, node, memberConfig } = server;
      const goal = [createMessage(`${engine}/holds.serving`, { member })];
      const kind = findBusyReply(server)?.includes("FUNCTION KILL") === true ? "FUNCTION" : "SCRIPT";
      const step: Step = {
        title: createMessage(`${engine}/stop-script.on`, { target: member }),
        node,
        effect: { kind: "redis", login: getRedisLogin(memberConfig), command: [kind, "KILL"] },
        changes: true,
        deadlineMs: 10_000,
        preconditions: [createMessage(`${engine}/holds.script-runs`, { member })],
        postconditions: goal,
        undo: { kind: "none", reason: createMessage(`${engine}/no-undo.script-stopped`), unlessSaid: "UNKILLABLE" },
      };
      return {
        steps: [step],
        goal,
        warnings: toWarnings(["work-ended now"], createMessage(`${engine}/warning.stops-script`)),
      };
    },
  });
}
