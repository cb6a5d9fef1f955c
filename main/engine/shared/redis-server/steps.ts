import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { MemberConditionParams } from "../plans/conditions";
import { createProcessStateConditionChecks } from "../process/member-process";
import { getServerInfo, getReplicationInfo, type RedisEngine, type RedisServer } from "./server";

/** How long to wait for a Redis server to stop and to start. Saving or loading a large dataset can take minutes. */
export const redisServerTimeouts = { stopMs: 120_000, startMs: 120_000 };

/**
 * Returns true if the server might restart without its data. Only a server whose last INFO output shows AOF enabled
 * counts as safe, because INFO does not show whether RDB snapshots are configured.
 */
export function couldLoseDataOnRestart(server: RedisServer): boolean {
  const lastInfo = getServerInfo(server) ?? server.before?.info ?? null;
  return lastInfo?.persistence?.usesAppendOnlyFile !== true;
}

/** Creates the condition checks that apply to any data server or sentinel. */
export function createRedisServerChecks<S>(
  engine: RedisEngine,
  findServer: (now: S, member: string) => RedisServer | null,
) {
  return {
    ...createProcessStateConditionChecks(engine, findServer),
    serving: (now: S, { member }: MemberConditionParams): Message | null => {
      const memberState = findServer(now, member)?.memberState;
      if (memberState?.kind !== "serving")
        return createMessage(`${engine}/other-standing`, {
          member,
          standing: `${engine}/role.${memberState?.kind ?? "unseen"}`,
        });
      return memberState.info.persistence?.isLoading === true
        ? createMessage(`${engine}/still-loads`, { member })
        : null;
    },
    /** Passes if the old master is stopped or has become a replica. */
    replaced: (now: S, { member }: MemberConditionParams): Message | null => {
      const server = findServer(now, member);
      const isReplaced =
        server !== null && (server.memberState.kind === "stopped" || getReplicationInfo(server)?.role === "replica");
      return isReplaced ? null : createMessage(`${engine}/not-replaced`, { member });
    },
  };
}
