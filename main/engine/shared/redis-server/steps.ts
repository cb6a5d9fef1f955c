import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { OfMember } from "../conditions";
import { processChecks } from "../member-process";
import { infoOf, replicationOf, type RedisEngine, type RedisServer } from "./server";

/**
 * The timeouts are long because a server saves its data on shutdown and loads it on startup, which takes time for a
 * large dataset.
 */
export const serverTimes = { stopMs: 120_000, startMs: 120_000 };

/**
 * INFO shows only whether an append-only file is in use, so a server is assumed to possibly start empty unless a
 * reading shows one.
 */
export function mayStartEmpty(server: RedisServer): boolean {
  const told = infoOf(server) ?? server.before?.info ?? null;
  return told?.persistence?.usesAppendOnlyFile !== true;
}

/** Creates the condition checks that apply to any data server or sentinel. */
export function serverChecks<S>(engine: RedisEngine, serverIn: (now: S, member: string) => RedisServer | null) {
  return {
    ...processChecks(engine, serverIn),
    serving: (now: S, { member }: OfMember): Sentence | null => {
      const standing = serverIn(now, member)?.standing;
      if (standing?.kind !== "serving")
        return sentence(`${engine}/other-standing`, {
          member,
          standing: `${engine}/role.${standing?.kind ?? "unseen"}`,
        });
      return standing.info.persistence?.isLoading === true ? sentence(`${engine}/still-loads`, { member }) : null;
    },
    /** Passes if the old master is stopped or has become a replica. */
    replaced: (now: S, { member }: OfMember): Sentence | null => {
      const server = serverIn(now, member);
      const isReplaced =
        server !== null && (server.standing.kind === "stopped" || replicationOf(server)?.role === "replica");
      return isReplaced ? null : sentence(`${engine}/not-replaced`, { member });
    },
  };
}
